package io.metroon.node.namespace;

import io.metroon.namespace.ChangeSummary;
import io.metroon.namespace.Command;
import io.metroon.namespace.Condition;
import io.metroon.namespace.FeatureLevel;
import io.metroon.namespace.SnapshotChange;
import io.metroon.namespace.machine.ModelComparisonTest;
import io.metroon.namespace.machine.ModelTree;
import io.metroon.namespace.machine.Namespace;
import io.metroon.namespace.machine.RandomCommands;
import io.metroon.namespace.machine.Tester;
import io.metroon.namespace.model.Attributes;
import io.metroon.namespace.model.EntryType;
import io.metroon.namespace.model.FilePath;
import io.metroon.namespace.model.Name;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/**
 * A chain of 100 directories, each of which gets a snapshot while entries change, are deleted and come back at all depths. Remembers the
 * plain tree at each of these moments, so that replicas which have restarted or loaded a state can be compared with it too.
 */
final class NestedSnapshots {
    static final int DEPTH = 100;

    private static final Name NAME = Name.of("nested");

    private record Taken(long slot, Map<String, String> lines) {}

    private final Map<Integer, Taken> taken = new TreeMap<>();
    private final Map<String, Set<Long>> recoveries = new TreeMap<>();
    private boolean raised;
    private boolean built;
    private int compared;

    private static String directory(int depth) {
        return "/n".repeat(depth);
    }

    private static String snapshot(int depth) {
        return directory(depth) + "/.snapshot/" + NAME;
    }

    Command next(RandomGenerator random) {
        if (!raised) {
            return new Command.RaiseLevel(FeatureLevel.NEWEST);
        }
        if (!built) {
            return withParents(directory(DEPTH));
        }
        // Few depths, so that commands meet.
        int depth = DEPTH - 33 * random.nextInt(4);
        FilePath top = FilePath.parse(directory(depth));
        RandomCommands draw = new RandomCommands(random, directory(depth));
        Name kept = Name.of("before" + random.nextInt(3));
        int[] lacking = IntStream.rangeClosed(1, DEPTH)
                .filter(one -> !taken.containsKey(one))
                .toArray();
        return switch (random.nextInt(lacking.length == 0 ? 12 : 20)) {
            case 0 -> new Command.Reclaim(1 + random.nextInt(20));
            case 1 -> new Command.Snapshot(new SnapshotChange.Delete(top, kept));
            case 2 ->
                new Command.Snapshot(
                        random.nextBoolean()
                                ? new SnapshotChange.Rollback(top, NAME, kept)
                                : new SnapshotChange.Restore(top, NAME, FilePath.parse("/a"), null, kept));
            case 3, 4, 5 -> draw.recovery();
            case 6, 7 -> withParents(draw.somewhere().toString());
            case 8, 9, 10, 11 -> draw.next();
            default -> Tester.take(directory(lacking[random.nextInt(lacking.length)]), NAME.toString());
        };
    }

    private static Command withParents(String path) {
        return new Command.Create(
                FilePath.parse(path),
                EntryType.DIRECTORY,
                null,
                true,
                Attributes.NONE,
                Command.IfExists.KEEP,
                Condition.NONE);
    }

    Question question(RandomGenerator random) {
        int depth = 1 + random.nextInt(DEPTH);
        return new Question.OfNames(FilePath.parse(snapshot(depth) + directory((DEPTH - depth) % 33)), 2);
    }

    /** Learns of a command that took effect, perhaps not for the first time. */
    void applied(long slot, Command command, ModelTree tree) {
        raised |= command instanceof Command.RaiseLevel;
        built |= command instanceof Command.Create;
        if (command instanceof Command.Snapshot of
                && of.change() instanceof SnapshotChange.Create create
                && create.name().equals(NAME)) {
            taken.computeIfAbsent(
                    create.path().names().size(), depth -> new Taken(slot, tree.lines(create.path(), snapshot(depth))));
        }
        String operation = ChangeSummary.of(command).operation();
        if (Set.of("rollback", "restore", "undelete").contains(operation)) {
            recoveries.computeIfAbsent(operation, first -> new HashSet<>()).add(slot);
        }
    }

    /** Compares every entry of each snapshot that a replica must have. */
    void compareAll(Namespace namespace, Consumer<String> onDifference) {
        taken.forEach((depth, expected) -> {
            if (expected.slot() <= namespace.revision()) {
                compared++;
                if (!ModelComparisonTest.linesBelow(namespace, snapshot(depth)).equals(expected.lines())) {
                    onDifference.accept("the snapshot of slot " + expected.slot() + " differs from the plain tree");
                }
            }
        });
    }

    int taken() {
        return taken.size();
    }

    @Override
    public String toString() {
        StringBuilder text = new StringBuilder("snapshots=" + taken.size() + " compared=" + compared);
        recoveries.forEach((operation, slots) ->
                text.append(' ').append(operation).append('=').append(slots.size()));
        return text.toString();
    }
}
