package io.metroon.gateway.s3;

import com.fasterxml.jackson.databind.JsonNode;
import io.metroon.gateway.facade.StrictJsonObject;
import io.metroon.gateway.http.Buffers;
import io.metroon.gateway.http.ProblemException;
import io.metroon.namespace.model.object.ObjectSetting;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/** Reads a bucket policy that lets anybody read or list, as {@code mc anonymous set download} writes it. Any other is refused as a whole. */
final class BucketPolicy {
    private final String arn;
    private final Set<String> readable = new TreeSet<>();
    private final Set<String> listable = new TreeSet<>();

    private BucketPolicy(String bucket) {
        arn = "arn:aws:s3:::" + bucket;
    }

    /** Null for a policy without statements. */
    static ObjectSetting.@Nullable Value parse(byte[] document, String bucket) {
        JsonNode statements;
        try {
            statements = StrictJsonObject.parse(Buffers.wrap(document), Set.of("Version", "Id", "ID", "Statement"))
                    .value("Statement");
        } catch (ProblemException malformed) {
            throw S3Error.MALFORMED_POLICY.because(malformed.problem().detail());
        }
        if (statements == null) {
            throw S3Error.MALFORMED_POLICY.because("a policy needs a Statement");
        }
        BucketPolicy policy = new BucketPolicy(bucket);
        each(statements).forEach(policy::add);
        return statements.isEmpty()
                ? null
                : new ObjectSetting.Value(document, List.copyOf(policy.readable), List.copyOf(policy.listable));
    }

    private void add(JsonNode statement) {
        statement
                .fieldNames()
                .forEachRemaining(name -> require(
                        Set.of("Sid", "Effect", "Principal", "Action", "Resource", "Condition")
                                .contains(name),
                        name));
        require(texts(statement.path("Effect")).equals(List.of("Allow")), "this Effect");
        JsonNode principal = statement.path("Principal");
        require(
                texts(principal.size() == 1 && principal.has("AWS") ? principal.path("AWS") : principal)
                        .equals(List.of("*")),
                "this Principal");
        List<String> resources = texts(statement.path("Resource"));
        if (!resources.stream().allMatch(resource -> resource.equals(arn) || resource.startsWith(arn + '/'))) {
            throw S3Error.MALFORMED_POLICY.because("each Resource is " + arn + ", or begins with that and a slash");
        }
        List<String> keys = resources.stream()
                .filter(resource -> !resource.equals(arn))
                .map(resource -> pattern(resource.substring(arn.length() + 1)))
                .toList();
        boolean applies = false;
        for (String action : texts(statement.path("Action"))) {
            applies |= allow(action, resources.contains(arn), keys, statement.path("Condition"));
        }
        if (!applies) {
            throw S3Error.MALFORMED_POLICY.because(
                    "no Action applies to a Resource of its statement: objects are " + arn + "/*");
        }
    }

    private boolean allow(String action, boolean onBucket, List<String> keys, JsonNode condition) {
        String name = action.toLowerCase(Locale.ROOT);
        if (name.equals("s3:listbucket")) {
            List<String> prefixes = prefixes(condition);
            listable.addAll(onBucket ? prefixes : List.of());
            return onBucket;
        }
        require(isAbsent(condition), "a Condition for " + action);
        // GetObjectVersion gives nothing here, since there are no versions.
        require(
                Set.of("s3:getobject", "s3:getobjectversion", "s3:getbucketlocation")
                        .contains(name),
                action);
        readable.addAll(name.equals("s3:getobject") ? keys : List.of());
        return name.equals("s3:getbucketlocation") ? onBucket : !keys.isEmpty();
    }

    private static boolean isAbsent(JsonNode condition) {
        return condition.isMissingNode() || (condition.isObject() && condition.isEmpty());
    }

    private static List<String> prefixes(JsonNode condition) {
        if (isAbsent(condition)) {
            return List.of("*");
        }
        boolean like = condition.has("StringLike");
        JsonNode test = condition.path(like ? "StringLike" : "StringEquals");
        require(condition.size() == 1 && test.size() == 1 && test.has("s3:prefix"), "this Condition");
        List<String> prefixes = texts(test.path("s3:prefix")).stream()
                .map(BucketPolicy::pattern)
                .toList();
        require(like || prefixes.stream().noneMatch(prefix -> prefix.endsWith("*")), "a * in StringEquals");
        return prefixes;
    }

    private static String pattern(String text) {
        require(text.matches("[^*?]*+\\**+") && !text.contains("${"), "a variable, or a wildcard before the end");
        return text.endsWith("*") ? text.substring(0, text.indexOf('*') + 1) : text;
    }

    private static List<JsonNode> each(JsonNode oneOrMany) {
        return oneOrMany.isArray()
                ? StreamSupport.stream(oneOrMany.spliterator(), false).toList()
                : List.of(oneOrMany);
    }

    private static List<String> texts(JsonNode oneOrMany) {
        if (!each(oneOrMany).stream().allMatch(JsonNode::isTextual)) {
            throw S3Error.MALFORMED_POLICY.because("a statement has Effect, Principal, Action and Resource, as texts");
        }
        return each(oneOrMany).stream()
                .map(text -> S3Request.bytesOf(text.asText()))
                .toList();
    }

    private static void require(boolean supported, String what) {
        if (!supported) {
            throw S3Error.NOT_IMPLEMENTED.because(
                    "a policy can only allow s3:GetObject, s3:ListBucket and s3:GetBucketLocation to \"*\": " + what
                            + " is not supported");
        }
    }
}
