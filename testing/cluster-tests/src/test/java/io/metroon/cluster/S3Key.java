package io.metroon.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** A key of a cluster, for programs that reach S3 at a port on loopback. */
record S3Key(TestCluster cluster, int port, String id, String secret) {
    static S3Key create(TestCluster cluster, int port, String... options) throws IOException {
        List<String> words = new ArrayList<>(List.of("s3", "key", "create", "--json"));
        words.addAll(List.of(options));
        JsonNode key = new JsonMapper()
                .readTree(cluster.run(words.toArray(String[]::new)).out());
        return new S3Key(
                cluster,
                port,
                key.path("accessKeyId").asText(),
                key.path("secretAccessKey").asText());
    }

    /** Without the variables of this machine, which may name other credentials or a proxy. The command may begin with further variables. */
    Program.Started start(Program user, String... command) throws IOException {
        List<String> words = new ArrayList<>(List.of(
                "env",
                "-i",
                "HOME=" + user.work(),
                "PATH=" + System.getenv("PATH"),
                "LC_ALL=C.UTF-8",
                "AWS_ENDPOINT_URL=http://127.0.0.1:" + port,
                "AWS_ACCESS_KEY_ID=" + id,
                "AWS_SECRET_ACCESS_KEY=" + secret,
                "AWS_DEFAULT_REGION=us-east-1",
                "AWS_EC2_METADATA_DISABLED=true",
                "METROON_ENDPOINTS=" + String.join(",", cluster.urls())));
        words.addAll(List.of(command));
        return user.start(Map.of(), words.toArray(String[]::new));
    }
}
