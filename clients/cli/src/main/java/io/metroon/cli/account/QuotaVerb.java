package io.metroon.cli.account;

import io.metroon.cli.console.ByteSize;
import io.metroon.cli.console.ClusterOptions;
import io.metroon.cli.console.Output;
import io.metroon.client.MetroonClient;
import io.metroon.client.MetroonPath;
import io.metroon.client.Octets;
import io.metroon.client.Quota;
import io.metroon.client.Quotas;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.function.LongFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code quota}. */
@Command(
        name = "quota",
        description = "Show who uses the space, and limit directories, users and groups.",
        subcommands = {QuotaVerb.SetVerb.class, QuotaVerb.ListVerb.class, QuotaVerb.Remove.class})
@SuppressWarnings("NullAway.Init") // picocli sets the fields
public final class QuotaVerb implements Runnable {
    private static final String COLUMNS = "%-9s %10s %10s %7s %7s ";

    @Spec
    private CommandSpec spec;

    @Override
    public void run() {
        throw new ParameterException(
                spec.commandLine(), "no subcommand given; \"metroon quota list\" shows the quotas");
    }

    /** A command about quotas. */
    @Command
    abstract static class OfQuotas implements Runnable {
        @Mixin
        private ClusterOptions cluster;

        @Mixin
        private Output print;

        @Override
        public void run() {
            try (MetroonClient client = cluster.connect()) {
                List<Quota.Standing> shown = run(client.blocking().quotas());
                print.line(String.format(Locale.ROOT, COLUMNS, "KIND", "ENTRIES", "LIMIT", "SIZE", "LIMIT") + "NAME");
                shown.forEach(this::show);
            }
        }

        /** Returns what is to be shown. */
        abstract List<Quota.Standing> run(Quotas quotas);

        private void show(Quota.Standing one) {
            Quota.Subject subject = one.subject();
            String kind =
                    subject instanceof Quota.User ? "user" : subject instanceof Quota.Group ? "group" : "directory";
            Octets name = subject instanceof Quota.Directory directory
                    ? Octets.ofEncoded(directory.path().encoded())
                    : Octets.of(subject instanceof Quota.User user ? user.name() : ((Quota.Group) subject).name());
            print.json(json -> {
                json.put(subject instanceof Quota.Directory ? "path" : kind, name.toString());
                json.put("entries", one.entries()).put("bytes", one.bytes()).put("exact", one.exact());
                one.quota().entries().ifPresent(most -> json.put("entriesMax", most));
                one.quota().bytes().ifPresent(most -> json.put("bytesMax", most));
            });
            String mark = one.exact() ? "" : "~";
            print.line(
                    String.format(
                            Locale.ROOT,
                            COLUMNS,
                            kind,
                            mark + one.entries(),
                            limit(one.quota().entries(), Long::toString),
                            mark + ByteSize.brief(one.bytes()),
                            limit(one.quota().bytes(), ByteSize::brief)),
                    name,
                    "");
        }

        private static String limit(OptionalLong most, LongFunction<String> text) {
            return most.isPresent() ? text.apply(most.getAsLong()) : "-";
        }
    }

    /** A command about the quota of one directory, user or group. */
    @Command
    abstract static class OfOne extends OfQuotas {
        @Spec
        CommandSpec spec;

        @Parameters(arity = "0..1", paramLabel = "PATH", description = "The directory.")
        private @Nullable MetroonPath path;

        @Option(names = "--user-name", paramLabel = "NAME", description = "A user instead: all that the user owns.")
        private @Nullable String user;

        @Option(names = "--group-name", paramLabel = "NAME", description = "A group instead.")
        private @Nullable String group;

        @Override
        public void run() {
            if (Stream.of(path, user, group).filter(Objects::nonNull).count() != 1) {
                throw new ParameterException(spec.commandLine(), "give one of PATH, --user-name and --group-name");
            }
            super.run();
        }

        @Override
        List<Quota.Standing> run(Quotas quotas) {
            Quota.Subject subject = path != null
                    ? new Quota.Directory(path)
                    : user != null ? new Quota.User(user) : new Quota.Group(Objects.requireNonNull(group));
            quotas.set(subject, changed(quotas.usage(subject).quota()));
            return List.of(quotas.usage(subject));
        }

        abstract Quota changed(Quota before);
    }

    /** {@code quota set}. */
    @Command(name = "set", description = "Limit the entries, the bytes or both. A limit that is not given stays.")
    static final class SetVerb extends OfOne {
        @Option(names = "--files", paramLabel = "N", description = "The most entries, of all types.")
        private @Nullable Long files;

        @Option(
                names = "--bytes",
                paramLabel = "SIZE",
                converter = ByteSize.Converter.class,
                description = "The most bytes, such as 10G.")
        private @Nullable Long bytes;

        @Override
        public void run() {
            if (files == null ? bytes == null : files < 0) {
                throw new ParameterException(spec.commandLine(), "give --files with 0 or more, --bytes, or both");
            }
            super.run();
        }

        @Override
        Quota changed(Quota before) {
            Quota counted = files == null ? before : before.withEntries(files);
            return bytes == null ? counted : counted.withBytes(bytes);
        }
    }

    /** {@code quota remove}. */
    @Command(name = "remove", description = "Remove both limits.")
    static final class Remove extends OfOne {
        @Override
        Quota changed(Quota before) {
            return Quota.NONE;
        }
    }

    /** {@code quota list}. */
    @Command(
            name = "list",
            description = "List the quotas with their usage. Only superusers see those of other owners.",
            footer = {"", "A ~ means that the cluster is still counting."})
    static final class ListVerb extends OfQuotas {
        @Option(names = "--owners", description = "List all users and groups that own something instead.")
        private boolean owners;

        @Override
        List<Quota.Standing> run(Quotas quotas) {
            return owners
                    ? Stream.concat(quotas.users().stream(), quotas.groups().stream())
                            .toList()
                    : quotas.list();
        }
    }
}
