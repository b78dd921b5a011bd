package io.metroon.cli.console;

/** The exit codes of {@code metroon}. */
public final class ExitCode {
    /** Success. */
    public static final int DONE = 0;
    /** The namespace, or the local machine, refused. */
    public static final int REFUSED = 1;
    /** The command line is invalid. */
    public static final int USAGE = 2;
    /** No node could answer. Nothing changed. */
    public static final int UNAVAILABLE = 3;
    /** A change was sent, and it is not known whether it took effect. Or the output that tells the outcome was lost. */
    public static final int UNKNOWN = 4;

    private ExitCode() {}
}
