package io.metroon.gateway.rest;

import com.fasterxml.jackson.core.JsonGenerator;
import io.metroon.gateway.http.Json;
import io.metroon.namespace.Reply.Changes.Revision;
import io.metroon.namespace.model.Change;
import io.metroon.namespace.model.FilePath;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The messages of a stream of changes, as server-sent events. The identifier of each is a revision. */
final class ChangeEvents {
    static final String MEDIA_TYPE = "text/event-stream";

    private ChangeEvents() {}

    /** One message for each revision. */
    static Buffer changes(List<Revision> revisions) {
        Buffer text = Buffer.buffer();
        for (Revision revision : revisions) {
            add(text, "change", revision.number(), json -> write(json, revision));
        }
        return text;
    }

    /** Everything up to a revision has been told. */
    static Buffer progress(long revision) {
        return add(Buffer.buffer(), "progress", revision, json -> writeRevision(json, revision));
    }

    /** Changes are lost; the client has to list again, at this revision or a later one. */
    static Buffer gap(long revision) {
        return add(Buffer.buffer(), "gap", revision, json -> writeRevision(json, revision));
    }

    /** The last message. The client can go on elsewhere after the given revision. */
    static Buffer end(long revision, String reason) {
        return add(Buffer.buffer(), "end", revision, json -> {
            writeRevision(json, revision);
            json.writeStringField("reason", reason);
        });
    }

    private static Buffer add(Buffer text, String event, long revision, Json.Piece members) {
        text.appendString("event: " + event + "\nid: " + revision + "\ndata: ");
        text.appendBuffer(Json.document(json -> {
            json.writeStartObject();
            members.writeTo(json);
            json.writeEndObject();
        }));
        return text.appendString("\n\n");
    }

    private static void writeRevision(JsonGenerator json, long revision) throws IOException {
        json.writeNumberField("revision", revision);
    }

    private static void write(JsonGenerator json, Revision revision) throws IOException {
        writeRevision(json, revision.number());
        json.writeStringField("time", Timestamps.format(revision.timeMillis() * 1_000_000));
        json.writeArrayFieldStart("changes");
        for (Change change : revision.changes()) {
            json.writeStartObject();
            json.writeStringField("kind", word(change.kind()));
            writePath(json, "from", change.from());
            writePath(json, "to", change.to());
            if (change.parent() != 0) {
                json.writeNumberField("parent", change.parent());
            }
            json.writeFieldName("stat");
            StatJson.write(json, change.stat());
            if (change.unlisted()) {
                json.writeBooleanField("unlisted", true);
            }
            json.writeEndObject();
        }
        json.writeEndArray();
    }

    private static void writePath(JsonGenerator json, String member, @Nullable FilePath path) throws IOException {
        if (path == null) {
            json.writeNullField(member);
        } else {
            Json.writePath(json, member, path);
        }
    }

    private static String word(Change.Kind kind) {
        return switch (kind) {
            case CREATED -> "created";
            case DELETED -> "deleted";
            case UPDATED -> "updated";
            case MOVED -> "moved";
        };
    }
}
