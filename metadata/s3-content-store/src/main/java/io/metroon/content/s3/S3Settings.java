package io.metroon.content.s3;

import io.metroon.content.ContentStoreProvider;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The bucket and how to reach it, from {@code content.settings} of {@code node.yaml} or from a URL. Contains no secrets.
 *
 * @param source what stands before the name of a setting in messages
 * @param endpoint URL of the store; null for AWS
 * @param bucket name of an existing bucket
 * @param region for which requests are signed
 * @param prefix of every key, empty or ending in a slash
 * @param pathStyle whether URLs have the bucket in the path instead of the host name
 * @param credentialsFile in the format of AWS's shared credentials file; null for the environment
 * @param role where the credentials of a role come from, one of {@link #ROLES}; null for none
 * @param connections the most requests for chunks at a time, half of them uploads
 * @param cluster id of the cluster that owns the chunks
 */
record S3Settings(
        String source,
        @Nullable URI endpoint,
        String bucket,
        String region,
        String prefix,
        boolean pathStyle,
        @Nullable String credentialsFile,
        @Nullable String role,
        int connections,
        String cluster) {
    private static final Set<String> NAMES = Set.of(
            "endpoint",
            "bucket",
            "region",
            "prefix",
            "pathStyle",
            "credentialsFile",
            "role",
            "connections",
            ContentStoreProvider.CLUSTER);
    private static final List<String> ROLES = List.of("web-identity", "container", "instance");
    private static final int CONNECTIONS = 32;
    private static final Pattern BUCKET = Pattern.compile("[a-z0-9][a-z0-9.-]{1,61}[a-z0-9]");
    private static final Pattern PREFIX =
            Pattern.compile("[A-Za-z0-9_-][A-Za-z0-9._-]*(/[A-Za-z0-9_-][A-Za-z0-9._-]*)*/?");
    private static final String REGION_OF_OTHERS = "us-east-1";

    /**
     * Reads and checks the settings.
     *
     * @throws IllegalArgumentException with the name of the invalid setting and what to do
     */
    static S3Settings of(String source, Map<String, String> settings) {
        try {
            return read(source, settings);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(source + e.getMessage(), e);
        }
    }

    private static S3Settings read(String source, Map<String, String> settings) {
        requireKnown(settings.keySet());
        URI endpoint = endpoint(settings.get("endpoint"));
        return new S3Settings(
                source,
                endpoint,
                bucket(settings.get("bucket")),
                region(settings.get("region"), endpoint),
                prefix(settings.getOrDefault("prefix", "")),
                pathStyle(settings.get("pathStyle"), endpoint),
                settings.get("credentialsFile"),
                role(settings),
                connections(settings.get("connections")),
                settings.getOrDefault(ContentStoreProvider.CLUSTER, ""));
    }

    /** The settings in {@code s3://BUCKET/PREFIX?NAME=VALUE&...}. */
    static S3Settings at(URI location, String cluster) {
        Map<String, String> settings = new TreeMap<>();
        if (location.getRawQuery() != null) {
            for (String parameter : location.getRawQuery().split("&", -1)) {
                String[] pair = parameter.split("=", 2);
                settings.put(pair[0], pair.length == 1 ? "" : URLDecoder.decode(pair[1], StandardCharsets.UTF_8));
            }
        }
        settings.put("bucket", Objects.requireNonNullElse(location.getAuthority(), ""));
        settings.put(
                "prefix", Objects.requireNonNullElse(location.getPath(), "").replaceFirst("^/", ""));
        settings.put(ContentStoreProvider.CLUSTER, cluster);
        return of("the location's ", settings);
    }

    /** The URL that {@link #at} reads. */
    String location() {
        return "s3://" + bucket + '/' + prefix.replaceFirst("/$", "") + '?'
                + parameter("region", region).substring(1) + parameter("endpoint", endpoint)
                + parameter("pathStyle", pathStyle == (endpoint != null) ? null : pathStyle)
                + parameter(
                        "credentialsFile",
                        credentialsFile == null
                                ? null
                                : Path.of(credentialsFile).toAbsolutePath())
                + parameter("role", role) + parameter("connections", connections == CONNECTIONS ? null : connections);
    }

    private static String parameter(String name, @Nullable Object value) {
        return value == null
                ? ""
                : '&'
                        + name
                        + '='
                        + URLEncoder.encode(value.toString(), StandardCharsets.UTF_8)
                                .replace("%2F", "/")
                                .replace("%3A", ":");
    }

    private static @Nullable String role(Map<String, String> settings) {
        String role = settings.get("role");
        if (role != null && (!ROLES.contains(role) || settings.containsKey("credentialsFile"))) {
            throw wrong("role", "must be one of " + String.join(", ", ROLES) + ", and excludes credentialsFile");
        }
        return role;
    }

    private static int connections(@Nullable String given) {
        if (given != null && !given.matches("[2-9]|[1-9][0-9]{1,2}")) {
            throw wrong("connections", "must be 2 to 999");
        }
        return given == null ? CONNECTIONS : Integer.parseInt(given);
    }

    private static void requireKnown(Set<String> given) {
        Set<String> unknown = new TreeSet<>(given);
        unknown.removeAll(NAMES);
        if (!unknown.isEmpty()) {
            Set<String> known = new TreeSet<>(NAMES);
            known.remove(ContentStoreProvider.CLUSTER);
            throw wrong(
                    unknown.iterator().next(),
                    "is not a setting of the s3 store; the settings are " + String.join(", ", known));
        }
    }

    private static @Nullable URI endpoint(@Nullable String given) {
        if (given == null) {
            return null;
        }
        URI endpoint = uri(given);
        if (endpoint.getRawUserInfo() != null) {
            // Don't repeat the value: it may contain a secret.
            throw wrong("endpoint", "must not contain credentials; put them in a file that credentialsFile names");
        }
        boolean http = "http".equals(endpoint.getScheme()) || "https".equals(endpoint.getScheme());
        boolean bare = endpoint.getRawQuery() == null
                && endpoint.getRawPath().replace("/", "").isEmpty();
        if (!http || endpoint.getHost() == null || !bare) {
            throw wrong("endpoint", "must be a URL such as https://s3.example.org:9000, without a path");
        }
        return endpoint;
    }

    private static URI uri(String given) {
        try {
            URI uri = new URI(given);
            return uri.getRawPath() == null ? new URI("opaque", "", "/", null) : uri;
        } catch (URISyntaxException e) {
            throw wrong("endpoint", "must be a URL such as https://s3.example.org:9000, without a path");
        }
    }

    private static String bucket(@Nullable String given) {
        if (given == null || !BUCKET.matcher(given).matches()) {
            throw wrong("bucket", "must name an existing bucket: 3 to 63 lower-case letters, digits, dots and hyphens");
        }
        return given;
    }

    private static String region(@Nullable String given, @Nullable URI endpoint) {
        if (given != null && !given.isBlank()) {
            return given;
        }
        if (endpoint == null) {
            throw wrong("region", "is missing: set the region of the bucket, or an endpoint if it isn't on AWS");
        }
        return REGION_OF_OTHERS;
    }

    private static String prefix(String given) {
        if (given.isEmpty()) {
            return given;
        }
        if (!PREFIX.matcher(given).matches()) {
            throw wrong(
                    "prefix",
                    "must consist of letters, digits, dots, hyphens and underscores, separated by single slashes");
        }
        return given.endsWith("/") ? given : given + '/';
    }

    private static boolean pathStyle(@Nullable String given, @Nullable URI endpoint) {
        if (given == null) {
            return endpoint != null;
        }
        if (!given.equals("true") && !given.equals("false")) {
            throw wrong("pathStyle", "must be true or false");
        }
        return given.equals("true");
    }

    private static IllegalArgumentException wrong(String name, String what) {
        return new IllegalArgumentException(name + ' ' + what);
    }

    /** Bucket and endpoint, for messages. */
    String place() {
        return "bucket " + bucket + " at " + (endpoint == null ? "AWS, region " + region : endpoint);
    }
}
