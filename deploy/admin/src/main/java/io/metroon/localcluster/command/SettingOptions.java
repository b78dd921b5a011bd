package io.metroon.localcluster.command;

import io.metroon.localcluster.LocalClusterException;
import io.metroon.node.config.ConfigException;
import io.metroon.node.config.NodeSettings;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import picocli.CommandLine.Option;
import picocli.CommandLine.ScopeType;

/** Settings of a node on the command line, which take precedence over environment variables and the file. */
final class SettingOptions {
    @Option(
            names = "--set",
            scope = ScopeType.INHERIT,
            paramLabel = "SETTING=VALUE",
            description = {
                "A setting in place of that in the file, such as http.idleSeconds=90. May be repeated.",
                "Without it, the environment variable METROON_HTTP_IDLE_SECONDS does the same."
            })
    private Map<String, String> given = Map.of();

    NodeSettings of(Path file) throws ConfigException, IOException {
        return NodeSettings.read(file, given, System.getenv());
    }

    /** The same for a command, whose failures are for the user. */
    NodeSettings read(Path file) throws IOException, LocalClusterException {
        try {
            return of(file);
        } catch (ConfigException e) {
            throw LocalClusterException.refused("EINVAL", String.valueOf(e.getMessage()));
        }
    }
}
