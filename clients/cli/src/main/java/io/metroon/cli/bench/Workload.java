package io.metroon.cli.bench;

import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The operations of the load generator, in a directory of their own. Deletes remove what creates made; renames move a
 * fixed set of files back and forth. Thread-safe.
 */
public final class Workload {
    /** Operations that may be in progress at a time. */
    static final int IN_FLIGHT_MAX = 1_024;

    private static final int DIRECTORIES = 64;
    private static final int STATTED = 10_000;
    private static final int MOVING = IN_FLIGHT_MAX;

    private final FileTree tree;
    private final String top;
    private final int listed;
    private final AtomicLong created = new AtomicLong();
    private final AtomicLong deleted = new AtomicLong();
    private final Queue<Moving> moving = new ConcurrentLinkedQueue<>();

    /** A file that renames move between two names. */
    private record Moving(int number, boolean here) {
        Moving moved() {
            return new Moving(number, !here);
        }
    }

    /** The operations that can be measured. */
    public enum Kind {
        /** Create an empty file. */
        CREATE,
        /** Read the attributes of a file. */
        STAT,
        /** Read the attributes of a file, possibly without the latest changes. */
        STALE,
        /** List a directory. */
        LIST,
        /** Rename a file, and back the next time. */
        RENAME,
        /** Delete a file that a create made. */
        DELETE,
        /** Of ten operations: five stats, two creates, one list, one rename and one delete. */
        MIX
    }

    /**
     * A workload in a new directory.
     *
     * @param top the directory, which must not exist yet, in an existing one
     * @param listed number of entries in each directory that is listed; divides 10,000
     */
    public Workload(FileTree tree, String top, int listed) {
        this.tree = tree;
        this.top = top;
        this.listed = listed;
    }

    /** Creates the directories, and the files for stats, lists and renames. */
    public void prepare() {
        tree.createDirectory(top).join();
        createDirectories(DIRECTORIES, number -> top + "/d" + number);
        createDirectories(STATTED / listed, number -> top + "/l" + number);
        tree.createDirectory(top + "/moving").join();
        tree.createFiles(IntStream.range(0, STATTED).mapToObj(this::statted).toList());
        List<Moving> files = IntStream.range(0, MOVING)
                .mapToObj(number -> new Moving(number, true))
                .toList();
        tree.createFiles(files.stream().map(file -> name(file, true)).toList());
        moving.addAll(files);
    }

    private void createDirectories(int count, IntFunction<String> name) {
        CompletableFuture.allOf(IntStream.range(0, count)
                        .mapToObj(number -> tree.createDirectory(name.apply(number)))
                        .toArray(CompletableFuture<?>[]::new))
                .join();
    }

    /** Creates files until at least this many can be deleted. */
    public void stock(int files) {
        List<String> missing = new ArrayList<>();
        while (created.get() - deleted.get() < files + IN_FLIGHT_MAX) {
            missing.add(file(created.getAndIncrement()));
        }
        tree.createFiles(missing);
    }

    /** Starts one operation; null if no file is left for it. */
    @Nullable CompletableFuture<?> start(Kind kind) {
        return switch (kind) {
            case CREATE -> tree.createFile(file(created.getAndIncrement()));
            case STAT -> tree.stat(statted(random(STATTED)));
            case STALE -> tree.staleStat(statted(random(STATTED)));
            case LIST -> tree.list(top + "/l" + random(STATTED / listed), listed);
            case RENAME -> rename();
            case DELETE -> delete();
            // Without a file to delete the load must go on: it will have some soon.
            case MIX -> {
                CompletableFuture<?> started = start(mixed(random(10)));
                yield started == null ? start(Kind.CREATE) : started;
            }
        };
    }

    private static Kind mixed(int ofTen) {
        return switch (ofTen) {
            case 0, 1 -> Kind.CREATE;
            case 2 -> Kind.LIST;
            case 3 -> Kind.RENAME;
            case 4 -> Kind.DELETE;
            default -> Kind.STAT;
        };
    }

    /** Renames a file that no other operation uses now. */
    private @Nullable CompletableFuture<?> rename() {
        Moving file = moving.poll();
        if (file == null) {
            return null;
        }
        return tree.rename(name(file, file.here), name(file, !file.here))
                .whenComplete((stat, failure) -> moving.add(failure == null ? file.moved() : file));
    }

    /** Spares the newest files, whose creation may still be in progress. */
    private @Nullable CompletableFuture<?> delete() {
        long number = deleted.getAndIncrement();
        if (number >= created.get() - IN_FLIGHT_MAX) {
            deleted.decrementAndGet();
            return null;
        }
        return tree.deleteFile(file(number));
    }

    private String name(Moving file, boolean first) {
        return top + "/moving/" + (first ? "a" : "b") + file.number;
    }

    private String file(long number) {
        return top + "/d" + number % DIRECTORIES + "/f" + number;
    }

    private String statted(int number) {
        return top + "/l" + number / listed + "/s" + number;
    }

    private static int random(int bound) {
        return ThreadLocalRandom.current().nextInt(bound);
    }
}
