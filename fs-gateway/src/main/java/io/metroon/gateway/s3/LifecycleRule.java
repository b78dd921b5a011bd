package io.metroon.gateway.s3;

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
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One action of an enabled lifecycle rule.
 *
 * @param ofUploads whether it aborts unfinished uploads instead of deleting objects
 * @param date from which all entries are due, unless there is an age
 * @param age at which an entry is due, from the next midnight on
 * @param above the size that an object must exceed, as it must stay under the next
 */
record LifecycleRule(
        String id,
        boolean ofUploads,
        String prefix,
        List<Map.Entry<String, String>> tags,
        Instant date,
        @Nullable Duration age,
        long above,
        long below) {
    private static final int RULES_MAX = 100;
    private static final int ID_CHARS_MAX = 255;
    private static final String GREATER = "ObjectSizeGreaterThan";
    private static final String LESS = "ObjectSizeLessThan";
    private static final String ABORT = "AbortIncompleteMultipartUpload";

    /** Accepted, and has nothing to do, as in a bucket of AWS without versions. */
    private static final String OF_VERSIONS = "NoncurrentVersionExpiration";

    static ObjectSetting.Value stored(byte[] document, boolean exactPrefixes) {
        return ObjectSetting.Value.ofRules(withIds(document), exactPrefixes);
    }

    /**
     * No key begins with a slash, so a prefix with one matches nothing: without it, it would match keys that S3 keeps. Rules from before level 14 drop
     * the slash, as they always have.
     */
    static List<LifecycleRule> of(ObjectSetting.Value stored) {
        return parse(stored.document()).stream()
                .map(rule -> stored.exactPrefixes() ? rule : rule.withoutLeadingSlash())
                .toList();
    }

    private LifecycleRule withoutLeadingSlash() {
        return new LifecycleRule(id, ofUploads, S3Request.withoutLeadingSlash(prefix), tags, date, age, above, below);
    }

    boolean covers(ObjectEntry entry) {
        ObjectInfo info = Objects.requireNonNullElse(entry.info(), ObjectInfo.NONE);
        return entry.key().startsWith(prefix)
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

    /** Refuses the whole document if it has anything that would not be followed. */
    static List<LifecycleRule> parse(byte[] document) {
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
            List<LifecycleRule> actions =
                    actions(rule.only("ID", "Status", "Prefix", "Filter", "Expiration", ABORT, OF_VERSIONS));
            enabled.addAll(status.equals("Enabled") ? actions : List.of());
        }
        return enabled;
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

    private static List<LifecycleRule> actions(XmlTree rule) {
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
        List<LifecycleRule> actions = new ArrayList<>();
        rule.child("Expiration").ifPresent(when -> {
            when.only("Days", "Date", "ExpiredObjectDeleteMarker");
            when.text("Days")
                    .ifPresent(days -> actions.add(
                            new LifecycleRule(id, false, prefix, tags, Instant.MIN, days(days), above, below)));
            when.text("Date")
                    .ifPresent(date ->
                            actions.add(new LifecycleRule(id, false, prefix, tags, date(date), null, above, below)));
            if (actions.size() > 1 || when.children().isEmpty()) {
                throw S3Error.MALFORMED_XML.because("an Expiration has either Days or a Date");
            }
        });
        rule.child(ABORT).ifPresent(when -> {
            if (above >= 0 || below < Long.MAX_VALUE || !tags.isEmpty()) {
                throw S3Error.INVALID_REQUEST.because("unfinished uploads can't be chosen by size or tag");
            }
            actions.add(new LifecycleRule(
                    id,
                    true,
                    prefix,
                    tags,
                    Instant.MIN,
                    days(when.required("DaysAfterInitiation").text()),
                    above,
                    below));
        });
        return actions;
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
