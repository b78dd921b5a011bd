package io.metroon.localcluster;

/** An operation on a local cluster that can't be done; nothing was changed. The message is for the user. */
public final class LocalClusterException extends Exception {
    private static final long serialVersionUID = 1L;

    private final Kind kind;
    private final String code;

    /** The kind of failure, which gives the command's exit code. */
    public enum Kind {
        /** The state of the cluster or machine does not allow it. */
        REFUSED,
        /** The request is invalid, or contradicts the existing cluster. */
        USAGE,
        /** It was tried and failed. */
        UNAVAILABLE
    }

    private LocalClusterException(Kind kind, String code, String message) {
        super(message);
        this.kind = kind;
        this.code = code;
    }

    /** The state of the cluster or machine does not allow it; the code is the name of an errno. */
    public static LocalClusterException refused(String code, String message) {
        return new LocalClusterException(Kind.REFUSED, code, message);
    }

    /** The request is invalid, or contradicts the existing cluster. */
    public static LocalClusterException usage(String message) {
        return new LocalClusterException(Kind.USAGE, "EINVAL", message);
    }

    /** It was tried and failed. */
    public static LocalClusterException unavailable(String message) {
        return new LocalClusterException(Kind.UNAVAILABLE, "EAGAIN", message);
    }

    /** The kind of failure. */
    public Kind kind() {
        return kind;
    }

    /** The name of an errno, for programs. */
    public String code() {
        return code;
    }
}
