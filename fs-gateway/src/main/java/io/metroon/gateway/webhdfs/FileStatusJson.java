package io.metroon.gateway.webhdfs;

import com.fasterxml.jackson.core.JsonGenerator;
import io.metroon.gateway.http.Json;
import io.metroon.namespace.model.EntryType;
import io.metroon.namespace.model.Name;
import io.metroon.namespace.model.Stat;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Writes the members of a {@code FileStatus}. What HDFS reports about blocks is the same for all files here. */
final class FileStatusJson {
    /** Block size that jobs use to split files: the default of HDFS. It is independent of the size of chunks. */
    static final long BLOCK_BYTES = 128L << 20;
    /** Replication factor that clients see. The number of nodes with a chunk isn't a property of the file. */
    static final int REPLICATION = 1;

    private static final int STICKY_MODE_MAX = 01777;
    // Hadoop's client takes this as "not known".
    private static final int UNKNOWN = -1;

    private FileStatusJson() {}

    /**
     * Writes them.
     *
     * @param name in the listed directory; absent for the requested entry itself
     */
    static void write(JsonGenerator json, @Nullable Name name, Stat stat) throws IOException {
        boolean directory = stat.type() == EntryType.DIRECTORY;
        writeSuffix(json, name);
        // Hadoop has no special files.
        json.writeStringField(
                "type",
                stat.type().isSpecial() ? EntryType.FILE.name() : stat.type().name());
        json.writeNumberField("length", stat.type() == EntryType.FILE ? stat.size() : 0);
        writeRights(json, stat);
        if (stat.xattrs().containsKey(AclEntries.ACCESS) || stat.xattrs().containsKey(AclEntries.DEFAULT)) {
            json.writeBooleanField("aclBit", true);
        }
        json.writeNumberField("accessTime", TimeUnit.NANOSECONDS.toMillis(stat.atimeNanos()));
        json.writeNumberField("modificationTime", TimeUnit.NANOSECONDS.toMillis(stat.mtimeNanos()));
        json.writeNumberField("blockSize", stat.type() == EntryType.FILE ? BLOCK_BYTES : 0);
        json.writeNumberField("replication", stat.type() == EntryType.FILE ? REPLICATION : 0);
        json.writeNumberField("fileId", stat.inode());
        json.writeNumberField("childrenNum", directory ? UNKNOWN : 0);
        json.writeNumberField("storagePolicy", 0);
        if (stat.target() != null) {
            json.writeStringField("symlink", new String(stat.target(), StandardCharsets.UTF_8));
        }
    }

    static void writeRights(JsonGenerator json, Stat stat) throws IOException {
        json.writeStringField("owner", stat.owner());
        json.writeStringField("group", stat.group());
        json.writeStringField("permission", Integer.toOctalString(stat.mode() & STICKY_MODE_MAX));
    }

    /**
     * Writes the name. Clients fail without {@code pathSuffix}, so a name that isn't UTF-8 is written there too, and
     * exactly in another member.
     */
    private static void writeSuffix(JsonGenerator json, @Nullable Name name) throws IOException {
        if (name == null) {
            json.writeStringField("pathSuffix", "");
            return;
        }
        String text = name.toString();
        json.writeStringField("pathSuffix", text);
        if (!Name.of(text).equals(name)) {
            Json.writeBytes(json, "pathSuffix", name.toBytes());
        }
    }
}
