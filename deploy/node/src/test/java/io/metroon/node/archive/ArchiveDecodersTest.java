package io.metroon.node.archive;

import static org.assertj.core.api.Assertions.assertThat;

import io.metroon.replica.disk.Checksum;
import io.metroon.testing.DecoderContract;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The objects of an archive. A base is a snapshot of the namespace, which has its own test. */
class ArchiveDecodersTest extends DecoderContract {
    private static final byte[] SEGMENT = Segment.encode(List.of(
            new ArchivedEntry(7, 1_000, 5, true, new byte[] {1, 2, 3}),
            new ArchivedEntry(8, 0, 5, false, new byte[0])));

    @Override
    protected List<Decoder> decoders() {
        return List.of(
                new Decoder("a segment", Segment::decode, List.of(IOException.class), List.of(SEGMENT)),
                new Decoder(
                        "a segment with a right checksum",
                        body -> Segment.decode(ByteBuffer.allocate(body.length + 4)
                                .put(body)
                                .putInt(Checksum.crc32c(body))
                                .array()),
                        List.of(IOException.class),
                        List.of(Arrays.copyOf(SEGMENT, SEGMENT.length - 4))),
                Decoder.ofText(
                        "the result of a drill",
                        DrillResult::decode,
                        List.of(),
                        new DrillResult(true, 1_000, 7).encode()));
    }

    @Test
    void theExampleOfTheFormat_isWhatIsWritten() throws IOException {
        assertThat(Files.readString(Path.of("../../docs/formats/archive.md")).replaceAll("\\s", ""))
                .contains(HexFormat.of().formatHex(SEGMENT));
    }
}
