package io.metroon.gateway.rest;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.io.SerializedString;
import com.fasterxml.jackson.databind.JsonNode;
import io.metroon.gateway.admission.HeapSize;
import io.metroon.gateway.auth.Access;
import io.metroon.gateway.content.ContentRead;
import io.metroon.gateway.facade.Exchange;
import io.metroon.gateway.facade.JsonBodies;
import io.metroon.gateway.facade.NodeInfo;
import io.metroon.gateway.facade.Resource;
import io.metroon.gateway.facade.Rooms;
import io.metroon.gateway.facade.StrictJsonObject;
import io.metroon.gateway.http.HttpErrors;
import io.metroon.gateway.http.Json;
import io.metroon.gateway.http.Preconditions;
import io.metroon.gateway.http.Problem;
import io.metroon.gateway.http.ProblemJson;
import io.metroon.gateway.http.Response;
import io.metroon.gateway.http.SlicedBody;
import io.metroon.namespace.Command;
import io.metroon.namespace.Feature;
import io.metroon.namespace.Operation;
import io.metroon.namespace.Query;
import io.metroon.namespace.Refusal;
import io.metroon.namespace.Reply;
import io.metroon.namespace.RevisionedReply;
import io.metroon.namespace.model.ErrorCode;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpMethod;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/**
 * {@code POST /v1/batch}: many operations in one request, each with its own result. If one of them is a change, all are
 * one log entry, at one revision. If all only read, they use no log entry and the read level of the request.
 *
 * <p>{@code POST /v1/transactions}: the same changes, but all or none.
 */
final class BatchRoutes {
    // Limits of one response: one full page of entries, or a few megabytes of content.
    private static final int ENTRIES_LISTED_MAX = FileRoutes.PAGE_ENTRIES_MAX;
    private static final int CONTENTS_READ_MAX = 100;
    /** The namespace answers a question for data ranges with up to 1 MiB of pieces. */
    private static final int CONTENTS_OF_RANGES = 16;

    /** The most bytes of one read. */
    static final int READ_BYTES_MAX = 64 << 10;

    private final Rooms rooms;

    BatchRoutes(NodeInfo node) {
        rooms = new Rooms(node);
    }

    List<Resource> resources() {
        return List.of(
                Resource.at(Access.USERS, "/v1/batch")
                        .atRevisions(Set.of(HttpMethod.POST))
                        .changes(HttpMethod.POST, Json.MEDIA_TYPE, this::batch)
                        .orAs(Format.PROTOBUF.mediaType()),
                Resource.at(Access.USERS, "/v1/transactions")
                        .changes(HttpMethod.POST, Json.MEDIA_TYPE, this::transaction)
                        .orAs(Format.PROTOBUF.mediaType()));
    }

    private static void requireOnlyBody(Exchange call) {
        call.parameters().only(Set.of());
        Preconditions.requireNone(call.headers(), "use \"ifMatch\" and \"ifNoneMatch\" in an operation");
    }

    private Future<Response> transaction(Exchange call) {
        requireOnlyBody(call);
        Format format = Format.ofRequest(call);
        return body(call, format)
                .compose(body -> call.parse(body, () -> changes(call, format, body))
                        .compose(changes -> {
                            List<Operation> operations =
                                    changes.stream().map(Operation.class::cast).toList();
                            call.hold(operations);
                            return call.executeAll(changes, body)
                                    .compose(answer -> rooms.recallIfLow(call, answer))
                                    .compose(answer -> respond(call, operations, answer));
                        }));
    }

    private static List<Command> changes(Exchange call, Format format, Buffer body) {
        List<Command> changes = new ArrayList<>();
        for (Command.Keyed item : parse(call, format, "do", body)) {
            if (!(item.operation() instanceof Command change)) {
                throw HttpErrors.invalid("operation " + changes.size() + " reads: a transaction has only changes");
            }
            if (item.key() != null) {
                throw HttpErrors.invalid(
                        "operation " + changes.size() + " has a key: send one Idempotency-Key for the transaction");
            }
            changes.add(change);
        }
        return changes;
    }

    private Future<Response> batch(Exchange call) {
        requireOnlyBody(call);
        Format format = Format.ofRequest(call);
        return body(call, format)
                .compose(body ->
                        call.parse(body, () -> items(call, format, body)).compose(items -> execute(call, items, body)));
    }

    private Future<Response> execute(Exchange call, List<Command.Keyed> items, Buffer body) {
        List<Operation> operations = new ArrayList<>(items.size());
        List<Query> queries = new ArrayList<>();
        for (Command.Keyed item : items) {
            operations.add(item.operation());
            if (item.operation() instanceof Query query) {
                queries.add(query);
            }
        }
        call.hold(operations);
        Future<RevisionedReply> decided =
                queries.size() == items.size() ? call.query(queries) : call.execute(new Command.Batch(items), body);
        return (queries.isEmpty() ? decided : decided.compose(answer -> withBytes(call, items, answer)))
                .compose(answer -> rooms.recallIfLow(call, answer))
                .compose(answer -> respond(call, operations, answer));
    }

    private static Future<Buffer> body(Exchange call, Format format) {
        return format == Format.PROTOBUF ? call.metadataBody() : JsonBodies.read(call);
    }

    private static List<Command.Keyed> parse(Exchange call, Format format, String member, Buffer body) {
        int itemsMax = call.limits().batchItemsMax();
        return format == Format.PROTOBUF
                ? OperationProtobuf.parse(body.getBytes(), itemsMax, call.client())
                : listed(member, call.client(), body, itemsMax);
    }

    private static List<Command.Keyed> items(Exchange call, Format format, Buffer body) {
        List<Command.Keyed> items = parse(call, format, "operations", body);
        requireBoundedAnswer(items);
        return items;
    }

    /** Turns the pieces that reads have found into bytes. */
    private static Future<RevisionedReply> withBytes(Exchange call, List<Command.Keyed> items, RevisionedReply answer) {
        if (!(answer.reply() instanceof Reply.Results all)) {
            return Future.succeededFuture(answer);
        }
        List<Reply.Result> results = new ArrayList<>(all.items());
        List<Future<?>> reads = new ArrayList<>();
        for (int i = 0; i < results.size(); i++) {
            int index = i;
            Reply.Result result = results.get(i);
            bytes(call, items.get(i).operation(), result.reply(), answer.revision())
                    .ifPresent(read -> reads.add(
                            read.map(reply -> results.set(index, new Reply.Result(reply, result.replayed())))));
        }
        return reads.isEmpty()
                ? Future.succeededFuture(answer)
                : Future.all(reads)
                        .map(done ->
                                new RevisionedReply(answer.revision(), new Reply.Results(results), answer.replayed()));
    }

    private static Optional<Future<Reply>> bytes(Exchange call, Operation operation, Reply reply, long revision) {
        if (operation instanceof Query.GetRange part
                && part.length() <= READ_BYTES_MAX
                && reply instanceof Reply.Range range) {
            return Optional.of(read(
                    call.contentOf(range, revision),
                    part.offset(),
                    range.extent().end()));
        }
        return reply instanceof Reply.Chunked file
                        && file.stat().size() <= call.limits().contentBytesMax()
                ? Optional.of(
                        read(call.contentOf(file, revision), 0, file.stat().size()))
                : Optional.empty();
    }

    /** A failure is the result of this read alone: the batch may have changed something. */
    private static Future<Reply> read(ContentRead content, long from, long to) {
        return content.bytes(from, (int) Math.max(0, Math.min(to, content.stat().size()) - from))
                .<Reply>map(bytes -> new Reply.Content(content.stat(), bytes.getBytes()))
                .otherwise(failure -> new Refusal(
                        ErrorCode.EIO,
                        HttpErrors.of(failure).detail(),
                        content.stat().path()));
    }

    /** The operations in a member of a body in JSON. */
    static List<Command.Keyed> listed(String member, String client, Buffer body, int itemsMax) {
        List<Supplier<JsonNode>> operations = StrictJsonObject.elements(body, member, itemsMax);
        if (operations.isEmpty()) {
            throw HttpErrors.invalid("\"" + member + "\" must be an array of at least one operation");
        }
        if (operations.size() > itemsMax) {
            throw HttpErrors.tooMany("operations", itemsMax);
        }
        List<Command.Keyed> items = new ArrayList<>(operations.size());
        HeapSize.Parsed parsed = new HeapSize.Parsed();
        for (Supplier<JsonNode> operation : operations) {
            Command.Keyed item = OperationJson.parse(operation.get(), "operation " + items.size(), client);
            parsed.add(item.operation());
            items.add(item);
        }
        return items;
    }

    private static void requireBoundedAnswer(List<Command.Keyed> items) {
        long entries = 0;
        long contents = 0;
        for (Command.Keyed item : items) {
            entries += item.operation() instanceof Query.GetPage page ? page.limit() : 0;
            contents += item.operation() instanceof Query.GetContent ? 1 : 0;
            if (item.operation() instanceof Query.GetRange range) {
                contents += range.length() <= READ_BYTES_MAX ? 1 : CONTENTS_OF_RANGES;
            }
        }
        if (entries > ENTRIES_LISTED_MAX) {
            throw HttpErrors.tooMany("entries listed", ENTRIES_LISTED_MAX);
        }
        if (contents > CONTENTS_READ_MAX) {
            throw HttpErrors.tooMany("contents read", CONTENTS_READ_MAX);
        }
    }

    private Future<Response> respond(Exchange call, List<Operation> operations, RevisionedReply answer) {
        Format format = Format.ofResponse(call);
        Future<Map<Reply.Result, Long>> room =
                format == Format.PROTOBUF ? rooms.of(call, operations, answer) : Future.succeededFuture(Map.of());
        return room.map(told -> response(format, answer, told, call.has(Feature.LATE_WRITES)));
    }

    private static Response response(
            Format format, RevisionedReply answer, Map<Reply.Result, Long> rooms, boolean checksLateWrites) {
        List<Reply.Result> results = ((Reply.Results) RestResponses.accepted(answer)).items();
        SlicedBody.Encoder<Reply.Result> encoder = format == Format.PROTOBUF
                ? (slice, first, last) ->
                        ReplyProtobuf.results(first ? answer.revision() : 0, slice, rooms, checksLateWrites)
                : (slice, first, last) -> json(answer.revision(), slice, first, last);
        return SlicedBody.response(format.mediaType(), results, result -> HeapSize.of(result.reply()), encoder)
                .at(answer);
    }

    private static Buffer json(long revision, List<Reply.Result> slice, boolean first, boolean last) {
        return Json.document(json -> {
            json.setRootValueSeparator(new SerializedString(","));
            json.writeRaw(first ? "{\"revision\":" + revision + ",\"results\":[" : ",");
            for (Reply.Result result : slice) {
                write(json, result);
            }
            json.writeRaw(last ? "]}" : "");
        });
    }

    private static void write(JsonGenerator json, Reply.Result result) throws IOException {
        json.writeStartObject();
        Refusal refusal = ReplyProtobuf.refusal(result.reply());
        if (refusal != null) {
            Problem problem = HttpErrors.of(refusal);
            json.writeNumberField("status", problem.status());
            json.writeFieldName("problem");
            ProblemJson.write(json, problem);
        } else {
            writeSuccess(json, result.reply());
        }
        if (result.replayed()) {
            json.writeBooleanField("replayed", true);
        }
        json.writeEndObject();
    }

    private static void writeSuccess(JsonGenerator json, Reply reply) throws IOException {
        switch (reply) {
            case Reply.Stated stated -> {
                json.writeNumberField("status", stated.created() ? Response.CREATED : Response.OK);
                json.writeFieldName("stat");
                StatJson.write(json, stated.stat());
            }
            case Reply.Listed page -> {
                json.writeNumberField("status", Response.OK);
                json.writeFieldName("list");
                ListJson.write(json, page);
            }
            case Reply.Content content -> {
                json.writeNumberField("status", Response.OK);
                json.writeFieldName("stat");
                StatJson.write(json, content.stat());
                json.writeStringField("content", StatJson.base64(content.bytes()));
            }
            case Reply.Range range -> {
                json.writeNumberField("status", Response.OK);
                ContentRoutes.writeRanges(json, range);
            }
            case Reply.Leases lease -> {
                json.writeNumberField("status", Response.OK);
                json.writeFieldName("lease");
                LeaseRoutes.write(json, LeaseRoutes.only(lease));
            }
            case Reply.Conflict conflict
            when conflict.lock() != null -> {
                json.writeNumberField("status", Response.OK);
                json.writeFieldName("conflict");
                LeaseRoutes.write(json, conflict.lock());
            }
            default -> json.writeNumberField("status", Response.NO_CONTENT);
        }
    }
}
