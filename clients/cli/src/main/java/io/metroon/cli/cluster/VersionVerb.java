package io.metroon.cli.cluster;

import io.metroon.cli.console.Output;
import io.metroon.cli.console.ProductVersion;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code version}. */
@Command(name = "version", description = "Print the versions of this command and of its Java runtime.")
@SuppressWarnings("NullAway.Init") // picocli sets the fields
public final class VersionVerb implements Runnable {
    @Mixin
    private Output print;

    @Override
    public void run() {
        print.json(json -> json.put("version", ProductVersion.current())
                .put("commit", ProductVersion.commit())
                .put("java", ProductVersion.java()));
        print.line(ProductVersion.line());
    }
}
