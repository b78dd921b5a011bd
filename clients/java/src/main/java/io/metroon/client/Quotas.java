package io.metroon.client;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;

/**
 * The usage of directories, users and groups, and their quotas. No method walks a tree. They wait for the result and throw a {@link
 * MetroonException} if they fail: {@code ENODATA} in a snapshot, and in a cluster below feature level 11. Thread-safe.
 */
public final class Quotas {
    private final ClientOperations operations;

    Quotas(ClientOperations operations) {
        this.operations = operations;
    }

    /** The usage of a directory that the user may list, of a file, or of an owner. Only superusers see other owners. */
    public Quota.Standing usage(Quota.Subject subject) {
        JsonNode json = operations.document(target("/v1/usage", subject));
        return standing(json, json);
    }

    /** The directories at and above one that have a quota, the nearest first. */
    public List<Quota.Standing> limiting(MetroonPath directory) {
        JsonNode json = operations.document("/v1/usage" + directory.encoded());
        List<Quota.Standing> all = new ArrayList<>();
        json.path("quotas").forEach(one -> all.add(standing(one, json)));
        return all;
    }

    /** The subdirectories of a directory that the user may list, by name. */
    public List<Quota.Standing> subdirectories(MetroonPath directory) {
        return pages("/v1/usage" + directory.encoded() + "?list", "subdirectories");
    }

    /** The users that own something or have a quota, by name. */
    public List<Quota.Standing> users() {
        return pages("/v1/owners/users", "owners");
    }

    /** The same for groups. */
    public List<Quota.Standing> groups() {
        return pages("/v1/owners/groups", "owners");
    }

    /** All that have a quota, as far as the user may see their usage. */
    public List<Quota.Standing> list() {
        return pages("/v1/quotas", "quotas");
    }

    /** Replaces a quota; {@link Quota#NONE} removes it. It may be below the usage, which then can't grow. Only superusers may do it. */
    public void set(Quota.Subject subject, Quota quota) {
        ObjectNode body = JsonNodeFactory.instance.objectNode();
        quota.entries().ifPresent(most -> body.put("files", most));
        quota.bytes().ifPresent(most -> body.put("bytes", most));
        String target = target("/v1/quota", subject);
        JsonNode unused = body.isEmpty()
                ? operations.json("DELETE", target, HttpCall.NO_BODY)
                : operations.json("PUT", target, Snapshots.bytes(body));
    }

    private static String target(String ofDirectories, Quota.Subject subject) {
        if (subject instanceof Quota.Directory directory) {
            return ofDirectories + directory.path().encoded();
        }
        return subject instanceof Quota.User user
                ? "/v1/owners/users/" + PercentCode.encode(user.name())
                : "/v1/owners/groups/" + PercentCode.encode(((Quota.Group) subject).name());
    }

    private List<Quota.Standing> pages(String target, String member) {
        List<Quota.Standing> all = new ArrayList<>();
        String cursor = null;
        do {
            JsonNode page = operations.document(
                    cursor == null ? target : target + (target.contains("?") ? '&' : '?') + "cursor=" + cursor);
            page.path(member).forEach(one -> all.add(standing(one, page)));
            cursor = page.path("cursor").asText(null);
        } while (cursor != null);
        return all;
    }

    private static Quota.Standing standing(JsonNode json, JsonNode document) {
        Quota.Subject subject = json.has("user")
                ? new Quota.User(json.path("user").asText())
                : json.has("group")
                        ? new Quota.Group(json.path("group").asText())
                        : new Quota.Directory(StatJson.path(json, "path"));
        return new Quota.Standing(
                subject,
                json.path("files").asLong(),
                json.path("directories").asLong(),
                json.path("symlinks").asLong(),
                json.path("entries").asLong(),
                json.path("bytes").asLong(),
                new Quota(
                        limit(json.path("quota").path("files")),
                        limit(json.path("quota").path("bytes"))),
                document.path("exact").asBoolean());
    }

    private static OptionalLong limit(JsonNode json) {
        return json.isNumber() ? OptionalLong.of(json.asLong()) : OptionalLong.empty();
    }
}
