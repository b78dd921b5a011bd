package io.metroon.benchmarks.peers;

import io.metroon.cli.bench.FileTree;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooKeeper;

/**
 * The znodes of a ZooKeeper ensemble, all without data, through its asynchronous Java client. Operations take turns on
 * several sessions, because a server handles the requests of one session in order.
 */
final class ZooKeeperTree implements FileTree, AutoCloseable {
    /** With one session it reaches half the rate; with more than 8 hardly more. */
    private static final int SESSIONS = 32;

    private static final int SESSION_TIMEOUT_MILLIS = 10_000;
    private static final byte[] EMPTY = {};

    private final List<ZooKeeper> sessions = new ArrayList<>();
    private final AtomicInteger next = new AtomicInteger();

    /** Opens sessions to these servers: host and port, separated by commas. */
    ZooKeeperTree(String servers) throws IOException {
        for (int session = 0; session < SESSIONS; session++) {
            sessions.add(new ZooKeeper(servers, SESSION_TIMEOUT_MILLIS, event -> {}));
        }
    }

    private ZooKeeper session() {
        return sessions.get(Math.floorMod(next.getAndIncrement(), SESSIONS));
    }

    private static void complete(CompletableFuture<Integer> future, int code, String path) {
        if (code == Code.OK.intValue()) {
            future.complete(code);
        } else {
            future.completeExceptionally(KeeperException.create(Code.get(code), path));
        }
    }

    @Override
    public CompletableFuture<?> createDirectory(String path) {
        return createFile(path);
    }

    @Override
    public CompletableFuture<?> createFile(String path) {
        CompletableFuture<Integer> created = new CompletableFuture<>();
        session()
                .create(
                        path,
                        EMPTY,
                        Ids.OPEN_ACL_UNSAFE,
                        CreateMode.PERSISTENT,
                        (code, at, context, name) -> complete(created, code, path),
                        null);
        return created;
    }

    /** A sync before a read makes it linearizable. Both are sent at once: the server keeps their order. */
    @Override
    public CompletableFuture<?> stat(String path) {
        ZooKeeper session = session();
        session.sync(path, (code, at, context) -> {}, null);
        return stat(session, path);
    }

    @Override
    public CompletableFuture<?> staleStat(String path) {
        return stat(session(), path);
    }

    private static CompletableFuture<?> stat(ZooKeeper session, String path) {
        CompletableFuture<Integer> read = new CompletableFuture<>();
        session.exists(path, false, (code, at, context, stat) -> complete(read, code, path), null);
        return read;
    }

    /** Names only: the attributes would need a request for each. */
    @Override
    public CompletableFuture<?> list(String directory, int entries) {
        CompletableFuture<Integer> listed = new CompletableFuture<>();
        session()
                .getChildren(directory, false, (code, at, context, names) -> complete(listed, code, directory), (Object)
                        null);
        return listed;
    }

    /** ZooKeeper can't rename: a transaction creates the new znode and deletes the old one. */
    @Override
    public CompletableFuture<?> rename(String from, String to) {
        CompletableFuture<Integer> renamed = new CompletableFuture<>();
        session()
                .multi(
                        List.of(Op.create(to, EMPTY, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT), Op.delete(from, -1)),
                        (code, at, context, results) -> complete(renamed, code, from),
                        null);
        return renamed;
    }

    @Override
    public CompletableFuture<?> deleteFile(String path) {
        CompletableFuture<Integer> deleted = new CompletableFuture<>();
        session().delete(path, -1, (code, at, context) -> complete(deleted, code, path), null);
        return deleted;
    }

    @Override
    public void close() {
        for (ZooKeeper session : sessions) {
            try {
                session.close(1_000);
            } catch (InterruptedException stopped) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
