package io.metroon.cluster;

import io.metroon.testing.LiveFiles;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;

/** Content for tests, and its expected chunks. */
final class Contents {
    static final int CHUNK_BYTES = 4 << 20;
    static final int INLINE_BYTES_MAX = 64 << 10;
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private final HttpClient client = HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .connectTimeout(Duration.ofSeconds(5))
            .build();

    /** Pseudorandom bytes of a seed. */
    static byte[] bytes(long seed, int length) {
        byte[] bytes = new byte[length];
        new Random(seed).nextBytes(bytes);
        return bytes;
    }

    static String sha256(byte[] bytes, int offset, int length) {
        try {
            MessageDigest digest = MessageDigest.getInstance("SHA-256");
            digest.update(bytes, offset, length);
            return HexFormat.of().formatHex(digest.digest());
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
    }

    static String sha256(byte[] bytes) {
        return sha256(bytes, 0, bytes.length);
    }

    /** The hashes of the chunks of content; none when it is kept inline. */
    static Set<String> chunks(byte[] bytes) {
        Set<String> hashes = new TreeSet<>();
        for (int at = 0; bytes.length > INLINE_BYTES_MAX && at < bytes.length; at += CHUNK_BYTES) {
            hashes.add(sha256(bytes, at, Math.min(CHUNK_BYTES, bytes.length - at)));
        }
        return hashes;
    }

    /** Sends a request; fails when no answer came, or only a part of one. */
    HttpResponse<byte[]> send(String method, String url, byte[] body) throws IOException {
        HttpRequest request = HttpRequest.newBuilder(URI.create(url))
                .timeout(TIMEOUT)
                .method(method, HttpRequest.BodyPublishers.ofByteArray(body))
                .build();
        try {
            return client.send(request, HttpResponse.BodyHandlers.ofByteArray());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        }
    }

    /** Whether a read fails or breaks off, rather than looking complete. */
    boolean isRefused(String url) {
        try {
            return send("GET", url, new byte[0]).statusCode() >= 500;
        } catch (IOException e) {
            return true;
        }
    }

    /** The files of chunks on the disk of a node. */
    static Set<Path> chunkFiles(TestCluster cluster, int node) {
        return new TreeSet<>(LiveFiles.chunks(cluster.nodeDirectory(node).resolve("content")));
    }

    /** The hash of each chunk file, with duplicates. */
    static List<String> hashes(TestCluster cluster, int node) {
        return chunkFiles(cluster, node).stream()
                .map(file -> file.getFileName().toString().substring(0, 64))
                .sorted()
                .toList();
    }
}
