package io.metroon.benchmarks.scale;

import io.metroon.cli.bench.FileTree;
import io.metroon.cli.bench.MetroonTree;
import io.metroon.client.Listing;
import io.metroon.client.MetroonClient;
import io.metroon.client.MetroonPath;
import io.metroon.client.Operation;
import io.metroon.client.Quota;
import io.metroon.client.Search;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * A tree that grows to any number of files, 1,000 in each directory. Operations of a load reach all of it: files are
 * created in old directories, and any file is read.
 */
final class ManyFiles implements FileTree {
    static final int IN_DIRECTORY = 1_000;

    private static final int BATCH = 100;
    private static final int BATCHES = 4;
    private static final int CACHED_DIRECTORIES = 10;

    private final MetroonClient client;
    private final MetroonTree tree;
    private final String top;
    private volatile long files;
    private volatile Lists listed = Lists.ANY;

    /** Which pages are listed. */
    enum Lists {
        /** Of any directory. The more there are, the fewer come from the node's cache. */
        ANY,
        /** Of the same few directories, which come from the cache at any size. */
        CACHED,
        /** Of any directory, with a pattern that matches all names. The node caches no such page. */
        UNCACHED
    }

    /**
     * An empty tree.
     *
     * @param top its directory, which is created with the first files
     */
    ManyFiles(MetroonClient client, String top) {
        this.client = client;
        this.top = top;
        this.tree = new MetroonTree(client);
    }

    /** Files that {@link #grow} has created. */
    long files() {
        return files;
    }

    /** Asks for the usage of the whole tree. */
    void du() {
        Quota.Standing usage = client.blocking().quotas().usage(new Quota.Directory(MetroonPath.of(top)));
        if (!usage.exact() || usage.files() < files) {
            throw new IllegalStateException(files + " files were created, but the usage is " + usage);
        }
    }

    /** Searches the whole tree for a name that no file has. */
    void findNothing() {
        client.blocking().find(top, Search.ALL.named("*.none")).forEach(found -> {
            throw new IllegalStateException("found " + found.path());
        });
    }

    /** Files up to this number were created by somebody else. */
    void found(long known) {
        files = known;
    }

    /** The path of a file by its number, from 0. */
    String file(long number) {
        return directory(number / IN_DIRECTORY) + "/f" + number;
    }

    /** Creates files in batches, as an import does, until there are this many. */
    void grow(long wanted) throws InterruptedException {
        Semaphore free = new Semaphore(BATCHES);
        AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();
        while (files < wanted && failure.get() == null) {
            free.acquire();
            CompletableFuture<?> unused = client.batch(next(wanted))
                    .thenAccept(outcomes -> outcomes.forEach(outcome -> outcome.done()))
                    .whenComplete((done, failed) -> {
                        if (failed != null) {
                            failure.set(failed);
                        }
                        free.release();
                    });
        }
        free.acquire(BATCHES);
        Throwable failed = failure.get();
        if (failed != null) {
            throw new IllegalStateException("files were not created", failed);
        }
    }

    private List<Operation> next(long wanted) {
        List<Operation> batch = new ArrayList<>(BATCH + 1);
        long end = Math.min(wanted, files + BATCH);
        String directory = directory(files / IN_DIRECTORY);
        // Batches may overtake each other.
        batch.add(Operation.Create.directory(MetroonPath.of(directory))
                .withParents()
                .orExisting());
        for (long file = files; file < end; file++) {
            batch.add(Operation.Create.file(MetroonPath.of(file(file))).orExisting());
        }
        files = end;
        return batch;
    }

    private String directory(long number) {
        return top + "/" + number / IN_DIRECTORY + "/" + number % IN_DIRECTORY;
    }

    private long directories() {
        return Math.max(1, files / IN_DIRECTORY);
    }

    private String anyDirectory(long ofFirst) {
        return directory(ThreadLocalRandom.current().nextLong(ofFirst));
    }

    /** The place of a file that the load created: always the same old directory. */
    private String spread(String path) {
        long directory = Math.floorMod(path.hashCode() * 0x9E3779B97F4A7C15L, directories());
        return directory(directory) + "/" + path.substring(1).replace('/', '-');
    }

    @Override
    public CompletableFuture<?> createDirectory(String path) {
        return tree.createDirectory(path);
    }

    @Override
    public CompletableFuture<?> createFile(String path) {
        return tree.createFile(spread(path));
    }

    /** Any file. */
    @Override
    public CompletableFuture<?> stat(String path) {
        return tree.stat(anyFile());
    }

    /** Any file. */
    @Override
    public CompletableFuture<?> staleStat(String path) {
        return tree.staleStat(anyFile());
    }

    private String anyFile() {
        return file(ThreadLocalRandom.current().nextLong(files));
    }

    /** Sets which pages are listed from now on. */
    void list(Lists pages) {
        listed = pages;
    }

    @Override
    public CompletableFuture<?> list(String directory, int entries) {
        return switch (listed) {
            case ANY -> tree.list(anyDirectory(directories()), entries);
            case CACHED -> tree.list(anyDirectory(Math.min(CACHED_DIRECTORIES, directories())), entries);
            case UNCACHED ->
                client.list(
                        MetroonPath.of(anyDirectory(directories())),
                        Listing.FIRST.withLimit(entries).withGlob("*"));
        };
    }

    @Override
    public CompletableFuture<?> rename(String from, String to) {
        return tree.rename(spread(from), spread(to));
    }

    @Override
    public CompletableFuture<?> deleteFile(String path) {
        return tree.deleteFile(spread(path));
    }

    @Override
    public void createFiles(List<String> paths) {
        tree.createFiles(paths.stream().map(this::spread).toList());
    }
}
