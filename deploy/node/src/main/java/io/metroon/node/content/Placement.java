package io.metroon.node.content;

import io.metroon.content.ContentStoreProvider;
import io.metroon.content.SharedStore;
import io.metroon.namespace.extent.ChunkSpace;
import io.metroon.namespace.model.ContentChange;
import io.metroon.namespace.store.NamespaceState;
import io.metroon.node.config.ContentSettings;
import io.metroon.node.config.NodeDirectory;
import java.io.IOException;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Where a node stores chunks. The log names the place. A node's settings say how to reach it, and never override it.
 *
 * @param location the URL by which this node reaches the bucket; empty for none. With {@link Kind#DISKS}, a bucket that only its settings name
 * @param logged the URL in the log; empty for none
 * @param disagreement how this node's settings contradict the log; empty if they don't
 */
record Placement(Kind kind, String location, String logged, String disagreement) {
    enum Kind {
        /** On each member's disk. */
        DISKS,
        /** New chunks go to the bucket, and old ones may be only on disks. */
        MOVING,
        BUCKET,
        /** In the store of a third party, which the log doesn't record. */
        EXTERNAL
    }

    /**
     * What a node's own files say.
     *
     * @param configured the bucket of {@code node.yaml}; empty for none
     * @param founded the bucket that {@code up --bucket} or a restore gave to all first members; empty for none
     * @param external whether {@code node.yaml} names the store of a third party
     */
    record Local(String configured, String founded, boolean external) {
        static Local of(NodeDirectory home, ContentSettings content, String cluster) throws IOException {
            String founded = Files.exists(home.firstBucket())
                    ? Files.readString(home.firstBucket()).strip()
                    : "";
            if (content.store().equals(ContentSettings.EMBEDDED)) {
                return new Local("", founded, false);
            }
            Optional<String> bucket =
                    ContentStoreProvider.named(content.store()).location(settings(content, cluster));
            return new Local(bucket.orElse(""), founded, bucket.isEmpty());
        }

        /** What the provider of a store gets. */
        static Map<String, String> settings(ContentSettings content, String cluster) {
            Map<String, String> settings = new TreeMap<>(content.settings());
            settings.put(ContentStoreProvider.CLUSTER, cluster);
            return settings;
        }
    }

    /** The URL of a cluster's bucket in a state; empty for none. */
    static String logged(NamespaceState state, String cluster) {
        return new ChunkSpace(state.view())
                .bucket()
                .filter(named -> named.cluster().equals(cluster))
                .map(ContentChange.UseBucket::location)
                .orElse("");
    }

    /**
     * Decides.
     *
     * @param moved whether the logged bucket is known to have every chunk of the disks
     * @param logsBuckets whether the feature level lets the log name a bucket. If not, the settings are all there is
     */
    static Placement of(Local local, String logged, boolean moved, boolean logsBuckets) {
        String agreed = logged.isEmpty() ? local.founded : logged;
        if (agreed.isEmpty()) {
            Kind kind = logsBuckets || local.configured.isEmpty() ? Kind.DISKS : Kind.BUCKET;
            return new Placement(local.external ? Kind.EXTERNAL : kind, local.configured, "", "");
        }
        Kind kind = moved || !local.founded.isEmpty() ? Kind.BUCKET : Kind.MOVING;
        if (isSamePlace(local.configured, agreed)) {
            return new Placement(kind, local.configured, logged, "");
        }
        String own = local.external ? "another store" : SharedStore.place(local.configured);
        return new Placement(
                kind,
                agreed,
                logged,
                own.isEmpty()
                        ? ""
                        : "node.yaml names " + own + ", but the cluster's content is in " + SharedStore.place(agreed)
                                + ". This node uses the latter; correct its section content");
    }

    static boolean isSamePlace(String one, String other) {
        return SharedStore.place(one).equals(SharedStore.place(other));
    }

    /** Whether there are two URLs, and they name different endpoints. */
    static boolean changesEndpoint(String from, String to) {
        return !from.isEmpty() && !to.isEmpty() && !endpoint(from).equals(endpoint(to));
    }

    private static List<String> endpoint(String location) {
        return Stream.of(location.split("[?&]", -1))
                .filter(parameter -> parameter.startsWith("endpoint="))
                .map(parameter -> URLDecoder.decode(parameter, StandardCharsets.UTF_8))
                .toList();
    }

    boolean isOnDisks() {
        return kind == Kind.DISKS;
    }

    /** Whether new chunks go to a bucket. */
    boolean isInBucket() {
        return kind == Kind.MOVING || kind == Kind.BUCKET;
    }
}
