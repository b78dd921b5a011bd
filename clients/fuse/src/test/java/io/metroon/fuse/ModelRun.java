package io.metroon.fuse;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.metroon.client.Attributes;
import io.metroon.client.BlockingMetroonClient;
import io.metroon.client.Entry;
import io.metroon.client.Lease;
import io.metroon.client.LeaseOperation;
import io.metroon.client.Listing;
import io.metroon.client.MetroonPath;
import io.metroon.client.Octets;
import io.metroon.client.Operation;
import io.metroon.client.Outcome;
import io.metroon.client.Quota;
import io.metroon.client.RefusedException;
import io.metroon.embedded.InMemoryNode;
import io.metroon.embedded.NodeClock;
import io.metroon.fuse.kernel.Caller;
import io.metroon.fuse.kernel.Errno;
import io.metroon.fuse.kernel.LockRequests;
import io.metroon.fuse.kernel.Operations;
import io.metroon.fuse.kernel.Operations.Lock;
import io.metroon.fuse.kernel.Operations.LockType;
import io.metroon.fuse.kernel.Signals;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * One seed of {@link MountModelTest}: two machines, and steps that are drawn at random. Most are calls on a few names, whose results must be
 * those of a {@link ModelTree}. Others disturb a machine, or play a short scene in a directory of its own. The seed fixes the steps, their
 * results and the clocks of mounts and node: see {@link #trace}. It doesn't fix the order of the mounts' threads, and no check depends on that.
 */
final class ModelRun implements AutoCloseable {
    static final String PATHS = "a call resolves the path as it is now";
    static final String RIGHTS = "nobody gets more than through REST";
    static final String SIGNALS = "a handled signal is no error";
    static final String PAUSES = "a pause is only a pause";
    static final String WAITS = "a call that waits holds up no other";
    static final String CALLERS = "no result depends on seeing the caller, or on its speed";
    static final String PREFIX = "what is stored is a prefix of what was answered";
    static final String WAITERS = "any number of programs can wait for a lock";

    private static final String OK = "ok";

    /** Between two steps. They lie on both sides of each time by which a mount decides something. */
    private static final List<Integer> PAUSES_MILLIS = List.of(0, 1, 1, 1, 1, 5, 5, 30, 30, 150, 600, 3_000);
    /** A call that takes so long may be waiting for the feed, and gets it. */
    static final long PATIENCE_MILLIS = 30;

    /** The node's clock is the slower one, so that no lease lapses before the mounts' threads have renewed it. */
    private static final int NODE_PAUSE_MILLIS_MAX = 150;

    /** Each step with the clocks after it, and each call with its result. */
    final List<String> trace = new ArrayList<>();

    private final NodeClock.Standing realTime = new NodeClock.Standing();
    private final InMemoryNode node = realTime.startNode();
    private final BlockingMetroonClient rest = Machine.direct(node);
    private final ScheduledExecutorService threads = Executors.newScheduledThreadPool(4);
    private final ModelTree tree = new ModelTree();
    private final List<String> history = new ArrayList<>();
    /** The states of the tree that the cluster may have. */
    private final Set<Map<String, String>> answered = new HashSet<>(Set.of(Map.of()));

    /** For each machine, the paths that the other has moved or removed, and that its kernel may still have. */
    private final Map<Machine, Set<String>> replaced = new HashMap<>();

    private final List<Step> steps = new ArrayList<>();
    private final List<Machine> machines;
    private final Random random;
    private final long seed;
    /** The machine whose turn it is. */
    private Machine here;

    private int names;
    private final List<LockedLog> lockedLogs = new ArrayList<>();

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
        add(2, "", this::forgetNames);
        add(6, "", () -> other().feed.hold());
        add(2, "", () -> here.catchUp());
        add(1, "", () -> here.feed.loseNext());
        add(1, "", this::pause);
        add(1, "", this::evict);
        add(2, "", () -> here.kernel.traceable = random.nextBoolean());
        add(2, "", () -> here.kernel.rest());
        add(3, CALLERS, this::stalledCallers);
        add(1, PREFIX, () -> readerInAPause(bug));
        add(1, InterruptedJob.ENDS, () -> job(bug).unmount());
        add(1, InterruptedJob.LOSSES, () -> job(bug).evict());
        add(1, WAITERS, this::manyWaiters);
        add(1, InterruptedJob.LOSSES, () -> job(bug).crash(ownRandom()));
        // A delegation would lose the scene's changes in a crash.
        add(
                1,
                RestartedProgram.RULE,
                () -> new RestartedProgram(here, rest, ownRandom(), stage()).play(!delegates && random.nextBoolean()));
        add(4, RestartedProgram.RULE, this::restart);
        add(4, LockedLog.RULE, this::lockedLog);
        add(60, PATHS, this::call);
        add(1, PATHS, this::fullQuota);
        add(1, PATHS, this::snapshot);
        add(2, PATHS, this::replacedDirectory);
        add(1, PATHS, this::untoldMove);
        add(1, PATHS, this::otherWays);
        add(1, PATHS, this::seekDirectory);
        add(2, RIGHTS, this::closedMeanwhile);
        add(1, RIGHTS, this::closedInSnapshots);
        add(1, SIGNALS, () -> signalInAPause(bug));
        add(1, PAUSES, () -> pauseBeyondTheLease(bug));
        add(1, WAITS, this::hungHolder);
        add(1, WAITS, this::twoUpgrades);
        add(1, WAITS, this::circleOfWaits);
        add(1, FileScenes.DESCRIPTORS, this::fileHandle);
        add(1, RestedTree.RULE, () -> new RestedTree(here, rest, ownRandom(), "rested-" + names++).play(40));
        add(
                1,
                BoundedReader.RULE,
                () -> new BoundedReader(node, ownRandom(), "/bounded-" + names++).play(80, delegates, bug));
        FileScenes.BY_RULE.forEach(scene -> add(1, scene.getKey(), () -> {
            finishLockedLogs();
            machines.forEach(machine -> machine.feed.release());
            scene.getValue().accept(new FileScenes(here, other(), rest, stage()));
        }));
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
            Duration pause = Duration.ofMillis(any(PAUSES_MILLIS));
            machines.forEach(machine -> machine.kernel.clock.skip(pause));
            new NodeClock(node).skip(Duration.ofMillis(Math.min(pause.toMillis(), NODE_PAUSE_MILLIS_MAX)));
            try {
                step.action.run();
                trace.add("step " + steps.indexOf(step) + " ends at "
                        + machines.stream()
                                .map(machine -> machine.kernel.clock.millis())
                                .toList());
            } catch (AssertionError | RuntimeException failed) {
                throw new AssertionError(
                        "seed " + seed + ", step " + i + ": " + step.rule + ": " + failed + "\n"
                                + String.join("\n", history.subList(Math.max(0, history.size() - 25), history.size())),
                        failed);
            }
        }
    }

    /** For a scene whose draws may depend on what its threads have done. */
    private Random ownRandom() {
        return new Random(random.nextLong());
    }

    private <T> T any(List<T> some) {
        return some.get(random.nextInt(some.size()));
    }

    private Caller seenOrNot(Caller caller) {
        return random.nextBoolean() ? caller : Machine.unseen(caller);
    }

    private InterruptedJob job(Bug bug) {
        return new InterruptedJob(node, rest, MetroonPath.of("/job-" + names++), bug);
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

        Caller who = seenOrNot(any(List.of(Machine.ROOT, Machine.NOBODY)));
        ModelKernel kernel = here.kernel;
        String path = path();
        String to = path();
        String text = "text " + names++;
        boolean flag = random.nextBoolean();
        String what = path + " as " + who;
        switch (random.nextInt(13)) {
            case 0, 1, 2 -> compare("read " + what, () -> tree.read(who, path), () -> kernel.readFile(who, path), path);
            case 3 -> compare("list " + what, () -> tree.list(who, path), () -> kernel.list(who, path), path);
            case 4, 5 ->
                change(
                        "write " + what,
                        () -> {
                            tree.write(who, path, "");
                            answered.add(tree.state());
                            tree.write(who, path, text);
                        },
                        () -> kernel.writeFile(who, path, text),
                        path);
            case 6, 7 -> change("mkdir " + what, () -> tree.mkdir(who, path), () -> kernel.mkdir(who, path), path);
            case 8, 9 ->
                change(
                        (flag ? "rmdir " : "unlink ") + what,
                        () -> tree.remove(who, path, flag),
                        () -> kernel.remove(who, path, flag),
                        path);
            case 10 ->
                change(
                        (flag ? "restrict " : "permit ") + path,
                        () -> tree.setClosed(path, flag),
                        () -> kernel.chmod(new Caller(0, 0, who.pid()), path, flag ? 0700 : 0777),
                        path);
            default -> {
                if (!path.startsWith(to) && !to.startsWith(path)) {
                    compare(
                            "rename " + what + " to " + to,
                            ok(() -> tree.rename(who, path, to)),
                            ok(() -> kernel.rename(who, path, to)),
                            List.of(path, to),
                            tree.errorsOfEachPath(who, path, to));
                    answered.add(tree.state());
                }
            }
        }
    }

    private void change(String what, Runnable model, Runnable mount, String path) {
        compare(what, ok(model), ok(mount), path);
        answered.add(tree.state());
    }

    private void compare(String what, Supplier<?> model, Supplier<?> mount, String... paths) {
        compare(what, model, mount, List.of(paths), Set.of());
    }

    /** POSIX leaves open which of several errors that apply a call reports. */
    private void compare(
            String what, Supplier<?> model, Supplier<?> mount, List<String> paths, Set<String> otherErrors) {
        String expected = outcome(model);
        String actual = outcome(mount);
        history.add("machine " + machines.indexOf(here) + ": " + what + ": " + actual);
        // The kernel refuses a cached name by its type without asking the mount.
        // Otherwise only a replaced name on the way excuses an error in place of EACCES.
        boolean excused = List.of("ENOTDIR", "EISDIR").contains(actual)
                || paths.stream().anyMatch(this::passesReplacedName)
                || !expected.equals("EACCES");
        if (!actual.equals(expected) && actual.startsWith("E") && here.kernel.failedByCache && excused) {
            if (what.startsWith("read") || what.startsWith("list")) {
                // The mount would renew the name for a reader.
                here.catchUp();
            }
            forgetNames();
            actual = outcome(mount);
        }
        if (actual.equals(OK) && what.matches("(rename|rmdir|unlink) .*")) {
            replaced.computeIfAbsent(other(), first -> new HashSet<>()).addAll(paths);
            if (what.startsWith("rename") && replaced.containsKey(here)) {
                // Outdated names move with their directory.
                replaced.get(here).addAll(paths);
            }
        }
        if (!otherErrors.contains(actual)) {
            assertThat(actual).as(what).isEqualTo(expected);
        }
        trace.add(what + ": " + (otherErrors.contains(actual) ? "an error of either path" : actual));
    }

    private boolean passesReplacedName(String path) {
        return replaced.getOrDefault(here, Set.of()).stream().anyMatch(path::startsWith);
    }

    private void forgetNames() {
        here.kernel.forget();
        replaced.remove(here);
    }

    private static Supplier<String> ok(Runnable call) {
        return () -> {
            call.run();
            return OK;
        };
    }

    /** The result of a call, or the name of its errno. */
    private String outcome(Supplier<?> call) {
        return here.outcome(call, here.feed::release);
    }

    // Disturbances

    private void pause() {
        here.network.hold();
        var unused = threads.schedule(here.network::release, random.nextInt(20), TimeUnit.MILLISECONDS);
    }

    /** A crash or a handover, between two calls or in the middle of one. */
    private void restart() {
        Machine machine = here;
        boolean crashes = random.nextBoolean();
        ModelKernel.Point point = any(List.of(ModelKernel.Point.AFTER_FIRST_WALK, ModelKernel.Point.AFTER_OPEN_REPLY));
        machine.kernel.meanwhile(point, () -> {
            history.add("machine " + machines.indexOf(machine) + (crashes ? ": crash" : ": handover"));
            machine.feed.release();
            machine.restartWithoutLoss(crashes);
        });
        if (random.nextBoolean()) {
            call();
        }
        machine.kernel.reach(point);
    }

    private void lockedLog() {
        if (lockedLogs.isEmpty() || (lockedLogs.size() < 3 && random.nextBoolean())) {
            lockedLogs.add(new LockedLog(here, stage(), random.nextBoolean()));
        } else if (random.nextInt(4) > 0) {
            any(lockedLogs).work(any(machines));
        } else {
            lockedLogs.remove(0).finish(any(machines));
        }
    }

    /** Precedes the end of leases. */
    private void finishLockedLogs() {
        lockedLogs.forEach(log -> log.finish(any(machines)));
        lockedLogs.clear();
    }

    /** Ends the leases of open files, while there are none. */
    private void evict() {
        finishLockedLogs();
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

    private void expectRead(String what, Object expected, Caller who, String path) {
        assertThat(outcome(() -> here.kernel.readFile(who, path))).as(what).isEqualTo(expected.toString());
    }

    /** A stage with the file {@code d/f}, which this machine has cached. Its feed may be held back from now on. */
    private String cachedStage() {
        String top = stage();
        here.kernel.mkdir(Machine.ROOT, top + "/d");
        here.kernel.writeFile(Machine.ROOT, top + "/d/f", "old");
        here.catchUp();
        expectRead("first read", "old", Machine.NOBODY, top + "/d/f");
        if (random.nextBoolean()) {
            if (random.nextInt(8) > 0) {
                recall(top);
            }
            here.feed.hold();
        }
        return top;
    }

    /** A recall takes a second while the feed is held. */
    private void recall(String directory) {
        rest.stat(stored(directory));
    }

    private void replacedDirectory() {
        String top = cachedStage();
        rest.rename(stored(top + "/d"), stored(top + "/old"));
        rest.createDirectory(stored(top + "/d"));
        compare(
                "create in a replaced directory",
                () -> OK,
                ok(() -> here.kernel.writeFile(Machine.ROOT, top + "/d/g", "new")));
        assertThat(rest.exists(stored(top + "/d/g"))).isTrue();
    }

    /** A working directory moves in a gap of the feed, or by a rollback. */
    private void untoldMove() {
        String top = cachedStage();
        long directory =
                Operations.ROOT + here.kernel.stat(Machine.ROOT, top + "/d").inode();
        boolean rollsBack = random.nextBoolean();
        rest.snapshots().create(stored(top), Octets.of("s"), false);
        here.catchUp();
        if (!rollsBack) {
            here.feed.loseNext();
        }
        rest.rename(stored(top + "/d"), stored(top + "/moved"));
        if (rollsBack) {
            rest.snapshots().rollBack(stored(top), Octets.of("s"));
        }
        here.catchUp();
        compare(
                "mkdir in a working directory",
                () -> OK,
                ok(() -> here.kernel.mkdirIn(Machine.ROOT, directory, "made")));
        assertThat(rest.exists(stored(top + (rollsBack ? "/d" : "/moved") + "/made")))
                .isTrue();
    }

    /** Two threads have walked into a directory that is then found to have moved. One of them stands still for a minute. */
    private void stalledCallers() {
        String top = cachedStage();
        here.kernel.writeFile(Machine.ROOT, top + "/d/g", "old");
        here.catchUp();
        recall(top);
        List.of("/d/f", "/d/g").forEach(name -> expectRead(name, "old", Machine.ROOT, top + name));
        here.feed.hold();
        rest.rename(stored(top + "/d"), stored(top + "/backup"));
        List<Entry> before = rest.list(stored(top + "/backup"), Listing.FIRST).entries();

        Runnable second = anyChange(seenOrNot(new Caller(0, 0, -3)), top + "/d/g");
        here.kernel.meanwhile(ModelKernel.Point.AFTER_WALK, () -> {
            assertThat(outcome(ok(second))).isEqualTo("ENOENT");
            here.kernel.clock.skip(Duration.ofMinutes(1));
        });
        assertThat(outcome(ok(anyChange(seenOrNot(Machine.ROOT), top + "/d/f"))))
                .isEqualTo("ENOENT");
        here.kernel.reach(ModelKernel.Point.AFTER_WALK);

        assertThat(rest.list(stored(top + "/backup"), Listing.FIRST).entries()).isEqualTo(before);
        assertThat(outcome(ok(anyChange(seenOrNot(Machine.ROOT), top + "/backup/f"))))
                .isEqualTo(OK);
    }

    private Runnable anyChange(Caller who, String path) {
        ModelKernel kernel = here.kernel;
        return any(List.of(
                () -> kernel.truncate(who, path, 0),
                () -> kernel.chmod(who, path, 0600),
                () -> kernel.setXattr(who, path, "user.a", "b", 0),
                () -> kernel.remove(who, path, false),
                () -> kernel.writeFile(who, path, ""),
                () -> kernel.writeFile(who, path + "-new", ""),
                () -> kernel.rename(who, path, path + "-new")));
    }

    /** Both machines are away for longer than their leases, one of them with unsent changes, and somebody reads the whole tree. */
    private void readerInAPause(Bug bug) {
        finishLockedLogs();
        machines.forEach(machine -> machine.feed.release());
        machines.forEach(Machine::sync);
        answered.retainAll(Set.of(tree.state()));
        for (int i = 0; i < 8; i++) {
            call();
        }
        String result = stage() + "/result";
        here.kernel.writeFile(Machine.ROOT, result, "answered");
        machines.forEach(machine -> machine.network.hold());
        try {
            outlastLeases();
            assertThat(realTime.runningIfStuck(this::storedTree)).isIn(answered);
            if (bug == Bug.REVOKES_FOR_READERS) {
                rest.leases().list().forEach(lease -> rest.leases().evict(lease.id()));
            }
            machines.forEach(machine -> machine.kernel.clock.skip(Duration.ofMinutes(1)));
        } finally {
            machines.forEach(machine -> machine.network.release());
        }
        here.sync();
        assertThat(storedTree()).isEqualTo(tree.state());
        assertThat(rest.readString(stored(result))).isEqualTo("answered");
        evict();
    }

    private Map<String, String> storedTree() {
        Map<String, String> found = new HashMap<>();
        long revision = rest.list(MetroonPath.of("/m"), Listing.FIRST).revision();
        try {
            readTree("", found);
        } catch (RefusedException changedMeanwhile) {
            found.put("failed", changedMeanwhile.toString());
        }
        // A batch may have been on its way.
        return rest.list(MetroonPath.of("/m"), Listing.FIRST).revision() == revision ? found : storedTree();
    }

    private void readTree(String directory, Map<String, String> found) {
        for (Entry entry : rest.list(stored(directory), Listing.FIRST).entries()) {
            String path = directory + entry.name();
            if (entry.name().length() == 1) {
                found.put(path, entry.stat().isDirectory() ? "/" : rest.readString(stored(path)));
                if (entry.stat().isDirectory()) {
                    readTree(path + "/", found);
                }
            }
        }
    }

    private void outlastLeases() {
        // A renewal may still be on its way.
        do {
            new NodeClock(node).outlastLeases();
        } while (rest.leases().list().stream()
                .anyMatch(lease -> !lease.remaining().isZero()));
    }

    private void manyWaiters() {
        String path = stage() + "/f";
        var files = IntStream.range(0, LockRequests.THREADS + 3)
                .mapToObj(i -> here.kernel.open(Machine.ROOT, path, ModelKernel.O_RDWR | ModelKernel.O_CREAT))
                .toList();
        assertThat(flock(here, files.get(0), LockType.EXCLUSIVE)).isEqualTo(OK);
        try (LockRequests kernel = new LockRequests(here.operations())) {
            files.stream().skip(1).forEach(file -> kernel.send(file.handle(), LockType.SHARED));
            // A request to the cluster, so that they are likely to wait by now.
            stage();
            kernel.send(files.get(0).handle(), LockType.NONE);
            files.forEach(file -> assertThat(kernel.nextError()).isZero());
        } finally {
            files.forEach(here.kernel::close);
        }
    }

    private void otherWays() {
        String top = cachedStage();
        rest.createSymlink(stored(top + "/current"), Octets.of("d"));
        rest.createDirectory(stored(top + "/e"));
        rest.execute(new Operation.Link(stored(top + "/d/f"), stored(top + "/e/f")));
        List<String> ways = List.of(top + "/current/f", top + "/e/f");
        ways.forEach(way -> expectRead(way, "old", Machine.ROOT, way));
        rest.delete(stored(top + "/e/f"));
        rest.putContent(stored(top + "/e/f"), "new".getBytes(UTF_8));
        rest.delete(stored(top + "/current"));
        rest.createSymlink(stored(top + "/current"), Octets.of("e"));
        ways.forEach(way -> expectRead(way, "new", Machine.ROOT, way));
    }

    private void seekDirectory() {
        String top = stage();
        List.of("/a", "/b", "/c").forEach(name -> here.kernel.writeFile(Machine.ROOT, top + name, ""));
        long handle = here.kernel.openDirectory(Machine.ROOT, top);
        long afterA = here.kernel.readDirectory(handle, 0, 3).lastKey();
        assertThat(here.kernel.readDirectory(
                        handle, here.kernel.readDirectory(handle, afterA, 9).lastKey(), 9))
                .isEmpty();
        any(machines).kernel.remove(Machine.ROOT, top + "/a", false);
        assertThat(here.kernel.readDirectory(handle, afterA, 9).values()).containsExactly("b", "c");
        here.operations().directories().release(handle);
    }

    private void closedMeanwhile() {
        String top = cachedStage();
        MetroonPath closed = stored(top + any(List.of("", "/d", "/d/f")));
        rest.setAttributes(
                closed, Attributes.NONE.mode(0770).owner("user-elsewhere").group("group-elsewhere"));
        if (random.nextBoolean()) {
            assertThat(outcome(ok(() -> here.kernel.setXattr(Machine.NOBODY, top + "/d/f", "user.a", "b", 0))))
                    .isEqualTo("EACCES");
        }
        if (!closed.name().equals(Octets.of("f")) && random.nextBoolean()) {
            rest.createDirectory(stored(top + "/d/new"));
            Runnable failing = any(List.of(
                    () -> here.kernel.readFile(Machine.NOBODY, top + "/d/missing"),
                    () -> here.kernel.mkdir(Machine.NOBODY, top + "/d/f"),
                    () -> here.kernel.readFile(Machine.NOBODY, top + "/d/new")));
            assertThat(outcome(ok(failing)))
                    .as("a walk that fails below " + closed)
                    .isEqualTo("EACCES");
        }
        expectRead("read after " + closed + " was closed", Errno.EACCES, Machine.NOBODY, top + "/d/f");
        rest.setAttributes(closed, Attributes.NONE.mode(0777));
        expectRead("read after " + closed + " was opened", "old", Machine.NOBODY, top + "/d/f");
    }

    private void closedInSnapshots() {
        String top = cachedStage();
        String past = top + "/.snapshot/s/d/f";
        rest.snapshots().create(stored(top), Octets.of("s"), false);
        expectRead("read of a snapshot", "old", Machine.NOBODY, past);
        rest.setAttributes(stored(top + "/d"), Attributes.NONE.mode(0700));
        assertThat(outcome(() -> here.kernel.stat(Machine.NOBODY, past))).isEqualTo("EACCES");
        expectRead("after its directory was closed", Errno.EACCES, Machine.NOBODY, past);
        rest.rename(stored(top + "/d"), stored(top + "/moved"));
        expectRead("and moved", Errno.EACCES, Machine.NOBODY, past);
        rest.setAttributes(stored(top + "/moved"), Attributes.NONE.mode(0755));
        expectRead("and opened there", "old", Machine.NOBODY, past);
    }

    private void signalInAPause(Bug bug) {
        here.network.hold();
        assertThat(outcome(
                        () -> Signals.handled(ok(this::stage), here.network::release, bug == Bug.OVERLOOKS_HANDLERS)))
                .isEqualTo(OK);
    }

    private void pauseBeyondTheLease(Bug bug) {
        finishLockedLogs();
        String path = stage() + "/f";
        boolean taken = random.nextBoolean();
        var file = here.kernel.open(Machine.ROOT, path, ModelKernel.O_RDWR | ModelKernel.O_CREAT);
        assertThat(flock(here, file, LockType.EXCLUSIVE)).isEqualTo(OK);
        // Recalls all delegations. Their holders look at clocks that this scene doesn't move.
        rest.setAttributes(MetroonPath.ROOT, Attributes.NONE);
        here.network.hold();
        outlastLeases();
        if (bug == Bug.ENDS_LAPSED_LEASES) {
            evict();
        }
        if (taken) {
            taken = realTime.runningIfStuck(() -> {
                var rival = other().kernel.open(Machine.ROOT, path, ModelKernel.O_RDWR);
                boolean granted = flock(other(), rival, LockType.EXCLUSIVE).equals(OK);
                other().kernel.close(rival);
                return granted;
            });
        }
        here.network.release();

        assertThat(outcome(ok(() -> {
                    try {
                        here.kernel.write(file, 0, "awake");
                    } finally {
                        here.kernel.close(file);
                    }
                })))
                .isEqualTo(taken ? "EIO" : OK);
        assertThat(rest.readString(stored(path))).isEqualTo(taken ? "" : "awake");
        // By their own clocks no renewal is due, so the mounts would take their next locks under lapsed leases.
        evict();
    }

    /** Lookups wait for a delegation whose holder never answers. */
    private void hungHolder() {
        String name = "hung-" + names++;
        rest.createDirectory(stored(name));
        if (!(rest.batch(List.of(new LeaseOperation.Delegate(stored(name), "hung")))
                        .get(0)
                instanceof Outcome.Done granted)) {
            // The cluster grants none for a while after a recall.
            return;
        }
        long lease = granted.lease().id();
        Operations<Caller> mount = here.operations();
        List<CompletableFuture<?>> waiting = new ArrayList<>();
        for (int i = 0; i < 8; i++) {
            waiting.add(CompletableFuture.supplyAsync(
                    () -> mount.lookup(new Caller(0, 0, -3), Operations.ROOT, name.getBytes(UTF_8)),
                    task -> new Thread(task).start()));
        }
        await().pollInterval(Duration.ofMillis(1))
                .atMost(Duration.ofMinutes(1))
                .until(() -> rest.execute(new LeaseOperation.Get(lease))
                        .lease()
                        .delegation()
                        .orElseThrow()
                        .recalled());
        here.kernel.writeFile(Machine.ROOT, "beside", name);
        expectRead("read beside waiting calls", name, Machine.ROOT, "beside");
        assertThat(waiting).noneMatch(CompletableFuture::isDone);
        rest.leases().evict(lease);
        waiting.forEach(CompletableFuture::join);
    }

    private void twoUpgrades() {
        String path = stage() + "/f";
        Machine second = any(machines);
        var one = here.kernel.open(Machine.ROOT, path, ModelKernel.O_RDWR | ModelKernel.O_CREAT);
        var two = second.kernel.open(Machine.ROOT, path, ModelKernel.O_RDWR);
        assertThat(List.of(
                        flock(here, one, LockType.SHARED),
                        flock(second, two, LockType.SHARED),
                        flock(here, one, LockType.EXCLUSIVE),
                        flock(second, two, LockType.EXCLUSIVE)))
                .containsExactly(OK, OK, "EAGAIN", OK);
        here.kernel.close(one);
        second.kernel.close(two);
    }

    /** Programs on any machines each hold a file, and wait for that of the next. */
    private void circleOfWaits() {
        String top = stage();
        int count = 2 + random.nextInt(2);
        List<Supplier<String>> programs = new ArrayList<>();
        List<Runnable> closes = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            Machine machine = any(machines);
            Operations.Files<Caller> files = machine.operations().files();
            Lock lock = new Lock(names++, false, LockType.EXCLUSIVE, 0, 9, 1);
            var own = machine.kernel.open(Machine.ROOT, top + "/" + i, ModelKernel.O_RDWR | ModelKernel.O_CREAT);
            var next = machine.kernel.open(
                    Machine.ROOT, top + "/" + (i + 1) % count, ModelKernel.O_RDWR | ModelKernel.O_CREAT);
            files.lock(own.handle(), lock);
            programs.add(() -> {
                String outcome = outcome(ok(() -> files.awaitUnlock(next.handle(), lock)));
                files.flush(own.handle(), lock.owner());
                return outcome;
            });
            closes.add(() -> List.of(own, next).forEach(machine.kernel::close));
        }

        List<CompletableFuture<String>> outcomes = programs.stream()
                .map(program -> CompletableFuture.supplyAsync(program, task -> new Thread(task).start()))
                .toList();

        assertThat(outcomes.stream()
                        .map(one -> one.orTimeout(1, TimeUnit.MINUTES).join())
                        .filter(one -> !one.equals(OK)))
                .containsExactly("EDEADLK");
        closes.forEach(Runnable::run);
    }

    /** A handle of open_by_handle_at(2) leads to its file on any machine, wherever that is, or to none. */
    private void fileHandle() {
        String top = cachedStage();
        var file = here.kernel.open(Machine.ROOT, top + "/d/f", ModelKernel.O_RDONLY);
        here.kernel.close(file);
        here.kernel.forget();
        String expected = switch (random.nextInt(6)) {
            case 0 -> {
                rest.createDirectory(stored(top + "/e"));
                rest.rename(stored(top + "/d"), stored(top + "/e/moved"));
                yield "old";
            }
            case 1 -> {
                rest.execute(new Operation.Link(stored(top + "/d/f"), stored(top + "/g")));
                rest.delete(stored(top + "/d/f"));
                yield "old";
            }
            case 2 -> {
                rest.snapshots().create(stored(top), Octets.of("s"), false);
                rest.delete(stored(top + "/d/f"));
                rest.putContent(stored(top + "/d/f"), "another file".getBytes(UTF_8));
                yield "ESTALE";
            }
            case 3 -> {
                rest.rename(stored(top + "/d"), MetroonPath.of("/outside-" + names++));
                yield "ESTALE";
            }
            case 4 -> {
                rest.delete(stored(top + "/d"), true);
                yield "ESTALE";
            }
            default -> "old";
        };
        here = any(machines);

        assertThat(outcome(() -> here.kernel.readByHandle(file.node()))).isEqualTo(expected);
    }

    private String flock(Machine machine, ModelKernel.Descriptor file, LockType type) {
        return outcome(ok(() -> machine.operations()
                .files()
                .lock(file.handle(), new Lock(file.handle(), true, type, 0, Long.MAX_VALUE, 1))));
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
            try (Machine first = machines.get(0);
                    Machine second = machines.get(1)) {
                first.feed.release();
                second.feed.release();
            }
        } finally {
            threads.shutdownNow();
        }
    }
}
