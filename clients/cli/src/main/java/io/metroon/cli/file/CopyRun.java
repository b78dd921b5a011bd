package io.metroon.cli.file;

import io.metroon.cli.console.Progress;
import io.metroon.client.Attributes;
import io.metroon.client.ErrorCode;
import io.metroon.client.MetroonClient;
import io.metroon.client.MetroonPath;
import io.metroon.client.Octets;
import io.metroon.client.Operation;
import io.metroon.client.Outcome;
import io.metroon.client.Precondition;
import io.metroon.client.RefusedException;
import io.metroon.client.Stat;
import io.metroon.client.TreeWalk;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/**
 * Copies entries and everything below them, the files in batches. A directory that exists is kept, and gets the entries
 * in addition. The times of new directories are set last, because new entries change them. For use by one thread.
 */
final class CopyRun implements AutoCloseable {
    private static final int FILES_AT_ONCE = 16;
    private static final int WAITING_MAX = 500;
    /** What the owner of a directory needs to create entries in it. */
    private static final int WRITABLE = 0300;

    private final MetroonClient client;
    private final boolean replacing;
    private final Progress progress;
    private final Steps steps;
    private final ExecutorService threads = Executors.newFixedThreadPool(FILES_AT_ONCE);
    private final boolean batches;
    private final List<Operation.Copy> files = new ArrayList<>();
    private final List<Operation> last = new ArrayList<>();
    /** The sources of the symlinks in {@link #last}, by the path of the copy. */
    private final Map<MetroonPath, MetroonPath> symlinks = new HashMap<>();

    /** A directory whose entries are being copied. */
    private record Open(Stat source, MetroonPath copy, boolean isNew) {}

    /**
     * A run.
     *
     * @param replacing whether to replace existing files
     * @param steps receives what could not be copied; the others are copied nevertheless
     */
    CopyRun(MetroonClient client, boolean replacing, Progress progress, Steps steps) {
        this.client = client;
        this.replacing = replacing;
        this.progress = progress;
        this.steps = steps;
        batches = client.blocking().searches();
    }

    /** Copies an entry; a symlink as a symlink. Returns whether all of it was copied. */
    boolean copy(Stat source, MetroonPath to) {
        long refusals = steps.refusals();
        if (source.isDirectory()) {
            steps.attempt(() -> directory(source, to));
        } else {
            other(source, to);
        }
        settle();
        return steps.refusals() == refusals;
    }

    private void other(Stat source, MetroonPath to) {
        if (source.isSymlink()) {
            Octets target = Objects.requireNonNull(source.target());
            Attributes times = Attributes.NONE.atime(source.atime()).mtime(source.mtime());
            last.add(Operation.Create.symlink(to, target).with(times));
            symlinks.put(to, source.path());
        } else if (source.type().isSpecial()) {
            Attributes all =
                    Attributes.NONE.mode(source.mode()).atime(source.atime()).mtime(source.mtime());
            for (Map.Entry<String, Octets> xattr : source.xattrs().entrySet()) {
                all = all.xattr(xattr.getKey(), xattr.getValue());
            }
            last.add(
                    Operation.Create.special(to, source.type(), source.device()).with(all));
        } else {
            files.add(new Operation.Copy(source.path(), to));
        }
    }

    private void directory(Stat source, MetroonPath to) {
        TreeWalk walk = new TreeWalk(client, source);
        walk.onUnlisted((directory, refusal) -> steps.refused(refusal));
        boolean unused = walk.hasNext(); // lists it before the copy exists, which may be in it by way of a link
        Deque<Open> open = new ArrayDeque<>();
        if (!enter(source, to, open)) {
            return;
        }
        while (walk.hasNext()) {
            Stat stat = walk.next();
            while (open.size() > walk.depth()) {
                leave(open.pop());
            }
            MetroonPath copy = open.element().copy().resolve(stat.path().name());
            if (!stat.isDirectory()) {
                other(stat, copy);
            } else if (!enter(stat, copy, open)) {
                walk.skip();
            }
            settleIfMany();
        }
        while (!open.isEmpty()) {
            leave(open.pop());
        }
    }

    private boolean enter(Stat source, MetroonPath to, Deque<Open> open) {
        int depth = open.size();
        steps.attempt(() -> open.push(new Open(source, to, make(source, to))));
        return open.size() > depth;
    }

    /** Copies a directory without its entries. Returns false if there was one already. */
    private boolean make(Stat source, MetroonPath to) {
        try {
            client.blocking().copy(source.path(), to);
        } catch (RefusedException exists) {
            if (exists.is(ErrorCode.EEXIST) && client.blocking().stat(to, false).isDirectory()) {
                return false;
            }
            throw exists;
        }
        steps.changed();
        if (isClosed(source)) {
            client.blocking().setAttributes(to, Attributes.NONE.mode(source.mode() | WRITABLE));
        }
        return true;
    }

    private static boolean isClosed(Stat directory) {
        return (directory.mode() & WRITABLE) != WRITABLE;
    }

    private void leave(Open directory) {
        if (directory.isNew()) {
            Stat source = directory.source();
            Attributes times = Attributes.NONE.atime(source.atime()).mtime(source.mtime());
            Attributes all = isClosed(source) ? times.mode(source.mode()) : times;
            last.add(new Operation.SetAttributes(directory.copy(), false, all, Precondition.NONE));
            settleIfMany();
        }
    }

    private void settleIfMany() {
        if (files.size() + last.size() >= WAITING_MAX) {
            settle();
        }
    }

    /** Copies the files that wait, then does what must come after them. */
    private void settle() {
        try {
            copyFiles();
            if (!last.isEmpty()) {
                List<Outcome> outcomes = steps.batch(client, last);
                for (int i = 0; i < last.size(); i++) {
                    Operation operation = last.get(i);
                    Outcome outcome = outcomes.get(i);
                    steps.attempt(() -> complete(operation, outcome));
                }
            }
        } finally {
            // Also after the refusal of a whole batch, which the next source must not repeat.
            files.clear();
            last.clear();
            symlinks.clear();
        }
    }

    private void copyFiles() {
        CompletableFuture<?>[] copies = leftByBatch().stream()
                .map(file -> CompletableFuture.runAsync(() -> copyAlone(file), threads))
                .toArray(CompletableFuture<?>[]::new);
        try {
            CompletableFuture.allOf(copies).join();
        } catch (CompletionException failed) {
            throw failed.getCause() instanceof RuntimeException cause ? cause : failed;
        }
    }

    /** Copies the files in one batch. Returns those that are left: all if the node is of an earlier release, else the ones that it refused. */
    private List<Operation.Copy> leftByBatch() {
        if (!batches || files.isEmpty()) {
            return files;
        }
        List<Outcome> outcomes = steps.batch(client, files);
        List<Operation.Copy> left = new ArrayList<>();
        for (int i = 0; i < files.size(); i++) {
            if (outcomes.get(i) instanceof Outcome.Failed failed && failed.cause() instanceof RefusedException) {
                left.add(files.get(i));
            } else {
                Outcome.Done unused = outcomes.get(i).done();
                progress.advance(1);
            }
        }
        return left;
    }

    private void copyAlone(Operation.Copy file) {
        steps.attempt(() -> {
            client.blocking().copy(file.path(), file.to(), replacing);
            steps.changed();
        });
        progress.advance(1);
    }

    /** Lets a symlink or a special file replace what was in its way, in one step. Throws any other refusal. */
    private void complete(Operation operation, Outcome outcome) {
        try {
            outcome.done();
        } catch (RefusedException refusal) {
            if (!replacing || !refusal.is(ErrorCode.EEXIST)) {
                throw refusal;
            }
            Stat there = client.blocking().stat(operation.path(), false);
            if (there.isDirectory()) {
                throw refusal;
            }
            MetroonPath symlink = symlinks.get(operation.path());
            if (symlink != null) {
                Destination.requireNotItsTarget(client.blocking(), symlink, operation.path());
            }
            client.blocking()
                    .transaction()
                    .add(new Operation.Delete(operation.path(), false, Precondition.NONE))
                    .add(operation)
                    .commit();
            steps.changed();
        }
    }

    @Override
    public void close() {
        threads.shutdown();
    }
}
