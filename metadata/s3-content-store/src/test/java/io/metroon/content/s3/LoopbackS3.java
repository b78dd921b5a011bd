package io.metroon.content.s3;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import org.gaul.s3proxy.S3Proxy;
import org.gaul.s3proxy.auth.AuthenticationType;
import org.gaul.s3proxy.blobstore.BlobStore;
import org.gaul.s3proxy.nio2blob.TransientNio2BlobStore;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Response;
import software.amazon.awssdk.services.s3.model.PutObjectRequest;

/** An S3Proxy on loopback with one access key. Its buckets are in memory and survive a restart. */
public final class LoopbackS3 {
    public static final String BUCKET = "metroon";
    static final String SECRET = "loopback-secret-key";
    private static final String KEY = "LOOPBACKKEY";

    private final BlobStore buckets;
    private final Path credentials;
    private S3Proxy server;

    private LoopbackS3(BlobStore buckets, Path credentials, S3Proxy server) {
        this.buckets = buckets;
        this.credentials = credentials;
        this.server = server;
    }

    public static LoopbackS3 start(Path directory) throws Exception {
        BlobStore buckets = new TransientNio2BlobStore();
        buckets.createContainer(BUCKET);
        LoopbackS3 started = new LoopbackS3(buckets, credentials(directory, SECRET), server(buckets, 0));
        started.server.start();
        return started;
    }

    private static S3Proxy server(BlobStore store, int port) {
        return S3Proxy.builder()
                .blobStore(store)
                .endpoint(URI.create("http://127.0.0.1:" + port))
                .awsAuthentication(AuthenticationType.AWS_V2_OR_V4, KEY, SECRET)
                .build();
    }

    /** Writes a credentials file with the server's key and a secret. */
    static Path credentials(Path directory, String secret) throws IOException {
        return Files.writeString(
                directory.resolve(secret),
                "[default]\naws_access_key_id = " + KEY + "\naws_secret_access_key = " + secret + "\n");
    }

    /** The settings with which a node uses it. */
    Map<String, String> settings() {
        Map<String, String> settings = new TreeMap<>();
        settings.put("endpoint", "http://127.0.0.1:" + server.getPort());
        settings.put("bucket", BUCKET);
        settings.put("prefix", "some/cluster");
        settings.put("credentialsFile", credentials.toString());
        settings.put("cluster", "c1");
        return settings;
    }

    /** The location of an archive in a bucket. */
    public String location(String bucket) {
        return "s3://" + bucket + "/some/archive?endpoint=http://127.0.0.1:" + port() + "&credentialsFile="
                + credentials;
    }

    void write(String key, byte[] bytes) {
        PutObjectRequest request = PutObjectRequest.builder()
                .bucket(BUCKET)
                .key(key)
                .contentLength((long) bytes.length)
                .build();
        buckets.putBlob(request, new ByteArrayInputStream(bytes));
    }

    byte[] read(String key) throws IOException {
        try (InputStream bytes = buckets.getBlob(BUCKET, key)) {
            return bytes.readAllBytes();
        }
    }

    void delete(String key) {
        buckets.removeBlob(BUCKET, key);
    }

    boolean has(String key) {
        return buckets.blobExists(BUCKET, key);
    }

    long objects() {
        ListObjectsV2Response page = buckets.list(BUCKET);
        assertThat(page.isTruncated()).as("more objects than a page has").isFalse();
        return page.contents().size();
    }

    public void stop() throws Exception {
        server.stop();
    }

    /** Starts the server again at a port. */
    public void restart(int port) throws Exception {
        server = server(buckets, port);
        server.start();
    }

    public int port() {
        return server.getPort();
    }

    /** Stops the server and deletes its buckets. */
    public void close() throws Exception {
        server.stop();
        buckets.close();
    }
}
