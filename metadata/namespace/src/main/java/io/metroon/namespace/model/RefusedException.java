package io.metroon.namespace.model;

import io.metroon.namespace.model.Usage.QuotaLimit;
import org.jspecify.annotations.Nullable;

/** Ends a command or query that the rules don't allow. It has no stack trace, since a refusal is no error of the program. */
public final class RefusedException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final ErrorCode code;
    private final String detail;
    private final transient @Nullable FilePath path;
    private final boolean precondition;
    private final @Nullable QuotaLimit limit;

    /** A refusal without a path. */
    public RefusedException(ErrorCode code, String detail) {
        this(code, detail, null, code == ErrorCode.ECONDITION);
    }

    /** The parameters become those of the reply, a {@code Refusal}. */
    public RefusedException(ErrorCode code, String detail, @Nullable FilePath path, boolean precondition) {
        this(code, detail, path, precondition, null);
    }

    private RefusedException(
            ErrorCode code, String detail, @Nullable FilePath path, boolean precondition, @Nullable QuotaLimit limit) {
        super(code + ": " + detail, null, false, false);
        this.code = code;
        this.detail = detail;
        this.path = path;
        this.precondition = precondition;
        this.limit = limit;
    }

    /** A refusal of one path component. */
    public static RefusedException at(ErrorCode code, @Nullable FilePath path, String detail) {
        return new RefusedException(code, detail, path, code == ErrorCode.ECONDITION);
    }

    public ErrorCode code() {
        return code;
    }

    public String detail() {
        return detail;
    }

    public @Nullable FilePath path() {
        return path;
    }

    public boolean precondition() {
        return precondition;
    }

    public @Nullable QuotaLimit limit() {
        return limit;
    }

    /** The same refusal, about one limit of a quota. */
    public RefusedException exceeding(QuotaLimit exceeded) {
        return new RefusedException(code, detail, path, precondition, exceeded);
    }
}
