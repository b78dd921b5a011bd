package io.metroon.fuse.kernel;

import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Supplier;

/** Serves calls as a {@link Session} does, for a program that gets a signal meanwhile. */
public final class Signals {
    /** In proc(5): SIGHUP is pending, and has a handler. */
    private static final String STATUS = "ShdPnd:\t1\nSigCgt:\t1\n";

    private Signals() {}

    /** The call must wait until {@code resume} has run, which it does when the signal has been judged. */
    public static <T> T handled(Supplier<T> request, Runnable resume, boolean overlooksHandlers) {
        ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
        Interrupts interrupts = new Interrupts(timer, caller -> {
            timer.execute(resume);
            return Caller.hasFatalSignal(overlooksHandlers ? STATUS.replace("SigCgt", "") : STATUS);
        });
        Interrupts.Call call = interrupts.add(new Header(Opcode.OPEN, 1, 1, new Caller(0, 0, 1)), false);
        call.begin();
        interrupts.signal(1);
        try {
            return request.get();
        } finally {
            call.end();
            timer.shutdownNow();
            resume.run();
        }
    }
}
