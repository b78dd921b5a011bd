package io.metroon.gateway.s3;

import com.fasterxml.jackson.databind.JsonNode;
import io.metroon.gateway.facade.StrictJsonObject;
import io.metroon.gateway.http.Buffers;
import io.metroon.gateway.http.ProblemException;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.Base64;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;

/** Enforces the signed policy of a form. Each field needs a condition, or the holder of a form could add an ACL or choose the key. */
final class FormPolicy {
    private static final Set<String> EXEMPT = Set.of("policy", "signature", "awsaccesskeyid", "x-amz-signature");

    private final Map<String, String> fields;
    private final FormStream file;
    private final Set<String> covered = new HashSet<>(EXEMPT);

    /** The fields include {@code bucket}. */
    FormPolicy(Map<String, String> fields, FormStream file) {
        this.fields = fields;
        this.file = file;
    }

    /** Checks the fields, and limits the size of the file. */
    void enforce(Instant now) {
        JsonNode conditions;
        Instant expiration;
        try {
            StrictJsonObject policy = StrictJsonObject.parse(
                    Buffers.wrap(Base64.getMimeDecoder().decode(fields.getOrDefault("policy", ""))),
                    Set.of("expiration", "conditions"));
            conditions = policy.value("conditions");
            expiration = Instant.parse(Objects.requireNonNullElse(policy.text("expiration"), ""));
        } catch (ProblemException | IllegalArgumentException | DateTimeException e) {
            throw S3Error.INVALID_POLICY_DOCUMENT.because(
                    "a policy is JSON in base64, with an expiration and conditions: " + e.getMessage());
        }
        if (conditions == null || !conditions.isArray()) {
            throw S3Error.INVALID_POLICY_DOCUMENT.because("a policy needs a list of conditions");
        }
        if (now.isAfter(expiration)) {
            throw S3Error.ACCESS_DENIED.because("the policy has expired");
        }
        conditions.forEach(this::enforce);
        for (String name : fields.keySet()) {
            if (!covered.contains(name) && !name.startsWith("x-ignore-")) {
                throw S3Error.ACCESS_DENIED.because("the policy has no condition for the field " + name);
            }
        }
    }

    private void enforce(JsonNode condition) {
        String operator = condition.size() == 3 ? condition.path(0).asText().toLowerCase(Locale.ROOT) : "";
        String subject = condition.path(1).asText();
        if (condition.isObject() && !condition.isEmpty()) {
            condition.properties().forEach(field -> require(field.getKey(), field.getValue(), true));
        } else if (operator.equals("content-length-range")) {
            file.limit(
                    S3Request.number(operator, subject),
                    S3Request.number(operator, condition.path(2).asText()));
        } else if ((operator.equals("eq") || operator.equals("starts-with")) && subject.startsWith("$")) {
            require(subject.substring(1), condition.path(2), operator.equals("eq"));
        } else {
            throw S3Error.INVALID_POLICY_DOCUMENT.because("unknown condition " + condition);
        }
    }

    private void require(String field, JsonNode text, boolean whole) {
        if (!text.isValueNode()) {
            throw S3Error.INVALID_POLICY_DOCUMENT.because("the condition for " + field + " needs a text");
        }
        String name = field.toLowerCase(Locale.ROOT);
        String value = fields.getOrDefault(name, "");
        String expected = S3Request.bytesOf(text.asText());
        // A browser follows the last type of a list.
        List<String> values = name.equals("content-type")
                ? Stream.of(value.split(",", -1)).map(String::strip).toList()
                : List.of(value);
        if (whole
                ? !value.equals(expected.replace(
                        FormUpload.FILENAME, name.equals("key") ? file.filename() : FormUpload.FILENAME))
                : !values.stream().allMatch(one -> one.startsWith(expected))) {
            throw S3Error.ACCESS_DENIED.because(
                    "by the policy, the field " + name + (whole ? " must be " : " must begin with ") + text);
        }
        covered.add(name);
    }
}
