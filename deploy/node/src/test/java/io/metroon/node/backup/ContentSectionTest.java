package io.metroon.node.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.metroon.content.Hashes;
import io.metroon.namespace.model.Chunk;
import io.metroon.replica.snapshot.BackupFile;
import io.metroon.replica.snapshot.DamagedBackupException;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** The content section of a backup: it is read back as written, and any damage is reported. */
class ContentSectionTest {
    private final List<Chunk> chunks = new ArrayList<>();
    private final byte[] section;

    ContentSectionTest() throws IOException {
        List<byte[]> contents = new ArrayList<>();
        for (int length : new int[] {1, 300, 70_000}) {
            byte[] bytes = new byte[length];
            new Random(length).nextBytes(bytes);
            contents.add(bytes);
        }
        contents.sort(Comparator.comparing(bytes -> chunk(bytes).name()));
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        out.write(ContentSection.head(true, Instant.EPOCH));
        for (byte[] bytes : contents) {
            chunks.add(chunk(bytes));
            out.write(ContentSection.recordHead(chunk(bytes)));
            out.write(bytes);
        }
        out.write(ContentSection.trailer(3, 70_301));
        section = out.toByteArray();
    }

    private static Chunk chunk(byte[] bytes) {
        return new Chunk(Hashes.of(bytes), bytes.length, 1_700_000_000_000L);
    }

    private static ContentReader.Contents read(byte[] bytes, ContentReader.Sink sink) throws IOException {
        return new ContentReader(new ByteArrayInputStream(bytes), 0, bytes.length, BackupFile.Progress.NONE).read(sink);
    }

    private static void refused(byte[] bytes) {
        assertThatThrownBy(() -> read(bytes, (chunk, content) -> {})).isInstanceOf(DamagedBackupException.class);
    }

    @Test
    void anIntactSection_returnsItsChunks() throws IOException {
        List<Chunk> read = new ArrayList<>();
        ContentReader.Contents contents = read(section, (chunk, bytes) -> {
            assertThat(chunk(bytes)).isEqualTo(chunk);
            read.add(chunk);
        });
        assertThat(contents).isEqualTo(new ContentReader.Contents(true, 3, 70_301, Instant.EPOCH));
        assertThat(read).isEqualTo(chunks);
    }

    @Test
    void aSectionWithoutContent_saysSo() throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        out.write(ContentSection.head(false, Instant.EPOCH));
        out.write(ContentSection.trailer(0, 0));
        assertThat(read(out.toByteArray(), (chunk, bytes) -> {}).carried()).isFalse();
    }

    @Test
    void anyFlippedBit_isDetected() {
        Random random = new Random(5);
        for (int i = 0; i < 400; i++) {
            byte[] damaged = section.clone();
            int offset = i < 200 ? i : damaged.length - 1 - random.nextInt(i < 300 ? 30 : damaged.length);
            damaged[offset] ^= (byte) (1 << random.nextInt(8));
            refused(damaged);
        }
    }

    @Test
    void anyTruncationOrAddition_isDetected() {
        Random random = new Random(6);
        for (int i = 0; i < 100; i++) {
            refused(Arrays.copyOf(section, i < 50 ? i : random.nextInt(section.length)));
        }
        refused(Arrays.copyOf(section, section.length + 1));
    }

    @Test
    void aMissingOrUnusedChunk_isNamed() throws IOException {
        for (Chunk lacking : chunks) {
            List<Chunk> carried = new ArrayList<>(chunks);
            carried.remove(lacking);
            assertThatThrownBy(() -> compare(chunks, carried)).hasMessageContaining("chunk " + lacking);
            assertThatThrownBy(() -> compare(carried, chunks))
                    .hasMessageContaining("none of its files has chunk " + lacking);
        }
        compare(chunks, chunks);
        compare(List.of(), List.of());
    }

    private static void compare(List<Chunk> held, List<Chunk> carried) throws IOException {
        ContentMatch match = new ContentMatch(held.iterator(), (chunk, bytes) -> {});
        for (Chunk chunk : carried) {
            match.accept(chunk, new byte[0]);
        }
        match.requireAll();
    }

    @Test
    void anIncompleteSection_hasItsReport_andNeverPassesForAWholeOne() throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        out.write(ContentSection.head(true, Instant.EPOCH));
        out.write(ContentSection.gap(chunks.get(0)));
        refused(ByteBuffer.allocate(out.size() + ContentSection.TRAILER_BYTES)
                .put(out.toByteArray())
                .put(ContentSection.trailer(0, 0))
                .array());
        out.write(ContentSection.filler());
        out.write(ContentSection.incompleteEnd(new byte[] {'{', '}'}, 0, 0));

        assertThat(read(out.toByteArray(), (chunk, bytes) -> {}).lossReport()).isEqualTo("{}");
        for (int bit = 0; bit < 8 * out.size(); bit++) {
            byte[] damaged = out.toByteArray();
            refused(Arrays.copyOf(damaged, bit / 8));
            damaged[bit / 8] ^= (byte) (1 << (bit % 8));
            refused(damaged);
        }
    }
}
