package io.metroon.gateway.webdav;

import io.metroon.gateway.http.HttpErrors;
import io.metroon.gateway.http.PathDecoder.Target;
import io.metroon.gateway.http.Preconditions;
import io.metroon.namespace.Condition;
import io.metroon.namespace.Guard;
import io.metroon.namespace.Guard.Alternative;
import io.metroon.namespace.Guard.Term;
import io.metroon.namespace.model.FilePath;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The If header (RFC 4918, 10.4):
 *
 * <pre>
 * If        = 1*list | 1*( "&lt;" reference "&gt;" 1*list )
 * list      = "(" 1*( [ "Not" ] ( "&lt;" token "&gt;" | "[" entity-tag "]" ) ) ")"
 * </pre>
 *
 * All its tokens count as submitted, even those in lists that are false.
 */
final class IfHeader {
    private static final int TERMS_MAX = 200;

    private final String text;
    private final FilePath requested;
    private final Predicate<URI> ours;
    private final List<String> tokens = new ArrayList<>();
    private final List<Alternative> lists = new ArrayList<>();
    private int at;
    private int terms;

    private IfHeader(String text, FilePath requested, Predicate<URI> ours) {
        this.text = text;
        this.requested = requested;
        this.ours = ours;
    }

    /**
     * Parses the header.
     *
     * @param text its value; absent for none
     * @param requested the entry that untagged lists are about
     * @param ours tells which URLs name this gateway
     */
    static Guard parse(@Nullable String text, FilePath requested, Predicate<URI> ours) {
        return text == null ? Guard.NONE : new IfHeader(text, requested, ours).parse();
    }

    private Guard parse() {
        boolean tagged = next() == '<';
        while (next() != 0) {
            if (tagged) {
                Optional<FilePath> path =
                        Hrefs.target(bracketed('<', '>'), ours).map(Target::path);
                do {
                    list(path);
                } while (next() == '(');
            } else {
                list(Optional.of(requested));
            }
        }
        if (lists.isEmpty()) {
            throw malformed();
        }
        return new Guard(tokens, lists);
    }

    private void list(Optional<FilePath> path) {
        expect('(');
        List<Term> all = new ArrayList<>();
        while (next() != ')') {
            all.add(term());
        }
        expect(')');
        if (all.isEmpty()) {
            throw malformed();
        }
        if (path.isEmpty()) {
            all.add(new Term(false, null, Preconditions.UNMATCHABLE));
        }
        lists.add(new Alternative(path.orElse(requested), all));
    }

    private Term term() {
        if (++terms > TERMS_MAX) {
            throw HttpErrors.tooMany("conditions in If", TERMS_MAX);
        }
        boolean negated = text.regionMatches(true, at, "Not", 0, 3);
        at += negated ? 3 : 0;
        if (next() == '[') {
            return new Term(negated, null, tag(bracketed('[', ']')));
        }
        String token = bracketed('<', '>');
        tokens.add(token);
        return new Term(negated, token, null);
    }

    /** Weak tags, and tags that Metroon can't have made, never match. */
    private static Condition.Tag tag(String entityTag) {
        Condition condition = Preconditions.of(entityTag, null, true);
        List<Condition.Tag> tags = condition.ifMatch();
        return tags == null || tags.size() != 1 || tags.contains(Condition.Tag.ANY)
                ? Preconditions.UNMATCHABLE
                : tags.get(0);
    }

    private String bracketed(char open, char close) {
        expect(open);
        int end = text.indexOf(close, at);
        if (end <= at) {
            throw malformed();
        }
        String inside = text.substring(at, end);
        at = end + 1;
        return inside;
    }

    private void expect(char wanted) {
        if (next() != wanted) {
            throw malformed();
        }
        at++;
    }

    /** The next character that isn't white space; 0 at the end. */
    private char next() {
        while (at < text.length() && (text.charAt(at) == ' ' || text.charAt(at) == '\t')) {
            at++;
        }
        return at < text.length() ? text.charAt(at) : 0;
    }

    private RuntimeException malformed() {
        return HttpErrors.invalid("If is malformed at character " + (at + 1));
    }
}
