package io.metroon.node.config;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.concurrent.TimeUnit;

/**
 * The section {@code archive}: where the leader archives the log. All nodes need the same. An absent or zero value
 * means the default.
 *
 * @param location an absolute directory that all nodes share, or {@code s3://BUCKET/PREFIX?PARAMETERS}.
 * @param flushSeconds how long a change waits before it is archived, 1 to 60. Default: {@code 5}.
 * @param baseHours the time between bases, 1 to 720. A base is written earlier when the log since the last one is
 *     larger than that base and than 256 MiB. Default: {@code 24}.
 * @param keepHours how far back a restore can go, 1 to 8,784. Default: {@code 168}.
 * @param sizeMibMax above this size the oldest revisions are deleted early. The newest base and the log after it
 *     always stay; an alarm says when they are too large. Default: no limit.
 * @param copyBucket whether chunks that are in a bucket are copied too. Otherwise the archive refers to them, and they
 *     stay there for as long as it needs them. Default: {@code false}.
 */
public record ArchiveSettings(
        @JsonProperty(required = true) String location,
        int flushSeconds,
        int baseHours,
        int keepHours,
        int sizeMibMax,
        @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean copyBucket) {
    /** The leader has the list of segments in memory. */
    private static final long FLUSHES_MAX = 750_000;

    /**
     * Checks the values.
     *
     * @throws IllegalArgumentException with a sentence that names the offending one
     */
    @JsonCreator
    public ArchiveSettings {
        location = NodeConfig.present(location, "location");
        if (!location.startsWith("/") && !location.startsWith("s3://")) {
            throw new IllegalArgumentException("location is an absolute directory or s3://BUCKET/PREFIX");
        }
        flushSeconds = within("flushSeconds", flushSeconds, 5, 60);
        baseHours = within("baseHours", baseHours, 24, 720);
        keepHours = within("keepHours", keepHours, 168, 8_784);
        sizeMibMax = within("sizeMibMax", sizeMibMax, 0, Integer.MAX_VALUE);
        if (TimeUnit.HOURS.toSeconds((long) keepHours + baseHours) / flushSeconds > FLUSHES_MAX) {
            throw new IllegalArgumentException("the archive would have more than " + FLUSHES_MAX
                    + " segments: raise flushSeconds or lower keepHours");
        }
    }

    /** Without copies of a bucket's chunks. */
    public ArchiveSettings(String location, int flushSeconds, int baseHours, int keepHours, int sizeMibMax) {
        this(location, flushSeconds, baseHours, keepHours, sizeMibMax, false);
    }

    /** With the defaults. */
    public static ArchiveSettings at(String location) {
        return new ArchiveSettings(location, 0, 0, 0, 0);
    }

    private static int within(String name, int value, int byDefault, int most) {
        if (value < 0 || value > most) {
            throw new IllegalArgumentException(name + " is 1 to " + most + ", not " + value);
        }
        return value == 0 ? byDefault : value;
    }

    /** The size limit in bytes. */
    public long bytesMax() {
        return sizeMibMax == 0 ? Long.MAX_VALUE : (long) sizeMibMax << 20;
    }
}
