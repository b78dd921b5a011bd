package io.metroon.csi;

import com.google.protobuf.Empty;
import com.google.protobuf.Message;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.file.FileSystemOptions;
import io.vertx.core.net.SocketAddress;
import io.vertx.grpc.common.GrpcMessageDecoder;
import io.vertx.grpc.common.GrpcMessageEncoder;
import io.vertx.grpc.common.GrpcStatus;
import io.vertx.grpc.common.ServiceMethod;
import io.vertx.grpc.common.ServiceName;
import io.vertx.grpc.server.GrpcServer;
import io.vertx.grpc.server.GrpcServerOptions;
import io.vertx.grpc.server.GrpcServerResponse;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Serves gRPC at a Unix socket. Calls may block, and begin in the order in which they arrive. */
final class RpcServer implements AutoCloseable {
    private static final int WAITING_MAX = 256;
    private static final int REQUEST_BYTES_MAX = 64 << 10;
    private static final int MESSAGE_CHARS_MAX = 800;

    private final Vertx vertx = Vertx.vertx(new VertxOptions()
            .setEventLoopPoolSize(1)
            .setUseDaemonThread(true)
            .setFileSystemOptions(
                    new FileSystemOptions().setFileCachingEnabled(false).setClassPathResolvingEnabled(false)));
    private final GrpcServer grpc =
            GrpcServer.server(vertx, new GrpcServerOptions().setMaxMessageSize(REQUEST_BYTES_MAX));
    private final ThreadPoolExecutor threads;
    private final Consumer<String> log;

    interface Call<Q> {
        Message answer(Q request) throws IOException, InterruptedException;
    }

    RpcServer(int callsAtOnce, Consumer<String> log) {
        this.log = log;
        threads = new ThreadPoolExecutor(
                callsAtOnce, callsAtOnce, 10, TimeUnit.SECONDS, new ArrayBlockingQueue<>(WAITING_MAX));
        threads.allowCoreThreadTimeOut(true);
    }

    /** Adds a method whose answer never changes. It doesn't wait behind other calls. */
    void constant(String service, String method, Message answer) {
        grpc.callHandler(
                method(service, method, Empty.getDefaultInstance()),
                request -> request.handler(ignored -> request.response().end(answer)));
    }

    <Q extends Message> void add(String service, String method, Q prototype, Call<Q> call) {
        grpc.callHandler(
                method(service, method, prototype),
                request -> request.handler(message -> {
                    Context context = vertx.getOrCreateContext();
                    try {
                        threads.execute(() -> {
                            try {
                                Message answer = call.answer(message);
                                context.runOnContext(
                                        ignored -> request.response().end(answer));
                            } catch (IOException | InterruptedException | RuntimeException failed) {
                                context.runOnContext(
                                        ignored -> fail(method, request.response(), CsiException.of(failed)));
                            }
                        });
                    } catch (RejectedExecutionException full) {
                        fail(
                                method,
                                request.response(),
                                new CsiException(GrpcStatus.UNAVAILABLE, "too many calls are waiting"));
                    }
                }));
    }

    private static <Q extends Message> ServiceMethod<Q, Message> method(String service, String method, Q prototype) {
        return ServiceMethod.server(
                ServiceName.create(service),
                method,
                GrpcMessageEncoder.<Message>encoder(),
                GrpcMessageDecoder.<Q>decoder(prototype));
    }

    /** Logs no request, since one may contain secrets. */
    private void fail(String method, GrpcServerResponse<?, ?> response, CsiException failure) {
        String message = String.valueOf(failure.getMessage());
        message = message.substring(0, Math.min(message.length(), MESSAGE_CHARS_MAX));
        log.accept(method + ": " + failure.status.name() + ": " + message);
        response.status(failure.status).statusMessage(message).end();
    }

    /** Replaces the socket of an earlier process. */
    void listen(Path socket) throws IOException {
        Files.deleteIfExists(socket);
        vertx.createHttpServer()
                .requestHandler(grpc)
                .listen(SocketAddress.domainSocketAddress(socket.toString()))
                .await();
    }

    @Override
    public void close() {
        threads.shutdown();
        vertx.close().await();
    }
}
