package io.metroon.localcluster.command;

import io.metroon.node.config.SecretFile;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;
import io.metroon.node.config.ConfigException;
import java.io.IOException;
import io.metroon.localcluster.LocalClusterException;
import io.metroon.replica.transport.PeerSecret;
import picocli.CommandLine.Option;
import java.nio.file.Path;
import java.nio.file.Files;
import io.metroon.node.config.Founding;

/** The secret of a new cluster. */
    final class SecretOption {
        @Option(
                names = "--secret",
                paramLabel = "FILE",
                description =
                        "Keep the keys for S3 of an earlier cluster: the file \"secret\" or cluster.yaml of one of its nodes.")
        private @Nullable Path file;

        boolean isGiven() { return file != null; }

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

    