package io.metroon.client;

import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Why a call was refused: the names of POSIX errors where there is one. */
public enum ErrorCode {
    /** Malformed argument. */
    EINVAL,
    /** A name or path is too long. */
    ENAMETOOLONG,
    /** No such entry. */
    ENOENT,
    /** The name exists already. */
    EEXIST,
    /** The directory has entries. */
    ENOTEMPTY,
    /** The entry, or a component of its path, is not a directory. */
    ENOTDIR,
    /** The entry is a directory. */
    EISDIR,
    /** The root, or an entry in use. */
    EBUSY,
    /** Too many symbolic links in the path. */
    ELOOP,
    /** Too many links to one inode. */
    EMLINK,
    /** There is no such content, attribute, layout or lock. */
    ENODATA,
    /** The content exceeds the limit for inline content. */
    EFBIG,
    /** Extended attributes, a batch or a reply exceed their limit. */
    E2BIG,
    /** The cursor, upload or revision has expired. */
    ESTALE,
    /** A precondition failed. */
    ECONDITION,
    /** The idempotency key was used with another request. */
    EKEYREUSED,
    /** The answer to the idempotency key is no longer stored. The request was not executed now. */
    EKEYEXPIRED,
    /** The cluster has users, and the request comes from none, or with a credential that is no longer valid. */
    EAUTH,
    /** Only the owner, or a superuser, may do it. */
    EPERM,
    /** The permissions of an entry or of a directory on its path don't allow it. */
    EACCES,
    /** The entry is locked, and the request doesn't name the lock. */
    ELOCKED,
    /** A counter or the disk is full. */
    ENOSPC,
    /** The nodes failed to apply the command, which is a bug. Nothing has changed. */
    EIO,
    /** The lease has no such handle, or it wasn't opened for this. */
    EBADF,
    /** The lease has expired or was evicted. Its handles and locks are gone. */
    EFENCED,
    /** A file has too many advisory locks. */
    ENOLCK,
    /** The holder of the lock waits, perhaps through others, for the owner that wants it. */
    EDEADLK,
    /** The change would exceed a quota. The path is that of its directory, if it has one. */
    EDQUOT,
    /** Not executed. A later attempt may succeed. */
    EAGAIN,
    /** A wrong use of HTTP. */
    EPROTO,
    /** The node has no such route. */
    ENOSYS,
    /** The node does not support this feature of a protocol. */
    ENOTSUP,
    /** A code that this client doesn't know. {@link RefusedException#code()} has its text. */
    OTHER;

    private static final Map<String, ErrorCode> BY_NAME =
            Stream.of(values()).collect(Collectors.toUnmodifiableMap(ErrorCode::name, code -> code));

    static ErrorCode of(String code) {
        return BY_NAME.getOrDefault(code, OTHER);
    }
}
