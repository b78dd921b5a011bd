package io.metroon.replica;

import io.metroon.consensus.CoreView;
import java.util.function.BooleanSupplier;
import java.util.function.IntConsumer;
import java.util.function.Supplier;

/**
 * Brings the ticks of the clock to the loop. At rest, those in which nothing happens are only counted, and handled in one
 * step before the next input: a hundred steps a second would keep the processor and the compilers busy. On the loop.
 */
final class Ticks {
    private final Mailbox mailbox;
    private final Supplier<CoreView> view;
    private final BooleanSupplier eachIsNeeded;
    private final IntConsumer handle;
    private int counted;

    /**
     * For a loop.
     *
     * @param view of the core after the loop's last turn
     * @param eachIsNeeded whether something outside the core waits for a number of steps
     * @param handle takes a number of ticks
     */
    Ticks(Mailbox mailbox, Supplier<CoreView> view, BooleanSupplier eachIsNeeded, IntConsumer handle) {
        this.mailbox = mailbox;
        this.view = view;
        this.eachIsNeeded = eachIsNeeded;
        this.handle = handle;
    }

    /** A tick has passed. */
    void passed() {
        if (view.get().rests() && lateMax() > 0 && !eachIsNeeded.getAsBoolean()) {
            counted++;
        } else {
            mailbox.postFirst(() -> handle.accept(1));
        }
    }

    /** How many more ticks the loop may sleep through. */
    int lateMax() {
        return Math.max(0, view.get().quietTicks() - counted);
    }

    /** Handles the ticks that were only counted; first in each turn. */
    void catchUp() {
        if (counted > 0) {
            int count = counted;
            counted = 0;
            handle.accept(count);
        }
    }
}
