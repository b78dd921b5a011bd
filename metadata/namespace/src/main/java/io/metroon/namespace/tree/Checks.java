package io.metroon.namespace.tree;

import io.metroon.namespace.Attributes;
import io.metroon.namespace.Command;
import io.metroon.namespace.Condition;
import io.metroon.namespace.EntryType;
import io.metroon.namespace.ErrorCode;
import io.metroon.namespace.FeatureLevel;
import io.metroon.namespace.FilePath;
import io.metroon.namespace.IdempotencyKey;
import io.metroon.namespace.Limits;
import io.metroon.namespace.LockState;
import io.metroon.namespace.Query;
import io.metroon.namespace.Refusal;
import io.metroon.namespace.RefusedException;
import io.metroon.namespace.batch.SplitBatch;
import io.metroon.namespace.store.Budget;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The checks whose failure is a {@link Refusal}. Each returns what it checked or throws {@link RefusedException}. A
 * corrupt tree is an {@link IllegalStateException} instead.
 */
final class Checks {
    /** The largest file size. JSON numbers are exact up to it. */
    static final long SIZE_MAX = (1L << 53) - 1;

    private static final long COPIED_BYTES_MAX = 1L << 36;
    private static final int MODE_MAX = 07777;
    private static final int TARGET_BYTES_MAX = 4095;
    private static final int PRINCIPAL_BYTES_MAX = 255;
    private static final int XATTR_NAME_BYTES_MAX = 255;
    private static final int GLOB_CHARS_MAX = 1024;
    private static final int KEY_CHARS_MAX = 255;
    private static final int RECLAIM_ENTRIES_MAX = 10_000;
    private static final int PAGE_ENTRIES_MAX = 10_000;

    private Checks() {}

    // Entries

    static Dentry requireDentry(LookupResult place) {
        Dentry dentry = place.dentry();
        if (dentry == null) {
            throw refused(ErrorCode.ENOENT, place.path(), "no such file or directory");
        }
        return dentry;
    }

    static Dentry requireDirectory(LookupResult place) {
        Dentry dentry = requireDentry(place);
        if (!dentry.isDirectory()) {
            throw refused(ErrorCode.ENOTDIR, place.path(), "not a directory");
        }
        return dentry;
    }

    /** The name of an entry. Only the root, or a symlink to {@code .} or {@code ..}, has none. */
    static byte[] requireName(LookupResult place) {
        byte[] name = place.name();
        if (name == null) {
            throw refused(ErrorCode.EBUSY, place.path(), "the root directory stays where it is");
        }
        return name;
    }

    static void requireFile(LookupResult place) {
        EntryType type = requireDentry(place).type();
        if (type == EntryType.DIRECTORY) {
            throw refused(ErrorCode.EISDIR, place.path(), "is a directory");
        }
        if (type != EntryType.FILE) {
            throw refused(ErrorCode.EINVAL, place.path(), "not a regular file");
        }
    }

    static void requireEmpty(TreeView tree, FilePath path, long directory) {
        if (!tree.isEmpty(directory)) {
            throw refused(ErrorCode.ENOTEMPTY, path, "the directory is not empty");
        }
    }

    /** Refuses a place where an entry would get deeper than any path can name. */
    static void requireNameable(FilePath path, int names, int bytes) {
        if (names > FilePath.DEPTH_MAX || bytes > FilePath.BYTES_MAX) {
            throw refused(
                    ErrorCode.ENAMETOOLONG,
                    path,
                    "a path there would have " + names + " names and " + bytes + " bytes; the limits are "
                            + FilePath.DEPTH_MAX + " and " + FilePath.BYTES_MAX);
        }
    }

    /** The text of a symlink. */
    static byte[] requireTarget(Inode symlink) {
        byte[] target = symlink.target();
        if (target == null || target.length == 0) {
            throw new IllegalStateException("symlink inode " + symlink.number() + " has no text");
        }
        return target;
    }

    // Preconditions

    static void requireCondition(Tree tree, Condition condition, FilePath path, @Nullable Inode inode) {
        List<Condition.Tag> wanted = condition.ifMatch();
        if (wanted != null && (inode == null || !matchesAny(tree, wanted, inode))) {
            throw refused(ErrorCode.ECONDITION, path, "the entry is not in the state that If-Match names");
        }
        List<Condition.Tag> unwanted = condition.ifNoneMatch();
        if (unwanted != null && inode != null) {
            requireNoMatch(tree, unwanted, path, inode);
        }
    }

    private static void requireNoMatch(Tree tree, List<Condition.Tag> unwanted, FilePath path, Inode inode) {
        if (unwanted.contains(Condition.Tag.ANY)) {
            throw new RefusedException(new Refusal(ErrorCode.EEXIST, path + ": exists already", path, true));
        }
        if (matchesAny(tree, unwanted, inode)) {
            throw refused(ErrorCode.ECONDITION, path, "the entry is in a state that If-None-Match names");
        }
    }

    private static boolean matchesAny(Tree tree, List<Condition.Tag> tags, Inode inode) {
        return tags.stream().anyMatch(tag -> tag.equals(Condition.Tag.ANY) || matches(tree, tag, inode));
    }

    static boolean matches(Tree tree, Condition.Tag tag, Inode inode) {
        long version = tag.content() ? inode.contentVersion() : inode.version();
        return tag.version() == version
                && (inode.alias() != 0
                        ? tag.inode() == inode.alias()
                        : tree.unwritten().numberNow(tag.inode()) == inode.number());
    }

    static void requireVersion(@Nullable Long version, FilePath path, @Nullable Inode inode) {
        if (version != null && (inode == null || inode.version() != version)) {
            String found = inode == null ? "nothing is there" : "it has version " + inode.version();
            throw refused(ErrorCode.ECONDITION, path, "not at version " + version + ": " + found);
        }
    }

    // Arguments

    /** Refuses what releases that support only a lower level refuse as unknown. */
    static void requireKnown(Command command, int level) {
        if (FeatureLevel.of(command) > level) {
            throw invalid("this command needs feature level " + FeatureLevel.of(command));
        }
    }

    /** Checks what doesn't depend on the tree. */
    static void requireLegal(Attributes attributes, EntryType type, Limits limits) {
        requireMode(attributes.mode());
        requirePrincipal("owner", attributes.owner());
        requirePrincipal("group", attributes.group());
        requireSize(attributes.size(), type);
        attributes.xattrs().forEach(Checks::requireXattr);
        requireLayout(attributes.layout(), type, limits);
    }

    private static void requireMode(@Nullable Integer mode) {
        if (mode != null && (mode < 0 || mode > MODE_MAX)) {
            throw invalid("a mode is 0 to 07777");
        }
    }

    /** A name or decimal id. Excludes what would break a line of a listing or a passwd file. */
    private static void requirePrincipal(String what, @Nullable String principal) {
        if (principal == null) {
            return;
        }
        int bytes = principal.getBytes(StandardCharsets.UTF_8).length;
        boolean legal = principal.chars().noneMatch(c -> Character.isISOControl(c) || c == ':' || c == '/');
        if (bytes == 0 || bytes > PRINCIPAL_BYTES_MAX || !legal) {
            throw invalid("an " + what + " is a name or decimal id of 1 to " + PRINCIPAL_BYTES_MAX
                    + " bytes without \":\", \"/\" and control characters");
        }
    }

    private static void requireSize(@Nullable Long size, EntryType type) {
        if (size != null && (size < 0 || size > SIZE_MAX)) {
            throw invalid("a size is 0 to 2^53 - 1");
        }
        if (size != null && type != EntryType.FILE) {
            throw invalid("only a regular file has a size to set");
        }
    }

    private static void requireXattr(String name, Attributes.Setting setting) {
        int bytes = name.getBytes(StandardCharsets.UTF_8).length;
        if (bytes == 0 || name.indexOf(0) >= 0) {
            throw invalid("the name of an extended attribute must not be empty or contain NUL");
        }
        if (bytes > XATTR_NAME_BYTES_MAX) {
            throw new RefusedException(
                    ErrorCode.ENAMETOOLONG,
                    "the name of an extended attribute has at most " + XATTR_NAME_BYTES_MAX + " bytes");
        }
    }

    private static void requireLayout(Attributes.@Nullable Setting layout, EntryType type, Limits limits) {
        if (layout != null && type != EntryType.FILE) {
            throw invalid("only a regular file has a layout");
        }
        byte[] value = layout == null ? null : layout.value();
        if (value != null && value.length > limits.layoutBytesMax()) {
            throw new RefusedException(ErrorCode.E2BIG, "a layout has at most " + limits.layoutBytesMax() + " bytes");
        }
    }

    static void requireXattrsFit(FilePath path, Map<String, byte[]> xattrs, Limits limits) {
        long bytes = 0;
        for (Map.Entry<String, byte[]> xattr : xattrs.entrySet()) {
            bytes += xattr.getKey().getBytes(StandardCharsets.UTF_8).length + (long) xattr.getValue().length;
        }
        if (bytes > limits.xattrBytesMax()) {
            throw refused(
                    ErrorCode.E2BIG, path, "extended attributes have at most " + limits.xattrBytesMax() + " bytes");
        }
    }

    /** A symlink must have a target, and other types must not. */
    static void requireLegalTarget(EntryType type, byte @Nullable [] target) {
        if ((type == EntryType.SYMLINK) != (target != null)) {
            throw invalid("a symlink has a target, and nothing else has");
        }
        if (target == null) {
            return;
        }
        if (target.length == 0) {
            throw invalid("the target of a symlink must not be empty");
        }
        if (target.length > TARGET_BYTES_MAX) {
            throw new RefusedException(
                    ErrorCode.ENAMETOOLONG, "the target of a symlink has at most " + TARGET_BYTES_MAX + " bytes");
        }
        for (byte b : target) {
            if (b == 0) {
                throw invalid("the target of a symlink must not contain NUL");
            }
        }
    }

    static void requireContentFits(FilePath path, long bytes, Limits limits) {
        if (bytes > limits.contentBytesMax()) {
            throw refused(
                    ErrorCode.EFBIG, path, "the namespace holds at most " + limits.contentBytesMax() + " bytes a file");
        }
    }

    static void requireKey(IdempotencyKey key) {
        boolean visible = key.key().chars().allMatch(c -> c > ' ' && c < 0x7F);
        if (key.key().isEmpty() || key.key().length() > KEY_CHARS_MAX || !visible) {
            throw invalid("an idempotency key has 1 to " + KEY_CHARS_MAX + " visible ASCII characters");
        }
        if (key.user().length() > KEY_CHARS_MAX || key.fingerprint().length > KEY_CHARS_MAX) {
            throw invalid("the user and the fingerprint of an idempotency key have at most " + KEY_CHARS_MAX);
        }
    }

    static void requireBatchBound(Command.Batch batch, Limits limits) {
        if (batch.items().size() > limits.batchItemsMax()) {
            throw new RefusedException(
                    ErrorCode.E2BIG, "a batch has at most " + limits.batchItemsMax() + " operations");
        }
    }

    static void requireTransaction(Command.Transaction transaction, Limits limits) {
        List<Command> commands = transaction.commands();
        if (commands.isEmpty()) {
            throw invalid("a transaction has a command");
        }
        if (commands.size() > limits.batchItemsMax()) {
            throw new RefusedException(
                    ErrorCode.E2BIG, "a transaction has at most " + limits.batchItemsMax() + " commands");
        }
        if (!commands.stream().allMatch(Checks::standsAlone)) {
            throw invalid("a transaction holds commands that change the tree and stand alone");
        }
    }

    private static boolean standsAlone(Command command) {
        return command instanceof Command.Create
                || command instanceof Command.PutContent
                || command instanceof Command.PutChunks
                || command instanceof Command.SetAttributes
                || command instanceof Command.Delete
                || command instanceof Command.Rename
                || command instanceof Command.Copy;
    }

    static void requireReplyFits(long replyBytes) {
        if (replyBytes > SplitBatch.REPLY_BYTES_MAX) {
            throw new RefusedException(
                    ErrorCode.E2BIG, "the replies of one transaction pass " + SplitBatch.REPLY_BYTES_MAX + " bytes");
        }
    }

    /** The refusal of a command that exceeds {@link Budget#COMMAND}. */
    static Refusal overBudget() {
        return new Refusal(
                ErrorCode.E2BIG,
                "one step reads at most " + Budget.COMMAND.rows() + " rows and writes " + (Budget.COMMAND.bytes() >> 20)
                        + " MiB, copies for snapshots included: send this change in parts",
                null);
    }

    static void requireLock(Command.Lock lock) {
        boolean visible = lock.token().chars().allMatch(c -> c > ' ' && c < 0x7F);
        if (lock.token().isEmpty() || lock.token().length() > KEY_CHARS_MAX || !visible) {
            throw invalid("a lock token has 1 to " + KEY_CHARS_MAX + " visible ASCII characters");
        }
        if (lock.owner().length > LockState.OWNER_BYTES_MAX) {
            throw new RefusedException(
                    ErrorCode.E2BIG, "the owner of a lock has at most " + LockState.OWNER_BYTES_MAX + " bytes");
        }
        requireLockTimeout(lock.timeoutMillis());
    }

    static void requireLockTimeout(long millis) {
        if (millis < LockState.TIMEOUT_MILLIS_MIN || millis > LockState.TIMEOUT_MILLIS_MAX) {
            throw invalid("a lock lives from a second to a week");
        }
    }

    static void requireReclaimBound(int entriesMax) {
        if (entriesMax < 1 || entriesMax > RECLAIM_ENTRIES_MAX) {
            throw invalid("housekeeping frees 1 to " + RECLAIM_ENTRIES_MAX + " entries at a time");
        }
    }

    /** A copy adds a reference to every chunk, at about 3 microseconds each. */
    static void requireCopyable(FilePath path, Inode source) {
        if (source.size() > COPIED_BYTES_MAX) {
            throw refused(ErrorCode.EFBIG, path, "at most " + COPIED_BYTES_MAX + " bytes are copied in one step");
        }
    }

    static void requireRetention(long retentionMillis) {
        if (retentionMillis < 0) {
            throw invalid("the retention of replaced content must not be negative");
        }
    }

    static void requirePageBound(int limit) {
        if (limit < 1 || limit > PAGE_ENTRIES_MAX) {
            throw invalid("a page has 1 to " + PAGE_ENTRIES_MAX + " entries");
        }
    }

    static void requirePage(Query.GetPage page) {
        requirePageBound(page.limit());
        String glob = page.glob();
        if (glob != null && glob.length() > GLOB_CHARS_MAX) {
            throw invalid("a glob has at most " + GLOB_CHARS_MAX + " characters");
        }
    }

    static RefusedException invalid(String detail) {
        return new RefusedException(ErrorCode.EINVAL, detail);
    }

    static RefusedException refused(ErrorCode code, FilePath path, String detail) {
        return RefusedException.at(code, path, path + ": " + detail);
    }
}
