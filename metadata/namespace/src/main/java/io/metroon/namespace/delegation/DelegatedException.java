package io.metroon.namespace.delegation;

import io.metroon.namespace.LeaseChange;

/** Ends a command or query that must wait for delegations. It is no refusal, so that no handler takes it for an answer. */
public final class DelegatedException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final transient LeaseChange.Recall recall;

    DelegatedException(LeaseChange.Recall recall) {
        super("a directory is delegated", null, false, false);
        this.recall = recall;
    }

    /** What is in the way. */
    public LeaseChange.Recall recall() {
        return recall;
    }
}
