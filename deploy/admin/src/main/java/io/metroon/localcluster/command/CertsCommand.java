package io.metroon.localcluster.command;

import io.metroon.certificates.Authority;
import io.metroon.certificates.Authority.Issued;
import io.metroon.certificates.Authority.Life;
import io.metroon.certificates.Subject;
import io.metroon.localcluster.ClusterIdentity;
import io.metroon.localcluster.LocalClusterException;
import io.metroon.node.tls.CertifiedUser;
import io.metroon.replica.transport.CertifiedNode;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code metroon certs}. */
@Command(
        name = "certs",
        description = "Make certificates for TLS, if you have no authority of your own.",
        subcommands = {
            CertsCommand.Init.class,
            CertsCommand.Node.class,
            CertsCommand.User.class,
            CertsCommand.Client.class,
            CertsCommand.Renew.class,
            CertsCommand.Revoke.class,
            CertsCommand.Show.class
        })
public final class CertsCommand extends LocalCommand {
    @Override
    void run(Output out) throws LocalClusterException {
        throw LocalClusterException.usage(
                "a subcommand is needed: metroon certs init|node|user|client|renew|revoke|list DIR");
    }

    /** What the subcommands share. */
    abstract static class OfAuthority extends LocalCommand {
        @Parameters(index = "0", paramLabel = "DIR", description = "Directory of the authority.")
        private Path directory = Path.of("certs");

        abstract List<String> make(Authority authority) throws IOException, LocalClusterException;

        @Override
        final void run(Output out) throws IOException, LocalClusterException {
            try {
                out.result(new Report.Lines("done", make(new Authority(directory))));
            } catch (FileAlreadyExistsException e) {
                throw LocalClusterException.refused("EEXIST", String.valueOf(e.getMessage()));
            } catch (NoSuchFileException e) {
                throw LocalClusterException.refused("ENOENT", e.getFile() + " does not exist");
            } catch (IllegalArgumentException e) {
                throw LocalClusterException.usage(String.valueOf(e.getMessage()));
            }
        }

        static String made(Issued issued) {
            return "Made " + issued.certificate() + " and " + issued.key().getFileName() + ", valid until "
                    + issued.until();
        }
    }

    /** {@code metroon certs init}. */
    @Command(name = "init", description = "Make a certificate authority in a directory.")
    static final class Init extends OfAuthority {
        @Option(names = "--days", paramLabel = "N", description = "How long it is valid (default: ${DEFAULT-VALUE}).")
        private int days = Life.OF_AUTHORITY.days();

        @Override
        List<String> make(Authority authority) throws IOException {
            Issued own = authority.create(new Life(days, 0));
            return List.of(
                    made(own),
                    "Give ca.crt to all nodes and clients. Keep ca.key secret: whoever has it can pose as any node");
        }
    }

    /** What certificates for one cluster share. */
    abstract static class OfCluster extends OfAuthority {
        @Option(
                names = "--cluster",
                paramLabel = "ID",
                description = "The cluster's identity, as \"metroon status\" shows it (default: that of --data).")
        private @Nullable String cluster;

        @Option(
                names = "--data",
                paramLabel = "DIR",
                description = "Directory of the cluster or of one of its nodes (default: ~/.metroon/default).")
        private @Nullable Path data;

        @Option(names = "--days", paramLabel = "N", description = "How long it is valid (default: ${DEFAULT-VALUE}).")
        private int days = Life.OF_CERTIFICATE.days();

        String cluster() throws IOException, LocalClusterException {
            return cluster == null ? new ClusterIdentity(directory(data)).read() : cluster;
        }

        Life life() {
            return new Life(days, 0);
        }
    }

    /** {@code metroon certs node}. */
    @Command(name = "node", description = "Make the certificate of a node.")
    static final class Node extends OfCluster {
        @Option(names = "--node", required = true, paramLabel = "N", description = "The node's number.")
        private int node;

        @Option(
                names = "--host",
                required = true,
                split = ",",
                paramLabel = "HOST",
                description = "Names and addresses by which clients and other nodes reach it, comma-separated.")
        private List<String> hosts = List.of();

        @Override
        List<String> make(Authority authority) throws IOException, LocalClusterException {
            String uri = CertifiedNode.of(cluster(), node).toString();
            Subject subject = Subject.server("Metroon node " + node, uri, hosts);
            return List.of(made(authority.issue("node-" + node, subject, life())));
        }
    }

    /** {@code metroon certs user}. */
    @Command(name = "user", description = "Make a certificate that logs a user of a cluster in.")
    static final class User extends OfCluster {
        @Parameters(index = "1", paramLabel = "NAME", description = "Name of the user.")
        private String name = "";

        @Override
        List<String> make(Authority authority) throws IOException, LocalClusterException {
            String uri = new CertifiedUser(cluster(), name).toString();
            return List.of(
                    made(authority.issue("user-" + name, Subject.client(name, uri), life())),
                    "Whoever has the key is " + name + ". If there is no such user yet: metroon user add " + name
                            + " --no-password");
        }
    }

    /** {@code metroon certs client}. */
    @Command(name = "client", description = "Make a certificate for a client, with its name.")
    static final class Client extends OfAuthority {
        @Parameters(index = "1", paramLabel = "NAME", description = "Its name, and that of its files.")
        private String name = "client";

        @Option(names = "--days", paramLabel = "N", description = "How long it is valid (default: ${DEFAULT-VALUE}).")
        private int days = Life.OF_CERTIFICATE.days();

        @Override
        List<String> make(Authority authority) throws IOException {
            return List.of(made(authority.issue(name, Subject.client(name), new Life(days, 0))));
        }
    }

    /** {@code metroon certs renew}. */
    @Command(
            name = "renew",
            description = {
                "Replace certificates and their keys by new ones for the same names.",
                "A running node reads its files again when they change."
            })
    static final class Renew extends OfAuthority {
        @Parameters(index = "1..*", arity = "1..*", paramLabel = "NAME", description = "Which, such as node-2.")
        private List<String> names = List.of();

        @Option(
                names = "--days",
                paramLabel = "N",
                description = "How long they are valid (default: ${DEFAULT-VALUE}).")
        private int days = Life.OF_CERTIFICATE.days();

        @Override
        List<String> make(Authority authority) throws IOException {
            List<String> lines = new ArrayList<>();
            for (String name : names) {
                lines.add(made(authority.renew(name, new Life(days, 0))));
            }
            return lines;
        }
    }

    /** {@code metroon certs revoke}. */
    @Command(name = "revoke", description = "Add certificates to the list of those that nodes must refuse.")
    static final class Revoke extends OfAuthority {
        @Parameters(index = "1..*", arity = "1..*", paramLabel = "NAME", description = "Which, such as user-ada.")
        private List<String> names = List.of();

        @Override
        List<String> make(Authority authority) throws IOException {
            authority.revoke(names);
            return List.of("Revoked " + String.join(", ", names) + ". Copy " + authority.revoked()
                    + " to all nodes, and name it as \"revoked\" in the section tls of node.yaml");
        }
    }

    /** {@code metroon certs list}. */
    @Command(name = "list", description = "Show the certificates in a directory, and when they run out.")
    static final class Show extends OfAuthority {
        @Override
        List<String> make(Authority authority) throws IOException {
            return authority.issued().stream()
                    .map(issued -> issued.until() + "  " + issued.certificate().getFileName())
                    .toList();
        }
    }
}
