package io.metroon.gateway.rest;

import io.metroon.gateway.Golden;
import io.metroon.gateway.http.ProblemException;
import io.metroon.namespace.Command;
import io.metroon.namespace.machine.Tester;
import io.metroon.namespace.model.RefusedException;
import io.metroon.testing.DecoderContract;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** Bodies of requests, and what the namespace makes of those that are accepted. */
class OperationDecodersTest extends DecoderContract {
    private static final List<Class<? extends Exception>> REFUSALS =
            List.of(ProblemException.class, RefusedException.class);
    private static final int ITEMS_MAX = 1_000;

    @Override
    protected List<Decoder> decoders() throws IOException {
        return List.of(
                new Decoder(
                        "a batch in JSON",
                        body -> apply(BatchRoutes.listed("operations", "client", Buffer.buffer(body), ITEMS_MAX)),
                        REFUSALS,
                        List.of(bytes(Golden.request("batch")))),
                new Decoder(
                        "a batch in protobuf",
                        body -> apply(OperationProtobuf.parse(body, ITEMS_MAX, "client")),
                        REFUSALS,
                        List.of(Golden.requestBytes("batch"))),
                new Decoder(
                        "attributes",
                        body -> AttributesJson.parse(Buffer.buffer(body)),
                        REFUSALS,
                        List.of(bytes(Golden.request("attributes")), bytes(Golden.request("patch")))));
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    /** No entry of the log may make the replicas fail. */
    private static void apply(List<Command.Keyed> items) {
        new Tester().apply(new Command.Batch(items), null);
    }
}
