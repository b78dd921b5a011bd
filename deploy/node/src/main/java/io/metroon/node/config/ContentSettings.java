package io.metroon.node.config;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.annotation.JsonDeserialize;
import com.fasterxml.jackson.databind.deser.std.StdDeserializer;
import io.metroon.namespace.model.RetentionLock;
import java.io.IOException;
import java.lang.reflect.RecordComponent;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Where a node keeps content that is too large for the namespace, and how it maintains it. Of {@code lingerMillis} and
 * {@code keepHours}, the longest time that a member has counts.
 *
 * @param store {@code embedded} for the directory of each node, {@code s3}, or the name of a store that the service
 *     loader finds. Default: {@code embedded}.
 * @param settings the keys and values that this store takes. Default: none.
 * @param fileBytesMax the size of the largest file. Default: {@code 1099511627776}.
 * @param chunkLifeMillis the minimum time, by the log clock, for which a chunk is stored before it is part of a file
 *     or staged upload. One second to one day. Default: {@code 3600000}.
 * @param lingerMillis how long, by the log clock, replaced or deleted content can still be read to its end. At most 30
 *     days. Default: {@code 600000}.
 * @param sweepMillis the interval at which a part of the store is compared with the namespace, 100 ms to one day. The
 *     scrub pauses for 1 to 60 of these. Default: {@code 60000}.
 * @param scrubBytesPerSecond how fast chunks are read back to find damage; 0 for never. A bucket is read back only
 *     if {@code store} is {@code s3} and this is set. Default: {@code 8388608}.
 * @param keepHours how long chunks that nothing uses any more stay for backups without content, at most 8,784.
 *     Default: 168 in a bucket, and 0 on disks.
 * @param cacheMib the disk space for copies of a bucket's chunks. Default: {@code 4096}.
 * @param directories the disks for chunks, one directory on each. A running node follows changes of this key in its file, and drains a
 *     disk that is no longer listed. Default: the disks that it has used so far, at first {@code content} in {@code data}.
 * @param lockDaysMax no lock of a snapshot or version holds for longer after it was made or extended; 0 allows none. The highest value
 *     that a member has counts. Default: {@code 36525}.
 */
@JsonDeserialize(using = ContentSettings.Reader.class)
public record ContentSettings(
        String store,
        Map<String, String> settings,
        long fileBytesMax,
        long chunkLifeMillis,
        long lingerMillis,
        long sweepMillis,
        long scrubBytesPerSecond,
        long keepHours,
        long cacheMib,
        List<Path> directories,
        long lockDaysMax) {
    /** As {@code keepHours}: the default of the store. */
    public static final long BY_STORE = -1;

    private static final long BUCKET_KEEP_HOURS = 168;
    private static final long CACHE_MIB = 4_096;
    private static final int DIRECTORIES_MAX = 128;
    private static final long LOCK_DAYS_MAX = TimeUnit.MILLISECONDS.toDays(RetentionLock.MILLIS_MAX);

    /** The store that needs only the nodes. */
    public static final String EMBEDDED = "embedded";

    /** 1 TiB, an hour, 10 minutes, a minute, 8 MiB a second. */
    public static final ContentSettings DEFAULT =
            new ContentSettings(EMBEDDED, Map.of(), 1L << 40, 3_600_000, 600_000, 60_000, 8 << 20);

    /**
     * Checks the bounds.
     *
     * @throws IllegalArgumentException with a sentence that names the offending value
     */
    public ContentSettings {
        settings = Map.copyOf(settings);
        requireWithin("fileBytesMax", fileBytesMax, 1, 1L << 53);
        requireWithin("chunkLifeMillis", chunkLifeMillis, 1_000, 86_400_000);
        requireWithin("lingerMillis", lingerMillis, 0, 30 * 86_400_000L);
        requireWithin("sweepMillis", sweepMillis, 100, 86_400_000);
        requireWithin("scrubBytesPerSecond", scrubBytesPerSecond, 0, 1L << 40);
        requireWithin("keepHours", keepHours == BY_STORE ? 0 : keepHours, 0, 8_784);
        requireWithin("cacheMib", cacheMib, 0, 1L << 24);
        requireWithin("lockDaysMax", lockDaysMax, 0, LOCK_DAYS_MAX);
        directories = directories.stream()
                .map(path -> path.toAbsolutePath().normalize())
                .toList();
        if (directories.size() > DIRECTORIES_MAX
                || Set.copyOf(directories).size() < directories.size()
                || directories.stream().anyMatch(path -> path.toString().lines().count() > 1)) {
            throw new IllegalArgumentException("content.directories is a list of at most " + DIRECTORIES_MAX
                    + " different directories, not " + directories);
        }
    }

    /** Without {@code directories}, and with the default of {@code lockDaysMax}. */
    public ContentSettings(
            String store,
            Map<String, String> settings,
            long fileBytesMax,
            long chunkLifeMillis,
            long lingerMillis,
            long sweepMillis,
            long scrubBytesPerSecond,
            long keepHours,
            long cacheMib) {
        this(
                store,
                settings,
                fileBytesMax,
                chunkLifeMillis,
                lingerMillis,
                sweepMillis,
                scrubBytesPerSecond,
                keepHours,
                cacheMib,
                List.of(),
                LOCK_DAYS_MAX);
    }

    /** The same settings with other directories. */
    public ContentSettings withDirectories(List<Path> others) {
        return new ContentSettings(
                store,
                settings,
                fileBytesMax,
                chunkLifeMillis,
                lingerMillis,
                sweepMillis,
                scrubBytesPerSecond,
                keepHours,
                cacheMib,
                others,
                lockDaysMax);
    }

    /** With the defaults of {@code keepHours} and {@code cacheMib}. */
    public ContentSettings(
            String store,
            Map<String, String> settings,
            long fileBytesMax,
            long chunkLifeMillis,
            long lingerMillis,
            long sweepMillis,
            long scrubBytesPerSecond) {
        this(
                store,
                settings,
                fileBytesMax,
                chunkLifeMillis,
                lingerMillis,
                sweepMillis,
                scrubBytesPerSecond,
                BY_STORE,
                CACHE_MIB);
    }

    /** How long unused chunks stay. */
    public long keepMillis(boolean inBucket) {
        return keepMillis(keepHours, inBucket);
    }

    /** The same for any value of {@code keepHours}. */
    public static long keepMillis(long keepHours, boolean inBucket) {
        return TimeUnit.HOURS.toMillis(keepHours != BY_STORE ? keepHours : inBucket ? BUCKET_KEEP_HOURS : 0);
    }

    private static void requireWithin(String name, long value, long least, long most) {
        if (value < least || value > most) {
            throw new IllegalArgumentException("content." + name + " is " + least + " to " + most + ", not " + value);
        }
    }

    /** Reads the section. All keys have defaults, and so has the section itself. */
    static final class Reader extends StdDeserializer<ContentSettings> {
        private static final long serialVersionUID = 1;

        Reader() {
            super(ContentSettings.class);
        }

        @Override
        public ContentSettings getNullValue(DeserializationContext context) {
            return DEFAULT;
        }

        @Override
        public Object getAbsentValue(DeserializationContext context) {
            return DEFAULT;
        }

        /** Which keys an error about an unknown one names. */
        @Override
        public Collection<Object> getKnownPropertyNames() {
            return Arrays.stream(ContentSettings.class.getRecordComponents())
                    .<Object>map(RecordComponent::getName)
                    .toList();
        }

        @Override
        public ContentSettings deserialize(JsonParser parser, DeserializationContext context) throws IOException {
            JsonNode tree = section("content", context.readTree(parser), context);
            Map<String, JsonNode> values = new TreeMap<>();
            tree.properties().forEach(field -> values.put(field.getKey(), field.getValue()));
            ContentSettings read = read(values, context);
            if (!values.isEmpty()) {
                context.handleUnknownProperty(
                        parser,
                        this,
                        ContentSettings.class,
                        values.keySet().iterator().next());
            }
            return read;
        }

        private static ContentSettings read(Map<String, JsonNode> values, DeserializationContext context)
                throws IOException {
            JsonNode store = values.remove("store");
            Map<String, String> settings = new TreeMap<>();
            JsonNode given = values.remove("settings");
            if (given != null) {
                section("content.settings", given, context)
                        .properties()
                        .forEach(field ->
                                settings.put(field.getKey(), field.getValue().asText()));
            }
            return new ContentSettings(
                    store == null ? EMBEDDED : store.asText(),
                    settings,
                    number(values, "fileBytesMax", DEFAULT.fileBytesMax, context),
                    number(values, "chunkLifeMillis", DEFAULT.chunkLifeMillis, context),
                    number(values, "lingerMillis", DEFAULT.lingerMillis, context),
                    number(values, "sweepMillis", DEFAULT.sweepMillis, context),
                    number(
                            values,
                            "scrubBytesPerSecond",
                            store != null && store.asText().equals("s3") ? 0 : DEFAULT.scrubBytesPerSecond,
                            context),
                    number(values, "keepHours", BY_STORE, context),
                    number(values, "cacheMib", CACHE_MIB, context),
                    directories(values.remove("directories"), context),
                    number(values, "lockDaysMax", LOCK_DAYS_MAX, context));
        }

        private static List<Path> directories(@Nullable JsonNode given, DeserializationContext context)
                throws IOException {
            List<Path> paths = new ArrayList<>();
            if (given != null && !given.isNull()) {
                for (JsonNode path : given.isArray() ? given : List.of(given)) {
                    if (!path.isTextual() || path.asText().isBlank()) {
                        throw context.instantiationException(
                                ContentSettings.class,
                                new IllegalArgumentException("content.directories is a list of paths, not " + given));
                    }
                    paths.add(context.readTreeAsValue(path, Path.class));
                }
            }
            return paths;
        }

        private static JsonNode section(String name, JsonNode value, DeserializationContext context)
                throws IOException {
            if (!value.isObject() && !value.isNull()) {
                throw context.instantiationException(
                        ContentSettings.class,
                        new IllegalArgumentException(name + " is a section with keys, not " + value));
            }
            return value;
        }

        private static long number(
                Map<String, JsonNode> values, String name, long byDefault, DeserializationContext context)
                throws IOException {
            JsonNode value = values.remove(name);
            if (value == null) {
                return byDefault;
            }
            if (!value.asText().matches("-?[0-9]{1,18}")) {
                throw context.instantiationException(
                        ContentSettings.class,
                        new IllegalArgumentException("content." + name + " is a whole number, not " + value));
            }
            return value.asLong();
        }
    }
}
