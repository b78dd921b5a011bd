package io.metroon.client;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The users and tokens of a cluster. Superusers see and change all of them, other users themselves. The methods wait for the
 * result and throw a {@link MetroonException} if they fail. A change is not repeated when its outcome is unknown: the lists
 * show whether it took effect.
 */
public final class Accounts {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final String USERS = "/v1/users";
    private static final String TOKENS = "/v1/tokens";
    private static final String S3_KEYS = "/v1/s3/keys";

    private final ClientOperations operations;

    /**
     * A user.
     *
     * @param groups the first one is that of the user's new entries
     * @param actsFor as in {@link #setActsFor}
     */
    public record User(String name, List<String> groups, List<String> actsFor) {
        /** A user who acts for nobody else. */
        public User(String name, List<String> groups) {
            this(name, groups, List.of());
        }
    }

    /**
     * A token, without its secret.
     *
     * @param user whose rights it gives
     * @param path directory to which it is limited
     * @param readOnly whether it can't change anything
     * @param label what it is for
     * @param left how long it can still be used; empty for no end
     */
    public record Token(
            long id, String user, MetroonPath path, boolean readOnly, String label, Optional<Duration> left) {}

    /**
     * What a new token can do.
     *
     * @param path directory or file to which it is limited; {@code /} for everything
     * @param readOnly whether it can't change anything
     * @param life how long it can be used; empty for no end
     * @param label what it is for
     */
    public record TokenRequest(MetroonPath path, boolean readOnly, Optional<Duration> life, String label) {}

    /**
     * A new token.
     *
     * @param secret its text, for {@link MetroonClient.Builder#token}. It is not stored anywhere else
     */
    public record NewToken(long id, String secret) {
        @Override
        public String toString() {
            return "token " + id;
        }
    }

    /**
     * Who sends the calls of this client.
     *
     * @param user empty in a cluster without users
     * @param superuser whether permissions don't apply; always in a cluster without users
     */
    public record Caller(Optional<User> user, boolean superuser) {}

    /**
     * A bucket or an object that its owner has made public.
     *
     * @param key {@code BUCKET/KEY}, or {@code BUCKET/} for a bucket with a policy or a public ACL
     * @param allowed false while the operator forbids public reads
     */
    public record S3Public(Octets key, String owner, boolean allowed) {}

    /**
     * A new key for S3.
     *
     * @param token the id of the token that it is; empty in a cluster without users
     * @param endpoint the URL for S3 of the node that made it
     */
    public record S3Key(Optional<Long> token, String accessKeyId, String secretAccessKey, String endpoint) {
        @Override
        public String toString() {
            return "key " + accessKeyId;
        }
    }

    Accounts(ClientOperations operations) {
        this.operations = operations;
    }

    /** Who this client is to the cluster. */
    public Caller caller() {
        JsonNode json = operations.document("/v1/me");
        return new Caller(
                json.has("name") ? Optional.of(user(json)) : Optional.empty(),
                json.path("superuser").asBoolean());
    }

    /** How long the token of this client can still be used. Empty without an end, without a token, and from nodes of releases up to feature level 11. */
    public Optional<Duration> timeLeft() {
        return left(operations.document("/v1/me"));
    }

    private static Optional<Duration> left(JsonNode token) {
        JsonNode seconds = token.path("secondsLeft");
        return seconds.isNumber() ? Optional.of(Duration.ofSeconds(seconds.asLong())) : Optional.empty();
    }

    private static User user(JsonNode json) {
        List<String> groups = new ArrayList<>();
        json.path("groups").forEach(group -> groups.add(group.asText()));
        List<String> actsFor = new ArrayList<>();
        json.path("actsFor").forEach(rule -> actsFor.add(rule.asText()));
        return new User(json.path("name").asText(), groups, actsFor);
    }

    /** The users by name. */
    public List<User> users() {
        List<User> users = new ArrayList<>();
        for (JsonNode user : listed(USERS, "users")) {
            users.add(user(user));
        }
        return users;
    }

    private List<JsonNode> listed(String target, String member) {
        List<JsonNode> items = new ArrayList<>();
        operations.pages(target).forEach(page -> page.path(member).forEach(items::add));
        return items;
    }

    /**
     * Creates a user. The first one must be {@code root}; from then on every request needs a user. Refused with
     * {@code EEXIST} for an existing one.
     *
     * @param groups none for a group with the user's name
     * @param password null for none: the user logs in by a token, a certificate or an identity provider
     */
    public void addUser(String name, List<String> groups, @Nullable String password) {
        ObjectNode body = JSON.createObjectNode().put("name", name).put("password", password);
        groups.forEach(body.putArray("groups")::add);
        JsonNode unused = operations.json("POST", USERS, bytes(body));
    }

    /**
     * Changes a user.
     *
     * @param groups null to keep them
     * @param password null to keep it
     */
    public void changeUser(String name, @Nullable List<String> groups, @Nullable String password) {
        changeUser(name, groups, password, null);
    }

    /** The same, and {@link #setActsFor} in the same step unless {@code actsFor} is null. */
    public void changeUser(
            String name, @Nullable List<String> groups, @Nullable String password, @Nullable List<String> actsFor) {
        ObjectNode body = JSON.createObjectNode();
        patchUser(name, password == null ? body : body.put("password", password), groups, actsFor);
    }

    private void patchUser(
            String name, ObjectNode body, @Nullable List<String> groups, @Nullable List<String> actsFor) {
        if (groups != null) {
            groups.forEach(body.putArray("groups")::add);
        }
        if (actsFor != null) {
            actsFor.forEach(body.putArray("actsFor")::add);
        }
        JsonNode unused = operations.json("PATCH", user(name), bytes(body));
    }

    /** Removes the password of a user, who then logs in by a token, a certificate or an identity provider. */
    public void removePassword(String name) {
        removePassword(name, null, null);
    }

    /** The same, and the other changes of {@link #changeUser(String, List, String, List)} in the same step. */
    public void removePassword(String name, @Nullable List<String> groups, @Nullable List<String> actsFor) {
        patchUser(name, JSON.createObjectNode().putNull("password"), groups, actsFor);
    }

    /**
     * Sets for whom a user may be a proxy. Needs feature level 12.
     *
     * @param rules each is a name, {@code @GROUP}, or {@code *} for all but root
     */
    public void setActsFor(String name, List<String> rules) {
        changeUser(name, null, null, rules);
    }

    /** Removes a user with all tokens. The user's files keep their owner. */
    public void removeUser(String name) {
        JsonNode unused = operations.json("DELETE", user(name), HttpCall.NO_BODY);
    }

    private static String user(String name) {
        return USERS + '/' + Octets.of(name).encoded();
    }

    /** The tokens that can still be used, oldest first. */
    public List<Token> tokens() {
        List<Token> tokens = new ArrayList<>();
        for (JsonNode token : listed(TOKENS, "tokens")) {
            tokens.add(token(token));
        }
        return tokens;
    }

    /** One of the {@link #tokens}, with one request however many there are. Nodes of releases up to feature level 11 refuse it. */
    public Optional<Token> token(long id) {
        JsonNode page = operations.json("GET", TOKENS + (id > 1 ? "?cursor=" + (id - 1) : ""), HttpCall.NO_BODY);
        return Optional.ofNullable(page.path("tokens").get(0))
                .map(Accounts::token)
                .filter(first -> first.id() == id);
    }

    private static Token token(JsonNode json) {
        return new Token(
                json.path("id").asLong(),
                json.path("user").asText(),
                StatJson.path(json, "path"),
                json.path("readOnly").asBoolean(),
                json.path("label").asText(),
                left(json));
    }

    /** Creates a token for the user of this client. */
    public NewToken createToken(TokenRequest request) {
        return createToken(request, JSON.createObjectNode());
    }

    /** Creates a token for a path that others can change: a symlink anywhere in it is {@code ELOOP}. Below feature level 14 it is followed. */
    public NewToken createTokenWithoutSymlinks(TokenRequest request) {
        try {
            return createToken(request, JSON.createObjectNode().put("follow", false));
        } catch (RefusedException refused) {
            if (refused.is(ErrorCode.EINVAL)) {
                return createToken(request);
            }
            throw refused;
        }
    }

    /** Creates a token for the tasks of a job. It needs an end, can't act for further users, and doesn't count towards the 1,000 of a user. Below feature level 12 it is an ordinary one. */
    public NewToken createJobToken(TokenRequest request) {
        try {
            return createToken(request, JSON.createObjectNode().put("job", true));
        } catch (RefusedException refused) {
            if (refused.is(ErrorCode.EINVAL) && request.life().isPresent()) {
                return createToken(request); // a node of an earlier release doesn't know the member
            }
            throw refused;
        }
    }

    private NewToken createToken(TokenRequest request, ObjectNode body) {
        JsonNode made = create(TOKENS, request, body);
        return new NewToken(made.path("id").asLong(), made.path("token").asText());
    }

    /** Creates a key for S3's clients. In a cluster without users it can have no limits, and ends with the first user. */
    public S3Key createS3Key(TokenRequest request) {
        return s3Key(create(S3_KEYS, request, JSON.createObjectNode()));
    }

    /** Creates a key of a user. For superusers. */
    public S3Key createS3Key(TokenRequest request, String user) {
        return s3Key(create(S3_KEYS, request, JSON.createObjectNode().put("user", user)));
    }

    /** Creates a key of a user with a chosen id and secret, so that a program keeps those that it has. For superusers. */
    public S3Key createS3Key(TokenRequest request, String user, String accessKeyId, String secretAccessKey) {
        return s3Key(create(
                S3_KEYS,
                request,
                JSON.createObjectNode()
                        .put("user", user)
                        .put("accessKeyId", accessKeyId)
                        .put("secretAccessKey", secretAccessKey)));
    }

    private static S3Key s3Key(JsonNode made) {
        return new S3Key(
                Optional.ofNullable(made.get("id")).map(JsonNode::asLong),
                made.path("accessKeyId").asText(),
                made.path("secretAccessKey").asText(),
                made.path("endpoint").asText());
    }

    /** Ends a key for S3. */
    public void revokeS3Key(String accessKeyId) {
        JsonNode unused = operations.json(
                "DELETE", S3_KEYS + '/' + URLEncoder.encode(accessKeyId, StandardCharsets.UTF_8), HttpCall.NO_BODY);
    }

    /** Passes all that is public through S3 to a consumer. For superusers; it walks all buckets. */
    public void forEachS3Public(Consumer<S3Public> consumer) {
        operations
                .pages("/v1/s3/public")
                .forEach(page -> page.path("entries")
                        .forEach(entry -> consumer.accept(new S3Public(
                                StatJson.bytes(entry, "key"),
                                entry.path("owner").asText(),
                                page.path("allowed").asBoolean()))));
    }

    /** Why strangers can't read {@code BUCKET/KEY} or list {@code BUCKET}; empty if they can. For superusers. */
    public Optional<String> whyNotS3Public(String key) {
        JsonNode answer =
                operations.json("GET", "/v1/s3/public?key=" + Octets.of(key).encoded(), HttpCall.NO_BODY);
        return answer.path("allowed").asBoolean()
                ? Optional.ofNullable(answer.get("reason")).map(JsonNode::asText)
                : Optional.of("s3.publicReads forbids it");
    }

    private JsonNode create(String target, TokenRequest request, ObjectNode body) {
        body.put("readOnly", request.readOnly()).put("label", request.label());
        body.put("pathBytes", request.path().encoded());
        request.life().ifPresent(life -> body.put("seconds", life.toSeconds()));
        return operations.json("POST", target, bytes(body));
    }

    /** Ends a token, and those that were created with it. */
    public void revokeToken(long id) {
        JsonNode unused = operations.json("DELETE", TOKENS + '/' + id, HttpCall.NO_BODY);
    }

    private static byte[] bytes(ObjectNode body) {
        return body.toString().getBytes(StandardCharsets.UTF_8);
    }
}
