package io.metroon.node.admin;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.metroon.gateway.auth.Access;
import io.metroon.gateway.facade.Exchange;
import io.metroon.gateway.facade.Facade;
import io.metroon.gateway.facade.Resource;
import io.metroon.gateway.http.Json;
import io.metroon.gateway.http.PathDecoder;
import io.metroon.gateway.http.PercentCoding;
import io.metroon.gateway.http.Response;
import io.metroon.namespace.model.FilePath;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpMethod;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.SeekableByteChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;

/** {@code GET /v1/audit/PATH}: who last changed what through this node, from the end of its audit log. Thread-safe. */
public final class AuditFacade implements Facade {
    /** Some 5,000 lines. */
    private static final int SEARCHED_BYTES = 1 << 20;

    private static final int CHANGES_MAX = 20;

    private final Path log;
    private final Runnable flush;

    /** Reads this file, which need not exist. */
    public AuditFacade(Path log) {
        this(log, () -> {});
    }

    /** Runs {@code flush} before each search, so that a client finds the change that it has just made. */
    public AuditFacade(Path log, Runnable flush) {
        this.log = log;
        this.flush = flush;
    }

    @Override
    public List<Resource> resources() {
        return List.of(
                Resource.under(Access.OPERATOR, "/v1/audit").reads(HttpMethod.GET, Json.MEDIA_TYPE, this::answer));
    }

    private Future<Response> answer(Exchange call) {
        call.parameters().only(Set.of());
        FilePath path = PathDecoder.decode(call.tail()).path();
        return call.onWorker(() -> Response.whole(
                Response.OK, Json.MEDIA_TYPE, Buffer.buffer(search(path).toString())));
    }

    /** The newest changes that took effect at or below a path. */
    ObjectNode search(FilePath path) throws IOException {
        flush.run();
        return searchWritten(path);
    }

    /** One search runs at a time, which bounds the memory. */
    private synchronized ObjectNode searchWritten(FilePath path) throws IOException {
        JsonMapper json = new JsonMapper();
        ObjectNode found = json.createObjectNode();
        ArrayNode changes = found.putArray("changes");
        String prefix = path.isRoot() ? "/" : PercentCoding.encode(path) + '/';
        int damaged = 0;
        List<String> lines = lastLines();
        for (int i = lines.size() - 1; i >= 0 && changes.size() < CHANGES_MAX; i--) {
            try {
                JsonNode line = json.readTree(lines.get(i));
                boolean tookEffect = line.path("status").asInt() == Response.OK && !line.has("replayed");
                if (tookEffect && (isBelow(line, "path", prefix) || isBelow(line, "to", prefix))) {
                    changes.add(line);
                }
            } catch (JsonProcessingException tornByACrash) {
                damaged++;
            }
        }
        return found.put("damagedLines", damaged);
    }

    private static boolean isBelow(JsonNode line, String member, String prefix) {
        String encoded = line.has(member)
                ? PercentCoding.encode(line.get(member).asText().getBytes(StandardCharsets.UTF_8))
                        .replace("%2F", "/")
                : line.path(member + "Bytes").asText();
        return !encoded.isEmpty() && (encoded + '/').startsWith(prefix);
    }

    /** Whole lines only: the last one may still be written. */
    private List<String> lastLines() throws IOException {
        try (SeekableByteChannel file = Files.newByteChannel(log)) {
            long from = Math.max(0, file.size() - SEARCHED_BYTES);
            byte[] end = Channels.newInputStream(file.position(from)).readNBytes(SEARCHED_BYTES);
            String text = new String(end, StandardCharsets.UTF_8);
            return text.substring(0, text.lastIndexOf('\n') + 1)
                    .lines()
                    .skip(from == 0 ? 0 : 1)
                    .toList();
        } catch (NoSuchFileException nothingRecorded) {
            return List.of();
        }
    }
}
