package io.metroon.namespace.codec;

import io.metroon.namespace.Query;
import io.metroon.namespace.bytes.UnknownFormatException;
import io.metroon.namespace.dump.DamagedSnapshotException;
import io.metroon.namespace.machine.Namespace;
import io.metroon.namespace.machine.Tester;
import io.metroon.namespace.model.Chunk;
import io.metroon.namespace.model.FilePath;
import io.metroon.namespace.model.RefusedException;
import io.metroon.testing.DecoderContract;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.List;

/** What the namespace decodes: entries of the log, snapshots, and text of clients. */
class NamespaceDecodersTest extends DecoderContract {
    private static final List<Class<? extends Exception>> REFUSED = List.of(RefusedException.class);

    @Override
    protected List<Decoder> decoders() throws IOException {
        Tester tester = filled();
        tester.must(Tester.link("/l", "a"), Tester.deleteAll("/a"));
        tester.apply(Tester.file("/k"), Tester.key("key", "client"));
        return List.of(
                new Decoder(
                        "an entry of the log",
                        NamespaceDecodersTest::apply,
                        List.of(UnknownFormatException.class), // a feature level that this release doesn't know
                        CommandCodecTest.commands()
                                .map(command -> CommandCodec.encode(command, Tester.key("k"), Tester.STAMP))
                                .toList()),
                new Decoder(
                        "a snapshot",
                        snapshot -> new Tester().load(snapshot),
                        List.of(DamagedSnapshotException.class, UnknownFormatException.class),
                        List.of(tester.snapshot())),
                Decoder.ofText(
                        "a cursor",
                        cursor -> tester.namespace.query(new Query.GetPage(FilePath.ROOT, 10, cursor, null)),
                        List.of(),
                        "AQAAAAAAAAAFAAAAAAAAAAFh"),
                Decoder.ofText("a path", FilePath::parse, REFUSED, "/a/b.txt", "/"),
                Decoder.ofText(
                        "a pattern",
                        pattern -> tester.namespace.query(new Query.GetPage(FilePath.ROOT, 10, null, pattern)),
                        List.of(),
                        "*.txt",
                        "[!a-z]?[xyz]*\\*"),
                Decoder.ofText(
                        "the name of a chunk",
                        name -> Chunk.named(name, 1),
                        List.of(IllegalArgumentException.class),
                        new Chunk(new byte[Chunk.HASH_BYTES], 1, 1_700_000_000_000L).name()));
    }

    private static Tester filled() {
        Tester tester = new Tester();
        tester.must(Tester.directory("/a"), Tester.content("/a/f", "content"), Tester.file("/b"));
        return tester;
    }

    /** The state must be sound afterwards. */
    private static void apply(byte[] entry) throws IOException {
        Tester tester = filled();
        tester.namespace.apply(tester.namespace.revision() + 1, Tester.STAMP, entry);
        Namespace.checkSnapshot(new ByteArrayInputStream(tester.snapshot()));
    }
}
