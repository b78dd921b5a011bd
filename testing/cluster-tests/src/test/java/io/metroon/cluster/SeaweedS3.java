package io.metroon.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.metroon.testing.Ports;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.awaitility.Awaitility;

/** The S3 server of SeaweedFS on loopback, with the bucket {@code files}. Needs {@code weed} on the path. */
final class SeaweedS3 implements AutoCloseable {
    private static final List<String> SERVERS = List.of("s3", "master", "volume", "filer");

    final int port = Ports.freeBlock(SERVERS.size());
    private final Process process;
    private final Contents http = new Contents();
    private final Path credentials;

    SeaweedS3(Path directory) throws IOException {
        credentials = Files.writeString(
                directory.resolve("credentials"),
                "[default]\naws_access_key_id = key\naws_secret_access_key = secret\n");
        Files.writeString(directory.resolve("users.json"), """
        {"identities": [{"name": "anonymous", "actions": ["Admin", "Read", "Write", "List"]},
          {"name": "node", "actions": ["Admin"], "credentials": [{"accessKey": "key", "secretKey": "secret"}]}]}
        """);
        List<String> command = new ArrayList<>(List.of(
                "weed",
                "-logdir=.",
                "server",
                "-dir=.",
                "-ip=127.0.0.1",
                "-ip.bind=127.0.0.1",
                "-master.telemetry=false",
                "-master.peers=none",
                "-master.volumeSizeLimitMB=256",
                "-volume.max=32",
                "-volume.minFreeSpace=0",
                "-s3",
                "-s3.config=users.json",
                "-s3.port.iceberg=0"));
        for (String server : SERVERS) {
            int own = port + SERVERS.indexOf(server);
            command.addAll(
                    List.of("-" + server + ".port=" + own, "-" + server + ".port.grpc=" + (own + Ports.PEER_OFFSET)));
        }
        ProcessBuilder builder = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("log").toFile());

        process = builder.start();
    }

    void awaitReady() {
        Awaitility.await()
                .atMost(Duration.ofMinutes(2))
                .ignoreExceptionsInstanceOf(IOException.class)
                .until(() -> {
                    send("PUT", "");
                    return http.send("PUT", url("/ready"), new byte[1 << 20]).statusCode() == 200;
                });
    }

    private String url(String target) {
        return "http://127.0.0.1:" + port + "/files" + target;
    }

    String send(String method, String target) throws IOException {
        return new String(http.send(method, url(target), new byte[0]).body(), StandardCharsets.UTF_8);
    }

    String location(String prefix, String endpoint) {
        return "s3://files/" + prefix + "?endpoint=" + endpoint + "&credentialsFile=" + credentials;
    }

    /** The objects of chunks below a prefix, as {@code ab/NAME}. */
    List<String> chunks(String prefix) throws IOException {
        String listing = send("GET", "?list-type=2&prefix=" + prefix + "/");
        assertThat(listing).contains("<IsTruncated>false");
        return Pattern.compile("../[0-9a-f]{64}-[0-9a-f]{16}(?=</Key>)")
                .matcher(listing)
                .results()
                .map(MatchResult::group)
                .toList();
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
