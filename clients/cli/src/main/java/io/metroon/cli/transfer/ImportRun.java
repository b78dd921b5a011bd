package io.metroon.cli.transfer;

import io.metroon.cli.console.ErrorReporter;
import io.metroon.cli.console.LocalPaths;
import io.metroon.cli.console.Progress;
import io.metroon.cli.transfer.TransferStats.Count;
import io.metroon.client.Attributes;
import io.metroon.client.EntryType;
import io.metroon.client.Listing;
import io.metroon.client.MetroonClient;
import io.metroon.client.MetroonPath;
import io.metroon.client.Octets;
import io.metroon.client.Operation;
import io.metroon.client.Precondition;
import io.metroon.client.RefusedException;
import io.metroon.client.Stat;
import io.metroon.fuse.linux.PosixAcl;
import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * One import. All its operations can be repeated without harm, so that a second run continues an interrupted one; an
 * extended attribute on the target marks an unfinished import. The attributes of directories are set after everything
 * below them exists, because creating entries changes a directory's times. Until then they allow too much, so the target
 * is closed to others until the import is complete.
 */
public final class ImportRun {
    static final String MARKER = "user.metroon.import";
    /** The name under which every directory of a namespace shows its snapshots. */
    private static final Octets RESERVED = Octets.of(".snapshot");

    private static final int OWNER_ONLY = 0700;
    private static final int SET_GROUP = 02000;
    private static final int DIRECTORIES_WAITING_MAX = 10_000;
    /** Larger files are streamed, each in a request of its own. */
    private static final long BATCHED_BYTES_MAX = 64 << 10;

    private static final int DEFAULT_BATCHES = 4;

    private final MetroonClient client;
    private final TransferStats tally;
    private final ImportPipeline pipeline;
    private final long contentBytesMax;
    private final OwnerNames owners = new OwnerNames();
    private final List<Operation> finished = new ArrayList<>();
    private boolean resumed;

    /**
     * The result of {@link #quietly}.
     *
     * @param entries files, directories and symbolic links imported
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
        LocalEntry top = LocalEntry.read(Files.isSymbolicLink(source) ? source.toRealPath() : source, owners);
        if (top.kind() != LocalEntry.Kind.DIRECTORY) {
            throw new IOException(source + ": not a directory");
        }
        Stat claimed = claim(target);
        Importer importer = Importer.of(client.blocking(), claimed, tally, owners);
        Attributes attributes = importer.attributes(top);
        entries(importer, top, target);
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
    private Stat claim(MetroonPath target) {
        Attributes marked = Attributes.NONE.xattr(MARKER, Octets.of("unfinished"));
        Operation.Create create =
                Operation.Create.directory(target).withParents().orExisting();
        boolean created = client.blocking().execute(create.with(marked)).created();
        Stat found = client.blocking().stat(target);
        resumed = !created && found.xattrs().containsKey(MARKER);
        if (!created && !resumed && !isEmpty(target)) {
            throw new RefusedException(
                    "ENOTEMPTY", 409, target, target + " must be new, empty or an unfinished import");
        }
        try {
            return client.blocking().setAttributes(target, closed(found, marked));
        } catch (RefusedException refused) {
            throw refused.code().equals("EPERM")
                    ? new RefusedException("EPERM", 403, target, target + " is not yours: import into a new directory")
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
        try (DirectoryStream<Path> children = Files.newDirectoryStream(local.path())) {
            for (Path child : children) {
                entry(importer, child, path, there);
            }
        } catch (IOException | DirectoryIteratorException unreadable) {
            tally.fail(ErrorReporter.sentence(unreadable));
        }
        there.values().forEach(stat -> tally.leaveOver(stat.path().toString()));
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

    private void entry(Importer importer, Path child, MetroonPath parent, Map<Octets, Stat> there) {
        if (LocalPaths.name(child).equals(RESERVED)) {
            tally.skip(child.toString());
            return;
        }
        try {
            LocalEntry local = LocalEntry.read(child, owners, LinkOption.NOFOLLOW_LINKS);
            MetroonPath path = parent.resolve(LocalPaths.name(child));
            switch (local.kind()) {
                case DIRECTORY -> directory(importer, local, path, earlier(there, path, EntryType.DIRECTORY));
                case FILE -> file(local, importer.attributes(local), path, earlier(there, path, EntryType.FILE));
                case SYMLINK ->
                    symlink(local, importer.attributes(local), path, earlier(there, path, EntryType.SYMLINK));
                case SPECIAL -> tally.skip(child.toString());
            }
        } catch (IOException | RefusedException refused) {
            tally.fail(ErrorReporter.sentence(refused));
        }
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

    private void file(LocalEntry local, Attributes attributes, MetroonPath path, @Nullable Stat there)
            throws IOException {
        boolean kept = local.size() <= contentBytesMax;
        boolean inline = kept && local.size() <= BATCHED_BYTES_MAX;
        boolean same = there != null && isSame(local, attributes, there) && !(kept && there.contentAbsent());
        byte[] content = inline && !same ? Files.readAllBytes(local.path()) : new byte[0];
        tally.one(Count.FILES);
        tally.add(Count.BYTES, kept ? local.size() : 0);
        tally.add(Count.WITHOUT_CONTENT, kept ? 0 : 1);
        tally.add(Count.HARD_LINKS, local.links() > 1 ? 1 : 0);
        if (same) {
            Attributes.Setting none = new Attributes.Setting(null);
            String acl = PosixAcl.Use.ACCESS.inNamespace;
            resumed(path, attributes, Map.of(acl, attributes.xattrs().getOrDefault(acl, none)));
            return;
        }
        replace(path, there);
        if (inline) {
            pipeline.add(
                    new Operation.PutContent(path, Octets.of(content), attributes, Precondition.NONE), content.length);
        } else if (kept) {
            pipeline.stream(path, local, attributes);
        } else {
            pipeline.add(Operation.Create.file(path).orExisting().with(attributes.size(local.size())), 0);
        }
    }

    private void symlink(LocalEntry local, Attributes attributes, MetroonPath path, @Nullable Stat there)
            throws IOException {
        tally.one(Count.SYMLINKS);
        Octets target = LocalPaths.linkTarget(local.path());
        if (there != null && isSame(local, attributes, there) && Objects.equals(target, there.target())) {
            resumed(path, attributes, Map.of());
            return;
        }
        replace(path, there);
        pipeline.add(Operation.Create.symlink(path, target).orExisting().with(attributes), 0);
    }

    /**
     * Keeps an entry from the earlier run, and sets what may have changed without a change of its time.
     *
     * @param acl the only extended attribute to set: the others are the same, and setting them needs the right to write
     */
    private void resumed(MetroonPath path, Attributes all, Map<String, Attributes.Setting> acl) {
        tally.one(Count.RESUMED);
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

    /** Whether size, time and extended attributes are the same, apart from the access control list. */
    private static boolean isSame(LocalEntry local, Attributes wanted, Stat there) {
        Map<String, Attributes.Setting> found = new HashMap<>();
        there.xattrs().forEach((name, value) -> found.put(name, new Attributes.Setting(value)));
        Map<String, Attributes.Setting> expected = new HashMap<>(wanted.xattrs());
        found.remove(PosixAcl.Use.ACCESS.inNamespace);
        expected.remove(PosixAcl.Use.ACCESS.inNamespace);
        return there.size() == local.size() && there.mtime().equals(wanted.mtime()) && found.equals(expected);
    }

    private void finish(Operation.SetAttributes attributes) {
        finished.add(attributes);
        if (finished.size() >= DIRECTORIES_WAITING_MAX) {
            finishDirectories();
        }
    }

    private void finishDirectories() {
        pipeline.drain();
        finished.forEach(attributes -> pipeline.add(attributes, 0));
        finished.clear();
        pipeline.drain();
    }
}
