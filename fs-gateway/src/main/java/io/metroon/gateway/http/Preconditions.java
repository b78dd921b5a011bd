package io.metroon.gateway.http;

import io.metroon.namespace.Condition;
import io.metroon.namespace.Condition.Tag;
import io.metroon.namespace.Guard;
import io.metroon.namespace.Guard.Alternative;
import io.metroon.namespace.Guard.Term;
import io.metroon.namespace.model.EntryType;
import io.metroon.namespace.model.FilePath;
import io.metroon.namespace.model.Stat;
import io.vertx.core.MultiMap;
import io.vertx.core.http.HttpHeaders;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The preconditions of a request (RFC 9110, 13.1) and entity tags (8.8.3), for all façades. Immutable.
 *
 * <p>Tags are strong: {@code "INODE-VERSION"}, with the version of the content or of the whole entry, as {@code
 * content} says. A directory has no content; what clients see as such are its names, so its tag is {@code
 * "dINODE-VERSION"}.
 *
 * @param tags {@code If-Match} and {@code If-None-Match}
 * @param unmodifiedSince {@code If-Unmodified-Since} in seconds since 1970; absent if it is missing or ignored
 * @param modifiedSince {@code If-Modified-Since} in seconds since 1970; absent if it is missing or ignored
 * @param content whether tags and dates are those of the content, not of the whole entry
 */
public record Preconditions(
        Condition tags,
        @Nullable Long unmodifiedSince,
        @Nullable Long modifiedSince,
        boolean content) {
    /** Result of the preconditions of a read. */
    public enum Outcome {
        /** They are true. */
        PROCEED,
        /** The client already has the current state. */
        NOT_MODIFIED,
        /** They are false. */
        FAILED
    }

    /** A tag that no entry has. */
    public static final Tag UNMATCHABLE = new Tag(-2, -2, true);

    /** False for every entry. */
    public static final Condition NEVER = new Condition(List.of(UNMATCHABLE), null);

    private static final Condition ABSENT = new Condition(null, List.of(Tag.ANY));

    // Some clients omit the quotes. Empty elements of a list are skipped (RFC 9110, 5.6.1.2). No repetition gives back
    // characters, so that the time is linear.
    private static final Pattern ELEMENT = Pattern.compile("\\s*+(?:(W/)?\"([\\x21\\x23-\\x7e\\x80-\\xff]*+)\""
            + "|([\\x21\\x23-\\x29\\x2b\\x2d-\\x7e\\x80-\\xff]*+))\\s*+(?:,|$)");
    private static final Pattern OURS = Pattern.compile("(d?)(\\d{1,18})-(\\d{1,18})");

    /** The preconditions of a request. */
    public static Preconditions of(MultiMap headers, boolean content) {
        Condition tags = of(joined(headers, HttpHeaders.IF_MATCH), joined(headers, HttpHeaders.IF_NONE_MATCH), content);
        // Dates are ignored next to tags (RFC 9110, 13.1.3 and 13.1.4).
        return new Preconditions(
                tags,
                tags.ifMatch() == null ? HttpDate.parse(headers, HeaderNames.IF_UNMODIFIED_SINCE) : null,
                tags.ifNoneMatch() == null ? HttpDate.parse(headers, HttpHeaders.IF_MODIFIED_SINCE) : null,
                content);
    }

    /** Refuses entity tags on a request that isn't about a single entry, instead of ignoring them. */
    public static void requireNone(MultiMap headers, String instead) {
        if (headers.contains(HttpHeaders.IF_MATCH) || headers.contains(HttpHeaders.IF_NONE_MATCH)) {
            throw HttpErrors.invalid("If-Match and If-None-Match are not supported here: " + instead);
        }
    }

    private static @Nullable String joined(MultiMap headers, CharSequence name) {
        return headers.contains(name) ? String.join(",", headers.getAll(name)) : null;
    }

    /** The preconditions in these two headers; absent ones are true. */
    public static Condition of(@Nullable String ifMatch, @Nullable String ifNoneMatch, boolean content) {
        if (ifMatch == null && ifNoneMatch == null) {
            return Condition.NONE;
        }
        // Weak tags never match in {@code If-Match}, and may in {@code If-None-Match} (RFC 9110, 8.8.3.2).
        return new Condition(
                ifMatch == null ? null : tags(ifMatch, content, false),
                ifNoneMatch == null ? null : tags(ifNoneMatch, content, true));
    }

    private static List<Tag> tags(String field, boolean content, boolean weakToo) {
        if (field.strip().equals("*")) {
            return List.of(Tag.ANY);
        }
        List<Tag> tags = new ArrayList<>();
        Matcher element = ELEMENT.matcher(field);
        for (int at = 0; at < field.length(); at = element.end()) {
            if (!element.region(at, field.length()).lookingAt()) {
                throw HttpErrors.invalid(
                        "If-Match and If-None-Match must be \"*\" or a list of entity tags, not " + field.strip());
            }
            if (element.group(1) == null || weakToo) {
                addOurs(element.group(2) == null ? element.group(3) : element.group(2), content, tags);
            }
        }
        return tags;
    }

    /** Adds a tag, unless Metroon can't have made it: then it matches nothing. */
    private static void addOurs(String opaque, boolean content, List<Tag> tags) {
        Matcher ours = OURS.matcher(opaque);
        if (ours.matches() && (content || ours.group(1).isEmpty())) {
            boolean ofBytes = content && ours.group(1).isEmpty();
            tags.add(new Tag(Long.parseLong(ours.group(2)), Long.parseLong(ours.group(3)), ofBytes));
        }
    }

    /** The entity tag of an entry. */
    public static String entityTag(Stat stat, boolean content) {
        Tag tag = tag(stat, content);
        return (content && !tag.content() ? "\"d" : "\"") + tag.inode() + '-' + tag.version() + '"';
    }

    private static Tag tag(Stat stat, boolean content) {
        boolean ofBytes = content && stat.type() != EntryType.DIRECTORY;
        return new Tag(stat.inode(), ofBytes ? stat.contentVersion() : stat.version(), ofBytes);
    }

    /** True as long as a file has the same content. */
    public static Condition unchanged(Stat stat) {
        return new Condition(List.of(new Tag(stat.inode(), stat.contentVersion(), true)), null);
    }

    /** True as long as the path leads to the same entry, however that changes. Needs {@code Feature.INODE_CONDITIONS}. */
    public static Condition sameEntry(Stat stat) {
        return new Condition(List.of(new Tag(stat.inode(), Tag.ANY_VERSION, false)), null);
    }

    /** Evaluates the preconditions of a read, in the order of RFC 9110, 13.2.2. */
    public Outcome evaluate(Stat stat) {
        long modified = HttpDate.seconds(modifiedNanos(stat));
        List<Tag> wanted = tags.ifMatch();
        if (wanted == null ? unmodifiedSince != null && modified > unmodifiedSince : !anyMatches(wanted, stat)) {
            return Outcome.FAILED;
        }
        List<Tag> known = tags.ifNoneMatch();
        boolean current = known == null ? modifiedSince != null && modified <= modifiedSince : anyMatches(known, stat);
        return current ? Outcome.NOT_MODIFIED : Outcome.PROCEED;
    }

    private boolean anyMatches(List<Tag> given, Stat stat) {
        return given.contains(Tag.ANY) || given.contains(tag(stat, content));
    }

    /** When the content changed, or the entry. */
    private long modifiedNanos(Stat stat) {
        return content ? stat.mtimeNanos() : stat.ctimeNanos();
    }

    /** Adds {@code ETag} and {@code Last-Modified} to a response. */
    public static Response validated(Response response, Stat stat, boolean content) {
        return response.with(HttpHeaders.ETAG, entityTag(stat, content))
                .with(
                        HttpHeaders.LAST_MODIFIED,
                        HttpDate.lastModified(content ? stat.mtimeNanos() : stat.ctimeNanos()));
    }

    /** The preconditions that apply to a change: {@code If-Modified-Since} applies only to reads (RFC 9110, 13.1.3). */
    public Preconditions ofChange() {
        return new Preconditions(tags, unmodifiedSince, null, content);
    }

    /** Whether they are true for every state. */
    public boolean alwaysHold() {
        return tags.ifMatch() == null
                && (tags.ifNoneMatch() == null || tags.ifNoneMatch().isEmpty())
                && unmodifiedSince == null
                && modifiedSince == null;
    }

    /**
     * The precondition of a change, for an entry in this state: true as long as the entry stays as it is, or never.
     *
     * @param current absent if there is no entry: it has no date, so only {@code If-Match} can be false
     */
    public Condition settled(@Nullable Stat current) {
        if (current == null) {
            return tags.ifMatch() == null ? ABSENT : NEVER;
        }
        return evaluate(current) == Outcome.PROCEED ? new Condition(List.of(tag(current, content)), null) : NEVER;
    }

    /** Turns such a condition into a guard. That for a missing entry always holds without {@code Feature.ABSENCE_GUARDS}. */
    public static Guard guard(FilePath path, Condition settled) {
        List<Tag> state = settled.ifMatch();
        Term term = state == null ? new Term(true, null, Tag.ANY) : new Term(false, null, state.get(0));
        return new Guard(List.of(), List.of(new Alternative(path, List.of(term))));
    }

    /**
     * A guard that requires both the If header and such a condition. Each list is about one entry, so one about another entry can't
     * take the condition in. That needs {@code joint}; without it, only the check that has settled the condition counts there.
     *
     * @param settled from {@link #guard}
     * @param joint whether the cluster has {@link Guard#required}
     */
    public static Guard both(Guard stated, Guard settled, boolean joint) {
        if (settled.anyOf().isEmpty()) {
            return stated;
        }
        Alternative own = settled.anyOf().get(0);
        if (stated.anyOf().isEmpty() || settled.equals(guard(own.path(), NEVER))) {
            return settled.with(stated.tokens());
        }
        if (joint) {
            return new Guard(stated.tokens(), stated.anyOf(), own);
        }
        List<Alternative> lists = new ArrayList<>();
        for (Alternative list : stated.anyOf()) {
            List<Term> terms = new ArrayList<>(list.allOf());
            if (list.path().equals(own.path())) {
                terms.addAll(own.allOf());
            }
            lists.add(new Alternative(list.path(), terms));
        }
        return new Guard(stated.tokens(), lists);
    }
}
