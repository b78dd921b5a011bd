package io.metroon.csi;

import io.metroon.client.MetroonPath;
import io.vertx.grpc.common.GrpcStatus;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Pattern;

/**
 * Where volumes are in the namespace.
 *
 * <pre>
 * ROOT/ID                       the volume's home, closed to all but superusers
 * ROOT/ID/data                  what pods see, with the quota
 * ROOT/ID/.snapshot/NAME/data   the snapshot ID@NAME
 * ROOT/.snapshot-names/NAME     a file with that ID, since a snapshot's name is unique among all volumes
 * </pre>
 *
 * <p>A directory with snapshots can't be deleted, but a volume can. So the home has the snapshots, and stays as long as they do. The id of a
 * static volume is its path.
 */
record Layout(MetroonPath root) {
    static final String DATA = "data";

    /** Two of them fit into the 128 bytes of a snapshot's id. */
    private static final Pattern ID = Pattern.compile("\\w[\\w.-]{0,62}");

    record SnapshotId(String volume, String name) {
        static Optional<SnapshotId> parse(String id) {
            String[] parts = id.split("@", -1);
            return parts.length == 2 && isId(parts[0]) && isId(parts[1])
                    ? Optional.of(new SnapshotId(parts[0], parts[1]))
                    : Optional.empty();
        }

        @Override
        public String toString() {
            return volume + "@" + name;
        }
    }

    /** The names that Kubernetes gives stay as they are. Others may be any text, and get a hash. */
    static String idOf(String name) {
        return isId(name) && !name.startsWith("_")
                ? name
                : "_" + UUID.nameUUIDFromBytes(name.getBytes(StandardCharsets.UTF_8));
    }

    static boolean isId(String text) {
        return ID.matcher(text).matches();
    }

    static boolean isStatic(String volume) {
        return volume.startsWith("/");
    }

    MetroonPath home(String volume) {
        if (isStatic(volume)) {
            throw CsiException.invalid(volume + " is a static volume, which the driver only mounts");
        }
        if (!isId(volume)) {
            throw new CsiException(
                    GrpcStatus.NOT_FOUND,
                    "there is no volume " + volume + "; the handle of a static one begins with /");
        }
        return root.resolve(volume);
    }

    MetroonPath home(SnapshotId snapshot) {
        return home(snapshot.volume()).resolve(MetroonPath.SNAPSHOTS).resolve(snapshot.name());
    }

    MetroonPath data(String volume) {
        return isStatic(volume) ? MetroonPath.of(volume) : home(volume).resolve(DATA);
    }

    MetroonPath nameOf(SnapshotId snapshot) {
        return root.resolve(".snapshot-names").resolve(snapshot.name());
    }
}
