package io.metroon.gateway.s3;

import com.fasterxml.jackson.core.JsonGenerator;
import io.metroon.gateway.auth.Access;
import io.metroon.gateway.facade.Exchange;
import io.metroon.gateway.facade.Facade;
import io.metroon.gateway.facade.Resource;
import io.metroon.gateway.http.HttpErrors;
import io.metroon.gateway.http.Json;
import io.metroon.gateway.http.Response;
import io.metroon.namespace.Query;
import io.metroon.namespace.Refusal;
import io.metroon.namespace.Reply;
import io.metroon.namespace.model.object.ObjectEntry;
import io.metroon.namespace.model.object.ObjectKey;
import io.metroon.namespace.model.object.ObjectQuery;
import io.vertx.core.Future;
import io.vertx.core.http.HttpMethod;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * {@code /v1/s3/public}, on the main port: the buckets and objects that their owners have published. It has no index, so its pages walk all buckets.
 *
 * @param config absent if this node serves no S3
 */
public record PublicFacade(@Nullable S3Config config) implements Facade {
    @Override
    public List<Resource> resources() {
        return List.of(
                Resource.at(Access.OPERATOR, "/v1/s3/public").reads(HttpMethod.GET, Json.MEDIA_TYPE, this::list));
    }

    private Future<Response> list(Exchange call) {
        String cursor = Objects.requireNonNullElse(
                call.parameters().only(Set.of("cursor")).text("cursor"), "");
        if (!cursor.matches("[\\w-]*") || cursor.length() % 4 == 1) {
            throw HttpErrors.invalid("\"cursor\" must be that of the page before");
        }
        S3Config s3 = config;
        if (s3 == null) {
            throw HttpErrors.unsupported("this node serves no S3: ask one that has s3.port");
        }
        return call.query(new Query.OnObjects(new ObjectQuery.Keys(
                        s3.root(),
                        "",
                        false,
                        Listing.position(cursor),
                        Listing.ENTRIES_MAX,
                        ObjectQuery.Selection.PUBLISHED)))
                .map(answer -> {
                    if (answer.reply() instanceof Refusal refusal) {
                        throw HttpErrors.refused(refusal, answer.revision(), List.of());
                    }
                    return Response.whole(
                                    Response.OK,
                                    Json.MEDIA_TYPE,
                                    Json.document(json -> write(json, s3, (Reply.ObjectPage) answer.reply())))
                            .at(answer.revision());
                });
    }

    private static void write(JsonGenerator json, S3Config s3, Reply.ObjectPage page) throws IOException {
        json.writeStartObject();
        json.writeBooleanField("allowed", s3.publicReads());
        json.writeArrayFieldStart("entries");
        for (ObjectEntry entry : page.entries()) {
            json.writeStartObject();
            Json.writeBytes(json, "key", ObjectKey.bytes(entry.key()));
            json.writeStringField("owner", entry.owner());
            json.writeEndObject();
        }
        json.writeEndArray();
        if (page.next() != null) {
            json.writeStringField("cursor", Listing.token(page.next()));
        }
        json.writeEndObject();
    }
}
