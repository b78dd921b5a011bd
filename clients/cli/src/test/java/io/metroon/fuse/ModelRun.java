package io.metroon.fuse;

import static org.assertj.core.api.Assertions.assertThat;

import io.metroon.client.Attributes;
import io.metroon.client.BlockingMetroonClient;
import io.metroon.client.Lease;
import io.metroon.client.LeaseOperation;
import io.metroon.client.MetroonPath;
import io.metroon.client.Octets;
import io.metroon.client.Operation;
import io.metroon.client.Outcome;
import io.metroon.client.Quota;
import io.metroon.embedded.InMemoryNode;
import io.metroon.fuse.kernel.Caller;
import io.metroon.fuse.kernel.Errno;
import io.metroon.fuse.kernel.ErrnoException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * One seed of {@link MountModelTest}: two machines, and steps that are drawn at random. Most are calls on a few names, whose results must be
 * those of a {@link ModelTree}. Others disturb a machine, or play a short scene in a directory of its own. The seed fixes the steps, but not
 * the timing of the mounts' threads, and no check depends on that.
 */
final class ModelRun implements AutoCloseable {
    static final String PATHS = "a call resolves the path as it is now";
    private static final String OK = "ok";
    /** A call that takes so long may be waiting for the feed, and gets it. */
    private static final long PATIENCE_MILLIS = 30;

    private final InMemoryNode node = InMemoryNode.start();
    private final BlockingMetroonClient rest = node.client().blocking();
    private final ScheduledExecutorService threads = Executors.newScheduledThreadPool(4);
    private final ModelTree tree = new ModelTree();
    private final List<String> history = new ArrayList<>();
    private final List<Step> steps = new ArrayList<>();
    private final List<Machine> machines;
    private final Random random;
    private final long seed;
    /** The machine whose turn it is. */
    private Machine here;

    private int names;

    /** The rule is the one that the step checks; empty for a disturbance. */
    private record Step(String rule, Runnable action) {}

    ModelRun(long seed, boolean delegates, Bug bug) {
        this.seed = seed;
        random = new Random(seed);
        MetroonPath top = MetroonPath.of("/m");
        rest.execute(Operation.Create.directory(top).with(Attributes.NONE.mode(0777)));
        machines = List.of(new Machine(node, top, delegates, bug), new Machine(node, top, delegates, bug));
        here = machines.get(0);
        add(12, "", () -> here = other());
        add(2, "", () -> here.kernel.forget());
        add(6, "", () -> other().feed.hold());
        add(2, "", () -> here.catchUp());
        add(1, "", () -> here.feed.loseNext());
        add(1, "", this::pause);
        add(1, "", this::evict);
        add(60, PATHS, this::call);
        add(1, PATHS, this::fullQuota);
        add(1, PATHS, this::snapshot);
        if (bug != Bug.NONE) {
            steps.removeIf(step -> !step.rule.isEmpty() && !step.rule.equals(bug.rule));
        }
    }

    private void add(int weight, String rule, Runnable action) {
        steps.addAll(Collections.nCopies(weight, new Step(rule, action)));
    }

    void run(int count) {
        for (int i = 0; i < count; i++) {
            Step step = any(steps);
            try {
                step.action.run();
            } catch (AssertionError | RuntimeException failed) {
                throw new AssertionError(
                        "seed " + seed + ", step " + i + ": " + step.rule + ": " + failed + "\n"
                                + String.join("\n", history.subList(Math.max(0, history.size() - 25), history.size())),
                        failed);
            }
        }
    }

    private <T> T any(List<T> some) {
        return some.get(random.nextInt(some.size()));
    }

    private Machine other() {
        return machines.get(1 - machines.indexOf(here));
    }

    // Calls

    private String path() {
        String name = any(List.of("a", "b", "c"));
        if (tree.paths().isEmpty() || random.nextInt(5) == 0) {
            return name;
        }
        String known = any(tree.paths());
        return tree.isDirectory(known) && known.length() < 5 && random.nextBoolean() ? known + "/" + name : known;
    }

    private void call() {
        other().sync();
        here.catchUp();
        here.kernel.forget();
        Caller who = any(List.of(Machine.ROOT, Machine.NOBODY));
        ModelKernel kernel = here.kernel;
        String path = path();
        String to = path();
        String text = "text " + names++;
        boolean flag = random.nextBoolean();
        String what = path + " as " + who.uid();
        switch (random.nextInt(13)) {
            case 0, 1, 2 -> compare("read " + what, () -> tree.read(who, path), () -> kernel.readFile(who, path));
            case 3 -> compare("list " + what, () -> tree.list(who, path), () -> kernel.list(who, path));
            case 4, 5 ->
                change("write " + what, () -> tree.write(who, path, text), () -> kernel.writeFile(who, path, text));
            case 6, 7 -> change("mkdir " + what, () -> tree.mkdir(who, path), () -> kernel.mkdir(who, path));
            case 8, 9 ->
                change(
                        (flag ? "rmdir " : "unlink ") + what,
                        () -> tree.remove(who, path, flag),
                        () -> kernel.remove(who, path, flag));
            case 10 ->
                change(
                        (flag ? "restrict " : "permit ") + path,
                        () -> tree.setClosed(path, flag),
                        () -> kernel.chmod(Machine.ROOT, path, flag ? 0700 : 0777));
            default -> {
                if (!path.startsWith(to) && !to.startsWith(path)) {
                    change(
                            "rename " + what + " to " + to,
                            () -> tree.rename(who, path, to),
                            () -> kernel.rename(who, path, to));
                }
            }
        }
    }

    private void change(String what, Runnable model, Runnable mount) {
        compare(what, ok(model), ok(mount));
    }

    private void compare(String what, Supplier<?> model, Supplier<?> mount) {
        String expected = outcome(model);
        String actual = outcome(mount);
        history.add("machine " + machines.indexOf(here) + ": " + what + ": " + actual);
        if (!actual.equals(expected) && actual.startsWith("E") && here.kernel.failedByCache) {
            here.kernel.forget();
            actual = outcome(mount);
        }
        assertThat(actual).as(what).isEqualTo(expected);
    }

    private static Supplier<String> ok(Runnable call) {
        return () -> {
            call.run();
            return OK;
        };
    }

    /** The result of a call, or the name of its errno. */
    private String outcome(Supplier<?> call) {
        Future<?> impatient = threads.schedule(here.feed::release, PATIENCE_MILLIS, TimeUnit.MILLISECONDS);
        try {
            return String.valueOf(call.get());
        } catch (ErrnoException failed) {
            return failed.errno().name();
        } finally {
            impatient.cancel(false);
        }
    }

    // Disturbances

    private void pause() {
        here.network.hold();
        var unused = threads.schedule(here.network::release, random.nextInt(20), TimeUnit.MILLISECONDS);
    }

    /** Ends the leases of open files, while there are none. */
    private void evict() {
        for (Lease lease : rest.leases().list()) {
            if (lease.delegation().isEmpty()) {
                // It may have ended by itself meanwhile.
                List<Outcome> unused = rest.batch(List.of(new LeaseOperation.End(lease.id())));
            }
        }
    }

    // Scenes

    /** A new directory outside the model's tree, made by this machine. */
    private String stage() {
        String name = "scene-" + names++;
        here.kernel.mkdir(Machine.ROOT, name);
        return name;
    }

    private static MetroonPath stored(String path) {
        return MetroonPath.of("/m/" + path);
    }

    private void fullQuota() {
        String top = stage();
        here.kernel.mkdir(Machine.ROOT, top + "/first");
        Quota.Subject subject = new Quota.Directory(stored(top));
        rest.quotas().set(subject, Quota.NONE.withEntries(1));
        compare("mkdir at a full quota", () -> Errno.EDQUOT, ok(() -> here.kernel.mkdir(Machine.ROOT, top + "/d")));
        rest.quotas().set(subject, Quota.NONE);
        here.kernel.mkdir(Machine.ROOT, top + "/d");
    }

    private void snapshot() {
        String top = stage();
        here.kernel.writeFile(Machine.ROOT, top + "/f", "old");
        rest.snapshots().create(stored(top), Octets.of("s"), false);
        here.kernel.writeFile(Machine.ROOT, top + "/f", "new");
        here = any(machines);
        compare("read of a snapshot", () -> "old", () -> here.kernel.readFile(Machine.NOBODY, top + "/.snapshot/s/f"));
    }

    @Override
    public void close() throws IOException {
        try (node) {
            for (Machine machine : machines) {
                machine.close();
            }
        } finally {
            threads.shutdownNow();
        }
    }
}
