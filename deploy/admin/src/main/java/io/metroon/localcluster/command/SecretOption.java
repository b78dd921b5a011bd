package io.metroon.localcluster.command;

import io.metroon.localcluster.LocalClusterException;
import io.metroon.node.config.ConfigException;
import io.metroon.node.config.Founding;
import io.metroon.node.config.SecretFile;
import io.metroon.replica.transport.PeerSecret;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The secret of a new cluster. */
final class SecretOption {
    @Option(
            names = "--secret",
            paramLabel = "FILE",
            description =
                    "Keep the keys for S3 of an earlier cluster: the file \"secret\" or cluster.yaml of one of its nodes.")
    private @Nullable Path file;

    boolean isGiven() {
        return file != null;
    }

    String text() throws IOException, LocalClusterException {
        if (file == null) {
            return SecretFile.draw();
        }
        try {
            String text = Files.readString(file).stripTrailing();
            PeerSecret unused = PeerSecret.of(text.getBytes(StandardCharsets.UTF_8));
            return file.toString().endsWith(".yaml") ? Founding.read(file).secret() : text;
        } catch (ConfigException | IllegalArgumentException e) {
            throw LocalClusterException.usage("--secret: " + e.getMessage());
        }
    }
}
