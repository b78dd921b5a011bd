package io.metroon.namespace.model;

import org.jspecify.annotations.Nullable;

/** Why the namespace refused a request: the names of POSIX errors where there is one. */
public enum ErrorCode {
    /** Malformed argument. */
    EINVAL("the request is invalid"),
    /** A name or path is too long. */
    ENAMETOOLONG("a name or path is too long"),
    /** No such entry. */
    ENOENT("no such file or directory"),
    /** The name exists already. */
    EEXIST("exists already"),
    /** The directory has entries. */
    ENOTEMPTY("the directory is not empty"),
    /** The entry, or a component of its path, is not a directory. */
    ENOTDIR("not a directory"),
    /** The entry is a directory. */
    EISDIR("is a directory"),
    /** The root, or an entry in use. */
    EBUSY("in use, or the root directory"),
    /** Too many symbolic links in the path. */
    ELOOP("too many symlinks in the path"),
    /** Too many links to one inode. */
    EMLINK("too many links"),
    /** There is no such content, attribute, layout or lock. */
    ENODATA("no such content, attribute, layout or lock"),
    /** The content exceeds the limit for inline content. */
    EFBIG("too large"),
    /** Extended attributes, a batch or a reply exceed their limit. */
    E2BIG("too many or too large for one request"),
    /** The cursor, upload or revision has expired. */
    ESTALE("the cursor, upload or revision has expired"),
    /** A precondition failed. */
    ECONDITION("the precondition failed"),
    /** The idempotency key was used with another request. */
    EKEYREUSED("the idempotency key was used with another request"),
    /** The answer to the idempotency key is no longer stored. The request was not executed now. */
    EKEYEXPIRED("the idempotency key has expired"),
    /** The idempotency table is full. Nothing has changed; try later. */
    EKEYSFULL("the idempotency table is full; try again later"),
    /** The cluster has users, and the request comes from none, or with a credential that is no longer valid. */
    EAUTH("not identified"),
    /** Only the owner, or a superuser, may do it. */
    EPERM("not permitted"),
    /** The permissions of an entry or of a directory on its path don't allow it. */
    EACCES("permission denied"),
    /** The entry is locked, and the request doesn't name the lock. */
    ELOCKED("locked"),
    /** A counter or the disk is full. */
    ENOSPC("no space left"),
    /** The log entry of a batch has used up its budget before this operation. {@code SplitBatch} sends the rest again. */
    EAGAIN("not executed yet"),
    /** The nodes failed to apply the command, which is a bug. Nothing has changed. */
    EIO("internal error"),
    /** The lease has no such handle, or it wasn't opened for this. */
    EBADF("no such handle, or not opened for this"),
    /** The lease has expired or was evicted. Its handles and locks are gone. */
    EFENCED("the lease has ended"),
    /** A file has too many advisory locks. */
    ENOLCK("too many locks"),
    /** The holder of the lock waits, perhaps through others, for the owner that wants it. */
    EDEADLK("the wait would be a deadlock"),
    /** The change would exceed a quota. The path is that of its directory, if it has one. */
    EDQUOT("quota exceeded");

    private final String words;

    ErrorCode(String words) {
        this.words = words;
    }

    /** The message of a stored refusal, which holds only the code and the path. */
    public String sentence(@Nullable FilePath path) {
        return path == null ? words : path + ": " + words;
    }
}
