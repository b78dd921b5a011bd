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

/**
 * A load balancer that sends each request to another node, the hardest case for a cluster. It asks the node to close
 * the connection after the response, so that the client opens a new one for its next request.
 */
final class RoundRobin implements AutoCloseable {
    private final ServerSocket entrance;
    private final List<Integer> ports;
    private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();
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
    }

    int port() {
        return entrance.getLocalPort();
    }

    private static void start(Runnable task) {
        Thread thread = new Thread(task, "round-robin");
        thread.setDaemon(true);
        thread.start();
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
        try {
            return new Socket(InetAddress.getLoopbackAddress(), ports.get(turn % ports.size()));
        } catch (IOException down) {
            return new Socket(InetAddress.getLoopbackAddress(), ports.get((turn + 1) % ports.size()));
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
