package io.metroon.node.backup;

import io.metroon.content.ChunkFormat;
import io.metroon.content.ContentStoreException;
import io.metroon.namespace.model.Chunk;
import io.metroon.node.config.ConfigException;
import io.metroon.node.config.NodeConfigFile;
import io.metroon.replica.snapshot.BackupFile;
import io.metroon.testing.DecoderContract;
import io.vertx.core.buffer.Buffer;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;

/** Settings, chunk files, and the content in a backup. */
class FileDecodersTest extends DecoderContract {
    private static final String CONFIG = """
        node: 1
        data: /var/lib/metroon/node-1
        members:
          - {node: 1, http: "127.0.0.1:8420", peer: "[::1]:8520"}
        lease: {spanMillis: 400, clockRateBound: 0.01, marginMillis: 100}
        content: {store: other, lingerMillis: 7, settings: {bucket: b}}
            archive: {location: /archive, keepHours: 48}
        http: {publicUrls: [https://files.example], requestsMax: 8, tls: {certificate: /c, key: /k}}
        tls: {certificate: /node.crt, key: /node.key, authority: /ca.crt}
        """;

    @TempDir
    Path directory;

    @Override
    protected List<Decoder> decoders() throws Exception {
        byte[] bytes = "content".getBytes(StandardCharsets.UTF_8);
        Chunk chunk = new Chunk(MessageDigest.getInstance("SHA-256").digest(bytes), bytes.length, 1_700_000_000_000L);
        Path file = directory.resolve("node.yaml");
        return List.of(
                new Decoder(
                        "node.yaml",
                        config -> NodeConfigFile.read(Files.write(file, config)),
                        List.of(ConfigException.class, IOException.class),
                        List.of(CONFIG.getBytes(StandardCharsets.UTF_8))),
                new Decoder(
                        "a chunk file",
                        stored -> ChunkFormat.decodeWhole(chunk, stored),
                        List.of(ContentStoreException.class),
                        List.of(ChunkFormat.encode(chunk, bytes))),
                new Decoder(
                        "the content of a backup",
                        FileDecodersTest::content,
                        List.of(IOException.class),
                        List.of(Buffer.buffer(ContentSection.head(true, Instant.EPOCH))
                                .appendBytes(ContentSection.recordHead(chunk))
                                .appendBytes(bytes)
                                .appendBytes(ContentSection.trailer(1, bytes.length))
                                .getBytes())));
    }

    private static void content(byte[] section) throws IOException {
        new ContentReader(new ByteArrayInputStream(section), 0, section.length, BackupFile.Progress.NONE)
                .read((chunk, bytes) -> {});
    }
}
