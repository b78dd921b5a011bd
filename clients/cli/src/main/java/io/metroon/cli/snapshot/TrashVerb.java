package io.metroon.cli.snapshot;

import io.metroon.cli.console.ByteSize;
import io.metroon.cli.console.ClusterOptions;
import io.metroon.cli.console.Durations;
import io.metroon.cli.console.Output;
import io.metroon.client.MetroonClient;
import io.metroon.client.MetroonPath;
import io.metroon.client.Octets;
import io.metroon.client.Trash;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Locale;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code trash}. */
@Command(
        name = "trash",
        description = "List, empty or limit the trash, which keeps what rm -r has removed.",
        subcommands = {TrashVerb.ListVerb.class, TrashVerb.Empty.class, TrashVerb.Limit.class})
@SuppressWarnings("NullAway.Init") // picocli sets the fields
public final class TrashVerb implements Runnable {
    @Spec
    private CommandSpec spec;

    @Override
    public void run() {
        throw new ParameterException(
                spec.commandLine(), "no subcommand given; \"metroon trash list\" shows what is there");
    }

    /** A command that uses the trash. */
    @Command
    abstract static class OfTrash implements Runnable {
        @Mixin
        private ClusterOptions cluster;

        @Mixin
        Output print;

        @Override
        public final void run() {
            try (MetroonClient client = cluster.connect()) {
                run(client.blocking().trash());
            }
        }

        abstract void run(Trash trash);
    }

    /** {@code undelete}. */
    @Command(name = "undelete", description = "Give back a directory that rm -r has removed, with everything in it.")
    public static final class Undelete extends OfTrash {
        @Parameters(index = "0", paramLabel = "PATH", description = "The path that was removed.")
        private MetroonPath path;

        @Parameters(index = "1", arity = "0..1", paramLabel = "TO", description = "Its new path; by default the same.")
        private @Nullable MetroonPath to;

        @Option(
                names = "--id",
                paramLabel = "ID",
                description = "Which one, from \"trash list\"; by default your last.")
        private @Nullable Long id;

        @Override
        void run(Trash trash) {
            OptionalLong which = id == null ? OptionalLong.empty() : OptionalLong.of(id);
            MetroonPath back =
                    trash.undelete(path, which, to == null ? path : to).path();
            print.json(json -> json.put("path", back.toString()));
            print.line("Undeleted ", Octets.ofEncoded(back.encoded()), "");
        }
    }

    /** {@code trash list}. */
    @Command(
            name = "list",
            description = "List your trash, oldest first. Superusers see that of all users.",
            footer = {"", "A + means that the entries are still being counted."})
    static final class ListVerb extends OfTrash {
        private static final String COLUMNS = "%-10s %-20s %-12s %9s %6s ";

        @Override
        void run(Trash trash) {
            List<Trash.Item> items = trash.list();
            print.line(String.format(Locale.ROOT, COLUMNS, "ID", "DELETED", "USER", "ENTRIES", "SIZE") + "PATH");
            items.forEach(this::show);
        }

        private void show(Trash.Item item) {
            print.json(json -> {
                json.put("id", item.id()).put("path", item.path().toString());
                item.user().ifPresent(user -> json.put("user", user));
                json.put("deleted", item.deleted().toString()).put("entries", item.entries());
                json.put("bytes", item.bytes()).put("counted", item.counted());
            });
            String more = item.counted() ? "" : "+";
            String before = String.format(
                    Locale.ROOT,
                    COLUMNS,
                    item.id(),
                    item.deleted().truncatedTo(ChronoUnit.SECONDS),
                    item.user().orElse("-"),
                    item.entries() + more,
                    ByteSize.brief(item.bytes()) + more);
            print.line(before, Octets.ofEncoded(item.path().encoded()), "");
        }
    }

    /** {@code trash empty}. */
    @Command(name = "empty", description = "Delete your trash for good. The space is freed in the background.")
    static final class Empty extends OfTrash {
        @Option(names = "--id", paramLabel = "ID", description = "Only this directory, from \"trash list\".")
        private @Nullable Long id;

        @Override
        void run(Trash trash) {
            if (id == null) {
                trash.empty();
            } else {
                trash.remove(id);
            }
            print.json(json -> json.put("deleted", true));
        }
    }

    /** {@code trash limit}. */
    @Command(name = "limit", description = "Show or set when the trash of each user empties itself.")
    static final class Limit extends OfTrash {
        @Spec
        private CommandSpec spec;

        @Option(names = "--keep", paramLabel = "TIME", description = "Such as 12h or 7d; 0s turns the trash off.")
        private @Nullable String keep;

        @Option(
                names = "--size",
                paramLabel = "SIZE",
                converter = ByteSize.Converter.class,
                description = "For each user, such as 100G.")
        private @Nullable Long size;

        @Override
        void run(Trash trash) {
            Trash.Limits before = trash.limits();
            Trash.Limits now = new Trash.Limits(
                    keep == null ? before.keep() : Durations.parse(spec, "--keep", keep),
                    size == null ? before.bytesMax() : size);
            if (!now.equals(before)) {
                trash.setLimits(now);
            }
            print.json(json -> json.put("keepSeconds", now.keep().toSeconds()).put("bytesMax", now.bytesMax()));
            print.line(
                    now.keep().isZero()
                            ? "The trash is off."
                            : "Keeps directories for " + Durations.format(now.keep()) + ", up to "
                                    + ByteSize.text(now.bytesMax()) + " for each user.");
        }
    }
}
