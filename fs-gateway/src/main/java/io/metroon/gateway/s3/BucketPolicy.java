package io.metroon.gateway.s3;

import com.fasterxml.jackson.databind.JsonNode;
import io.metroon.gateway.facade.StrictJsonObject;
import io.metroon.gateway.http.Buffers;
import io.metroon.gateway.http.ProblemException;
import io.metroon.namespace.model.Glob;
import io.metroon.namespace.model.object.ObjectKey;
import io.metroon.namespace.model.object.ObjectPolicy;
import io.metroon.namespace.model.object.ObjectPolicy.Statement;
import io.metroon.namespace.model.object.ObjectPolicy.Test;
import io.metroon.namespace.model.object.ObjectQuery.Publisher.Action;
import io.metroon.namespace.model.object.ObjectSetting;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/** Reads a bucket policy, which as in MinIO is about requests without a key. One that has anything that would not be followed is refused as a whole. */
record BucketPolicy(String bucket) {
    private static final String ARN = "arn:aws:s3:::";
    private static final Set<String> MEMBERS =
            Set.of("Sid", "Effect", "Principal", "Action", "NotAction", "Resource", "NotResource", "Condition");

    /** Actions on versions, locks and notifications. Allowing one that is no {@link Action} gives nothing. */
    private static final Pattern IDLE = Pattern.compile(
            "s3:((get|put|delete)objectversion.*|getobject(retention|legalhold)|listen(bucket)?notification|getbucketobjectlockconfiguration)");

    /** Actions that strangers never get. They can be denied beside others, and a wildcard doesn't include them. */
    private static final Pattern OF_USERS =
            Pattern.compile("s3:((create|delete|forcedelete|head)bucket|listallmybuckets|(get|put|delete)bucket"
                    + "(acl|policy|policystatus|tagging|cors|notification|versioning|website|objectlockconfiguration)"
                    + "|(get|put)(lifecycle|encryption|replication)configuration|(get|put)object(acl|attributes|retention|legalhold)"
                    + "|bypassgovernanceretention|restoreobject)");

    /** Null for a policy without statements. */
    ObjectSetting.@Nullable Value parse(byte[] document) {
        JsonNode all;
        try {
            StrictJsonObject policy =
                    StrictJsonObject.parse(Buffers.wrap(document), Set.of("Version", "Id", "ID", "Statement"));
            requireWellFormed(
                    Set.of("", "2008-10-17", "2012-10-17")
                            .contains(Objects.requireNonNullElse(policy.text("Version"), "")),
                    "the Version is 2012-10-17");
            all = policy.value("Statement");
        } catch (ProblemException malformed) {
            throw S3Error.MALFORMED_POLICY.because(malformed.problem().detail());
        }
        if (all == null) {
            throw S3Error.MALFORMED_POLICY.because("a policy needs a Statement");
        }
        List<Statement> statements = each(all).stream().map(this::statement).toList();
        return statements.isEmpty() ? null : ObjectSetting.Value.ofPolicy(document, statements);
    }

    private Statement statement(JsonNode written) {
        written.fieldNames().forEachRemaining(name -> require(MEMBERS.contains(name), name));
        String effect = written.path("Effect").asText();
        requireWellFormed(effect.equals("Allow") || effect.equals("Deny"), "the Effect is Allow or Deny");
        JsonNode principal = written.path("Principal");
        require(
                texts(principal.size() == 1 && principal.has("AWS") ? principal.path("AWS") : principal)
                        .equals(List.of("*")),
                "a Principal other than \"*\"");
        boolean allows = effect.equals("Allow");
        Test actions =
                test(written, "Action", ObjectPolicy.ACTION, name -> action(name, allows && written.has("Action")));
        require(
                allows
                        || Stream.of(Action.values())
                                .anyMatch(action -> actions.holds(Map.of(ObjectPolicy.ACTION, action.word()))),
                "a Deny of nothing but actions of users, whom no policy binds,");
        Test resources = test(written, "Resource", ObjectPolicy.RESOURCE, this::resource);
        List<Action> named = named(actions);
        requireWellFormed(
                named.isEmpty()
                        || resources.negated()
                        || named.stream()
                                .anyMatch(action -> action.isOnObject()
                                        ? resources.globs().stream().anyMatch(glob -> !glob.isEmpty())
                                        : resources.holds(Map.of(ObjectPolicy.RESOURCE, ""))),
                "no Action applies to a Resource of its statement: objects are " + ARN + bucket + "/*");
        List<Test> tests = new ArrayList<>(List.of(actions, resources));
        tests.addAll(PolicyConditions.parse(written.path("Condition")));
        return new Statement(allows, tests);
    }

    /** Without those on single versions, which a policy may name at any level and beside any resource. */
    private static List<Action> named(Test actions) {
        return Stream.of(Action.values())
                .filter(action -> !(action.isOnVersions() && action.isOnObject()))
                .filter(action -> actions.holds(Map.of(ObjectPolicy.ACTION, action.word())))
                .toList();
    }

    private static Test test(JsonNode statement, String member, String fact, UnaryOperator<String> glob) {
        boolean negated = statement.has("Not" + member);
        requireWellFormed(negated != statement.has(member), "a statement has either " + member + " or Not" + member);
        return new Test(
                fact,
                negated,
                texts(statement.path(negated ? "Not" + member : member)).stream()
                        .map(glob)
                        .toList());
    }

    private static String action(String name, boolean granted) {
        String word = name.toLowerCase(Locale.ROOT);
        boolean known = word.matches("\\*|s3:[a-z]*[*?][a-z*?]*")
                || IDLE.matcher(word).matches()
                || Stream.of(Action.values()).map(Action::word).anyMatch(word::equals);
        requireWellFormed(known || OF_USERS.matcher(word).matches(), name + " is no action");
        require(known || !granted, "allowing " + name + " without a key");
        return word;
    }

    /** A glob for what follows the name of the bucket. */
    private String resource(String arn) {
        String[] parts = arn.substring(arn.startsWith(ARN) ? ARN.length() : 0).split("/", 2);
        requireWellFormed(
                arn.startsWith(ARN) && Glob.of(ObjectPolicy.glob(parts[0])).matches(ObjectKey.bytes(bucket)),
                "each Resource is " + ARN + bucket + ", or begins with that and a slash");
        return (parts[0].endsWith("*") ? "*" : "") + (parts.length > 1 ? '/' + glob(parts[1]) : "");
    }

    static String glob(String pattern) {
        require(!pattern.contains("${"), "a variable");
        return ObjectPolicy.glob(pattern);
    }

    /** The same policy as the prefixes that nodes of level 13 know; empty if those can't say it. */
    static Optional<ObjectSetting.Value> asPrefixes(ObjectSetting.Value policy) {
        List<String> readable = new ArrayList<>();
        List<String> listable = new ArrayList<>();
        for (Statement statement : policy.statements()) {
            List<Test> tests = statement.tests();
            List<Action> actions = named(tests.get(0));
            boolean conditional = tests.size() > 2;
            if (!statement.allows()
                    || !EnumSet.of(Action.READ, Action.LIST, Action.LOCATE).containsAll(actions)
                    || tests.stream()
                            .anyMatch(test -> test.negated()
                                    || !test.globs().stream().allMatch(glob -> glob.matches("[^*?\\\\]*+\\**+")))
                    || (conditional
                            && !(tests.size() == 3
                                    && tests.get(2).fact().equals(ObjectPolicy.PREFIX)
                                    && actions.equals(List.of(Action.LIST))))) {
                return Optional.empty();
            }
            if (actions.contains(Action.READ)) {
                tests.get(1).globs().stream()
                        .filter(glob -> !glob.isEmpty())
                        .forEach(glob -> readable.add(prefix(glob.replaceFirst("^/", ""))));
            }
            if (actions.contains(Action.LIST) && tests.get(1).holds(Map.of(ObjectPolicy.RESOURCE, ""))) {
                (conditional ? tests.get(2).globs() : List.of("*")).forEach(glob -> listable.add(prefix(glob)));
            }
        }
        return Optional.of(new ObjectSetting.Value(policy.document(), readable, listable));
    }

    private static String prefix(String glob) {
        return S3Request.bytesOf(glob.replaceFirst("\\*+$", "*"));
    }

    static List<JsonNode> each(JsonNode oneOrMany) {
        return oneOrMany.isArray()
                ? StreamSupport.stream(oneOrMany.spliterator(), false).toList()
                : List.of(oneOrMany);
    }

    private static List<String> texts(JsonNode oneOrMany) {
        List<JsonNode> all = each(oneOrMany);
        requireWellFormed(
                !all.isEmpty() && all.stream().allMatch(JsonNode::isTextual),
                "a statement has Effect, Principal, Action and Resource, as texts");
        return all.stream().map(JsonNode::asText).toList();
    }

    static void requireWellFormed(boolean right, String rule) {
        if (!right) {
            throw S3Error.MALFORMED_POLICY.because(rule);
        }
    }

    static void require(boolean supported, String what) {
        if (!supported) {
            throw S3Error.NOT_IMPLEMENTED.because("in a policy, " + what + " is not supported");
        }
    }
}
