package io.metroon.cli.snapshot;

import io.metroon.cli.console.ByteSize;
import io.metroon.cli.console.ClusterOptions;
import io.metroon.cli.console.Durations;
import io.metroon.cli.console.ErrorReporter;
import io.metroon.cli.console.Output;
import io.metroon.client.MetroonClient;
import io.metroon.client.MetroonPath;
import io.metroon.client.Octets;
import io.metroon.client.Snapshots;
import io.metroon.client.Snapshots.Snapshot;
import io.metroon.client.UnavailableException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code snapshot}. */
@Command(
        name = "snapshot",
        description = "Take and manage snapshots of directories.",
        footer = {"", "A snapshot of /projects is at /projects/.snapshot/NAME, for every command that reads."},
        subcommands = {
            SnapshotVerb.Create.class,
            SnapshotVerb.Schedule.class,
            SnapshotVerb.ListVerb.class,
            SnapshotVerb.Diff.class,
            SnapshotVerb.Cost.class,
            SnapshotVerb.Restore.class,
            SnapshotVerb.Rollback.class,
            SnapshotVerb.Rename.class,
            SnapshotVerb.Hold.class,
            SnapshotVerb.Lock.class,
            SnapshotVerb.Delete.class
        })
@SuppressWarnings("NullAway.Init") // picocli sets the fields
public final class SnapshotVerb implements Runnable {

    @Spec
    private CommandSpec spec;

    @Override
    public void run() {
        throw new ParameterException(spec.commandLine(), "no subcommand given; \"metroon snapshot list\" lists them");
    }

    private static void json(Output print, Snapshot snapshot) {
        print.json(json -> {
            json.put("name", snapshot.name().toString()).put("revision", snapshot.revision());
            json.put("created", snapshot.created().toString()).put("held", snapshot.held());
            snapshot.user().ifPresent(user -> json.put("user", user));
            snapshot.lockedUntil().ifPresent(until -> json.put("lockedUntil", until.toString()));
        });
    }

    private static String lockEnd(Snapshot snapshot) {
        return snapshot.lockedUntil()
                .map(until -> until.truncatedTo(ChronoUnit.SECONDS).toString())
                .orElse("-");
    }

    private static String locking(Duration lock) {
        return lock.isZero() ? "" : ", locks each for " + Durations.format(lock);
    }

    /** A subcommand for one directory. */
    @Command
    abstract static class OfDirectory implements Runnable {
        @Mixin
        private ClusterOptions cluster;

        @Mixin
        Output print;

        @Parameters(index = "0", paramLabel = "PATH", description = "The directory.")
        MetroonPath directory;

        final <T> T ask(Function<Snapshots, T> question) {
            try (MetroonClient client = cluster.connect()) {
                return question.apply(client.blocking().snapshots());
            }
        }

        final void show(String before, Snapshot snapshot) {
            json(print, snapshot);
            print.line(before, snapshot.name(), "");
        }
    }

    /** {@code snapshot create}. */
    @Command(name = "create", description = "Take a snapshot, and print its name. This is quick, whatever is below.")
    static final class Create extends OfDirectory {
        @Parameters(index = "1", arity = "0..1", paramLabel = "NAME", description = "By default the time.")
        private @Nullable Octets name;

        @Option(names = "--hold", description = "Refuse to delete it until it is released.")
        private boolean held;

        @Option(names = "--lock", paramLabel = "TIME", description = "Lock it for this time, such as 14d.")
        private @Nullable String lock;

        @Spec
        private CommandSpec spec;

        @Override
        public void run() {
            Duration time = lock == null ? null : Durations.parse(spec, "--lock", lock);
            Snapshot taken = ask(snapshots -> {
                if (time != null) {
                    return snapshots.createLocked(directory, Optional.ofNullable(name), held, time);
                }
                if (name != null) {
                    return snapshots.create(directory, name, held);
                }
                Snapshot unnamed = snapshots.create(directory);
                try {
                    return held ? snapshots.hold(directory, unnamed.name(), true) : unnamed;
                } catch (UnavailableException unavailable) {
                    throw ErrorReporter.afterChanges("the snapshot " + unnamed.name() + " is not held", unavailable);
                }
            });
            show("", taken);
        }
    }

    /** {@code snapshot list}. */
    @Command(name = "list", description = "List the snapshots and schedules of a directory.")
    static final class ListVerb extends OfDirectory {
        private static final String COLUMNS = "%-24s %-12s %-12s %-5s ";

        @Override
        public void run() {
            // First, or a snapshot that is taken in between would seem to be missing.
            List<Snapshots.Schedule> schedules = ask(snapshots -> snapshots.schedules(directory));
            List<Snapshot> all = ask(snapshots -> snapshots.list(directory));
            // Scripts that read the columns keep working where nothing is locked.
            String columns =
                    all.stream().anyMatch(snapshot -> snapshot.lockedUntil().isPresent())
                            ? COLUMNS + "%-21s "
                            : COLUMNS;
            print.line(
                    String.format(Locale.ROOT, columns, "TAKEN", "REVISION", "USER", "HELD", "LOCKED-UNTIL") + "NAME");
            all.forEach(snapshot -> {
                json(print, snapshot);
                String before = String.format(
                        Locale.ROOT,
                        columns,
                        snapshot.created().truncatedTo(ChronoUnit.SECONDS),
                        snapshot.revision(),
                        snapshot.user().orElse("-"),
                        snapshot.held() ? "yes" : "no",
                        lockEnd(snapshot));
                print.line(before, snapshot.name(), "");
            });
            schedules.forEach(schedule -> {
                String every = Durations.format(schedule.every());
                boolean overdue = isOverdue(schedule, all);
                print.json(json -> {
                    json.put("schedule", schedule.name().toString()).put("every", every);
                    json.put("keep", schedule.keep())
                            .put("next", schedule.next().toString());
                    if (!schedule.lock().isZero()) {
                        json.put("lock", Durations.format(schedule.lock()));
                    }
                    if (overdue) {
                        json.put("overdue", true);
                    }
                });
                String what = ": one every " + every + ", keeps " + schedule.keep() + locking(schedule.lock())
                        + ", next at " + schedule.next()
                        + (overdue ? ", overdue: it has no snapshot of its last two intervals" : "");
                print.line("Schedule ", schedule.name(), what);
            });
        }

        /** Compares only times of the cluster, so that a wrong clock here does no harm. */
        private static boolean isOverdue(Snapshots.Schedule schedule, List<Snapshot> all) {
            // A new schedule is due at once, and only afterwards at multiples of its interval.
            boolean wasDue = schedule.next().toEpochMilli() % schedule.every().toMillis() == 0;
            Instant since = schedule.next().minus(schedule.every().multipliedBy(2));
            Pattern own = Pattern.compile(Pattern.quote(schedule.name().toString()) + "-[0-9]{8}-[0-9]{6}");
            return wasDue
                    && all.stream()
                            .noneMatch(snapshot -> !snapshot.created().isBefore(since)
                                    && own.matcher(snapshot.name().toString()).matches());
        }
    }

    /** A subcommand for one snapshot. */
    @Command
    abstract static class OfSnapshot extends OfDirectory {
        @Parameters(index = "1", paramLabel = "NAME", description = "The snapshot.")
        Octets name;
    }

    /** {@code snapshot schedule}. */
    @Command(
            name = "schedule",
            description = "Take a snapshot regularly, and delete the oldest of them.",
            footer = {
                "",
                "They are named NAME-YYYYMMDD-HHMMSS, in UTC. One that is held, locked or renamed is not deleted.",
                "Example: metroon snapshot schedule /projects hourly --every 1h --keep 24"
            })
    static final class Schedule extends OfDirectory {
        @Spec
        private CommandSpec spec;

        @Parameters(index = "1", paramLabel = "NAME", description = "The schedule.")
        private Octets name;

        @ArgGroup(multiplicity = "1")
        private Wanted wanted;

        /** A schedule, or its end. */
        static final class Wanted {
            @ArgGroup(exclusive = false)
            private @Nullable Times times;

            @Option(names = "--end", required = true, description = "Take no more; those that exist stay.")
            private boolean end;
        }

        /** How often, and how many. */
        static final class Times {
            @Option(
                    names = "--every",
                    required = true,
                    paramLabel = "TIME",
                    description = "From one to the next, such as 10m, 1h or 1d.")
            private String every;

            @Option(
                    names = "--keep",
                    required = true,
                    paramLabel = "COUNT",
                    description = "How many to keep, up to 1000.")
            private int keep;

            @Option(
                    names = "--lock",
                    paramLabel = "TIME",
                    description = "Lock each for this time, such as 14d; 0s for none. By default as before.")
            private @Nullable String lock;
        }

        @Override
        public void run() {
            Times times = wanted.times;
            if (wanted.end || times == null) {
                boolean ended = ask(snapshots -> {
                    snapshots.endSchedule(directory, name);
                    return true;
                });
                print.json(json -> json.put("schedule", name.toString()).put("ended", ended));
                print.line("Ended ", name, "");
                return;
            }
            Duration every = Durations.parse(spec, "--every", times.every);
            Duration given = times.lock == null ? null : Durations.parse(spec, "--lock", times.lock);
            Duration lock = ask(snapshots -> {
                Duration time = given == null ? presentLock(snapshots) : given;
                if (time.isZero()) {
                    snapshots.schedule(directory, name, every, times.keep);
                } else {
                    snapshots.schedule(directory, name, every, times.keep, time);
                }
                return time;
            });
            print.json(json -> json.put("schedule", name.toString()).put("set", true));
            print.line(
                    "Scheduled ",
                    name,
                    ": one every " + Durations.format(every) + ", keeps " + times.keep + locking(lock));
        }

        private Duration presentLock(Snapshots snapshots) {
            return snapshots.schedules(directory).stream()
                    .filter(schedule -> schedule.name().equals(name))
                    .map(Snapshots.Schedule::lock)
                    .findAny()
                    .orElse(Duration.ZERO);
        }
    }

    /** {@code snapshot diff}. */
    @Command(
            name = "diff",
            description = "Print what differs between a snapshot and another one, or the current state.",
            footer = {
                "",
                "+ created, - deleted, M changed, R moved. Of a created or deleted directory only itself is shown."
            })
    static final class Diff extends OfSnapshot {
        @Parameters(index = "2", arity = "0..1", paramLabel = "OTHER", description = "By default the current state.")
        private @Nullable Octets other;

        @Override
        public void run() {
            boolean unused = ask(snapshots -> {
                snapshots.compare(directory, name, Optional.ofNullable(other), this::show);
                return true;
            });
        }

        private void show(Snapshots.Difference difference) {
            print.json(json -> {
                json.put("kind", difference.kind().name().toLowerCase(Locale.ROOT));
                json.put("inode", difference.inode());
                difference.from().ifPresent(from -> json.put("from", from.toString()));
                difference.to().ifPresent(to -> json.put("to", to.toString()));
            });
            MetroonPath from = difference.from().orElse(MetroonPath.ROOT);
            MetroonPath to = difference.to().orElse(MetroonPath.ROOT);
            switch (difference.kind()) {
                case CREATED -> print.line("+ ", bytes(to), "");
                case DELETED -> print.line("- ", bytes(from), "");
                case UPDATED -> print.line("M ", bytes(to), "");
                case MOVED -> print.line("R ", bytes(from), " -> " + to);
            }
        }

        private static Octets bytes(MetroonPath path) {
            return Octets.ofEncoded(path.encoded());
        }
    }

    /** {@code snapshot cost}. */
    @Command(name = "cost", description = "Print what only this snapshot holds, so that deleting it frees that.")
    static final class Cost extends OfSnapshot {
        @Override
        public void run() {
            Snapshots.Cost cost = ask(snapshots -> snapshots.cost(directory, name));
            print.json(json -> json.put("entries", cost.entries())
                    .put("bytes", cost.bytes())
                    .put("complete", cost.complete()));
            print.line((cost.complete() ? "" : "At least ") + ByteSize.text(cost.bytes()) + " in " + cost.entries()
                    + " entries");
        }
    }

    /** {@code snapshot restore}. */
    @Command(
            name = "restore",
            description = "Give back a file or directory, in one step. What it replaces is in a new snapshot.")
    static final class Restore implements Runnable {
        @Mixin
        private ClusterOptions cluster;

        @Mixin
        private Output print;

        @Parameters(index = "0", paramLabel = "FROM", description = "Such as /projects/.snapshot/monday/plan.")
        private MetroonPath from;

        @Parameters(index = "1", arity = "0..1", paramLabel = "TO", description = "A new path; by default its own.")
        private @Nullable MetroonPath to;

        @Override
        public void run() {
            Optional<Octets> kept = Optional.empty();
            try (MetroonClient client = cluster.connect()) {
                Snapshots snapshots = client.blocking().snapshots();
                if (to == null) {
                    kept = snapshots.restore(from).map(Snapshot::name);
                } else {
                    snapshots.restore(from, to);
                }
            }
            show(kept);
        }

        private void show(Optional<Octets> kept) {
            print.json(json -> json.put("kept", kept.map(Octets::toString).orElse(null)));
            kept.ifPresentOrElse(
                    name -> print.line("Done. What was there is in snapshot ", name, ""), () -> print.line("Done."));
        }
    }

    /** {@code snapshot rollback}. */
    @Command(
            name = "rollback",
            description = "Set a directory back to a snapshot, in one step. What was there is in a new snapshot.")
    static final class Rollback extends OfSnapshot {
        @Override
        public void run() {
            show("Done. What was there is in snapshot ", ask(snapshots -> snapshots.rollBack(directory, name)));
        }
    }

    /** {@code snapshot rename}. */
    @Command(name = "rename", description = "Give a snapshot another name.")
    static final class Rename extends OfSnapshot {
        @Parameters(index = "2", paramLabel = "NEW-NAME", description = "Its new name.")
        private Octets newName;

        @Override
        public void run() {
            show("Renamed to ", ask(snapshots -> snapshots.rename(directory, name, newName)));
        }
    }

    /** {@code snapshot hold}. */
    @Command(name = "hold", description = "Refuse to delete a snapshot until it is released.")
    static final class Hold extends OfSnapshot {
        @Option(names = "--release", description = "Allow it to be deleted again.")
        private boolean released;

        @Override
        public void run() {
            show(released ? "Released " : "Held ", ask(snapshots -> snapshots.hold(directory, name, !released)));
        }
    }

    /** {@code snapshot lock}. */
    @Command(
            name = "lock",
            description = "Let nobody delete or rename a snapshot for a time, not even a superuser.",
            footer = {"", "No command removes or shortens a lock."})
    static final class Lock extends OfSnapshot {
        @Spec
        private CommandSpec spec;

        @Option(
                names = "--for",
                required = true,
                paramLabel = "TIME",
                description = "From now, such as 12h or 14d. A lock that ends later stays.")
        private String time;

        @Override
        public void run() {
            Duration wanted = Durations.parse(spec, "--for", time);
            Snapshot locked = ask(snapshots -> snapshots.lock(directory, name, wanted));
            json(print, locked);
            print.line("Locked ", name, " until " + lockEnd(locked));
        }
    }

    /** {@code snapshot delete}. */
    @Command(
            name = "delete",
            description = "Delete a snapshot. The space that only it needs is freed in the background.")
    static final class Delete extends OfSnapshot {
        @Override
        public void run() {
            boolean deleted = ask(snapshots -> {
                snapshots.delete(directory, name);
                return true;
            });
            print.json(json -> json.put("name", name.toString()).put("deleted", deleted));
            print.line("Deleted ", name, "");
        }
    }
}
