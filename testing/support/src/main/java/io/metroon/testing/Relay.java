package io.metroon.testing;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Passes bytes between a client and a node, counts those of replies, and can hold requests or replies back, or lose a reply. */
public final class Relay implements AutoCloseable {

    public final AtomicLong replyBytes = new AtomicLong();
    public final AtomicBoolean loseNextReply = new AtomicBoolean();
    /** Whether a request ends its connection, and reaches no node. */
    public volatile boolean losesRequests;

    /** Gets the text of requests in pieces, and returns the refusal with which the relay answers in the node's place. */
    public volatile @Nullable Function<String, Optional<Refusal>> refuses;

    private final ServerSocket listener;
    private final List<Socket> sockets = new CopyOnWriteArrayList<>();
    private volatile String node;
    private volatile CompletableFuture<Void> gate = CompletableFuture.completedFuture(null);
    private volatile String heldText = "";
    private volatile CompletableFuture<Void> earlierGate = gate;
    private volatile CompletableFuture<Void> replyGate = CompletableFuture.completedFuture(null);

    public record Refusal(int status, String code) {
        private byte[] reply() {
            String body = "{\"code\":\"" + code + "\",\"detail\":\"refused by the relay\"}";
            return ("HTTP/1.1 " + status
                            + " Refused\r\nContent-Type: application/problem+json\r\nConnection: close\r\nContent-Length: "
                            + body.length() + "\r\n\r\n" + body)
                    .getBytes(StandardCharsets.US_ASCII);
        }
    }

    public Relay(String node) {
        this.node = node;
        try {
            listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        inBackground(() -> {
            while (true) {
                Socket client = listener.accept();
                try {
                    Socket server = new Socket(
                            InetAddress.getLoopbackAddress(),
                            URI.create(this.node).getPort());
                    sockets.addAll(List.of(client, server));
                    inBackground(() -> pass(client, server, true));
                    inBackground(() -> pass(server, client, false));
                } catch (ConnectException nodeIsDown) {
                    client.close();
                }
            }
        });
    }

    public String url() {
        return "http://127.0.0.1:" + listener.getLocalPort();
    }

    /** Ends all connections, and leads the next ones to another node. */
    public void redirect(String other) throws IOException {
        node = other;
        for (Socket socket : sockets) {
            socket.close();
        }
    }

    public void hold() {
        heldText = "";
        gate = new CompletableFuture<>();
    }

    /** Lets reads pass. */
    public void holdChanges() {
        holdWith("Idempotency-Key");
    }

    /** Lets the requests pass that don't have this text. */
    public void holdWith(String text) {
        heldText = text;
        gate = new CompletableFuture<>();
    }

    /** Whether a request is held. */
    public boolean holds() {
        return gate.getNumberOfDependents() > 0;
    }

    /** Holds only the requests that have arrived so far, as a node does that hangs while others work. */
    public void passLaterRequests() {
        earlierGate = gate;
        gate = CompletableFuture.completedFuture(null);
    }

    /** Lets the requests pass that are held now, and holds the next ones. */
    public void passHeldRequests() {
        CompletableFuture<Void> held = gate;
        gate = new CompletableFuture<>();
        held.complete(null);
    }

    public void holdReplies() {
        replyGate = new CompletableFuture<>();
    }

    public void release() {
        replyGate.complete(null);
        gate.complete(null);
        earlierGate.complete(null);
    }

    private void pass(Socket from, Socket to, boolean requests) throws IOException {
        try (from;
                to) {
            to.setTcpNoDelay(true);
            InputStream in = from.getInputStream();
            byte[] bytes = new byte[64 << 10];
            for (int length = in.read(bytes); length > 0; length = in.read(bytes)) {
                replyBytes.addAndGet(requests ? 0 : length);
                if (!requests) {
                    replyGate.join();
                } else if (heldText.isEmpty()
                        || new String(bytes, 0, length, StandardCharsets.ISO_8859_1).contains(heldText)) {
                    gate.join();
                }
                if (requests ? losesRequests : loseNextReply.getAndSet(false)) {
                    return;
                }
                var rule = refuses;
                Optional<Refusal> refusal = requests && rule != null
                        ? rule.apply(new String(bytes, 0, length, StandardCharsets.ISO_8859_1))
                        : Optional.empty();
                if (refusal.isPresent()) {
                    from.getOutputStream().write(refusal.get().reply());
                    in.transferTo(OutputStream.nullOutputStream());
                    return;
                }
                to.getOutputStream().write(bytes, 0, length);
            }
        }
    }

    private interface Work {
        void run() throws IOException;
    }

    private static void inBackground(Work work) {
        Thread thread = new Thread(() -> {
            try {
                work.run();
            } catch (IOException closed) {
                // That is how each of these threads ends.
            }
        });
        thread.setDaemon(true);
        thread.start();
    }

    @Override
    public void close() throws IOException {
        listener.close();
        for (Socket socket : sockets) {
            socket.close();
        }
        release();
    }
}
