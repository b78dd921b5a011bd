package io.metroon.client;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.net.InetAddress;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * HTTP/1.1 without an event loop. Each request in flight occupies a connection and a thread: {@linkplain CallingThread that of its caller} if
 * this waits anyway, and otherwise one of the transport.
 *
 * <p>Streams, which last long, are left to {@link VertxStreams}. So are the names of hosts, whose addresses the JDK would keep for too long. Vert.x
 * takes 0.8 s of processor time to start, so a program that sends a few requests and exits does without it for as long as it can.
 */
final class SocketTransport implements Transport {
    private static final long TIMER_IDLE_SECONDS = 10;
    private static final Duration THREAD_PAUSE = Duration.ofMillis(10);
    /** With a quick start, shorter content is sent as one request. */
    private static final int SHORT_UPLOAD_BYTES = 64 << 10;

    private static final HttpCall READY = HttpCall.get("/health/ready", Map.of());

    /** A burst leaves hundreds of them, each with its stack, so idle ones end soon. */
    private final ExecutorService threads;

    /**
     * Its thread starts at once, since it is needed when no other can be started. After {@link #close} it ends when it has no task, so
     * that calls between two attempts still get to fail.
     */
    private final ScheduledThreadPoolExecutor timer;

    private final Map<URI, Connections> forRequests = new ConcurrentHashMap<>();

    /** Apart, so that a check doesn't wait for the requests that it is to extend. */
    private final Map<URI, Connections> forChecks = new ConcurrentHashMap<>();

    private final boolean quickStart;
    private final int connectionsMax;
    private final Tls tls;
    private final JvmProxy proxy;
    private final Supplier<VertxStreams> makeStreams;
    private @Nullable VertxStreams streams;
    private volatile boolean closed;

    SocketTransport(
            boolean quickStart,
            int connectionsMax,
            Tls tls,
            Supplier<VertxStreams> makeStreams,
            ThreadFactory factory) {
        if (connectionsMax < 1) {
            throw new IllegalArgumentException("a client needs at least one connection");
        }
        this.quickStart = quickStart;
        this.connectionsMax = connectionsMax;
        this.tls = tls;
        this.makeStreams = makeStreams;
        threads = new ThreadPoolExecutor(0, Integer.MAX_VALUE, 2, TimeUnit.SECONDS, new SynchronousQueue<>(), factory);
        timer = new ScheduledThreadPoolExecutor(1, factory);
        timer.setRemoveOnCancelPolicy(true);
        timer.setKeepAliveTime(TIMER_IDLE_SECONDS, TimeUnit.SECONDS);
        proxy = new JvmProxy(tls, task -> serve(new Task(task)), timer);
        streams = quickStart ? null : makeStreams.get();
        boolean unused = timer.prestartCoreThread();
    }

    static Thread thread(Runnable task) {
        Thread thread = new Thread(task, "metroon-request");
        thread.setDaemon(true);
        return thread;
    }

    private synchronized VertxStreams streams() {
        if (streams == null) {
            streams = makeStreams.get();
        }
        return streams;
    }

    private RoundTrip trip(Map<URI, Connections> pools, URI endpoint, HttpCall call, Duration timeout) {
        return new RoundTrip(connections(pools, endpoint), call, timeout, this::serve);
    }

    private Connections connections(Map<URI, Connections> pools, URI endpoint) {
        Connections connections = pools.get(endpoint);
        if (connections == null) {
            connections = pools.computeIfAbsent(
                    endpoint, first -> new Connections(endpoint, connectionsMax, tls, this::resolve, timer));
            if (closed) {
                connections.close();
            }
        }
        return connections;
    }

    private boolean isProxied(URI endpoint, HttpCall call) {
        return quickStart && !tls.showsCertificate() && JvmProxy.takes(endpoint, call);
    }

    private List<InetAddress> resolve(String host, Duration timeout) throws IOException {
        return quickStart || Connections.isAddress(host)
                ? List.of(InetAddress.getAllByName(host))
                : streams().resolve(host, timeout);
    }

    private void serve(CallingThread.Work work) {
        Runnable task = () -> CallingThread.serve(work);
        try {
            threads.execute(task);
        } catch (RejectedExecutionException closing) {
            thread(task).start(); // so that its requests fail
        } catch (OutOfMemoryError noThread) {
            // Dropped work would keep its connection and its place in a batcher for ever.
            schedule(THREAD_PAUSE, () -> serve(work));
        }
    }

    @Override
    public CompletableFuture<HttpReply> send(URI endpoint, HttpCall call, Duration timeout) {
        return isProxied(endpoint, call)
                ? proxy.send(connections(forRequests, endpoint), call, timeout, null)
                : trip(forRequests, endpoint, call, timeout).start();
    }

    /** A node that waits for a slow bucket is silent, and sending the bytes again would make it slower. One that hangs fails the check. */
    @Override
    public CompletableFuture<HttpReply> sendPatiently(
            URI endpoint, HttpCall call, Duration timeout, Duration patience) {
        if (isProxied(endpoint, call)) {
            return send(endpoint, call, timeout); // the check could reach another node behind the same name
        }
        RoundTrip trip = trip(forRequests, endpoint, call, timeout);
        if (patience.compareTo(timeout) > 0) {
            long lastNanos = System.nanoTime() + patience.minus(timeout).toNanos();
            trip.whenSilent(() -> new Task(() -> extendIfReady(trip, endpoint, timeout, lastNanos)).handOver());
        }
        return trip.start();
    }

    private void extendIfReady(RoundTrip silent, URI endpoint, Duration timeout, long lastNanos) {
        Pending.whenDone(
                trip(forChecks, endpoint, READY, timeout).toAddressOf(silent).start(), (ready, failure) -> {
                    if (ready != null && ready.status() == 200 && System.nanoTime() - lastNanos < 0) {
                        silent.extend();
                    }
                });
    }

    @Override
    public CompletableFuture<HttpReply> download(URI endpoint, HttpCall call, Duration idle, ByteSink sink) {
        if (isProxied(endpoint, call)) {
            return proxy.send(connections(forRequests, endpoint), call, idle, sink);
        }
        return quickStart
                ? trip(forRequests, endpoint, call, idle).into(sink).start()
                : streams().download(endpoint, call, idle, sink);
    }

    @Override
    public CompletableFuture<HttpReply> follow(URI endpoint, HttpCall call, Duration firstByte, ByteSink sink) {
        return streams().follow(endpoint, call, firstByte, sink);
    }

    @Override
    public CompletableFuture<HttpReply> upload(
            URI endpoint, HttpCall call, Duration idle, ContentSource source, Executor reader) {
        if (!quickStart) {
            return streams().upload(endpoint, call, idle, source, reader);
        }
        return ContentUpload.fromSource(() -> begin(source), reader).thenCompose(begun -> {
            byte[] first = begun.first();
            if (first.length < SHORT_UPLOAD_BYTES) {
                return send(
                        endpoint, new HttpCall(call.method(), call.target(), call.headers(), first, call.key()), idle);
            }
            // The upload closes what it opens, but may end before that.
            AtomicBoolean opened = new AtomicBoolean();
            ContentSource all = () -> {
                if (opened.getAndSet(true)) {
                    throw new IOException("the upload has ended");
                }
                return new SequenceInputStream(new ByteArrayInputStream(first), begun.rest());
            };
            return streams().upload(endpoint, call, idle, all, reader).whenComplete((reply, failure) -> {
                if (!opened.getAndSet(true)) {
                    ContentUpload.close(begun.rest());
                }
            });
        });
    }

    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Begun(byte[] first, InputStream rest) {}

    /** Reads the first piece. Closes the stream if that was all, or if it fails. */
    private static Begun begin(ContentSource source) throws IOException {
        InputStream content = source.open();
        boolean more = false;
        try {
            byte[] first = content.readNBytes(SHORT_UPLOAD_BYTES);
            more = first.length == SHORT_UPLOAD_BYTES;
            return new Begun(first, content);
        } finally {
            if (!more) {
                ContentUpload.close(content);
            }
        }
    }

    @Override
    public void execute(Runnable sending) {
        CallingThread.leaveTask(new Task(sending));
    }

    @Override
    public void schedule(Duration delay, Runnable task) {
        Future<?> unused = timer.schedule(task, Transport.millis(delay), TimeUnit.MILLISECONDS);
    }

    private final class Task implements CallingThread.Work {
        private final Runnable task;

        Task(Runnable task) {
            this.task = task;
        }

        @Override
        public boolean run(CompletableFuture<?> awaited) {
            task.run();
            return true;
        }

        @Override
        public void handOver() {
            serve(this);
        }
    }

    @Override
    public void close() {
        closed = true;
        proxy.close();
        threads.shutdown();
        timer.allowCoreThreadTimeOut(true);
        forRequests.values().forEach(Connections::close);
        forChecks.values().forEach(Connections::close);
        synchronized (this) {
            if (streams != null) {
                streams.close();
            }
        }
    }
}
