package io.metroon.cli.account;

import io.metroon.cli.console.Durations;
import io.metroon.client.Accounts;
import io.metroon.client.MetroonPath;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The limits of a new token or key. */
@SuppressWarnings("NullAway.Init") // picocli sets the fields
final class TokenOptions {
    @Spec(Spec.Target.MIXEE)
    private CommandSpec spec;

    @Option(names = "--path", paramLabel = "PATH", description = "Only this directory and everything below it.")
    private MetroonPath path = MetroonPath.of("/");

    @Option(names = "--read", description = "Only reads.")
    private boolean readOnly;

    @Option(names = "--ttl", paramLabel = "TIME", description = "Ends after this time, such as 90s, 30m, 8h or 7d.")
    private @Nullable String life;

    @Option(names = "--label", paramLabel = "TEXT", description = "What it is for, shown in the list.")
    private String label = "";

    Accounts.TokenRequest request() {
        return new Accounts.TokenRequest(
                path, readOnly, Optional.ofNullable(life).map(text -> Durations.parse(spec, "--ttl", text)), label);
    }
}
