package io.metroon.cli.history;

import io.metroon.cli.console.Durations;
import io.metroon.cli.console.ExitCode;
import io.metroon.cli.console.Output;
import io.metroon.cli.console.Terminal;
import io.metroon.client.MetroonPath;
import io.metroon.client.Versions;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

/** The subcommands of {@code versions} that read, restore and remove old versions. */
@SuppressWarnings("NullAway.Init") // picocli sets the fields
final class RestoreVerbs {
    private RestoreVerbs() {}

    /** {@code versions cat}. */
    @Command(name = "cat", description = "Print a version of a file.")
    static final class Cat extends OnVersions {
        private final Terminal terminal;

        @Parameters(paramLabel = "FILE", description = "It need not exist any more.")
        private MetroonPath file;

        @Option(names = "--id", required = true, paramLabel = "ID", description = "From \"versions FILE\".")
        private long id;

        Cat(Terminal terminal) {
            this.terminal = terminal;
        }

        @Override
        int run(Versions versions) {
            terminal.show(out -> versions.read(file, id, out));
            return ExitCode.DONE;
        }
    }

    /** A command on the versions of a time, or on one. */
    @Command
    abstract static class ByTimeOrId extends OnVersions {
        @Parameters(paramLabel = "PATH", description = "A file or directory, which need not exist any more.")
        MetroonPath path;

        @Option(names = "--id", paramLabel = "ID", description = "One version of a file instead.")
        @Nullable Long id;

        @Mixin
        Output print;

        Versions.Result with(
                String option,
                @Nullable String time,
                Function<Instant, Versions.Result> byTime,
                LongFunction<Versions.Result> byId) {
            if ((time == null) == (id == null)) {
                throw new ParameterException(spec.commandLine(), "give either " + option + " or --id");
            }
            return id == null ? byTime.apply(parse(option, Objects.requireNonNull(time))) : byId.apply(id);
        }

        static boolean isAge(String time) {
            return time.matches("\\d+[a-z]");
        }

        private Instant parse(String option, String time) {
            if (isAge(time)) {
                return Instant.now().minus(Durations.parse(spec, option, time));
            }
            try {
                // date(1) writes a space or a comma.
                return OffsetDateTime.parse(time.replace(' ', 'T').replace(',', '.'))
                        .toInstant();
            } catch (DateTimeParseException e) {
                throw new ParameterException(
                        spec.commandLine(),
                        option + " is a time with its zone, such as 2026-03-01T14:30:00Z, or an age such as 90m, not "
                                + time);
            }
        }
    }

    /** {@code versions restore}. */
    @Command(
            name = "restore",
            description = {
                "Bring a file or a tree back as it was. What that replaces or removes is kept.",
                "The exit code is 1 if versions of that time are missing or were skipped."
            })
    static final class Restore extends ByTimeOrId {
        @Option(
                names = "--at",
                paramLabel = "TIME",
                description = "Such as 2026-03-01T14:30:00Z, or 90m for so long ago.")
        private @Nullable String at;

        @Override
        int run(Versions versions) {
            Versions.Result done =
                    with("--at", at, time -> restore(versions, time), one -> versions.restore(path, one));
            print.json(json -> json.put("restored", done.restored())
                    .put("removed", done.removed())
                    .put("skipped", done.skipped())
                    .put("unfinished", done.unfinished())
                    .put("complete", done.complete()));
            print.line("Entries: " + done.restored() + " restored, " + done.removed() + " removed"
                    + (done.skipped() == 0
                            ? ""
                            : ", " + done.skipped() + " skipped for their rights, locks or snapshots"));
            if (done.unfinished() > 0) {
                print.line("Files that were being written at that time, and have their later bytes too: "
                        + done.unfinished());
            }
            if (!done.complete()) {
                print.line("Newer entries were left in place, since versions of that time "
                        + (done.skipped() > 0 ? "were skipped." : "have expired, were purged or were never kept."));
            }
            return done.complete() && done.skipped() == 0 ? ExitCode.DONE : ExitCode.REFUSED;
        }

        /** The same age would later mean a later time, perhaps after the mistake. */
        private Versions.Result restore(Versions versions, Instant time) {
            if (isAge(Objects.requireNonNull(at))) {
                spec.commandLine().getErr().println("metroon: to repeat this restore, give --at " + time);
            }
            return versions.restore(path, time);
        }
    }

    /** {@code versions purge}. */
    @Command(
            name = "purge",
            description = {"Remove old versions for good.", "The exit code is 1 if some were skipped."})
    static final class Purge extends ByTimeOrId {
        /** This machine's clock may be behind the cluster's. */
        private static final Instant AFTER_ALL = Instant.parse("2200-01-01T00:00:00Z");

        @Option(
                names = "--before",
                paramLabel = "TIME",
                description =
                        "Those replaced or deleted by then, such as 30d ago; 0s for all, also those made while it runs.")
        private @Nullable String before;

        @Option(names = "--bypass-governance", description = "Also those with such a lock.")
        private boolean bypass;

        @Override
        int run(Versions versions) {
            Versions.Result done = with(
                    "--before",
                    before,
                    time -> versions.purge(path, isAll() ? AFTER_ALL : time, bypass),
                    one -> versions.purge(path, one, bypass));
            print.json(json -> json.put("removed", done.removed()).put("skipped", done.skipped()));
            print.line("Versions: " + done.removed() + " removed"
                    + (done.skipped() == 0
                            ? ""
                            : ", " + done.skipped() + " skipped since they are locked or another user's"));
            return done.skipped() == 0 ? ExitCode.DONE : ExitCode.REFUSED;
        }

        private boolean isAll() {
            return before != null && before.matches("0+[a-z]");
        }
    }
}
