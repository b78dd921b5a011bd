package io.metroon.cli.transfer;

import io.metroon.cli.console.ErrorReporter;
import io.metroon.cli.console.LocalPaths;
import io.metroon.cli.console.Progress;
import io.metroon.cli.transfer.TransferStats.Count;
import io.metroon.client.Attributes;
import io.metroon.client.EntryType;
import io.metroon.client.ErrorCode;
import io.metroon.client.Listing;
import io.metroon.client.MetroonClient;
import io.metroon.client.MetroonPath;
import io.metroon.client.Octets;
import io.metroon.client.Operation;
import io.metroon.client.PosixAcl;
import io.metroon.client.Precondition;
import io.metroon.client.RefusedException;
import io.metroon.client.Stat;
import io.metroon.client.UnavailableException;
import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * One import. All its operations can be repeated without harm, so that a second run continues an interrupted one; an
 * extended attribute on the target marks an unfinished import. The attributes of directories are set after everything
 * below them exists, because creating entries changes a directory's times. Until then they allow too much, so the target
 * is closed to others until the import is complete. Further names of a file wait too, until its first name exists.
 *
 * <p>A cluster below feature level 11 gets hard links as separate files, holes as zeros, and no special files.
 */
public final class ImportRun {
    /** Its value is the real path of the source. */
    static final String MARKER = "user.metroon.import";
    /** The value that releases up to 0.2.0 gave the marker. */
    private static final Octets ANY_SOURCE = Octets.of("unfinished");
    /** Its value once a second source has written to the target. It equals no path. */
    private static final Octets SEVERAL_SOURCES = Octets.of("several sources");
    /** The name under which every directory of a namespace shows its snapshots. */
    private static final Octets RESERVED = MetroonPath.SNAPSHOTS;

    private static final int OWNER_ONLY = 0700;
    private static final int SET_GROUP = 02000;
    private static final int WAITING_MAX = 10_000;
    /** Larger files are streamed, each in a request of its own. */
    private static final long BATCHED_BYTES_MAX = 64 << 10;

    private static final int DEFAULT_BATCHES = 4;

    private final MetroonClient client;
    private final TransferStats tally;
    private final ImportPipeline pipeline;
    private final long contentBytesMax;
    private final OwnerNames owners = new OwnerNames();
    private final List<Operation> finished = new ArrayList<>();
    private final LinkTable<LocalEntry.Id, Copy> linked = new LinkTable<>(LinkTable.BYTES_MAX);
    private final List<Operation> links = new ArrayList<>();
    private @Nullable SparseImport sparse;
    private @Nullable Boolean posix;
    private MetroonPath root = MetroonPath.ROOT;
    private boolean resumed;
    /** Whether files in the target may be from another source, so that size and time tell nothing. */
    private boolean mixed;

    private boolean changed;

    /**
     * Where the first name of a file went.
     *
     * @param keptInode its inode, if that is from an earlier run; else -1
     */
    private record Copy(MetroonPath path, long keptInode) {}

    /**
     * The result of {@link #quietly}.
     *
     * @param entries the entries that were imported
     * @param perSecond entries per second
     */
    public record Summary(long entries, double perSecond) {}

    ImportRun(MetroonClient client, TransferStats tally, ImportPipeline pipeline, long contentBytesMax) {
        this.client = client;
        this.tally = tally;
        this.pipeline = pipeline;
        this.contentBytesMax = contentBytesMax;
    }

    /**
     * Imports a local directory with the default settings and without output.
     *
     * @throws IOException if {@code source} itself can't be read
     */
    public static Summary quietly(MetroonClient client, Path source, MetroonPath target) throws IOException {
        TransferStats tally = new TransferStats();
        ImportPipeline pipeline = new ImportPipeline(client, tally, Progress.silent(), DEFAULT_BATCHES);
        new ImportRun(client, tally, pipeline, Long.MAX_VALUE).run(source, target);
        return new Summary(tally.entries(), tally.perSecond());
    }

    /**
     * Imports {@code source} as {@code target}.
     *
     * @throws IOException if {@code source} itself can't be read; failures below it are counted
     */
    void run(Path source, MetroonPath target) throws IOException {
        LocalEntry top = LocalEntry.read(Files.isSymbolicLink(source) ? real(source) : source, owners);
        if (top.type() != EntryType.DIRECTORY) {
            throw new IOException(source + ": not a directory");
        }
        try {
            copy(top, target);
        } catch (UnavailableException unavailable) {
            throw changed ? ErrorReporter.afterChanges("only a part was imported", unavailable) : unavailable;
        }
    }

    /** The path without symlinks, if it has one: a link in /proc, such as that to a container's root, leads elsewhere than its text says. */
    private static Path real(Path path) throws IOException {
        Path absolute = path.toAbsolutePath().resolve(".");
        try {
            Path real = path.toRealPath();
            return Files.isSameFile(real, path) ? real : absolute;
        } catch (NoSuchFileException onlyThere) {
            if (!Files.exists(path)) {
                throw onlyThere;
            }
            return absolute;
        }
    }

    private void copy(LocalEntry top, MetroonPath target) throws IOException {
        Stat claimed = claim(LocalPaths.octets(real(top.path())), target);
        changed = true;
        Importer importer = Importer.of(client.blocking(), claimed, tally, owners);
        Attributes attributes = importer.attributes(top);
        root = target;
        try {
            entries(importer, top, target);
        } finally {
            if (sparse != null) {
                sparse.close();
            }
        }
        finishDirectories();
        // If something failed, the marker stays, so that the same command can be run again.
        if (tally.isComplete()) {
            client.blocking().setAttributes(target, attributes.removeXattr(MARKER));
        }
    }

    /**
     * Marks the target as an unfinished import before anything is created in it, and closes it. It must be new, empty or
     * already marked.
     */
    private Stat claim(Octets source, MetroonPath target) {
        Attributes marked = Attributes.NONE.xattr(MARKER, source);
        Operation.Create create =
                Operation.Create.directory(target).withParents().orExisting();
        boolean created = client.blocking().execute(create.with(marked)).created();
        changed = created;
        Stat found = client.blocking().stat(target);
        Octets begun = found.xattrs().get(MARKER);
        resumed = !created && begun != null;
        if (!created && !resumed && !isEmpty(target)) {
            throw new RefusedException(
                    ErrorCode.ENOTEMPTY, 409, target, target + " must be new, empty or an unfinished import");
        }
        mixed = begun != null && !source.equals(begun) && !ANY_SOURCE.equals(begun) && !isEmpty(target);
        try {
            return client.blocking()
                    .setAttributes(target, closed(found, mixed ? marked.xattr(MARKER, SEVERAL_SOURCES) : marked));
        } catch (RefusedException refused) {
            throw refused.is(ErrorCode.EPERM)
                    ? new RefusedException(
                            ErrorCode.EPERM, 403, target, target + " is not yours: import into a new directory")
                    : refused;
        }
    }

    private boolean isEmpty(MetroonPath directory) {
        return client.blocking()
                .list(directory, Listing.FIRST.withLimit(1))
                .entries()
                .isEmpty();
    }

    /** Lets only the owner into a directory. Without a default list, its new entries allow what their originals allow. */
    private static Attributes closed(Stat directory, Attributes more) {
        return more.mode(OWNER_ONLY | (directory.mode() & SET_GROUP))
                .removeXattr(PosixAcl.Use.ACCESS.inNamespace)
                .removeXattr(PosixAcl.Use.DEFAULT.inNamespace);
    }

    private void directory(Importer importer, LocalEntry local, MetroonPath path, @Nullable Stat there)
            throws IOException {
        Attributes attributes = importer.attributes(local);
        if (there == null) {
            pipeline.add(ImportPipeline.directory(path), 0);
        } else if ((there.mode() & OWNER_ONLY) != OWNER_ONLY || !there.xattrs().isEmpty()) {
            // The earlier run has finished it.
            for (String name : client.blocking()
                    .setAttributes(path, closed(there, Attributes.NONE))
                    .xattrs()
                    .keySet()) {
                attributes = attributes.xattrs().containsKey(name) ? attributes : attributes.removeXattr(name);
            }
        }
        entries(importer, local, path);
        finish(new Operation.SetAttributes(path, false, attributes, Precondition.NONE));
    }

    private void entries(Importer importer, LocalEntry local, MetroonPath path) {
        tally.one(Count.DIRECTORIES);
        Map<Octets, Stat> there = resumed ? alreadyThere(path) : new HashMap<>();
        try (LocalDirectory directory = new LocalDirectory(local)) {
            for (Path child : directory.children()) {
                entry(importer, directory, child, path, there);
            }
        } catch (IOException | DirectoryIteratorException unreadable) {
            tally.fail(ErrorReporter.sentence(unreadable));
        }
        there.values().forEach(this::leaveOver);
    }

    /** The earlier run may have ended before it set the mode of this entry, or of those below it. Hard links are made later than that. */
    private void leaveOver(Stat stat) {
        tally.leaveOver(stat.path().toString());
        boolean mayBeUnfinished = stat.isDirectory() || (stat.type() == EntryType.FILE && stat.nlink() <= 1);
        if (mayBeUnfinished && (stat.mode() & ~OWNER_ONLY) != 0) {
            Attributes closed = Attributes.NONE.mode(stat.mode() & OWNER_ONLY);
            pipeline.add(new Operation.SetAttributes(stat.path(), false, closed, Precondition.NONE), 0);
        }
    }

    private Map<Octets, Stat> alreadyThere(MetroonPath path) {
        Map<Octets, Stat> there = new HashMap<>();
        try {
            client.blocking().entries(path, Listing.FIRST).forEach(entry -> there.put(entry.name(), entry.stat()));
        } catch (RefusedException notYet) {
            return there;
        }
        return there;
    }

    private void entry(
            Importer importer, LocalDirectory directory, Path child, MetroonPath parent, Map<Octets, Stat> there) {
        if (LocalPaths.name(child).equals(RESERVED)) {
            tally.skip(child.toString());
            return;
        }
        try {
            LocalEntry local = directory.read(child, owners);
            MetroonPath path = parent.resolve(LocalPaths.name(child));
            if (local.type() == EntryType.DIRECTORY) {
                directory(importer, local, path, earlier(there, path, local.type()));
            } else if (local.type().isSpecial() && !(importer.mayCreate(local) && isPosix())) {
                tally.skip(child.toString());
            } else {
                name(importer, directory, local, path, earlier(there, path, local.type()));
            }
        } catch (IOException | RefusedException refused) {
            pipeline.throwFatal();
            tally.fail(ErrorReporter.sentence(refused));
        }
    }

    /**
     * Whether the cluster has hard links, special files and holes. It then also counts the links of new directories, which every
     * release tells every user.
     */
    private boolean isPosix() {
        if (posix == null) {
            MetroonPath probe = root.resolve(".import-" + UUID.randomUUID());
            List<Operation> madeAndDeleted =
                    List.of(Operation.Create.directory(probe), new Operation.Delete(probe, false, Precondition.NONE));
            posix = client.blocking().stat(root).nlink() > 1
                    || client.blocking().batch(madeAndDeleted).get(0).entry().nlink() > 1;
        }
        return posix;
    }

    /** Imports a name of anything but a directory. */
    private void name(
            Importer importer, LocalDirectory directory, LocalEntry local, MetroonPath path, @Nullable Stat there)
            throws IOException {
        Copy first = local.links() > 1 ? linked.meet(local.id()) : null;
        boolean kept;
        if (first != null) {
            kept = link(first, path, there);
        } else if (local.type() == EntryType.FILE) {
            kept = file(directory, local, importer.attributes(local), path, there);
        } else {
            kept = withoutContent(local, importer.attributes(local), path, there);
        }
        tally.entry(local.type());
        tally.add(Count.RESUMED, kept ? 1 : 0);
        tally.add(Count.HARD_LINKS, local.links() > 1 ? 1 : 0);
        if (local.links() > 1 && first == null) {
            Copy copy = new Copy(path, kept && there != null ? there.inode() : -1);
            if (!isPosix()
                    || !linked.remember(
                            local.id(), copy, local.links(), path.encoded().length())) {
                tally.one(Count.HARD_LINKS_NOT_KEPT);
            }
        }
    }

    /** Returns whether the entry of the earlier run was kept, as the next methods do. */
    private boolean link(Copy first, MetroonPath path, @Nullable Stat there) {
        if (there != null && there.inode() == first.keptInode()) {
            return true;
        }
        replace(path, there);
        links.add(new Operation.Link(first.path(), path));
        if (links.size() >= WAITING_MAX) {
            finishDirectories();
        }
        return false;
    }

    /** The entry that an earlier run created under this name. Deletes it and returns null if its type has changed. */
    private @Nullable Stat earlier(Map<Octets, Stat> there, MetroonPath path, EntryType type) {
        Stat earlier = there.remove(path.name());
        if (earlier == null || earlier.type() == type) {
            return earlier;
        }
        client.blocking().delete(path);
        return null;
    }

    private boolean file(
            LocalDirectory directory, LocalEntry local, Attributes attributes, MetroonPath path, @Nullable Stat there)
            throws IOException {
        boolean kept = local.size() <= contentBytesMax;
        boolean inline = kept && local.size() <= BATCHED_BYTES_MAX;
        boolean same = !mixed && there != null && isSame(local, attributes, there) && !(kept && there.contentAbsent());
        byte[] content = inline && !same ? directory.bytes(local) : new byte[0];
        boolean holes = kept && !inline && !same && SparseImport.hasHoles(local) && isPosix();
        long holeBytes = same && there != null ? there.holeBytes() : 0;
        tally.add(Count.BYTES, kept && !holes ? local.size() - holeBytes : 0);
        tally.add(Count.WITHOUT_CONTENT, kept ? 0 : 1);
        if (same) {
            resumed(path, attributes, true);
            return true;
        }
        replace(path, there);
        if (inline) {
            local.content().reportChange(tally);
            pipeline.add(
                    new Operation.PutContent(path, Octets.of(content), attributes, Precondition.NONE), content.length);
        } else if (holes) {
            sparse(local, attributes, path);
        } else if (kept) {
            pipeline.stream(path, local, attributes);
        } else {
            pipeline.add(Operation.Create.file(path).orExisting().with(attributes.size(local.size())), 0);
        }
        return false;
    }

    private void sparse(LocalEntry local, Attributes attributes, MetroonPath path) throws IOException {
        if (sparse == null) {
            sparse = new SparseImport(client);
        }
        try {
            tally.add(Count.BYTES, sparse.copy(local, path, attributes));
            local.content().reportChange(tally);
        } catch (RefusedException refused) {
            if (refused.is(ErrorCode.EFBIG)) {
                client.blocking().delete(path);
            }
            pipeline.streamed(path, attributes.size(local.size()), refused);
        }
    }

    /** A symlink or a special file. */
    private boolean withoutContent(LocalEntry local, Attributes attributes, MetroonPath path, @Nullable Stat there)
            throws IOException {
        Octets target = local.type() == EntryType.SYMLINK ? LocalPaths.linkTarget(local.path()) : null;
        local.content().requireSameFile();
        long device = local.isDevice() ? local.device() : 0;
        if (there != null
                && isSame(local, attributes, there)
                && Objects.equals(target, there.target())
                && there.device() == device) {
            resumed(path, attributes, target == null);
            return true;
        }
        replace(path, there);
        Operation.Create create = target == null
                ? Operation.Create.special(path, local.type(), device)
                : Operation.Create.symlink(path, target);
        pipeline.add(create.orExisting().with(attributes), 0);
        return false;
    }

    /**
     * Keeps an entry from the earlier run, and sets what may have changed without a change of its time.
     *
     * @param withAcl whether to set the access control list. Other extended attributes are the same, and need the right to write
     */
    private void resumed(MetroonPath path, Attributes all, boolean withAcl) {
        String name = PosixAcl.Use.ACCESS.inNamespace;
        Map<String, Attributes.Setting> acl =
                withAcl ? Map.of(name, all.xattrs().getOrDefault(name, new Attributes.Setting(null))) : Map.of();
        Attributes set =
                new Attributes(all.mode(), all.owner(), all.group(), all.atime(), all.mtime(), null, acl, null);
        pipeline.add(new Operation.SetAttributes(path, false, set, Precondition.NONE), 0);
    }

    /** Deletes an outdated entry: a create would leave it unchanged, and a write would keep its attributes. */
    private void replace(MetroonPath path, @Nullable Stat there) {
        if (there != null) {
            client.blocking().delete(path);
        }
    }

    /** Whether size, time and extended attributes are the same, apart from the access control list, and it has no names too many. */
    private static boolean isSame(LocalEntry local, Attributes wanted, Stat there) {
        Map<String, Attributes.Setting> found = new HashMap<>();
        there.xattrs().forEach((name, value) -> found.put(name, new Attributes.Setting(value)));
        Map<String, Attributes.Setting> expected = new HashMap<>(wanted.xattrs());
        found.remove(PosixAcl.Use.ACCESS.inNamespace);
        expected.remove(PosixAcl.Use.ACCESS.inNamespace);
        return there.size() == local.size()
                && there.nlink() <= local.links()
                && there.mtime().equals(wanted.mtime())
                && found.equals(expected);
    }

    private void finish(Operation.SetAttributes attributes) {
        finished.add(attributes);
        if (finished.size() >= WAITING_MAX) {
            finishDirectories();
        }
    }

    private void finishDirectories() {
        pipeline.drain();
        links.forEach(link -> pipeline.add(link, 0));
        links.clear();
        pipeline.drain();
        finished.forEach(attributes -> pipeline.add(attributes, 0));
        finished.clear();
        pipeline.drain();
    }
}
