package io.metroon.gateway.http;

/**
 * Carries a {@link Problem} to where the response is made. Has no stack trace, since it reports no fault of the server.
 */
public final class ProblemException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final transient Problem problem;
    private final long revision;

    /** A problem without a revision. */
    public ProblemException(Problem problem) {
        this(problem, Response.NEWEST);
    }

    /** A problem found at a revision. */
    ProblemException(Problem problem, long revision) {
        super(problem.code() + ": " + problem.detail(), null, false, false);
        this.problem = problem;
        this.revision = revision;
    }

    /** The revision at which it was found, or {@link Response#NEWEST}. */
    long revision() {
        return revision;
    }

    /** The problem. */
    public Problem problem() {
        return problem;
    }
}
