package io.metroon.cli.file;

import io.metroon.cli.console.ErrorReporter;
import io.metroon.cli.console.ExitCode;
import io.metroon.cli.console.Output;
import io.metroon.client.MetroonClient;
import io.metroon.client.MetroonPath;
import io.metroon.client.Operation;
import io.metroon.client.Outcome;
import io.metroon.client.OutcomeUnknownException;
import io.metroon.client.RefusedException;
import io.metroon.client.UnavailableException;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/** The steps of a command that changes several entries. A refused step is reported, and the command goes on. Thread-safe. */
final class Steps {
    private static final int NOT_LOGGED_IN = 401;

    private final Output print;
    private final AtomicLong refusals = new AtomicLong();
    private volatile boolean changed;

    Steps(Output print) {
        this.print = print;
    }

    /** Runs a command and returns its exit code. The command must tell of its changes, with {@link #changed} or {@link #batch}. */
    int run(Runnable command) {
        try {
            command.run();
        } catch (UnavailableException unavailable) {
            throw changed ? ErrorReporter.afterChanges("only a part was done", unavailable) : unavailable;
        }
        return refusals() == 0 ? ExitCode.DONE : ExitCode.REFUSED;
    }

    /** Runs a command that has a step for each path. */
    int run(List<MetroonPath> paths, Consumer<MetroonPath> step) {
        return run(() -> paths.forEach(path -> attempt(() -> step.accept(path))));
    }

    /** Runs a step, and reports its refusal. */
    void attempt(Runnable step) {
        try {
            step.run();
        } catch (RefusedException refusal) {
            refused(refusal);
        } catch (OutcomeUnknownException unknown) {
            changed(); // the failure of another thread may be the one that ends the command
            throw unknown;
        }
    }

    /** Reports a refusal. Throws that of the login, which every further step would get too. */
    void refused(RefusedException refusal) {
        if (refusal.status() == NOT_LOGGED_IN) {
            throw refusal;
        }
        refusals.incrementAndGet();
        print.failure(refusal);
    }

    /** How many refusals were reported. */
    long refusals() {
        return refusals.get();
    }

    /** Notes that the namespace has changed. */
    void changed() {
        changed = true;
    }

    /** Executes changes, and notes whether any may have taken effect. */
    List<Outcome> batch(MetroonClient client, List<? extends Operation> changes) {
        List<Outcome> outcomes = client.blocking().batch(changes);
        for (Outcome outcome : outcomes) {
            if (!(outcome instanceof Outcome.Failed failed) || failed.cause() instanceof OutcomeUnknownException) {
                changed();
            }
        }
        return outcomes;
    }
}
