package io.metroon.namespace.store;

/** Ends work that has used up its {@link Budget}. Whoever set the budget rolls the work back. It has no stack trace, since it is no error. */
public final class OverBudgetException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    OverBudgetException() {
        super("over budget", null, false, false);
    }
}
