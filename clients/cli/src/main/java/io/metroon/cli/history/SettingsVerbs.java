package io.metroon.cli.history;

import io.metroon.cli.console.ByteSize;
import io.metroon.cli.console.Durations;
import io.metroon.cli.console.ErrorReporter;
import io.metroon.cli.console.ExitCode;
import io.metroon.cli.console.Output;
import io.metroon.client.MetroonPath;
import io.metroon.client.Octets;
import io.metroon.client.UnavailableException;
import io.metroon.client.Versions;
import java.time.Duration;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

/** The subcommands of {@code versions} that set and show what a directory keeps. */
@SuppressWarnings("NullAway.Init") // picocli sets the fields
final class SettingsVerbs {
    private SettingsVerbs() {}

    /** {@code versions status}. */
    @Command(name = "status", description = "Show which versions are kept, and what they take.")
    static class Status extends OnVersions {
        @Parameters(paramLabel = "DIR", description = "The directory.")
        MetroonPath directory;

        @Mixin
        private Output print;

        @Override
        int run(Versions versions) {
            return show(versions);
        }

        private int show(Versions versions) {
            Versions.Status status = versions.status(directory);
            print.json(json -> {
                json.put("state", word(status.state()));
                status.directory()
                        .ifPresent(top -> json.put("directory", top.toString())
                                .put("keepSeconds", status.keep().toSeconds())
                                .put("keepCount", status.keepCount()));
                status.lockMode()
                        .ifPresent(mode -> json.put("lockSeconds", status.lock().toSeconds())
                                .put("lockMode", word(mode)));
                status.completeSince().ifPresent(since -> json.put("completeSince", since.toString()));
                json.put("versions", status.versions())
                        .put("bytes", status.bytes())
                        .put("lockedBytes", status.lockedBytes());
            });
            print.line(
                    "",
                    Octets.ofEncoded(status.directory().orElse(directory).encoded()),
                    status.state() == Versions.State.OFF ? " keeps no versions." : rules(status));
            if (status.versions() > 0) {
                print.line("Old versions below it: " + status.versions() + " with " + ByteSize.text(status.bytes())
                        + ", " + ByteSize.text(status.lockedBytes()) + " locked."
                        + status.completeSince()
                                .map(since -> (status.keepCount() == 0 ? " None is" : " No others are")
                                        + " missing since " + since + ".")
                                .orElse(""));
            }
            return ExitCode.DONE;
        }

        /** Changes the settings, and shows them. */
        int set(Versions versions, Versions.Settings settings) {
            versions.set(directory, settings);
            try {
                return show(versions);
            } catch (UnavailableException unavailable) {
                throw ErrorReporter.afterChanges("the settings are changed, but can't be shown", unavailable);
            }
        }

        private static String rules(Versions.Status status) {
            return " keeps "
                    + (status.keepCount() == 0 ? "all versions" : status.keepCount() + " old versions of each file")
                    + (status.keep().isZero() ? "" : " for " + Durations.format(status.keep()))
                    + (status.lock().isZero()
                            ? ""
                            : ", and locks them for " + Durations.format(status.lock()) + " ("
                                    + word(status.lockMode().orElseThrow()) + ")")
                    + (status.state() == Versions.State.SUSPENDED ? ", but no new ones." : ".");
        }

        private static String word(Enum<?> constant) {
            return constant.name().toLowerCase(Locale.ROOT);
        }
    }

    /** {@code versions on}. */
    @Command(name = "on", description = "Keep what is deleted or overwritten below a directory, or change the limits.")
    static final class On extends Status {
        @Option(
                names = "--for",
                paramLabel = "TIME",
                description = "Keep an old version so long, such as 30d; 0s for ever.")
        private @Nullable String keep;

        @Option(names = "--keep", paramLabel = "N", description = "Keep so many old versions of each file; 0 for all.")
        private @Nullable Long count;

        @Option(
                names = "--lock",
                paramLabel = "TIME",
                description = "Let nobody remove a version for so long. Versions then stay on.")
        private @Nullable String lock;

        @Option(names = "--governance", description = "Let the directory's owner and superusers bypass these locks.")
        private boolean governance;

        @Option(
                names = "--compliance",
                description = "Let nobody bypass them, as by default. Without either flag, an earlier mode stays.")
        private boolean compliance;

        @Override
        int run(Versions versions) {
            if (governance && compliance) {
                throw new ParameterException(spec.commandLine(), "--governance and --compliance exclude each other");
            } else if ((governance || compliance) && lock == null) {
                throw new ParameterException(
                        spec.commandLine(), (governance ? "--governance" : "--compliance") + " needs --lock");
            }
            Versions.Settings settings = Versions.Settings.of(Versions.State.ENABLED);
            settings = keep == null ? settings : settings.keep(Durations.parse(spec, "--for", keep));
            settings = count == null ? settings : settings.keep(count);
            return set(versions, lock == null ? settings : locking(settings, Durations.parse(spec, "--lock", lock)));
        }

        private Versions.Settings locking(Versions.Settings settings, Duration time) {
            return governance || compliance
                    ? settings.lock(time, governance ? Versions.LockMode.GOVERNANCE : Versions.LockMode.COMPLIANCE)
                    : settings.lock(time);
        }
    }

    /** {@code versions suspend}. */
    @Command(name = "suspend", description = "Keep the old versions, but no new ones.")
    static final class Suspend extends Status {
        @Override
        int run(Versions versions) {
            return set(versions, Versions.Settings.of(Versions.State.SUSPENDED));
        }
    }

    /** {@code versions off}. */
    @Command(name = "off", description = "Keep no versions, and remove the old ones for good.")
    static final class Off extends Status {
        @Option(names = "--purge", description = "Required if there are any.")
        private boolean purge;

        @Override
        int run(Versions versions) {
            Versions.Status now = versions.status(directory);
            if (!purge && now.state() != Versions.State.OFF && now.versions() > 0) {
                throw new ParameterException(
                        spec.commandLine(),
                        "this removes " + now.versions()
                                + " versions for good: add --purge, or use \"versions suspend\"");
            }
            return set(versions, Versions.Settings.of(Versions.State.OFF));
        }
    }
}
