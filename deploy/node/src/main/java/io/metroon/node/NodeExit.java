package io.metroon.node;

import io.metroon.replica.log.StoreRefusedException;
import java.io.IOException;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.List;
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

    /** The code for the failure of a node that listens at these hosts; {@code otherwise} if it is no refusal. */
    static int of(Throwable failure, List<String> hosts, int otherwise) {
        boolean unbound = Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                .anyMatch(BindException.class::isInstance);
        return unbound && hosts.stream().anyMatch(NodeExit::isMissing)
                ? NOT_YET
                : isRefusal(failure) ? REFUSED : otherwise;
    }

    /** A taken port gives the same exception as a missing address, so this tries any free port. */
    private static boolean isMissing(String host) {
        try (ServerSocket probe = new ServerSocket()) {
            probe.bind(new InetSocketAddress(host, 0));
            return false;
        } catch (IOException e) {
            return true;
        }
    }

    /** Whether the node can't run as it is configured: its directory belongs to another node, or a port is taken. */
    static boolean isRefusal(Throwable failure) {
        return Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                .anyMatch(cause -> cause instanceof StoreRefusedException || cause instanceof BindException);
    }
}
