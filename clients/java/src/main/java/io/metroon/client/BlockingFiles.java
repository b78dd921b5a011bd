package io.metroon.client;

import java.time.Instant;
import java.util.Iterator;
import java.util.Optional;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/** The methods of {@link BlockingMetroonClient} for names and attributes, each for paths as text and as bytes. */
abstract sealed class BlockingFiles permits BlockingContent {
    final ClientOperations operations;

    BlockingFiles(ClientOperations operations) {
        this.operations = operations;
    }

    /** As {@link MetroonClient#stat(MetroonPath)}. */
    public Stat stat(MetroonPath path) {
        return stat(path, true);
    }

    /** Same as {@link #stat(MetroonPath)}. */
    public Stat stat(String path) {
        return stat(MetroonPath.of(path));
    }

    /** Reads the attributes of an entry; {@code follow} says whether to follow a symlink at the end of the path. */
    public Stat stat(MetroonPath path, boolean follow) {
        return operations.stated(new Operation.GetStat(path, follow)).await();
    }

    /** Same as {@link #stat(MetroonPath, boolean)}. */
    public Stat stat(String path, boolean follow) {
        return stat(MetroonPath.of(path), follow);
    }

    /** As {@link MetroonClient#exists(MetroonPath)}. */
    public boolean exists(MetroonPath path) {
        return operations.exists(path).await();
    }

    /** Same as {@link #exists(MetroonPath)}. */
    public boolean exists(String path) {
        return exists(MetroonPath.of(path));
    }

    /**
     * Counts the files and bytes at and below a path, on a server. Large trees may need a longer
     * {@linkplain MetroonClient.Builder#timeout timeout}.
     */
    public ContentSummary contentSummary(MetroonPath path) {
        return operations.contentSummary(path).await();
    }

    /** Same as {@link #contentSummary(MetroonPath)}. */
    public ContentSummary contentSummary(String path) {
        return contentSummary(MetroonPath.of(path));
    }

    /** As {@link MetroonClient#createFile(MetroonPath)}. */
    public Stat createFile(MetroonPath path) {
        return createFile(path, Attributes.NONE);
    }

    /** Same as {@link #createFile(MetroonPath)}. */
    public Stat createFile(String path) {
        return createFile(MetroonPath.of(path));
    }

    /** Creates an empty file with these attributes. Refused with {@code EEXIST} if the path exists. */
    public Stat createFile(MetroonPath path, Attributes attributes) {
        return operations.stated(Operation.Create.file(path).with(attributes)).await();
    }

    /** Same as {@link #createFile(MetroonPath, Attributes)}. */
    public Stat createFile(String path, Attributes attributes) {
        return createFile(MetroonPath.of(path), attributes);
    }

    /**
     * Creates an empty file, with your own idempotency key as in {@link MetroonClient#execute(Operation, String)}. For a file with
     * text, use {@code putContent}.
     */
    public Stat createFile(MetroonPath path, String idempotencyKey) {
        return operations
                .execute(Operation.Create.file(path), idempotencyKey)
                .await()
                .stat()
                .orElseThrow();
    }

    /** Same as {@link #createFile(MetroonPath, String)}. */
    public Stat createFile(String path, String idempotencyKey) {
        return createFile(MetroonPath.of(path), idempotencyKey);
    }

    /** As {@link MetroonClient#createDirectory(MetroonPath)}. */
    public Stat createDirectory(MetroonPath path) {
        return operations.stated(Operation.Create.directory(path)).await();
    }

    /** Same as {@link #createDirectory(MetroonPath)}. */
    public Stat createDirectory(String path) {
        return createDirectory(MetroonPath.of(path));
    }

    /** As {@link MetroonClient#createDirectories(MetroonPath)}. */
    public Stat createDirectories(MetroonPath path) {
        return operations
                .stated(Operation.Create.directory(path).withParents().orExisting())
                .await();
    }

    /** Same as {@link #createDirectories(MetroonPath)}. */
    public Stat createDirectories(String path) {
        return createDirectories(MetroonPath.of(path));
    }

    /** As {@link MetroonClient#createSymlink(MetroonPath, Octets)}. */
    public Stat createSymlink(MetroonPath path, Octets target) {
        return operations.stated(Operation.Create.symlink(path, target)).await();
    }

    /** Same as {@link #createSymlink(MetroonPath, Octets)}. */
    public Stat createSymlink(String path, String target) {
        return createSymlink(MetroonPath.of(path), Octets.of(target));
    }

    /** The target of a symlink, as it is stored. Refused with {@code EINVAL} if the entry is none. */
    public Octets readSymlink(MetroonPath path) {
        Octets target = stat(path, false).target();
        if (target == null) {
            throw new RefusedException("EINVAL", 400, path, path + " is not a symlink");
        }
        return target;
    }

    /** Same as {@link #readSymlink(MetroonPath)}. */
    public Octets readSymlink(String path) {
        return readSymlink(MetroonPath.of(path));
    }

    /** As {@link MetroonClient#list(MetroonPath, Listing)}. */
    public Page list(MetroonPath path, Listing listing) {
        return operations.list(path, listing).await();
    }

    /** Same as {@link #list(MetroonPath, Listing)}. */
    public Page list(String path, Listing listing) {
        return list(MetroonPath.of(path), listing);
    }

    /** As {@link MetroonClient#list(String)}. */
    public Page list(String path) {
        return list(path, Listing.FIRST);
    }

    /**
     * All entries of a directory, sorted by the bytes of their names. Pages are fetched while the stream is read, which
     * may throw a {@link MetroonException}. The stream needs no closing.
     */
    public Stream<Entry> entries(MetroonPath path, Listing listing) {
        return stream(new EntryIterator(page -> list(path, page), listing));
    }

    /** Same as {@link #entries(MetroonPath, Listing)}. */
    public Stream<Entry> entries(String path, Listing listing) {
        return entries(MetroonPath.of(path), listing);
    }

    /** Same as {@link #entries(MetroonPath, Listing)}. */
    public Stream<Entry> entries(String path) {
        return entries(path, Listing.FIRST);
    }

    private static <T> Stream<T> stream(Iterator<T> items) {
        return StreamSupport.stream(
                Spliterators.spliteratorUnknownSize(items, Spliterator.ORDERED | Spliterator.NONNULL), false);
    }

    /**
     * An entry and everything below it: each directory before its entries, sorted by the bytes of their names. Directories
     * are listed while the stream is read, which may throw a {@link MetroonException}, so it shows no single revision.
     * Symlinks below the path are not followed. The stream needs no closing.
     */
    public Stream<Stat> walk(MetroonPath path) {
        Stat top = stat(path);
        return top.isDirectory()
                ? Stream.concat(Stream.of(top), stream(new TreeWalk(operations, top, true)))
                : Stream.of(top);
    }

    /** Same as {@link #walk(MetroonPath)}. */
    public Stream<Stat> walk(String path) {
        return walk(MetroonPath.of(path));
    }

    /**
     * Those entries of {@link #walk(MetroonPath)} whose names match a shell pattern, such as {@code *.txt}: {@code *} is any
     * text, {@code ?} any character, {@code [a-z]} one of a set.
     */
    public Stream<Stat> find(MetroonPath path, String glob) {
        Glob pattern = Glob.of(glob);
        return walk(path)
                .filter(found ->
                        !found.path().isRoot() && pattern.matches(found.path().name()));
    }

    /** Same as {@link #find(MetroonPath, String)}. */
    public Stream<Stat> find(String path, String glob) {
        return find(MetroonPath.of(path), glob);
    }

    /** As {@link MetroonClient#rename(MetroonPath, MetroonPath)}. */
    public Stat rename(MetroonPath from, MetroonPath to) {
        return rename(from, to, RenameMode.NOREPLACE);
    }

    /** Same as {@link #rename(MetroonPath, MetroonPath)}. */
    public Stat rename(String from, String to) {
        return rename(MetroonPath.of(from), MetroonPath.of(to));
    }

    /** As {@link MetroonClient#rename(MetroonPath, MetroonPath, RenameMode)}. */
    public Stat rename(MetroonPath from, MetroonPath to, RenameMode mode) {
        return operations.stated(new Operation.Rename(from, to, mode)).await();
    }

    /** Same as {@link #rename(MetroonPath, MetroonPath, RenameMode)}. */
    public Stat rename(String from, String to, RenameMode mode) {
        return rename(MetroonPath.of(from), MetroonPath.of(to), mode);
    }

    /**
     * Copies an entry with its content and attributes in one step, on the servers. As with {@link java.nio.file.Files#copy}, a
     * directory is copied without its entries. Refused with {@code EEXIST} if {@code to} exists.
     */
    public void copy(MetroonPath from, MetroonPath to) {
        HttpReply unused = operations.copy(from, to, null).await();
    }

    /** Same as {@link #copy(MetroonPath, MetroonPath)}. */
    public void copy(String from, String to) {
        copy(MetroonPath.of(from), MetroonPath.of(to));
    }

    /**
     * Same as {@link #copy(MetroonPath, MetroonPath)}.
     *
     * @param replace whether to replace a file at {@code to}; never a directory or a symlink. Refused with {@code ECONDITION} if
     *     somebody writes that file at the same time
     */
    public void copy(MetroonPath from, MetroonPath to, boolean replace) {
        try {
            copy(from, to);
        } catch (RefusedException refused) {
            if (!replace || !refused.isAlreadyExists()) {
                throw refused;
            }
            Stat there = stat(to, false);
            if (there.type() != EntryType.FILE) {
                throw new RefusedException(
                        "EEXIST", 409, to, to + " is a " + there.type().word() + ", which a file doesn't replace");
            }
            HttpReply unused = operations.copy(from, to, there).await();
        }
    }

    /** Same as {@link #copy(MetroonPath, MetroonPath, boolean)}. */
    public void copy(String from, String to, boolean replace) {
        copy(MetroonPath.of(from), MetroonPath.of(to), replace);
    }

    /** Deletes a file, a symlink or an empty directory. Returns false if there is no entry. */
    public boolean deleteIfExists(MetroonPath path) {
        try {
            delete(path);
            return true;
        } catch (RefusedException refused) {
            if (refused.isNotFound()) {
                return false;
            }
            throw refused;
        }
    }

    /** Same as {@link #deleteIfExists(MetroonPath)}. */
    public boolean deleteIfExists(String path) {
        return deleteIfExists(MetroonPath.of(path));
    }

    /** As {@link MetroonClient#delete(MetroonPath)}. */
    public void delete(MetroonPath path) {
        delete(path, false);
    }

    /** Same as {@link #delete(MetroonPath)}. */
    public void delete(String path) {
        delete(MetroonPath.of(path));
    }

    /** As {@link MetroonClient#delete(MetroonPath, boolean)}. */
    public void delete(MetroonPath path, boolean recursive) {
        Outcome.Done unused = operations
                .execute(new Operation.Delete(path, recursive, Precondition.NONE))
                .await();
    }

    /** Same as {@link #delete(MetroonPath, boolean)}. */
    public void delete(String path, boolean recursive) {
        delete(MetroonPath.of(path), recursive);
    }

    /** As {@link MetroonClient#setAttributes(MetroonPath, Attributes)}. */
    public Stat setAttributes(MetroonPath path, Attributes attributes) {
        return operations
                .stated(new Operation.SetAttributes(path, true, attributes, Precondition.NONE))
                .await();
    }

    /** Same as {@link #setAttributes(MetroonPath, Attributes)}. */
    public Stat setAttributes(String path, Attributes attributes) {
        return setAttributes(MetroonPath.of(path), attributes);
    }

    /** Sets the permission bits, 0 to 07777. Follows symlinks. */
    public Stat setMode(MetroonPath path, int mode) {
        return setAttributes(path, Attributes.NONE.mode(mode));
    }

    /** Same as {@link #setMode(MetroonPath, int)}. */
    public Stat setMode(String path, int mode) {
        return setMode(MetroonPath.of(path), mode);
    }

    /** Sets the owner and the group. Follows symlinks. */
    public Stat setOwner(MetroonPath path, String owner, String group) {
        return setAttributes(path, Attributes.NONE.owner(owner).group(group));
    }

    /** Same as {@link #setOwner(MetroonPath, String, String)}. */
    public Stat setOwner(String path, String owner, String group) {
        return setOwner(MetroonPath.of(path), owner, group);
    }

    /** Sets the times of the last modification and the last access. Follows symlinks. */
    public Stat setTimes(MetroonPath path, Instant mtime, Instant atime) {
        return setAttributes(path, Attributes.NONE.mtime(mtime).atime(atime));
    }

    /** Same as {@link #setTimes(MetroonPath, Instant, Instant)}. */
    public Stat setTimes(String path, Instant mtime, Instant atime) {
        return setTimes(MetroonPath.of(path), mtime, atime);
    }

    /** Sets an extended attribute. Follows symlinks. All of an entry have up to 64 KiB. */
    public Stat setXattr(MetroonPath path, String name, Octets value) {
        return setAttributes(path, Attributes.NONE.xattr(name, value));
    }

    /** Same as {@link #setXattr(MetroonPath, String, Octets)}, with a value in UTF-8. */
    public Stat setXattr(String path, String name, String value) {
        return setXattr(MetroonPath.of(path), name, Octets.of(value));
    }

    /** Removes an extended attribute. Follows symlinks. */
    public Stat removeXattr(MetroonPath path, String name) {
        return setAttributes(path, Attributes.NONE.removeXattr(name));
    }

    /** Same as {@link #removeXattr(MetroonPath, String)}. */
    public Stat removeXattr(String path, String name) {
        return removeXattr(MetroonPath.of(path), name);
    }

    /** The value of an extended attribute; empty if the entry has none with this name. Follows symlinks. */
    public Optional<Octets> getXattr(MetroonPath path, String name) {
        return Optional.ofNullable(stat(path).xattrs().get(name));
    }

    /** Same as {@link #getXattr(MetroonPath, String)}. */
    public Optional<Octets> getXattr(String path, String name) {
        return getXattr(MetroonPath.of(path), name);
    }
}
