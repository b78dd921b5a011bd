package io.metroon.cluster;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * A load balancer that sends each request to another node, the hardest case for a cluster. It asks the node to close
 * the connection after the response, so that the client opens a new one for its next request.
 *
 * <p>A node that was down gets requests again when it is ready. While it reads its log it answers 503, and would use up a client's retries.
 */
final class RoundRobin implements AutoCloseable {
    private static final long CHECK_MILLIS = 100;

    private final ServerSocket entrance;
    private final List<Integer> ports;
    private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();
    private final Set<Integer> down = ConcurrentHashMap.newKeySet();
    private final Http http = new Http();
    private int next;

    /** A load balancer in front of these local ports. */
    RoundRobin(List<Integer> ports) {
        this.ports = ports;
        try {
            entrance = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        start(this::accept);
        ports.forEach(port -> start(() -> check(port)));
    }

    int port() {
        return entrance.getLocalPort();
    }

    private static void start(Runnable task) {
        Thread thread = new Thread(task, "round-robin");
        thread.setDaemon(true);
        thread.start();
    }

    private void check(int port) {
        while (!entrance.isClosed()) {
            try {
                if (!down.contains(port)) {
                    new Socket(InetAddress.getLoopbackAddress(), port).close();
                } else if (http.send("GET", "http://127.0.0.1:" + port + "/minio/health/ready")
                                .status()
                        != 503) {
                    down.remove(port);
                }
            } catch (IOException silent) {
                down.add(port);
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(CHECK_MILLIS));
        }
    }

    private void accept() {
        try {
            while (true) {
                Socket client = entrance.accept();
                int turn = next++;
                start(() -> serve(client, turn));
            }
        } catch (IOException closed) {
            // The test is over.
        }
    }

    /** Passes over a node that is down. */
    private Socket connect(int turn) throws IOException {
        List<Integer> up = ports.stream().filter(port -> !down.contains(port)).toList();
        List<Integer> chosen = up.size() > 1 ? up : ports;
        try {
            return new Socket(InetAddress.getLoopbackAddress(), chosen.get(turn % chosen.size()));
        } catch (IOException notYetNoticed) {
            return new Socket(InetAddress.getLoopbackAddress(), chosen.get((turn + 1) % chosen.size()));
        }
    }

    private void serve(Socket client, int turn) {
        try (client;
                Socket node = connect(turn)) {
            sockets.add(client);
            sockets.add(node);
            String requestLine = line(client.getInputStream());
            if (requestLine.isEmpty()) {
                return;
            }
            node.getOutputStream().write((requestLine + "Connection: close\r\n").getBytes(StandardCharsets.ISO_8859_1));
            start(() -> relay(client, node));
            node.getInputStream().transferTo(client.getOutputStream());
        } catch (IOException broken) {
            // One side closed the connection; closing the other side tells its peer.
        }
    }

    private static String line(InputStream in) throws IOException {
        StringBuilder line = new StringBuilder();
        for (int octet = in.read(); octet >= 0; octet = in.read()) {
            line.append((char) octet);
            if (octet == '\n') {
                return line.toString();
            }
        }
        return "";
    }

    private static void relay(Socket from, Socket to) {
        try {
            OutputStream out = to.getOutputStream();
            from.getInputStream().transferTo(out);
        } catch (IOException broken) {
            // The response shows it.
        }
    }

    @Override
    public void close() throws IOException {
        entrance.close();
        for (Socket socket : sockets) {
            socket.close();
        }
    }
}
