package io.metroon.cli.account;

import io.metroon.cli.console.ClusterOptions;
import io.metroon.cli.console.Output;
import io.metroon.client.Accounts;
import io.metroon.client.MetroonClient;
import io.metroon.client.MetroonPath;
import java.util.Locale;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code token}. */
@Command(
        name = "token",
        description = "Manage the tokens with which programs log in.",
        subcommands = {TokenVerb.Create.class, TokenVerb.ListVerb.class, TokenVerb.Revoke.class})
@SuppressWarnings("NullAway.Init") // picocli sets the fields
public final class TokenVerb {
    private static final MetroonPath ROOT = MetroonPath.of("/");

    /** A request for a token without limits. */
    static Accounts.TokenRequest whole(String label) {
        return new Accounts.TokenRequest(ROOT, false, Optional.empty(), label);
    }

    /** {@code token create}. */
    @Command(
            name = "create",
            description =
                    "Print a new token, which is shown only now. It can do what its user can, within these limits.")
    static final class Create implements Runnable {

        @Mixin
        private ClusterOptions cluster;

        @Mixin
        private Output print;

        @Mixin
        private TokenOptions limits;

        @Override
        public void run() {
            Accounts.TokenRequest wanted = limits.request();
            try (MetroonClient client = cluster.connect()) {
                Accounts.NewToken made = client.blocking().accounts().createToken(wanted);
                print.json(json -> json.put("id", made.id()).put("token", made.secret()));
                print.line(made.secret());
            }
        }
    }

    /** {@code token list}. */
    @Command(name = "list", description = "List the tokens that can still be used, without their secrets.")
    static final class ListVerb implements Runnable {
        private static final String COLUMNS = "%-8s %-12s %-6s %-10s %-20s %s";

        @Mixin
        private ClusterOptions cluster;

        @Mixin
        private Output print;

        @Override
        public void run() {
            try (MetroonClient client = cluster.connect()) {
                print.line(String.format(Locale.ROOT, COLUMNS, "ID", "USER", "MAY", "ENDS IN", "PATH", "LABEL"));
                client.blocking().accounts().tokens().forEach(this::show);
            }
        }

        private void show(Accounts.Token token) {
            print.json(json -> {
                json.put("id", token.id())
                        .put("user", token.user())
                        .put("path", token.path().toString());
                json.put("readOnly", token.readOnly()).put("label", token.label());
                token.left().ifPresent(left -> json.put("secondsLeft", left.toSeconds()));
            });
            print.line(String.format(
                    Locale.ROOT,
                    COLUMNS,
                    token.id(),
                    token.user(),
                    token.readOnly() ? "read" : "all",
                    token.left().map(left -> left.toMinutes() + " min").orElse("-"),
                    token.path(),
                    token.label()));
        }
    }

    /** {@code token revoke}. */
    @Command(name = "revoke", description = "End a token, and those that were created with it.")
    static final class Revoke implements Runnable {
        @Mixin
        private ClusterOptions cluster;

        @Mixin
        private Output print;

        @Parameters(paramLabel = "ID", description = "Its number, as \"metroon token list\" shows it.")
        private long id;

        @Override
        public void run() {
            try (MetroonClient client = cluster.connect()) {
                client.blocking().accounts().revokeToken(id);
            }
            print.json(json -> json.put("id", id));
            print.line("Revoked token " + id);
        }
    }
}
