package io.metroon.testing;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.IntStream;

/** Finds free ports. */
public final class Ports {
    /** Below the system's range for outgoing connections, which may take a port at any time. */
    private static final int FIRST = 15_000;

    private static final int LAST = 32_000;
    /** From a node's port for HTTP to its port for peers. */
    public static final int PEER_OFFSET = 100;

    private static final int TRIES = 1_000;

    /** The ports of a killed node look free, but its test will need them again. */
    private static final Set<Integer> GIVEN = ConcurrentHashMap.newKeySet();

    private Ports() {}

    /** The first of {@code nodes} free ports in a row whose peer ports are free as well. */
    public static int freeBlock(int nodes) {
        for (int i = 0; i < TRIES; i++) {
            int base = ThreadLocalRandom.current().nextInt(FIRST, LAST);
            boolean free =
                    IntStream.range(base, base + nodes).allMatch(port -> isFree(port) && isFree(port + PEER_OFFSET));
            if (free
                    && IntStream.range(base, base + nodes)
                            .allMatch(port -> GIVEN.add(port) && GIVEN.add(port + PEER_OFFSET))) {
                return base;
            }
        }
        throw new IllegalStateException("no " + nodes + " free ports in a row");
    }

    private static boolean isFree(int port) {
        try (ServerSocket socket = new ServerSocket()) {
            socket.setReuseAddress(true);
            socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
            return true;
        } catch (IOException e) {
            return false;
        }
    }
}
