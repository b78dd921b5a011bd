package io.metroon.cli.file;

import io.metroon.cli.console.ClusterOptions;
import io.metroon.cli.console.Output;
import io.metroon.cli.console.Terminal;
import io.metroon.client.Attributes;
import io.metroon.client.ErrorCode;
import io.metroon.client.MetroonClient;
import io.metroon.client.MetroonPath;
import io.metroon.client.Octets;
import io.metroon.client.Operation;
import io.metroon.client.Precondition;
import io.metroon.client.RefusedException;
import io.metroon.client.Stat;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code xattr}. */
@Command(
        name = "xattr",
        description = "Show and change extended attributes.",
        subcommands = {XattrVerb.ListVerb.class, XattrVerb.Get.class, XattrVerb.Set.class, XattrVerb.Remove.class})
@SuppressWarnings("NullAway.Init") // picocli sets the fields
public final class XattrVerb {
    /** A subcommand for one entry. */
    @Command
    abstract static class OfEntry implements Runnable {
        @Mixin
        private ClusterOptions cluster;

        @Mixin
        Output print;

        @Parameters(index = "0", paramLabel = "PATH", description = "The file or directory.")
        MetroonPath path;

        abstract void run(MetroonClient client);

        @Override
        public final void run() {
            try (MetroonClient client = cluster.connect()) {
                run(client);
            }
        }

        final Octets require(MetroonClient client, String name) {
            Octets value = client.blocking().stat(path).xattrs().get(name);
            if (value == null) {
                throw new RefusedException(ErrorCode.ENODATA, 409, path, path + " has no extended attribute " + name);
            }
            return value;
        }

        final void change(MetroonClient client, Attributes attributes) {
            Operation set = new Operation.SetAttributes(path, true, attributes, Precondition.NONE);
            // As a batch: see Touch.
            Stat changed = client.blocking().batch(List.of(set)).get(0).entry();
            print.json(json -> StatText.fill(json, changed));
        }
    }

    /** {@code xattr list}. */
    @Command(name = "list", description = "List the names of the extended attributes; with --json, the values too.")
    static final class ListVerb extends OfEntry {
        @Override
        void run(MetroonClient client) {
            client.blocking().stat(path).xattrs().entrySet().stream()
                    .sorted(Map.Entry.comparingByKey())
                    .forEach(xattr -> {
                        String value = Base64.getEncoder()
                                .encodeToString(xattr.getValue().toBytes());
                        print.json(json -> json.put("name", xattr.getKey()).put("value", value));
                        print.line("", Octets.of(xattr.getKey()), "");
                    });
        }
    }

    /** {@code xattr get}. */
    @Command(
            name = "get",
            description = "Print the value of an extended attribute, byte for byte; with --json, in base64.")
    static final class Get extends OfEntry {
        private final Terminal terminal;

        @Parameters(index = "1", paramLabel = "NAME", description = "Its name, such as user.origin.")
        private String name;

        Get(Terminal terminal) {
            this.terminal = terminal;
        }

        @Override
        void run(MetroonClient client) {
            Octets value = require(client, name);
            print.json(json ->
                    json.put("name", name).put("value", Base64.getEncoder().encodeToString(value.toBytes())));
            if (terminal.outIsScreen()) {
                print.line("", value, "");
            } else if (!print.isJson()) {
                print.out().writeBytes(value.toBytes());
            }
        }
    }

    /** {@code xattr set}. */
    @Command(name = "set", description = "Set an extended attribute.")
    static final class Set extends OfEntry {
        private static final int BYTES_MAX = 64 << 10;

        private final Terminal terminal;

        @Parameters(index = "1", paramLabel = "NAME", description = "Its name, such as user.origin.")
        private String name;

        @Parameters(index = "2", paramLabel = "VALUE", description = "Its value, or - for standard input.")
        private Octets value;

        Set(Terminal terminal) {
            this.terminal = terminal;
        }

        @Override
        void run(MetroonClient client) {
            change(client, Attributes.NONE.xattr(name, value.equals(Octets.of("-")) ? read() : value));
        }

        /** Reads at most one byte too many, which the cluster then refuses. */
        private Octets read() {
            try {
                return Octets.of(terminal.in().readNBytes(BYTES_MAX + 1));
            } catch (IOException unreadable) {
                throw new UncheckedIOException(unreadable);
            }
        }
    }

    /** {@code xattr remove}. */
    @Command(name = "remove", description = "Remove an extended attribute.")
    static final class Remove extends OfEntry {
        @Parameters(index = "1", paramLabel = "NAME", description = "Its name, such as user.origin.")
        private String name;

        @Override
        void run(MetroonClient client) {
            Octets unused = require(client, name);
            change(client, Attributes.NONE.removeXattr(name));
        }
    }
}
