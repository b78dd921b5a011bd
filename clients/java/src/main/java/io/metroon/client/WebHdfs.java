package io.metroon.client;

import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.FileNotFoundException;
import java.util.Map;
import java.util.Set;

/**
 * The operations of WebHDFS that carry no content, with this client's login and failover. The nodes know how HDFS edits access control
 * lists, compares snapshots and joins files, so a plugin for Hadoop doesn't have to. Thread-safe.
 */
public final class WebHdfs {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final Set<String> WITHOUT_KEY = Set.of("CONCAT", "TRUNCATE");

    private final ClientOperations operations;

    WebHdfs(ClientOperations operations) {
        this.operations = operations;
    }

    /**
     * Executes an operation, and returns its JSON document as maps, lists, strings, numbers and booleans. A change takes effect once.
     *
     * @param method that of HTTP
     * @param operation such as {@code GETACLSTATUS}
     * @param path its anchor is ignored
     * @throws RefusedException whose code is the name of the Java class that HDFS would throw
     * @throws OutcomeUnknownException also after a failover during {@code CONCAT} and {@code TRUNCATE}, which can't be repeated
     */
    public Map<String, Object> call(String method, String operation, MetroonPath path, Map<String, String> parameters) {
        StringBuilder target =
                new StringBuilder("/webhdfs/v1" + path.encoded() + "?op=" + PercentCode.encode(operation));
        parameters.forEach((name, value) ->
                target.append('&').append(PercentCode.encode(name)).append('=').append(PercentCode.encode(value)));
        OperationReply reply = OperationReply.of(operations
                .exchange(method, target.toString(), !WITHOUT_KEY.contains(operation))
                .ofOwnRoute());
        JsonNode thrown = reply.json().get("RemoteException");
        if (thrown != null) {
            throw new RefusedException(
                    thrown.path("javaClassName").asText(),
                    reply.status(),
                    path,
                    thrown.path("message").asText(),
                    reply.revision(),
                    reply.replayed(),
                    null);
        }
        JsonNode document = reply.orThrow().json();
        return document.isObject()
                ? JSON.convertValue(document, new TypeReference<Map<String, Object>>() {})
                : Map.of();
    }

    /** Same as {@link #call(String, String, MetroonPath, Map)}. */
    public Map<String, Object> call(String method, String operation, String path, Map<String, String> parameters) {
        return call(method, operation, MetroonPath.of(path), parameters);
    }

    /** Whether the entry exists, and the cluster gives this client these rights to it, such as {@code r-x}. */
    public boolean allows(MetroonPath path, String rights) {
        try {
            Map<String, Object> unused = call("GET", "CHECKACCESS", path, Map.of("fsaction", rights));
            return true;
        } catch (RefusedException refused) {
            if (refused.status() == 403 || refused.code().equals(FileNotFoundException.class.getName())) {
                return false;
            }
            throw refused;
        }
    }

    /** Whether a node has done nothing, and another or a later attempt may succeed. */
    static boolean isStandby(HttpReply reply) {
        return OperationReply.of(reply)
                .json()
                .at("/RemoteException/exception")
                .asText()
                .equals("StandbyException");
    }
}
