package io.metroon.benchmarks.peers;

import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpVersion;
import java.util.concurrent.CompletableFuture;

/** The namespace through WebHDFS. A create takes two requests, as with Hadoop's client. */
final class WebHdfsTree extends HttpTree {
    WebHdfsTree(String url) {
        super(url + "/webhdfs/v1", HttpVersion.HTTP_1_1);
    }

    @Override
    public CompletableFuture<?> createDirectory(String path) {
        return send(HttpMethod.PUT, path + "?op=MKDIRS");
    }

    @Override
    public CompletableFuture<?> createFile(String path) {
        return send(HttpMethod.PUT, path + "?op=CREATE&noredirect=true")
                .thenCompose(located -> send(
                        request(HttpMethod.PUT, path + "?op=CREATE&data=true")
                                .putHeader("Content-Type", "application/octet-stream"),
                        Buffer.buffer()));
    }

    @Override
    public CompletableFuture<?> stat(String path) {
        return send(HttpMethod.GET, path + "?op=GETFILESTATUS");
    }

    /** Hadoop's client has no weaker reads. */
    @Override
    public CompletableFuture<?> staleStat(String path) {
        return stat(path);
    }

    @Override
    public CompletableFuture<?> list(String directory, int entries) {
        return send(HttpMethod.GET, directory + "?op=LISTSTATUS");
    }

    @Override
    public CompletableFuture<?> rename(String from, String to) {
        return send(HttpMethod.PUT, from + "?op=RENAME&destination=" + to);
    }

    @Override
    public CompletableFuture<?> deleteFile(String path) {
        return send(HttpMethod.DELETE, path + "?op=DELETE");
    }
}
