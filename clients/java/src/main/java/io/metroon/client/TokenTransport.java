package io.metroon.client;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Gives each attempt the current token, and repeats one that was refused with a token that has just been replaced. Thread-safe. */
final class TokenTransport implements Transport {
    private static final long KEPT_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final Transport transport;
    private final Supplier<Optional<String>> source;
    private volatile String token = "";
    private volatile long askedNanos;

    /** Why attempts fail until the source is asked again; null unless it threw. */
    private volatile @Nullable TransportFailure failure;

    TokenTransport(Transport transport, Supplier<Optional<String>> source) {
        this.transport = transport;
        this.source = source;
        ask();
    }

    /** The content of a file; empty if it can't be read, as may happen while it is replaced. */
    static Optional<String> read(Path file) {
        try {
            return Optional.of(Files.readString(file).strip());
        } catch (IOException unreadable) {
            return Optional.empty();
        }
    }

    private void refresh() {
        try {
            ask();
            failure = null;
        } catch (RuntimeException | Error thrown) {
            // Fails only the attempt: the sender knows whether an earlier one may have taken effect.
            failure = new TransportFailure(false, "the token supplier threw " + thrown);
        }
    }

    private void ask() {
        askedNanos = System.nanoTime();
        source.get().filter(TokenTransport::isToken).ifPresent(text -> token = text);
    }

    static boolean isToken(String text) {
        return text.matches("\\p{Graph}+");
    }

    private CompletableFuture<HttpReply> loggedIn(
            HttpCall call, Function<HttpCall, CompletableFuture<HttpReply>> attempt) {
        if (System.nanoTime() - askedNanos > KEPT_NANOS) {
            refresh();
        }
        TransportFailure noToken = failure;
        if (noToken != null) {
            return CompletableFuture.failedFuture(noToken);
        }
        String used = token;
        return attempt.apply(with(call, used)).thenCompose(reply -> {
            if (reply.status() == 401) {
                refresh();
                TransportFailure noNewToken = failure;
                if (noNewToken != null) {
                    return CompletableFuture.failedFuture(noNewToken);
                }
                if (!token.equals(used)) {
                    return attempt.apply(with(call, token));
                }
            }
            return CompletableFuture.completedFuture(reply);
        });
    }

    private static HttpCall with(HttpCall call, String token) {
        return token.isEmpty() ? call : call.withHeader("Authorization", "Bearer " + token);
    }

    @Override
    public CompletableFuture<HttpReply> send(URI endpoint, HttpCall call, Duration timeout) {
        return loggedIn(call, own -> transport.send(endpoint, own, timeout));
    }

    @Override
    public CompletableFuture<HttpReply> sendPatiently(
            URI endpoint, HttpCall call, Duration timeout, Duration patience) {
        return loggedIn(call, own -> transport.sendPatiently(endpoint, own, timeout, patience));
    }

    @Override
    public CompletableFuture<HttpReply> download(URI endpoint, HttpCall call, Duration idle, ByteSink sink) {
        return loggedIn(call, own -> transport.download(endpoint, own, idle, sink));
    }

    @Override
    public CompletableFuture<HttpReply> follow(URI endpoint, HttpCall call, Duration firstByte, ByteSink sink) {
        return loggedIn(call, own -> transport.follow(endpoint, own, firstByte, sink));
    }

    @Override
    public CompletableFuture<HttpReply> upload(
            URI endpoint, HttpCall call, Duration idle, ContentSource content, Executor reader) {
        return loggedIn(call, own -> transport.upload(endpoint, own, idle, content, reader));
    }

    @Override
    public void execute(Runnable sending) {
        transport.execute(sending);
    }

    @Override
    public void schedule(Duration delay, Runnable task) {
        transport.schedule(delay, task);
    }

    @Override
    public void close() {
        transport.close();
    }
}
