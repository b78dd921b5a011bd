package io.metroon.cli.cluster;

import io.metroon.cli.console.ClusterOptions;
import io.metroon.cli.console.Output;
import io.metroon.client.Lease;
import io.metroon.client.MetroonClient;
import io.metroon.client.Octets;
import java.util.List;
import java.util.Locale;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code clients}. */
@Command(
        name = "clients",
        description = "List or evict the clients that hold files open, such as mounts.",
        subcommands = {ClientsVerb.ListVerb.class, ClientsVerb.Evict.class})
@SuppressWarnings("NullAway.Init") // picocli sets the fields
public final class ClientsVerb implements Runnable {
    @Spec
    private CommandSpec spec;

    @Override
    public void run() {
        throw new ParameterException(
                spec.commandLine(), "no subcommand given; \"metroon clients list\" shows the clients");
    }

    /** {@code clients list}. */
    @Command(
            name = "list",
            description = {
                "List your clients that have a lease, oldest first. Superusers see those of all users.",
                "A client has a lease while it holds files open for writing, locked or unlinked.",
                "The label of a mount ends with its version."
            })
    static final class ListVerb implements Runnable {
        private static final String COLUMNS = "%-12s %-12s %6s %8s  ";

        @Mixin
        private ClusterOptions cluster;

        @Mixin
        private Output print;

        @Override
        public void run() {
            try (MetroonClient client = cluster.connect()) {
                List<Lease> leases = client.blocking().leases().list();
                print.line(String.format(Locale.ROOT, COLUMNS, "ID", "USER", "FILES", "EXPIRES") + "LABEL");
                leases.forEach(this::show);
            }
        }

        private void show(Lease lease) {
            print.json(json -> {
                json.put("id", lease.id()).put("label", lease.label());
                if (!lease.user().isEmpty()) {
                    json.put("user", lease.user());
                }
                json.put("handles", lease.handles())
                        .put("remainingMillis", lease.remaining().toMillis());
            });
            String user = lease.user().isEmpty() ? "-" : lease.user();
            String expires = lease.remaining().toSeconds() + "s";
            print.line(
                    String.format(Locale.ROOT, COLUMNS, lease.id(), user, lease.handles(), expires),
                    Octets.of(lease.label()),
                    "");
        }
    }

    /** {@code clients evict}. */
    @Command(
            name = "evict",
            description = {
                "End the lease of a client: its locks are released, and it can't write to the files that it has open.",
                "What it has not flushed is lost. It may open files again; to keep it out, revoke its token."
            })
    static final class Evict implements Runnable {
        @Mixin
        private ClusterOptions cluster;

        @Mixin
        private Output print;

        @Parameters(paramLabel = "ID", description = "From \"clients list\".")
        private long id;

        @Override
        public void run() {
            try (MetroonClient client = cluster.connect()) {
                client.blocking().leases().evict(id);
                print.json(json -> json.put("id", id).put("evicted", true));
                print.line("Evicted client " + id);
            }
        }
    }
}
