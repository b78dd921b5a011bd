package io.metroon.cli.console;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * What a client needs of the {@code cluster.json} that "metroon up" writes.
 *
 * @param cluster the identity; empty if the file has none
 * @param addresses for HTTP
 * @param pids of the processes that were last started
 */
record LocalNodes(String cluster, List<String> addresses, List<Long> pids) {
    /** Empty if the directory has no such file. */
    static Optional<LocalNodes> in(Path directory) {
        Path file = directory.resolve("cluster.json");
        if (!Files.exists(file)) {
            return Optional.empty();
        }
        String cluster = "";
        List<String> addresses = new ArrayList<>();
        List<Long> pids = new ArrayList<>();
        // Without an ObjectMapper, whose start takes an eighth of a command's time.
        try (JsonParser json = new JsonFactory().createParser(file.toFile())) {
            while (json.nextToken() != null) {
                if (json.hasToken(JsonToken.VALUE_STRING) && "http".equals(json.currentName())) {
                    addresses.add(json.getText());
                } else if (json.hasToken(JsonToken.VALUE_STRING) && "id".equals(json.currentName())) {
                    cluster = json.getText();
                } else if (json.hasToken(JsonToken.VALUE_NUMBER_INT) && "pid".equals(json.currentName())) {
                    pids.add(json.getLongValue());
                }
            }
            return Optional.of(new LocalNodes(cluster, addresses, pids));
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }

    /** Whether one of these processes is known to run a node of the directory. Otherwise another cluster may have the ports, and the pids. */
    boolean runIn(Path directory) {
        String below = directory.toAbsolutePath().normalize() + "/";
        for (long pid : pids) {
            Optional<ProcessHandle> process = ProcessHandle.of(pid);
            if (process.isPresent()
                    && process.get().info().commandLine().orElse("").contains(below)) {
                return true;
            }
        }
        return false;
    }
}
