package io.metroon.namespace.bytes;

/** The bytes have a format that this release can't read: a newer release wrote them, or another program. */
public final class UnknownFormatException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /**
     * An unknown format.
     *
     * @param what the kind of bytes, for example "command"
     * @param found the format of the bytes
     * @param supported the newest format that this release reads
     */
    public UnknownFormatException(String what, long found, long supported) {
        super(what + " format " + found + " is unknown; this version reads formats up to " + supported);
    }

    private UnknownFormatException(String message) {
        super(message);
    }

    /** An unknown feature level. */
    public static UnknownFormatException ofLevel(int found, int newest) {
        return new UnknownFormatException(
                "the cluster is at feature level " + found + ", and this release supports levels up to " + newest
                        + ": start this node with the release that the others run");
    }

    /** What only builds between two releases wrote. */
    public static UnknownFormatException unreleased(String what) {
        return new UnknownFormatException(
                what + " was never released: start the cluster with commit 894748ab, let it finish its restores, "
                        + "then back it up and restore it with this release");
    }

    /** Requires one format. */
    public static void requireFormat(String what, long found, long supported) {
        if (found != supported) {
            throw new UnknownFormatException(what, found, supported);
        }
    }
}
