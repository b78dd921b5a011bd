package io.metroon.hadoop;

import io.metroon.client.Attributes;
import io.metroon.client.BlockingMetroonClient;
import io.metroon.client.Entry;
import io.metroon.client.ErrorCode;
import io.metroon.client.LeaseOperation;
import io.metroon.client.Listing;
import io.metroon.client.MetroonException;
import io.metroon.client.MetroonPath;
import io.metroon.client.Octets;
import io.metroon.client.Operation;
import io.metroon.client.Outcome;
import io.metroon.client.PosixAcl;
import io.metroon.client.Precondition;
import io.metroon.client.RealPaths;
import io.metroon.client.RefusedException;
import io.metroon.client.RenameMode;
import io.metroon.client.Stat;
import io.metroon.files.OpenFile;
import io.metroon.files.OpenFiles;
import io.metroon.files.OpenOptions;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.hadoop.fs.CreateFlag;
import org.apache.hadoop.fs.FileAlreadyExistsException;
import org.apache.hadoop.fs.InvalidPathException;
import org.apache.hadoop.fs.PathIsNotEmptyDirectoryException;
import org.apache.hadoop.fs.permission.FsAction;
import org.apache.hadoop.fs.permission.FsPermission;
import org.jspecify.annotations.Nullable;

/**
 * Creates, moves and deletes as HDFS does. Each tries the usual case first, in one log entry and without reading anything, and looks closer only
 * after a refusal. Methods throw the client's exceptions where HDFS has no rule of its own.
 */
final class TreeChanges {
    /** The owner can always enter and fill the directories that are made on the way. */
    private static final int OWNER_WRITES_AND_ENTERS = 0300;

    private static final int STICKY = 01000;
    private static final int TOO_LARGE = 413;

    private final BlockingMetroonClient client;
    private final OpenFiles files;
    private final HdfsOperations hdfs;
    private final Login login;
    private final String user;

    /**
     * The mode of a new entry.
     *
     * @param unmasked what was asked for, which counts below a default access control list
     */
    record Mode(int masked, int unmasked) {
        /** {@code permission} carries both modes if Hadoop has applied the umask already. */
        static Mode of(FsPermission permission, FsPermission umask) {
            return permission.getUnmasked() != null
                    ? new Mode(permission.toShort(), permission.getUnmasked().toShort())
                    : new Mode(permission.toShort() & ~umask.toShort(), permission.toShort());
        }

        /** For a permission to which no umask is to be applied any more. */
        static Mode absolute(FsPermission permission) {
            return of(permission, new FsPermission((short) 0));
        }
    }

    /** {@code user} owns new entries in a cluster without users. */
    TreeChanges(SharedClient shared, HdfsOperations hdfs, String user) {
        this.client = shared.client;
        this.files = shared.files;
        this.hdfs = hdfs;
        this.login = shared.settings.login();
        this.user = user;
    }

    private Attributes ownership() {
        return login.isAnonymous() ? Attributes.NONE.owner(user) : Attributes.NONE;
    }

    /** Opens a file as its sole writer. An overwritten file is replaced by a new one, so that its readers never get bytes of both. */
    OpenFile create(MetroonPath path, Mode mode, Set<CreateFlag> flags, boolean parents) throws IOException {
        requireLegal(path);
        if (!flags.contains(CreateFlag.CREATE) && !flags.contains(CreateFlag.APPEND)) {
            Stat unused = Failures.ofExisting(path, () -> client.stat(path));
        } else if (!flags.contains(CreateFlag.CREATE)) {
            return append(path);
        }
        OpenOptions anew =
                OpenOptions.SOLE_WRITE.create(ownership().mode(mode.masked())).exclusive();
        for (OpenOptions options = anew; ; ) {
            try {
                return created(files.open(path, options), path, mode);
            } catch (RefusedException refused) {
                Stat existing = refused.isAlreadyExists() ? find(path) : null;
                if (refused.isNotFound() && parents && !path.isRoot()) {
                    makeParent(path);
                } else if (existing != null && existing.isSymlink()) {
                    return create(RealPaths.ofPossiblyMissing(client, path), mode, flags, parents);
                } else if (refused.isAlreadyExists() && flags.contains(CreateFlag.APPEND)) {
                    return append(path);
                } else if (!refused.isAlreadyExists() && !refused.is(ErrorCode.ESTALE)) {
                    throw refused;
                }
                options =
                        existing != null ? inPlaceOf(path, existing, anew, flags.contains(CreateFlag.OVERWRITE)) : anew;
            }
        }
    }

    /** The missing directories above a file get the mode of the nearest one that exists. */
    private void makeParent(MetroonPath file) throws IOException {
        for (MetroonPath above = file.parent(); ; above = above.parent()) {
            try {
                int mode = ofParent(client.stat(above).mode());
                makeDirectories(file.parent(), new Mode(mode, mode), true);
                return;
            } catch (RefusedException refused) {
                if (!refused.isNotFound() || isSymlink(above)) {
                    throw refused;
                }
            }
        }
    }

    private static int ofParent(int mode) {
        return (mode & 0777) | OWNER_WRITES_AND_ENTERS;
    }

    Stat createSymlink(MetroonPath link, Octets target, boolean parents) throws IOException {
        requireLegal(link);
        if (parents) {
            makeParent(link);
        }
        return client.execute(Operation.Create.symlink(link, target).with(ownership()))
                .entry();
    }

    private boolean isSymlink(MetroonPath path) {
        Stat found = find(path);
        return found != null && found.isSymlink();
    }

    private @Nullable Stat find(MetroonPath path) {
        try {
            return client.stat(path, false);
        } catch (RefusedException refused) {
            if (refused.isNotFound()) {
                return null;
            }
            throw refused;
        }
    }

    private OpenOptions inPlaceOf(MetroonPath path, Stat existing, OpenOptions anew, boolean overwrite)
            throws IOException {
        if (existing.isDirectory()) {
            throw new FileAlreadyExistsException(path + " already exists as a directory");
        } else if (!overwrite) {
            throw isBeingWritten(path)
                    ? Failures.named(Failures.BEING_WRITTEN, path + " already exists, and is being written")
                    : new FileAlreadyExistsException(path + " already exists");
        }
        if (login.isAnonymous() || mayWrite(path)) {
            return anew.replacing(existing.inode());
        }
        return anew;
    }

    /** Replacing needs only rights to the directory here, but in HDFS also to the file. False if the file is gone. */
    private boolean mayWrite(MetroonPath path) throws IOException {
        try {
            hdfs.access(path, FsAction.WRITE);
            return true;
        } catch (FileNotFoundException gone) {
            return false;
        }
    }

    private boolean isBeingWritten(MetroonPath path) {
        try {
            return client.execute(new LeaseOperation.GetWriter(path)).writer().isPresent();
        } catch (RefusedException goneOrUnreadable) {
            return false;
        }
    }

    private OpenFile created(OpenFile file, MetroonPath path, Mode mode) {
        try {
            if (mode.masked() != mode.unmasked() && file.stat().xattrs().containsKey(PosixAcl.Use.ACCESS.inNamespace)) {
                unmask(file.path(), client.stat(path.parent()), mode);
            }
            return file;
        } catch (MetroonException failed) {
            try (file) {
                throw failed;
            }
        }
    }

    /** The umask doesn't count below a default list. An entry shows that it has inherited one, so only then this costs a further change. */
    private void unmask(MetroonPath path, Stat holder, Mode mode) {
        PosixAcl.of(holder, PosixAcl.Use.DEFAULT)
                .ifPresent(list -> client.setMode(path, mode.unmasked() & (STICKY | list.mode())));
    }

    OpenFile append(MetroonPath path) throws IOException {
        try {
            return Failures.ofExisting(path, () -> files.open(path, OpenOptions.SOLE_WRITE));
        } catch (RefusedException refused) {
            if (refused.is(ErrorCode.EISDIR)) {
                throw new FileAlreadyExistsException(
                        "Cannot append to directory " + path + "; already exists as a directory.");
            }
            throw refused;
        }
    }

    /** Missing parents are made one by one, so that each gets its owner and mode. */
    void makeDirectories(MetroonPath path, Mode mode, boolean parents) throws IOException {
        requireLegal(path);
        try {
            Outcome.Done made = client.execute(Operation.Create.directory(path)
                    .orExisting()
                    .with(ownership().mode(mode.masked())));
            if (made.created() && mode.masked() != mode.unmasked()) {
                unmask(path.ofInode(made.entry().inode()), made.entry(), mode);
            }
        } catch (RefusedException refused) {
            if (refused.isNotFound() && parents && !path.isRoot()) {
                makeDirectories(path.parent(), new Mode(ofParent(mode.masked()), ofParent(mode.unmasked())), true);
                makeDirectories(path, mode, true);
            } else if (!refused.isAlreadyExists() || !client.stat(path).isDirectory()) { // a symlink may lead to one
                throw refused;
            }
        }
    }

    private static void requireLegal(MetroonPath path) {
        if (path.toString().contains(":")) {
            throw new InvalidPathException(path.toString(), "Hadoop can't use names with a colon");
        }
    }

    /** Moves into a directory that exists, never replaces, and returns false if that isn't possible. */
    boolean rename(MetroonPath from, MetroonPath to) throws IOException {
        requireLegal(to);
        if (!from.equals(to)) {
            try {
                Stat unused = client.rename(from, to, RenameMode.NOREPLACE);
                return true;
            } catch (RefusedException refused) {
                if (refused.isNotFound()) {
                    return false;
                }
            }
        }
        return hdfs.rename(from, to);
    }

    boolean delete(MetroonPath path, boolean recursive) throws IOException {
        if (path.isRoot()) {
            if (!recursive
                    && !client.list(path, Listing.FIRST.withLimit(1)).entries().isEmpty()) {
                throw new PathIsNotEmptyDirectoryException("/");
            }
            return false;
        }
        try {
            client.delete(path, false);
            return true;
        } catch (RefusedException refused) {
            if (Failures.isAbsence(refused)) {
                return false;
            } else if (!recursive || !refused.is(ErrorCode.ENOTEMPTY)) {
                throw refused;
            }
            return deleteTree(path);
        }
    }

    /** WebHDFS knows when a tree must bypass the trash. */
    private boolean deleteTree(MetroonPath path) throws IOException {
        while (true) {
            try {
                return Boolean.TRUE.equals(client.webHdfs()
                        .call("DELETE", "DELETE", path, Map.of("recursive", "true"))
                        .get("boolean"));
            } catch (RefusedException refused) {
                if (refused.status() != TOO_LARGE) {
                    throw refused;
                }
                deletePage(path); // the rights to a large tree can't be checked in one log entry
            }
        }
    }

    private void deletePage(MetroonPath directory) throws IOException {
        List<Entry> page = client.list(directory, Listing.FIRST).entries();
        List<Outcome> outcomes = client.batch(page.stream()
                .map(entry -> new Operation.Delete(entry.stat().path(), false, Precondition.NONE))
                .toList());
        for (int i = 0; i < page.size(); i++) {
            if (outcomes.get(i) instanceof Outcome.Failed) {
                boolean unused = delete(page.get(i).stat().path(), true);
            }
        }
    }

    void truncate(MetroonPath path, long length) throws IOException {
        while (true) {
            Stat seen = Failures.ofExisting(path, () -> client.stat(path));
            if (seen.isDirectory()) {
                throw new FileNotFoundException("Path is not a file: " + path);
            } else if (length > seen.size()) {
                throw Failures.named(
                        Failures.ILLEGAL_ARGUMENT,
                        "Cannot truncate to a larger file size. Current size: " + seen.size() + ", truncate size: "
                                + length + ".");
            }
            try {
                Outcome.Done unused = client.execute(new Operation.SetAttributes(
                        path, true, Attributes.NONE.size(length), Precondition.unchanged(seen)));
                return;
            } catch (RefusedException refused) {
                if (!refused.isConditionFailed()) {
                    throw refused;
                }
            }
        }
    }
}
