package io.metroon.node;

import io.metroon.replica.log.StoreRefusedException;
import java.net.BindException;
import java.util.Objects;
import java.util.stream.Stream;

/** The exit codes of a node's process. */
public final class NodeExit {
    /** It was told to stop and closed cleanly. */
    public static final int STOPPED = 0;

    /** It could not start because of its configuration, its directory or a port. The log's last line says which. */
    public static final int REFUSED = 1;

    /** The command line is invalid. */
    public static final int USAGE = 2;

    /** Out of memory: the JVM's exit code with {@code -XX:+ExitOnOutOfMemoryError}. */
    public static final int OUT_OF_MEMORY = 3;

    /** It had to stop: a disk failed, or an invariant was violated. Nothing was written after that. */
    public static final int FAILED = 70;

    /** It could not start because this machine doesn't have its address, as while the network comes up. */
    public static final int NOT_YET = 75;

    private NodeExit() {}

    /** The code for a failure; {@code otherwise} if it is no refusal. */
    static int of(Throwable failure, int otherwise) {
        boolean early = Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                .anyMatch(cause -> cause instanceof BindException
                        && String.valueOf(cause.getMessage()).contains("assign requested address"));
        return early ? NOT_YET : isRefusal(failure) ? REFUSED : otherwise;
    }

    /** Whether the node can't run as it is configured: its directory belongs to another node, or a port is taken. */
    static boolean isRefusal(Throwable failure) {
        return Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                .anyMatch(cause -> cause instanceof StoreRefusedException || cause instanceof BindException);
    }
}
