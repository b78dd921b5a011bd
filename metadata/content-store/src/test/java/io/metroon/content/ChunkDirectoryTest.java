package io.metroon.content;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import com.sun.management.ThreadMXBean;
import io.metroon.content.ContentStoreException.Kind;
import io.metroon.namespace.model.Chunk;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.locks.LockSupport;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Reads return what was written, or report damage. */
class ChunkDirectoryTest {
    private static final int BLOCK = ChunkFormat.BLOCK_BYTES;

    @TempDir
    Path temporary;

    private ChunkDirectory directory;

    @BeforeEach
    void open() throws IOException {
        directory = ChunkDirectory.open(temporary.resolve("content"));
    }

    private static byte[] bytes(int length) {
        byte[] bytes = new byte[length];
        new Random(length).nextBytes(bytes);
        return bytes;
    }

    private static Chunk chunk(byte[] bytes) {
        return new Chunk(Hashes.of(bytes), bytes.length, 1_700_000_000_000L);
    }

    private Chunk written(int length) throws IOException {
        Chunk chunk = chunk(bytes(length));
        directory.write(chunk, bytes(length));
        return chunk;
    }

    private Path file(Chunk chunk) {
        return temporary
                .resolve("content")
                .resolve(chunk.name().substring(0, 2))
                .resolve(chunk.name());
    }

    private static void fails(Kind kind, ThrowingCallable call) {
        assertThatExceptionOfType(ContentStoreException.class)
                .isThrownBy(call)
                .satisfies(failure -> assertThat(failure.kind()).isEqualTo(kind));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, BLOCK - 1, BLOCK, BLOCK + 1, 3 * BLOCK, 3 * BLOCK + 7, Chunk.BYTES_MAX})
    void anyPartOfAChunk_isReadAsWritten(int length) throws IOException {
        Chunk chunk = written(length);
        byte[] bytes = bytes(length);

        assertThat(directory.has(chunk)).isTrue();
        assertThat(directory.isSound(chunk)).isTrue();
        assertThat(directory.readWhole(chunk)).isEqualTo(bytes);
        assertThat(Files.size(file(chunk))).isEqualTo(ChunkFormat.fileBytes(length));
        Random random = new Random(length);
        for (int i = 0; i < 50; i++) {
            int offset = random.nextInt(length);
            int part = 1 + random.nextInt(Math.min(length - offset, ContentStore.READ_BYTES_MAX));
            assertThat(directory.read(chunk, offset, part)).isEqualTo(Arrays.copyOfRange(bytes, offset, offset + part));
        }
        assertThat(directory.list(chunk.hash()[0] & 0xFF)).containsExactly(chunk);
    }

    @Test
    void anyFlippedBit_isDetected() throws IOException {
        Chunk chunk = written(2 * BLOCK + 100);
        byte[] sound = Files.readAllBytes(file(chunk));
        Random random = new Random(7);
        for (int i = 0; i < 200; i++) {
            byte[] rotten = sound.clone();
            rotten[random.nextInt(sound.length)] ^= (byte) (1 << random.nextInt(8));
            Files.write(file(chunk), rotten);
            assertThat(directory.isSound(chunk)).isFalse();
        }
        directory.write(chunk, bytes(2 * BLOCK + 100));
        assertThat(directory.isSound(chunk)).isTrue();
    }

    @Test
    void aFileWithRightChecksums_isDamagedByItsHeader_itsLength_orItsHash() throws IOException {
        Chunk chunk = written(BLOCK + 5);
        byte[] sound = Files.readAllBytes(file(chunk));
        byte[] otherHeader = sound.clone();
        otherHeader[ChunkFormat.HEADER_BYTES - 1]++;
        byte[] otherBytes = ChunkFormat.encode(chunk, new byte[BLOCK + 5]);

        for (byte[] wrong : List.of(otherHeader, otherBytes, Arrays.copyOf(sound, sound.length + 1), new byte[0])) {
            Files.write(file(chunk), wrong);
            assertThat(directory.isSound(chunk)).isFalse();
            assertThat(directory.isKnownDamaged(chunk)).isTrue();
            fails(Kind.DAMAGED, () -> directory.readWhole(chunk));

            Files.write(file(chunk), sound);
            assertThat(directory.isSound(chunk)).isTrue();
            assertThat(directory.isKnownDamaged(chunk)).isFalse();
        }
    }

    @Test
    void noBlockOfAFileWithTheWrongHash_isRead_untilItIsRepaired() throws IOException {
        Chunk chunk = written(4 * BLOCK);
        byte[] sound = directory.readWhole(chunk);
        Files.write(file(chunk), ChunkFormat.encode(chunk, new byte[chunk.length()]));
        assertThat(directory.read(chunk, 0, 100)).containsOnly(0);

        assertThat(directory.isSound(chunk)).isFalse();

        assertThat(directory.readFromMemory(chunk, 0, 100)).isNull();
        fails(Kind.DAMAGED, () -> directory.read(chunk, 0, 100));
        ChunkDirectory restarted = ChunkDirectory.open(temporary.resolve("content"));
        fails(Kind.DAMAGED, () -> restarted.read(chunk, 0, chunk.length()));

        directory.write(chunk, sound);
        assertThat(directory.read(chunk, 0, 100)).isEqualTo(Arrays.copyOf(sound, 100));
    }

    @Test
    void theCheckOfAChunk_allocatesASmallPartOfItsSize() throws IOException {
        Chunk chunk = written(Chunk.BYTES_MAX);
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        assertThat(directory.isSound(chunk)).isTrue();

        long before = threads.getCurrentThreadAllocatedBytes();
        assertThat(directory.isSound(chunk)).isTrue();

        assertThat(threads.getCurrentThreadAllocatedBytes() - before).isBetween(1L, Chunk.BYTES_MAX / 8L);
    }

    @Test
    void aFileThatStaysMapped_hidesNeitherDamage_norItsRepair_norItsDelete() throws IOException {
        Chunk chunk = written(3 * BLOCK);
        byte[] page = Arrays.copyOfRange(bytes(3 * BLOCK), BLOCK, BLOCK + 4096);
        assertThat(directory.read(chunk, BLOCK, 4096)).isEqualTo(page);

        Files.write(file(chunk), new byte[BLOCK]);
        directory.write(chunk, bytes(3 * BLOCK));
        assertThat(directory.read(chunk, BLOCK, 4096)).isEqualTo(page);
        assertThat(directory.isKnownDamaged(chunk)).isFalse();

        directory.delete(chunk);
        fails(Kind.MISSING, () -> directory.read(chunk, BLOCK, 4096));

        directory.write(chunk, bytes(3 * BLOCK));
        assertThat(directory.read(chunk, BLOCK, 4096)).isEqualTo(page);
        Files.write(file(chunk), new byte[BLOCK]);
        fails(Kind.DAMAGED, () -> directory.read(chunk, BLOCK, 4096));
    }

    @Test
    @EnabledOnOs(value = OS.LINUX, disabledReason = "reads the mappings from /proc")
    void mappedFiles_areBounded_andUnmappedInTime() throws IOException {
        Chunk first = written(1);
        Chunk second = written(2);
        List<Runnable> timers = new ArrayList<>();
        MappedChunks mapped = new MappedChunks(1, timers::add);
        ByteBuffer block = ByteBuffer.allocate(BLOCK);
        for (int round = 0; round < 2; round++) {
            try (FileChannel kept = FileChannel.open(file(first));
                    FileChannel surplus = FileChannel.open(file(second))) {
                mapped.add(temporary, first, kept);
                mapped.add(temporary, second, surplus);
            }
            assertThat(mappings()).contains(first.name()).doesNotContain(second.name());
            assertThat(mapped.copy(temporary.resolve("other"), first, ChunkFormat.span(first, 0, 1), block))
                    .isFalse();
            assertThat(mapped.copy(temporary, first, ChunkFormat.span(first, 0, 1), block))
                    .isTrue();
            assertThat(ChunkFormat.decode(first, 0, 1, block)).isEqualTo(bytes(1));

            assertThat(timers).hasSize(1);
            timers.remove(0).run();
            assertThat(mappings()).doesNotContain(first.name());
            assertThat(mapped.copy(temporary, first, ChunkFormat.span(first, 0, 1), block))
                    .isFalse();
        }
    }

    @Test
    @EnabledOnOs(value = OS.LINUX, disabledReason = "reads the mappings from /proc")
    void aRemovedChunk_isUnreadableAtOnce_andCountsUntilItIsUnmapped() throws IOException {
        Chunk removed = written(1);
        Chunk next = written(2);
        List<Runnable> timers = new ArrayList<>();
        MappedChunks mapped = new MappedChunks(1, timers::add);
        try (FileChannel first = FileChannel.open(file(removed));
                FileChannel second = FileChannel.open(file(next))) {
            mapped.add(temporary, removed, first);
            mapped.remove(temporary, removed);
            mapped.add(temporary, next, second);
        }

        assertThat(mapped.copy(temporary, removed, ChunkFormat.span(removed, 0, 1), ByteBuffer.allocate(BLOCK)))
                .isFalse();
        assertThat(mappings()).doesNotContain(next.name());
        timers.removeFirst().run();
        assertThat(mappings()).doesNotContain(removed.name());
    }

    @Test
    @EnabledOnOs(value = OS.LINUX, disabledReason = "reads the mappings from /proc")
    void aFileThatIsMappedWhileAllAreUnmapped_isNotKept() throws Exception {
        Chunk chunk = written(1);
        Queue<Runnable> timers = new ConcurrentLinkedQueue<>();
        MappedChunks mapped = new MappedChunks(1, timers::add);
        try (FileChannel file = FileChannel.open(file(chunk))) {
            CompletableFuture<Void> reads = CompletableFuture.runAsync(() -> {
                ByteBuffer block = ByteBuffer.allocate(BLOCK);
                for (int i = 0; i < 20_000; i++) {
                    mapped.add(temporary, chunk, file);
                    mapped.copy(temporary, chunk, ChunkFormat.span(chunk, 0, 1), block);
                }
            });
            while (!reads.isDone() || !timers.isEmpty()) {
                Objects.requireNonNullElse(timers.poll(), Thread::yield).run();
            }
            reads.get();
        }

        assertThat(mappings()).doesNotContain(chunk.name());
    }

    private static String mappings() throws IOException {
        return Files.readString(Path.of("/proc/self/maps"), StandardCharsets.ISO_8859_1);
    }

    /** The pages behind the end of a file that was cut are not in memory, and touching one would be a SIGBUS. */
    @Test
    @EnabledOnOs(value = OS.LINUX, disabledReason = "relies on what mincore(2) tells of them")
    void aBlockThatIsNotInMemory_isNotTouched() throws IOException {
        Chunk chunk = written(3 * BLOCK);
        List<Runnable> timers = new ArrayList<>();
        MappedChunks mapped = new MappedChunks(1, timers::add);
        ByteBuffer block = ByteBuffer.allocate(2 * BLOCK);
        try (FileChannel file = FileChannel.open(file(chunk), StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            mapped.add(temporary, chunk, file);
            file.truncate(2 * BLOCK);
        }

        assertThat(mapped.copy(temporary, chunk, ChunkFormat.span(chunk, 0, 1), block))
                .isTrue();
        assertThat(mapped.copy(temporary, chunk, ChunkFormat.span(chunk, 2 * BLOCK, 1), block))
                .isFalse();
        timers.forEach(Runnable::run);
    }

    @Test
    void readsBesideRemovals_getTheRightBytes() throws Exception {
        Chunk chunk = written(3 * BLOCK);
        byte[] page = Arrays.copyOfRange(bytes(3 * BLOCK), BLOCK - 100, BLOCK + 4000);
        CompletableFuture<Void> reads = CompletableFuture.runAsync(() -> {
            for (int i = 0; i < 2_000; i++) {
                assertThatCode(() -> assertThat(directory.read(chunk, BLOCK - 100, page.length))
                                .isEqualTo(page))
                        .doesNotThrowAnyException();
            }
        });
        Path root = temporary.resolve("content");
        while (!reads.isDone()) {
            MappedChunks.OF_PROCESS.remove(root, chunk);
            LockSupport.parkNanos(10_000);
        }
        reads.get();
    }

    @Test
    void damageInOneBlock_leavesTheOthersReadable() throws IOException {
        Chunk chunk = written(3 * BLOCK);
        byte[] file = Files.readAllBytes(file(chunk));
        file[ChunkFormat.HEADER_BYTES + BLOCK + 4 + 10] ^= 1;
        Files.write(file(chunk), file);

        assertThat(directory.read(chunk, 0, BLOCK)).hasSize(BLOCK);
        assertThat(directory.read(chunk, 2 * BLOCK, BLOCK)).hasSize(BLOCK);
        fails(Kind.DAMAGED, () -> directory.read(chunk, BLOCK - 1, 2));
        fails(Kind.DAMAGED, () -> directory.readWhole(chunk));
    }

    @Test
    void aTruncatedFile_orOneWithAnotherChunksName_isDamaged() throws IOException {
        Chunk chunk = written(BLOCK + 5);
        Chunk other = chunk(bytes(BLOCK + 6));
        byte[] file = Files.readAllBytes(file(chunk));
        Files.write(file(chunk), Arrays.copyOf(file, file.length - 1));
        assertThat(directory.has(chunk)).isFalse();
        fails(Kind.DAMAGED, () -> directory.read(chunk, 0, 1));

        Chunk sameLength = new Chunk(other.hash(), BLOCK + 5, 1);
        Files.write(file(sameLength), file);
        fails(Kind.DAMAGED, () -> directory.read(sameLength, 0, 1));
    }

    @Test
    void aChunkWithoutFile_isMissing() {
        Chunk chunk = chunk(bytes(5));

        fails(Kind.MISSING, () -> directory.read(chunk, 0, 5));
        fails(Kind.MISSING, () -> directory.readWhole(chunk));
    }

    @Test
    void unfinishedFiles_areDeletedWhenOpened() throws IOException {
        Chunk chunk = written(100);
        Path unfinished = temporary.resolve("content/unfinished/" + chunk.name() + ".1");
        Files.write(unfinished, new byte[10]);
        directory = ChunkDirectory.open(temporary.resolve("content"));

        assertThat(unfinished).doesNotExist();
        assertThat(directory.isSound(chunk)).isTrue();
    }

    @Test
    void damage_isKnownAfterARestart_untilTheChunkIsWrittenAgain() throws IOException {
        Chunk chunk = written(100);
        Files.write(file(chunk), new byte[(int) ChunkFormat.fileBytes(100)]);
        assertThat(directory.isSound(chunk)).isFalse();

        open();
        assertThat(directory.has(chunk)).isFalse();

        directory.write(chunk, bytes(100));
        open();
        assertThat(directory.has(chunk)).isTrue();
    }

    @Test
    void aFileThatCannotBeOpened_endsNoListing_andIsNoDamage() throws IOException {
        Chunk chunk = written(100);
        Chunk looping = new Chunk(chunk.hash(), 1, 7);
        Files.createSymbolicLink(file(looping), file(looping));

        assertThat(directory.list(chunk.hash()[0] & 0xFF)).containsExactlyInAnyOrder(chunk, looping);
        fails(Kind.UNAVAILABLE, () -> directory.readWhole(looping));
        assertThat(directory.isKnownDamaged(looping)).isFalse();
    }

    @Test
    void otherFiles_areNotListed() throws IOException {
        Chunk chunk = written(100);
        Files.write(file(chunk).resolveSibling("README"), new byte[10]);

        assertThat(directory.list(chunk.hash()[0] & 0xFF)).containsExactly(chunk);
        assertThat(directory.delete(chunk)).isTrue();
        assertThat(directory.delete(chunk)).isFalse();
    }

    @Test
    void aFileThatOpens_andFailsEachRead_isDamaged_whateverTheErrorIsCalled() throws IOException {
        Chunk chunk = written(100);
        Files.delete(file(chunk));
        // A read of a directory fails. With an entry it has a length on every file system.
        Files.createDirectories(file(chunk).resolve("entry"));

        fails(Kind.DAMAGED, () -> directory.readWhole(chunk));
        assertThat(directory.isKnownDamaged(chunk)).isTrue();
    }
}
