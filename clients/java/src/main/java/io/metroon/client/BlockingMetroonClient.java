package io.metroon.client;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/**
 * A {@link MetroonClient} with blocking methods, which return the result or throw a {@link MetroonException}.
 * Thread-safe. An interrupt ends the wait, not the call.
 *
 * <p>Every path can be a string or a {@link MetroonPath}. Names that are not UTF-8 need the latter, which {@link Stat#path} is.
 */
public final class BlockingMetroonClient implements AutoCloseable {
    /** Each attempt that fails means that another client has appended something. */
    private static final int APPENDS_MAX = 100;

    private final MetroonClient client;
    private final ClientOperations operations;

    BlockingMetroonClient(MetroonClient client, ClientOperations operations) {
        this.operations = operations;
        this.client = client;
    }

    /** As {@link MetroonClient#timeout()}. */
    public Duration timeout() {
        return operations.timeout();
    }

    /** As {@link MetroonClient#reading(ReadMode)}. */
    public BlockingMetroonClient reading(ReadMode mode) {
        return new BlockingMetroonClient(client, operations.reading(mode));
    }

    /** As {@link MetroonClient#ping()}. */
    public void ping() {
        OperationReply unused = Pending.await(operations::ping);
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
        return Pending.await(() -> operations.stated(new Operation.GetStat(path, follow)));
    }

    /** Same as {@link #stat(MetroonPath, boolean)}. */
    public Stat stat(String path, boolean follow) {
        return stat(MetroonPath.of(path), follow);
    }

    /** As {@link MetroonClient#exists(MetroonPath)}. */
    public boolean exists(MetroonPath path) {
        return Pending.await(() -> operations.exists(path));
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
        return Pending.await(() -> operations.contentSummary(path));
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
        return Pending.await(() -> operations.stated(Operation.Create.file(path).with(attributes)));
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
        return Pending.await(() -> operations.execute(Operation.Create.file(path), idempotencyKey))
                .stat()
                .orElseThrow();
    }

    /** Same as {@link #createFile(MetroonPath, String)}. */
    public Stat createFile(String path, String idempotencyKey) {
        return createFile(MetroonPath.of(path), idempotencyKey);
    }

    /** As {@link MetroonClient#createDirectory(MetroonPath)}. */
    public Stat createDirectory(MetroonPath path) {
        return Pending.await(() -> operations.stated(Operation.Create.directory(path)));
    }

    /** Same as {@link #createDirectory(MetroonPath)}. */
    public Stat createDirectory(String path) {
        return createDirectory(MetroonPath.of(path));
    }

    /** As {@link MetroonClient#createDirectories(MetroonPath)}. */
    public Stat createDirectories(MetroonPath path) {
        return Pending.await(() ->
                operations.stated(Operation.Create.directory(path).withParents().orExisting()));
    }

    /** Same as {@link #createDirectories(MetroonPath)}. */
    public Stat createDirectories(String path) {
        return createDirectories(MetroonPath.of(path));
    }

    /** As {@link MetroonClient#createSymlink(MetroonPath, Octets)}. */
    public Stat createSymlink(MetroonPath path, Octets target) {
        return Pending.await(() -> operations.stated(Operation.Create.symlink(path, target)));
    }

    /** Same as {@link #createSymlink(MetroonPath, Octets)}. */
    public Stat createSymlink(String path, String target) {
        return createSymlink(MetroonPath.of(path), Octets.of(target));
    }

    /** The target of a symlink, as it is stored. Refused with {@code EINVAL} if the entry is none. */
    public Octets readSymlink(MetroonPath path) {
        Octets target = stat(path, false).target();
        if (target == null) {
            throw new RefusedException(ErrorCode.EINVAL, 400, path, path + " is not a symlink");
        }
        return target;
    }

    /** Same as {@link #readSymlink(MetroonPath)}. */
    public Octets readSymlink(String path) {
        return readSymlink(MetroonPath.of(path));
    }

    /** As {@link MetroonClient#list(MetroonPath, Listing)}. */
    public Page list(MetroonPath path, Listing listing) {
        return Pending.await(() -> operations.list(path, listing));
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
        Stat top = stat(path);
        // The server doesn't follow a symlink at the top.
        if (top.isDirectory()
                && searches()
                && top.inode()
                        == execute(new Operation.GetStat(path, false)).entry().inode()) {
            return find(path, Search.ALL.named(glob));
        }
        Glob pattern = Glob.of(glob);
        return walk(path)
                .filter(found ->
                        !found.path().isRoot() && pattern.matches(found.path().name()));
    }

    /** Whether the node has {@link #find(MetroonPath, Search)} and {@link #quotas}. Those of the releases before don't. */
    public boolean searches() {
        for (JsonNode feature : operations.json("GET", "/v1", HttpCall.NO_BODY).path("features")) {
            if (feature.asText().equals("find")) {
                return true;
            }
        }
        return false;
    }

    /**
     * The entries at and below a path that match, found by a server at one revision, in the order of {@link #walk(MetroonPath)}. No symlink
     * is followed, also not at the end of the path. Pages are fetched while the stream is read, which may throw a {@link MetroonException}:
     * {@code EACCES} at a directory that the user may not list. The stream needs no closing.
     */
    public Stream<Stat> find(MetroonPath path, Search search) {
        return find(path, search, directory -> {
            throw new RefusedException(ErrorCode.EACCES, 403, directory, directory + ": permission denied");
        });
    }

    /** The same, but directories that the user may not list are told to {@code denied}, and left out. */
    public Stream<Stat> find(MetroonPath path, Search search, Consumer<MetroonPath> denied) {
        return stream(new Matches(operations, path, search, denied));
    }

    /** Same as {@link #find(MetroonPath, Search)}. */
    public Stream<Stat> find(String path, Search search) {
        return find(MetroonPath.of(path), search);
    }

    /** Same as {@link #find(MetroonPath, Search, Consumer)}. */
    public Stream<Stat> find(String path, Search search, Consumer<MetroonPath> denied) {
        return find(MetroonPath.of(path), search, denied);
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
        return Pending.await(() -> operations.stated(new Operation.Rename(from, to, mode)));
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
        HttpReply unused = Pending.await(() -> operations.copy(from, to, null));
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
                        ErrorCode.EEXIST,
                        409,
                        to,
                        to + " is a " + there.type().word() + ", which a file doesn't replace");
            }
            HttpReply unused = Pending.await(() -> operations.copy(from, to, there));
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
        Outcome.Done unused =
                Pending.await(() -> operations.execute(new Operation.Delete(path, recursive, Precondition.NONE)));
    }

    /** Same as {@link #delete(MetroonPath, boolean)}. */
    public void delete(String path, boolean recursive) {
        delete(MetroonPath.of(path), recursive);
    }

    /** As {@link MetroonClient#setAttributes(MetroonPath, Attributes)}. */
    public Stat setAttributes(MetroonPath path, Attributes attributes) {
        return Pending.await(
                () -> operations.stated(new Operation.SetAttributes(path, true, attributes, Precondition.NONE)));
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

    /** Sets an extended attribute. Follows symlinks. All of an entry have up to 68 KiB. */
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

    /** As {@link MetroonClient#putContent(MetroonPath, byte[])}. */
    public Stat putContent(MetroonPath path, byte[] content) {
        return Pending.await(() -> operations.putContent(path, content));
    }

    /** Same as {@link #putContent(MetroonPath, byte[])}. */
    public Stat putContent(String path, byte[] content) {
        return putContent(MetroonPath.of(path), content);
    }

    /** Creates a file with this text in UTF-8, or atomically replaces the content of an existing file. */
    public Stat putContent(MetroonPath path, String text) {
        return putContent(path, text.getBytes(StandardCharsets.UTF_8));
    }

    /** Same as {@link #putContent(MetroonPath, String)}. */
    public Stat putContent(String path, String text) {
        return putContent(MetroonPath.of(path), text);
    }

    /** As {@link MetroonClient#putContent(MetroonPath, ContentSource)}. */
    public Stat putContent(MetroonPath path, ContentSource source) {
        return operations.putContent(path, source).await();
    }

    /** Same as {@link #putContent(MetroonPath, ContentSource)}. */
    public Stat putContent(String path, ContentSource source) {
        return putContent(MetroonPath.of(path), source);
    }

    /**
     * Stores a local file of any size; otherwise as {@link #putContent(MetroonPath, ContentSource)}.
     *
     * @throws java.io.UncheckedIOException if the local file can't be read. Then nothing is stored
     */
    public Stat upload(Path file, MetroonPath path) {
        return putContent(path, ContentSource.of(file));
    }

    /** Same as {@link #upload(Path, MetroonPath)}. */
    public Stat upload(Path file, String path) {
        return upload(file, MetroonPath.of(path));
    }

    /**
     * A stream that creates a file, or atomically replaces the content of an existing one. What is written becomes visible when
     * the stream is closed, which also sends it: until then it is in memory, and beyond 1 MiB in a temporary file. {@code close}
     * throws an {@link IOException} with the {@link MetroonException} as its cause if it could not be stored.
     *
     * <p>try-with-resources closes the stream also after an exception of your own, and so stores a part. To store all or nothing,
     * use {@link #create(MetroonPath, ContentWriter)}.
     */
    public OutputStream create(MetroonPath path) {
        return new ContentOutput(operations, path, true);
    }

    /** Same as {@link #create(MetroonPath)}. */
    public OutputStream create(String path) {
        return create(MetroonPath.of(path));
    }

    /**
     * Creates a file, or atomically replaces the content of an existing one, when {@code writer} returns. If it throws, nothing
     * changes.
     *
     * @throws UncheckedIOException if the writer throws an {@link IOException}
     */
    public Stat create(MetroonPath path, ContentWriter writer) {
        ContentOutput out = new ContentOutput(operations, path, false);
        try {
            try {
                writer.writeTo(out);
                return out.store();
            } finally {
                out.discard();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Same as {@link #create(MetroonPath, ContentWriter)}. */
    public Stat create(String path, ContentWriter writer) {
        return create(MetroonPath.of(path), writer);
    }

    /**
     * Adds bytes at the end of a file. If others append at the same time, all parts are kept, one after the other. They begin at
     * the returned size less their number. Refused with {@code ENOENT} if there is no file.
     */
    public Stat append(MetroonPath path, byte[] bytes) {
        try {
            return Pending.await(() -> operations.append(path, bytes)).entry();
        } catch (RefusedException refused) {
            boolean unknownToTheCluster = refused.status() == 400 || refused.status() == 405;
            if (!unknownToTheCluster || path.anchor() != null) {
                throw refused;
            }
            return appendByRange(path, bytes);
        }
    }

    /** For a cluster below feature level 11. */
    private Stat appendByRange(MetroonPath path, byte[] bytes) {
        for (int tries = 1; ; tries++) {
            Stat file = operations
                    .reading(ReadMode.LINEARIZABLE)
                    .stated(new Operation.GetStat(path, true))
                    .await();
            try {
                return bytes.length == 0 ? file : Pending.await(() -> operations.append(file, bytes));
            } catch (RefusedException refused) {
                boolean changedMeanwhile =
                        refused.isConditionFailed() || (refused.status() == 409 && refused.is(ErrorCode.EPROTO));
                if (!changedMeanwhile || tries == APPENDS_MAX) {
                    throw refused;
                }
            }
        }
    }

    /** Same as {@link #append(MetroonPath, byte[])}. */
    public Stat append(String path, byte[] bytes) {
        return append(MetroonPath.of(path), bytes);
    }

    /** Writes into a file that exists; see {@link Operation.Write}. */
    public Stat write(MetroonPath path, long offset, byte[] bytes) {
        return Pending.await(() -> operations.stated(new Operation.Write(path, offset, ByteBuffer.wrap(bytes))));
    }

    /** Same as {@link #write(MetroonPath, long, byte[])}. */
    public Stat write(String path, long offset, byte[] bytes) {
        return write(MetroonPath.of(path), offset, bytes);
    }

    /** Cuts a file, or extends it with a hole. */
    public Stat truncate(MetroonPath path, long size) {
        return setAttributes(path, Attributes.NONE.size(size));
    }

    /** Same as {@link #truncate(MetroonPath, long)}. */
    public Stat truncate(String path, long size) {
        return truncate(MetroonPath.of(path), size);
    }

    /** Turns bytes of a file into a hole; see {@link Operation.PunchHole}. */
    public Stat punchHole(MetroonPath path, long offset, long length) {
        return Pending.await(() -> operations.stated(new Operation.PunchHole(path, offset, length)));
    }

    /** Same as {@link #punchHole(MetroonPath, long, long)}. */
    public Stat punchHole(String path, long offset, long length) {
        return punchHole(MetroonPath.of(path), offset, length);
    }

    /** Reads up to 16 MiB of a file, with its attributes; see {@link Operation.Read}. */
    public Bytes read(MetroonPath path, long offset, int length) {
        return Pending.await(() -> operations.execute(new Operation.Read(path, offset, length)))
                .bytes();
    }

    /** Same as {@link #read(MetroonPath, long, int)}. */
    public Bytes read(String path, long offset, int length) {
        return read(MetroonPath.of(path), offset, length);
    }

    /** Tells where a file has data, from an offset on. */
    public DataRanges dataRanges(MetroonPath path, long offset) {
        return Pending.await(() -> operations.execute(new Operation.GetRanges(path, offset)))
                .ranges();
    }

    /** Same as {@link #dataRanges(MetroonPath, long)}. */
    public DataRanges dataRanges(String path, long offset) {
        return dataRanges(MetroonPath.of(path), offset);
    }

    /** Gives a file another name; see {@link Operation.Link}. */
    public Stat link(MetroonPath from, MetroonPath to) {
        return Pending.await(() -> operations.stated(new Operation.Link(from, to)));
    }

    /** Same as {@link #link(MetroonPath, MetroonPath)}. */
    public Stat link(String from, String to) {
        return link(MetroonPath.of(from), MetroonPath.of(to));
    }

    /** As {@link MetroonClient#getContent(MetroonPath)}. */
    public byte[] getContent(MetroonPath path) {
        return operations.getContent(path, 0, Download.TO_THE_END).await();
    }

    /** Same as {@link #getContent(MetroonPath)}. */
    public byte[] getContent(String path) {
        return getContent(MetroonPath.of(path));
    }

    /** Reads a whole file into memory, as UTF-8. Malformed bytes become U+FFFD. */
    public String readString(MetroonPath path) {
        return new String(getContent(path), StandardCharsets.UTF_8);
    }

    /** Same as {@link #readString(MetroonPath)}. */
    public String readString(String path) {
        return readString(MetroonPath.of(path));
    }

    /** Reads {@code length} bytes of a file, beginning with byte {@code from}; fewer if the file ends before. */
    public byte[] getContent(MetroonPath path, long from, int length) {
        return operations.getContent(path, from, length).await();
    }

    /** Same as {@link #getContent(MetroonPath, long, int)}. */
    public byte[] getContent(String path, long from, int length) {
        return getContent(MetroonPath.of(path), from, length);
    }

    /** As {@link MetroonClient#getContent(MetroonPath, OutputStream)}. */
    public long getContent(MetroonPath path, OutputStream out) {
        return operations.getContent(path, out).await();
    }

    /** Same as {@link #getContent(MetroonPath, OutputStream)}. */
    public long getContent(String path, OutputStream out) {
        return getContent(MetroonPath.of(path), out);
    }

    /**
     * Writes the content to a local file, which is created or replaced when all bytes are there, and returns their number.
     *
     * @throws UncheckedIOException if the local file can't be written
     */
    public long download(MetroonPath path, Path file) {
        return LocalFile.replace(file, out -> getContent(path, out));
    }

    /** Same as {@link #download(MetroonPath, Path)}. */
    public long download(String path, Path file) {
        return download(MetroonPath.of(path), file);
    }

    /**
     * Opens a file for reading. The content arrives while it is read, with at most a few MiB in advance. Reads continue at
     * another node when a connection breaks. They throw an {@link IOException} with the {@link MetroonException} as its cause.
     * Close the stream, or the client waits for it when it is closed.
     *
     * @throws RefusedException if the file can't be read, for example {@code ENOENT}
     */
    public InputStream open(MetroonPath path) {
        return open(path, 0, Download.TO_THE_END);
    }

    /** Same as {@link #open(MetroonPath)}. */
    public InputStream open(String path) {
        return open(MetroonPath.of(path));
    }

    /** Opens {@code length} bytes of a file, beginning with byte {@code from}; fewer if the file ends before. */
    public InputStream open(MetroonPath path, long from, long length) {
        return operations.open(path, from, length);
    }

    /** Same as {@link #open(MetroonPath, long, long)}. */
    public InputStream open(String path, long from, long length) {
        return open(MetroonPath.of(path), from, length);
    }

    /** As {@link MetroonClient#execute(Operation)}. */
    public Outcome.Done execute(Operation operation) {
        return Pending.await(() -> operations.execute(operation));
    }

    /** As {@link MetroonClient#execute(Operation, String)}. */
    public Outcome.Done execute(Operation operation, String key) {
        return Pending.await(() -> operations.execute(operation, key));
    }

    /** As {@link MetroonClient#batch(List)}. */
    public List<Outcome> batch(List<? extends Operation> operations) {
        return Pending.await(() -> this.operations.batch(List.copyOf(operations)));
    }

    /** Begins to collect changes that take effect together or not at all. */
    public Transaction transaction() {
        return new Transaction(operations);
    }

    /**
     * The changes at and below a path, from now on: it waits for a node, and tells every change made after it has returned.
     * Otherwise as {@link MetroonClient#watch}.
     */
    public Watcher watch(String path) {
        return watch(MetroonPath.of(path), Watching.FROM_NOW);
    }

    /** As {@link MetroonClient#watch}. */
    public Watcher watch(MetroonPath path, long after) {
        return new Watcher(operations.begunWatch(path, after, Runnable::run));
    }

    /** Same as {@link #watch(MetroonPath, long)}. */
    public Watcher watch(String path, long after) {
        return watch(MetroonPath.of(path), after);
    }

    /**
     * Calls an action for everything that changes at and below a path after this call has returned, one event after the other, on
     * the client's executor. Waits for a node. Cancel the returned future to stop. It completes when the client is closed, and fails
     * if the action throws or the user may not watch the path.
     */
    public CompletableFuture<Void> watch(MetroonPath path, Consumer<? super WatchEvent> action) {
        return ConsumedEvents.of(client.begunWatch(path), action);
    }

    /** Same as {@link #watch(MetroonPath, Consumer)}. */
    public CompletableFuture<Void> watch(String path, Consumer<? super WatchEvent> action) {
        return watch(MetroonPath.of(path), action);
    }

    /**
     * Takes an exclusive lock of an entry and everything below it, and creates an empty file if there is no entry. Waits for other
     * holders as long as a call may take, see {@link MetroonClient.Builder#timeout}; then it is refused with {@code ELOCKED}.
     */
    public HeldLock lock(MetroonPath path) {
        return lock(path, operations.timeout());
    }

    /** Same as {@link #lock(MetroonPath)}. */
    public HeldLock lock(String path) {
        return lock(MetroonPath.of(path));
    }

    /** Same as {@link #lock(MetroonPath)}, but waits this long for other holders; zero to try once. */
    public HeldLock lock(MetroonPath path, Duration wait) {
        return locks().hold(path, Locks.Options.waiting(wait));
    }

    /** Same as {@link #lock(MetroonPath, Duration)}. */
    public HeldLock lock(String path, Duration wait) {
        return lock(MetroonPath.of(path), wait);
    }

    /** Shared locks, locks that outlast this program, and the locks of others. */
    public Locks locks() {
        return new Locks(client, operations);
    }

    /**
     * Returns if a node can answer a linearizable read. Needs no login.
     *
     * @throws UnavailableException if none can
     */
    public void requireReady() {
        var unused = operations.json("GET", "/health/ready", HttpCall.NO_BODY);
    }

    /** As {@link MetroonClient#cluster()}. */
    public Cluster cluster() {
        return Pending.await(operations::cluster);
    }

    /**
     * The answering node as it sees itself. After its removal from the cluster its role as a member is {@code outsider}, and {@code
     * released} once the others no longer need its data. Use a client with one endpoint and without discovery.
     */
    public Cluster.Node self() {
        return Pending.await(operations::self);
    }

    /** As {@link MetroonClient#change(ClusterChange)}. */
    public ClusterChange.Done change(ClusterChange change) {
        return Pending.await(() -> operations.change(change));
    }

    /** The operations of WebHDFS, for what must follow the rules of HDFS. */
    public WebHdfs webHdfs() {
        return new WebHdfs(operations);
    }

    /** The leases of the clients that have files open. */
    public Leases leases() {
        return new Leases(operations);
    }

    /** How much the whole namespace holds, and how much room there is. */
    public Usage usage() {
        JsonNode json = operations.document("/v1/usage");
        return new Usage(
                json.path("entries").asLong(),
                json.path("bytes").asLong(),
                json.path("freeBytes").asLong());
    }

    /** The usage of directories, users and groups, and their quotas. */
    public Quotas quotas() {
        return new Quotas(operations);
    }

    /** The users and tokens of the cluster. */
    public Accounts accounts() {
        return new Accounts(operations);
    }

    /** The features that {@code GET /v1} lists. */
    public Set<String> features() {
        return operations
                .document("/v1")
                .path("features")
                .valueStream()
                .map(feature -> feature.asText())
                .collect(Collectors.toUnmodifiableSet());
    }

    /**
     * The newest revision, for {@link ReadMode#at}. Only the answering node holds it, until ten minutes after the last read of it, so use
     * a client with one endpoint and without discovery. A snapshot of the root holds its revision on all nodes.
     */
    public long pin() {
        return Pending.await(operations::pin);
    }

    /** The earlier versions of files. */
    public Versions versions() {
        return new Versions(operations);
    }

    /** The directories that were deleted with their entries. */
    public Trash trash() {
        return new Trash(operations);
    }

    /** Where the bytes are, and the move to a bucket. */
    public Space space() {
        return new Space(operations);
    }

    /** The snapshots of directories. */
    public Snapshots snapshots() {
        return new Snapshots(operations);
    }

    /** As {@link MetroonClient#backup(OutputStream)}. */
    public Backup backup(OutputStream out) {
        return backup(out, true);
    }

    /** As {@link MetroonClient#backup(OutputStream, boolean)}. */
    public Backup backup(OutputStream out, boolean withContent) {
        return operations.backup(out, withContent).await();
    }

    @Override
    public void close() {
        client.close();
    }
}
