package io.metroon.client;

import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The cluster refused a call and changed nothing. The same call fails again until something else changes. */
public final class RefusedException extends MetroonException {
    private static final long serialVersionUID = 1L;

    private final String code;
    private final int status;
    private final long revision;
    private final boolean replayed;
    private final Quota.@Nullable Limit limit;
    private final transient @Nullable MetroonPath path;

    /**
     * Creates the exception.
     *
     * @param code error code, as in POSIX: {@code ENOENT}, {@code EEXIST}, …
     * @param status HTTP status of the reply
     * @param path the path that caused the error; null if there is none
     * @param message description of the failure, one sentence
     */
    public RefusedException(String code, int status, @Nullable MetroonPath path, String message) {
        this(code, status, path, message, -1, false, null);
    }

    /** The same for a code that this client knows. */
    public RefusedException(ErrorCode code, int status, @Nullable MetroonPath path, String message) {
        this(code.name(), status, path, message);
    }

    RefusedException(
            String code,
            int status,
            @Nullable MetroonPath path,
            String message,
            long revision,
            boolean replayed,
            Quota.@Nullable Limit limit) {
        super(message);
        this.limit = limit;
        this.revision = revision;
        this.replayed = replayed;
        this.code = code;
        this.status = status;
        this.path = path;
    }

    static RefusedException invalid(String message) {
        return new RefusedException(ErrorCode.EINVAL, 400, null, message);
    }

    /** The error code, as in POSIX: {@code ENOENT}, {@code EEXIST}, … */
    public String code() {
        return code;
    }

    /** The error code as a constant. */
    public ErrorCode error() {
        return ErrorCode.of(code);
    }

    /** Whether it has this code. */
    public boolean is(ErrorCode other) {
        return error() == other;
    }

    /** The limit that {@code EDQUOT} is about. Empty for other codes, and for a replayed refusal below feature level 12. */
    public Optional<Quota.Limit> limit() {
        return Optional.ofNullable(limit);
    }

    /** The HTTP status of the reply. */
    public int status() {
        return status;
    }

    /** The revision at which the cluster refused; -1 if it is not known. */
    public long revision() {
        return revision;
    }

    /** Whether the server has marked it as the stored answer to its idempotency key. No attempt with that key can then take effect. */
    public boolean replayed() {
        return replayed;
    }

    /** The path that caused the error; null if there is none. */
    public @Nullable MetroonPath path() {
        return path;
    }

    /** Whether there is no such entry, or no such directory above it: {@code ENOENT}. */
    public boolean isNotFound() {
        return is(ErrorCode.ENOENT);
    }

    /** Whether an entry with this name exists: {@code EEXIST}. */
    public boolean isAlreadyExists() {
        return is(ErrorCode.EEXIST);
    }

    /** Whether the entry is not in the state that a {@link Precondition} requires: {@code ECONDITION}. */
    public boolean isConditionFailed() {
        return is(ErrorCode.ECONDITION);
    }

    /** Whether another client has locked the entry: {@code ELOCKED}. */
    public boolean isLocked() {
        return is(ErrorCode.ELOCKED);
    }

    /** Whether the user may not do this: {@code EACCES} or {@code EPERM}. */
    public boolean isForbidden() {
        return is(ErrorCode.EACCES) || is(ErrorCode.EPERM);
    }

    /** Whether a request under {@code /v1} was refused by a proxy, so that the cluster has decided nothing. A node names a code such as {@code ENOENT}. */
    public boolean isOfProxy() {
        return !code.matches("E[A-Z0-9]+");
    }

    @Override
    RefusedException withoutCause() {
        return new RefusedException(code, status, path, String.valueOf(getMessage()), revision, replayed, limit);
    }
}
