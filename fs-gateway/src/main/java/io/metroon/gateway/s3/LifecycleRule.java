package io.metroon.gateway.s3;

import io.metroon.gateway.http.ProblemException;
import io.metroon.namespace.model.object.ObjectEntry;
import io.metroon.namespace.model.object.ObjectInfo;
import io.metroon.namespace.model.object.ObjectSetting;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One action of an enabled lifecycle rule.
 *
 * @param date from which all entries are due, unless there is an age
 * @param age at which an entry is due, from the next midnight on
 * @param above the size that an object must exceed, as it must stay under the next
 * @param kept how many of the newest old versions of a key stay
 */
record LifecycleRule(
        String id,
        Target target,
        String prefix,
        List<Map.Entry<String, String>> tags,
        Instant date,
        @Nullable Duration age,
        long above,
        long below,
        int kept) {
    private static final int KEPT_MAX = 100;
    private static final int RULES_MAX = 100;
    private static final int ID_CHARS_MAX = 255;
    private static final String GREATER = "ObjectSizeGreaterThan";
    private static final String LESS = "ObjectSizeLessThan";
    private static final String ABORT = "AbortIncompleteMultipartUpload";

    private static final String OF_VERSIONS = "NoncurrentVersionExpiration";
    private static final String OF_MARKERS = "ExpiredObjectDeleteMarker";
    private static final String KEPT = "NewerNoncurrentVersions";

    /** What it removes. */
    enum Target {
        OBJECTS,
        UPLOADS,
        OLD_VERSIONS,
        LONE_MARKERS
    }

    static ObjectSetting.Value stored(byte[] document, boolean exactPrefixes) {
        return ObjectSetting.Value.ofRules(withIds(document), exactPrefixes);
    }

    /**
     * No key begins with a slash, so a prefix with one matches nothing: without it, it would match keys that S3 keeps. Rules from before level 14 drop
     * the slash, as they always have.
     */
    static List<LifecycleRule> of(ObjectSetting.Value stored) {
        return parse(stored.document(), false).stream()
                .map(rule -> stored.exactPrefixes() ? rule : rule.withoutLeadingSlash())
                .toList();
    }

    private LifecycleRule withoutLeadingSlash() {
        return new LifecycleRule(
                id, target, S3Request.withoutLeadingSlash(prefix), tags, date, age, above, below, kept);
    }

    /** Another action with the same filter. */
    private LifecycleRule on(Target other, Instant from, @Nullable Duration after, int newest) {
        return new LifecycleRule(id, other, prefix, tags, from, after, above, below, newest);
    }

    boolean ofUploads() {
        return target == Target.UPLOADS;
    }

    /** The least {@link ObjectEntry#rank} of what it removes. */
    int rank() {
        return target == Target.OLD_VERSIONS ? kept + 1 : 0;
    }

    boolean covers(ObjectEntry entry) {
        ObjectInfo info = Objects.requireNonNullElse(entry.info(), ObjectInfo.NONE);
        return entry.key().startsWith(prefix)
                && (target == Target.OLD_VERSIONS ? entry.rank() >= rank() : entry.rank() == 0)
                && entry.size() > above
                && entry.size() < below
                && Tags.decode(info.headers().getOrDefault(ObjectInfo.TAGS, "")).containsAll(tags);
    }

    /** When an entry goes, if the rule covers it. */
    Instant due(ObjectEntry entry) {
        return age == null
                ? date
                : Instant.EPOCH
                        .plusNanos(entry.mtimeNanos())
                        .plus(age.plusDays(1))
                        .truncatedTo(ChronoUnit.DAYS);
    }

    /**
     * Refuses the whole document if it has anything that would not be followed.
     *
     * @param checksVersions false to pass over a malformed action on versions, which level 13 stores unread
     */
    static List<LifecycleRule> parse(byte[] document, boolean checksVersions) {
        List<XmlTree> rules =
                XmlTree.parse(document, "LifecycleConfiguration").only("Rule").children();
        if (rules.isEmpty() || rules.size() > RULES_MAX) {
            throw S3Error.MALFORMED_XML.because("a bucket has 1 to " + RULES_MAX + " rules");
        }
        Set<String> ids = new HashSet<>();
        List<LifecycleRule> enabled = new ArrayList<>();
        for (XmlTree rule : rules) {
            String id = rule.text("ID").orElse("");
            if (id.length() > ID_CHARS_MAX || (!id.isEmpty() && !ids.add(id))) {
                throw S3Error.INVALID_ARGUMENT.because(
                        "each rule has another ID, of at most " + ID_CHARS_MAX + " characters");
            }
            String status = rule.required("Status").text();
            if (!status.equals("Enabled") && !status.equals("Disabled")) {
                throw S3Error.MALFORMED_XML.because("the Status of a rule is Enabled or Disabled");
            }
            List<LifecycleRule> actions = actions(
                    rule.only("ID", "Status", "Prefix", "Filter", "Expiration", ABORT, OF_VERSIONS), checksVersions);
            enabled.addAll(status.equals("Enabled") ? actions : List.of());
        }
        return enabled;
    }

    /** Whether any rule of a valid document has a tag, also a disabled one. */
    static boolean hasTags(byte[] document) {
        return XmlTree.parse(document, "LifecycleConfiguration").children().stream()
                .flatMap(rule -> filter(rule).children().stream())
                .anyMatch(child -> child.name().equals("Tag"));
    }

    /** A valid document with an ID in each rule. Tools edit and remove rules by it. */
    private static byte[] withIds(byte[] document) {
        Xml xml = Xml.of("LifecycleConfiguration");
        for (XmlTree rule : XmlTree.parse(document, "LifecycleConfiguration").children()) {
            xml.start("Rule")
                    .text(
                            "ID",
                            rule.text("ID")
                                    .filter(id -> !id.isEmpty())
                                    .orElseGet(() -> UUID.randomUUID().toString()));
            rule.children().stream().filter(child -> !child.name().equals("ID")).forEach(child -> child.copyTo(xml));
            xml.end();
        }
        return xml.bytes();
    }

    private static List<LifecycleRule> actions(XmlTree rule, boolean checksVersions) {
        if (Stream.of("Expiration", ABORT, OF_VERSIONS)
                .allMatch(name -> rule.child(name).isEmpty())) {
            throw S3Error.INVALID_REQUEST.because("a rule needs an action, such as Expiration");
        }
        XmlTree filter = filter(rule);
        String id = rule.text("ID").orElse("");
        String prefix = S3Request.bytesOf(filter.text("Prefix").orElse(""));
        List<Map.Entry<String, String>> tags = filter.children().stream()
                .filter(child -> child.name().equals("Tag"))
                .map(Tags::of)
                .toList();
        long above = filter.text(GREATER)
                .map(text -> S3Request.number(GREATER, text))
                .orElse(-1L);
        long below = filter.text(LESS).map(text -> S3Request.number(LESS, text)).orElse(Long.MAX_VALUE);
        LifecycleRule all = new LifecycleRule(id, Target.OBJECTS, prefix, tags, Instant.MAX, null, above, below, 0);
        List<LifecycleRule> actions = new ArrayList<>();
        rule.child("Expiration").ifPresent(when -> {
            when.only("Days", "Date", OF_MARKERS);
            when.text("Days").ifPresent(days -> actions.add(all.on(Target.OBJECTS, Instant.MIN, days(days), 0)));
            when.text("Date").ifPresent(date -> actions.add(all.on(Target.OBJECTS, date(date), null, 0)));
            if (actions.size() > 1 || when.children().isEmpty()) {
                throw S3Error.MALFORMED_XML.because("an Expiration has either Days or a Date");
            }
        });
        rule.child(ABORT).ifPresent(when -> {
            if (above >= 0 || below < Long.MAX_VALUE || !tags.isEmpty()) {
                throw S3Error.INVALID_REQUEST.because("unfinished uploads can't be chosen by size or tag");
            }
            actions.add(all.on(
                    Target.UPLOADS,
                    Instant.MIN,
                    days(when.required("DaysAfterInitiation").text()),
                    0));
        });
        try {
            rule.child(OF_VERSIONS).map(all::onOldVersions).ifPresent(actions::add);
            rule.child("Expiration").flatMap(all::onLoneMarkers).ifPresent(actions::add);
        } catch (ProblemException malformed) {
            if (checksVersions) {
                throw malformed;
            }
        }
        return actions;
    }

    /** As in MinIO, a number of versions needs no days. */
    private LifecycleRule onOldVersions(XmlTree when) {
        Duration after = when.only("NoncurrentDays", KEPT)
                .text("NoncurrentDays")
                .map(LifecycleRule::days)
                .orElse(null);
        long newest = when.text(KEPT)
                .map(text -> S3Request.number(KEPT, text.strip()))
                .orElse(0L);
        if (newest > KEPT_MAX || (after == null && newest == 0)) {
            throw S3Error.INVALID_ARGUMENT.because(
                    OF_VERSIONS + " has NoncurrentDays, 1 to " + KEPT_MAX + " " + KEPT + ", or both");
        }
        return on(Target.OLD_VERSIONS, Instant.MIN, after, (int) newest);
    }

    /** As in AWS, the days of objects also count for markers. */
    private Optional<LifecycleRule> onLoneMarkers(XmlTree when) {
        String atOnce = when.text(OF_MARKERS).orElse("false").strip();
        if (atOnce.equals("false")) {
            return when.text("Days")
                    .filter(days -> tags.isEmpty())
                    .map(days -> on(Target.LONE_MARKERS, Instant.MIN, days(days), 0));
        }
        if (!atOnce.equals("true") || !tags.isEmpty()) {
            throw S3Error.INVALID_REQUEST.because(OF_MARKERS + " is true or false, and markers have no tags");
        }
        return Optional.of(on(Target.LONE_MARKERS, Instant.MIN, null, 0));
    }

    /** The element that has the prefix, the tags and the sizes. */
    private static XmlTree filter(XmlTree rule) {
        XmlTree filter = rule.child("Filter").orElse(null);
        if (filter == null) {
            return rule;
        }
        if (!rule.text("Prefix").orElse("").isEmpty()) {
            throw S3Error.MALFORMED_XML.because("a rule has either a Prefix or a Filter");
        }
        return (filter.child("And").isPresent() ? filter.only("And").required("And") : filter)
                .only("Prefix", "Tag", GREATER, LESS);
    }

    private static Duration days(String text) {
        long days = S3Request.number("the number of days", text.strip());
        if (days < 1 || days > Integer.MAX_VALUE) {
            throw S3Error.INVALID_ARGUMENT.because("the number of days is 1 to " + Integer.MAX_VALUE);
        }
        return Duration.ofDays(days);
    }

    private static Instant date(String text) {
        try {
            Instant date = Instant.parse(text.strip());
            if (!date.truncatedTo(ChronoUnit.DAYS).equals(date)) {
                throw new DateTimeException(text);
            }
            return date;
        } catch (DateTimeException e) {
            throw S3Error.INVALID_ARGUMENT.because("a Date is a midnight in UTC, such as 2030-01-02T00:00:00Z");
        }
    }
}
