package io.metroon.gateway.rest;

import com.google.protobuf.TextFormat;
import io.metroon.gateway.Golden;
import io.metroon.gateway.http.ProblemException;
import io.metroon.gateway.wire.BatchMessage;
import io.metroon.namespace.Command;
import io.metroon.namespace.FeatureLevel;
import io.metroon.namespace.machine.Tester;
import io.metroon.namespace.model.Limits;
import io.metroon.namespace.model.RefusedException;
import io.metroon.namespace.store.NamespaceStore;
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

    private static final String OPEN_FILE = """
            {"operations":[{"op":"acquire"},
            {"op":"open","lease":2,"handle":1,"path":"/f","anchor":"inode:0:1","access":"read-write","create":{"mtime":"now"}},
            {"op":"writeAt","path":"/f","anchor":"handle:2:1","offset":70000,"content":"YWJj"},
            {"op":"punch","path":"/f","offset":1,"length":70000},{"op":"read","path":"/f","offset":9,"length":9},
            {"op":"ranges","path":"/f"},{"op":"link","from":"/f","to":"/g"},
            {"op":"create","path":"/d","type":"block-device","major":8,"minor":1},
            {"op":"lock","lease":2,"handle":1,"type":"shared","start":1,"end":9},
            {"op":"wait","lease":2,"handle":1,"type":"shared","owner":3},{"op":"close","lease":2,"handle":1}]}""";

    private static byte[] openFile() throws IOException {
        return TextFormat.parse("""
                operations { acquire {} }
                operations { open { handle { lease: 2 id: 1 } path: "/f" access: READ_WRITE create {} } anchor { inode: 1 } }
                operations { write_at { path: "/f" offset: 70000 content: "abc" } anchor { handle { lease: 2 id: 1 } } }
                operations { punch { path: "/f" offset: 1 length: 70000 } }
                operations { read { path: "/f" offset: 9 length: 9 } }
                operations { link { from: "/f" to: "/g" } to_anchor { inode: 1 } }
                operations { create { path: "/d" special: BLOCK_DEVICE device: 2049 } }
                operations { lock { handle { lease: 2 id: 1 } lock { type: SHARED start: 1 end: 9 } } }
                operations { close { lease: 2 id: 1 } }""", BatchMessage.class).toByteArray();
    }

    @Override
    protected List<Decoder> decoders() throws IOException {
        return List.of(
                new Decoder(
                        "a batch in JSON",
                        body -> apply(BatchRoutes.listed("operations", "client", Buffer.buffer(body), ITEMS_MAX)),
                        REFUSALS,
                        List.of(bytes(Golden.request("batch")), bytes(OPEN_FILE))),
                new Decoder(
                        "a batch in protobuf",
                        body -> apply(OperationProtobuf.parse(body, ITEMS_MAX, "client")),
                        REFUSALS,
                        List.of(Golden.requestBytes("batch"), openFile())),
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
        new Tester(NamespaceStore.inMemory(), Limits.DEFAULT, FeatureLevel.NEWEST)
                .apply(new Command.Batch(items), null);
    }
}
