package io.metroon.gateway.s3;

import com.fasterxml.jackson.databind.JsonNode;
import io.metroon.gateway.facade.Exchange;
import io.metroon.namespace.model.object.ObjectPolicy;
import io.metroon.namespace.model.object.ObjectPolicy.Test;
import io.netty.util.NetUtil;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** The conditions of a bucket policy as tests, and the facts about a request that these test. An address is the text of its bits, so a network is a prefix. */
final class PolicyConditions {
    private static final String ADDRESS = "aws:sourceip";
    private static final String SECURE = "aws:securetransport";
    private static final Map<String, String> HEADERS = Map.of("aws:referer", "referer", "aws:useragent", "user-agent");
    private static final Map<String, String> PARAMETERS =
            Map.of("s3:delimiter", "delimiter", "s3:max-keys", "max-keys");

    /** The {@link #bits} of {@code ::ffff:0:0/96}, where IPv6 has the addresses of IPv4. */
    private static final String MAPPED = '6' + "0".repeat(80) + "1".repeat(16);

    private PolicyConditions() {}

    static List<Test> parse(JsonNode condition) {
        BucketPolicy.requireWellFormed(condition.isMissingNode() || condition.isObject(), "a Condition is an object");
        List<Test> tests = new ArrayList<>();
        for (Map.Entry<String, JsonNode> operator : condition.properties()) {
            BucketPolicy.requireWellFormed(
                    !operator.getValue().properties().isEmpty(), operator.getKey() + " needs keys and values");
            for (Map.Entry<String, JsonNode> key : operator.getValue().properties()) {
                String fact = key.getKey().toLowerCase(Locale.ROOT);
                List<JsonNode> values = BucketPolicy.each(key.getValue());
                BucketPolicy.requireWellFormed(
                        !values.isEmpty() && values.stream().allMatch(JsonNode::isValueNode),
                        key.getKey() + " needs values");
                tests.add(new Test(
                        fact,
                        operator.getKey().contains("Not"),
                        values.stream()
                                .map(value -> glob(operator.getKey(), fact, value.asText()))
                                .toList()));
            }
        }
        return tests;
    }

    private static String glob(String operator, String fact, String value) {
        boolean isText = fact.equals(ObjectPolicy.PREFIX) || HEADERS.containsKey(fact) || PARAMETERS.containsKey(fact);
        if (isText && operator.matches("String(Not)?Like")) {
            return BucketPolicy.glob(value);
        } else if (isText && operator.matches("String(Not)?Equals")) {
            return BucketPolicy.glob(value).replace("*", "\\*").replace("?", "\\?");
        } else if (fact.equals(SECURE) && operator.equals("Bool")) {
            BucketPolicy.requireWellFormed(value.equals("true") || value.equals("false"), "a Bool is true or false");
            return value;
        }
        BucketPolicy.require(fact.equals(ADDRESS) && operator.matches("(Not)?IpAddress"), operator + " for " + fact);
        String[] network = value.split("/", 2);
        String bits = bits(network[0]);
        int length = network.length == 1
                ? bits.length() - 1
                : network[1].matches("\\d{1,3}") ? Integer.parseInt(network[1]) : -1;
        BucketPolicy.requireWellFormed(length >= 0 && length < bits.length(), value + " is no network");
        return unmapped(bits.substring(0, 1 + length)) + '*';
    }

    /** The version of an address, then its bits; empty for any other text. */
    private static String bits(String address) {
        byte[] bytes = NetUtil.createByteArrayFromIpAddressString(address);
        return bytes == null
                ? ""
                : (bytes.length == 4 ? '4' : '6')
                        + new BigInteger(1, bytes)
                                .setBit(8 * bytes.length)
                                .toString(2)
                                .substring(1);
    }

    private static String unmapped(String bits) {
        return bits.startsWith(MAPPED) ? '4' + bits.substring(MAPPED.length()) : bits;
    }

    static Map<String, String> facts(S3Request request, Exchange exchange) {
        String address = unmapped(bits(exchange.client()));
        Map<String, String> facts = new HashMap<>(Map.of(
                ADDRESS,
                exchange.sender().relayed() || address.isEmpty() ? ObjectPolicy.UNKNOWN : address,
                SECURE,
                Boolean.toString(exchange.sender().secure())));
        HEADERS.forEach((fact, name) ->
                facts.compute(fact, (same, none) -> request.headers().get(name)));
        PARAMETERS.forEach((fact, name) ->
                facts.compute(fact, (same, none) -> request.query().get(name)));
        return facts;
    }
}
