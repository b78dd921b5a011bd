package io.metroon.files;

import static org.assertj.core.api.Assertions.assertThat;

import io.metroon.client.Attributes;
import io.metroon.client.MetroonPath;
import io.metroon.embedded.InMemoryNode;
import io.metroon.testing.Effort;
import io.metroon.testing.Seeds;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalLong;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Random calls through several opens of a file give the bytes of an array. The buffers are small, so that they fill up. */
class RandomFilesTest {
    private static final int BOUND = 1 << 20;
    private static final int SIZE_MAX = 3 << 19;
    private static final MetroonPath PATH = MetroonPath.of("/file");

    static LongStream seeds() {
        return Seeds.of("files", Effort.of(1, 4));
    }

    @Test
    void oneSeed() {
        run(Seeds.one("files"), 200);
    }

    @Tag("full")
    @ParameterizedTest
    @MethodSource("seeds")
    void moreSeeds(long seed) {
        run(seed, 1_500);
    }

    private static void run(long seed, int steps) {
        try (InMemoryNode node = InMemoryNode.start();
                OpenFiles files = OpenFiles.over(node.client(), new OpenFiles.Settings("random", BOUND, BOUND))) {
            Run run = new Run(node, files, new Random(seed));
            for (int step = 0; step < steps; step++) {
                try {
                    run.step();
                } catch (AssertionError | RuntimeException failed) {
                    throw new AssertionError("seed " + seed + ", step " + step, failed);
                }
            }
            run.opens.forEach(OpenFile::close);
            run.isStored();
            synchronized (files.calls.monitor) {
                assertThat(files.budget.used()).isZero();
            }
        }
    }

    private static final class Run {
        private final InMemoryNode node;
        private final OpenFiles files;
        private final Random random;
        private final List<OpenFile> opens = new ArrayList<>();
        private byte[] model = {};

        Run(InMemoryNode node, OpenFiles files, Random random) {
            this.node = node;
            this.files = files;
            this.random = random;
            opens.add(files.open(PATH, OpenOptions.READ_WRITE.create(Attributes.NONE)));
            opens.add(files.open(PATH, OpenOptions.READ_WRITE));
            opens.add(files.open(PATH, OpenOptions.READ));
        }

        void step() {
            OpenFile writer = opens.get(random.nextInt(2));
            OpenFile any = opens.get(random.nextInt(3));
            int offset = random.nextInt(Math.min(SIZE_MAX, model.length + 100_000));
            switch (random.nextInt(24)) {
                case 0, 1, 2, 3, 4, 5, 6, 7 -> write(writer, offset, length());
                case 8 -> inSequence(offset, (at, length) -> write(writer, at, length));
                case 9, 10, 11, 12, 13 -> read(any, offset, length());
                case 14 -> inSequence(offset, (at, length) -> read(any, at, length));
                case 15 -> append(writer);
                case 16 -> {
                    assertThat(writer.truncate(offset).size()).isEqualTo(offset);
                    model = Arrays.copyOf(model, offset);
                }
                case 17 -> {
                    int length = length();
                    writer.punchHole(offset, length);
                    Arrays.fill(
                            model, Math.min(offset, model.length), Math.min(offset + length, model.length), (byte) 0);
                }
                case 18 -> {
                    writer.extend(offset);
                    model = Arrays.copyOf(model, Math.max(offset, model.length));
                }
                case 19 -> seek(any, offset);
                case 20 -> reopen();
                case 21 -> files.invalidate(any.stat().inode());
                case 22 -> writeAsAnother(any, offset);
                default -> {
                    any.flush();
                    isStored();
                }
            }
            assertThat(opens.get(0).stat().size()).isEqualTo(model.length);
            synchronized (files.calls.monitor) {
                assertThat(files.budget.used()).isBetween(0L, (long) BOUND);
                assertThat(files.cache.used()).isBetween(0L, (long) BOUND);
            }
        }

        private interface Access {
            void at(int offset, int length);
        }

        private void inSequence(int offset, Access access) {
            int length = 1 + random.nextInt(70_000);
            for (int i = random.nextInt(20); i >= 0; i--) {
                access.at(offset, length);
                offset += length;
            }
        }

        private int length() {
            return 1 + random.nextInt(1 << (1 + random.nextInt(18)));
        }

        private byte[] bytes(int offset, int length) {
            byte[] bytes = new byte[length];
            random.nextBytes(bytes);
            model = offset + length > model.length ? Arrays.copyOf(model, offset + length) : model;
            System.arraycopy(bytes, 0, model, offset, length);
            return bytes;
        }

        private void write(OpenFile file, int offset, int length) {
            file.write(offset, ByteBuffer.wrap(bytes(offset, length)));
        }

        private void append(OpenFile file) {
            int end = model.length;
            assertThat(file.append(ByteBuffer.wrap(bytes(end, length())))).isEqualTo(end);
        }

        private void read(OpenFile file, int offset, int length) {
            byte[] used = new byte[3 + length];
            Arrays.fill(used, (byte) 7);
            ByteBuffer into = ByteBuffer.wrap(used).position(3);
            int first = Math.min(offset, model.length);
            int last = Math.min(offset + length, model.length);
            assertThat(file.read(offset, into)).isEqualTo(last - first).isEqualTo(into.position() - 3);
            assertThat(Arrays.mismatch(used, 3, into.position(), model, first, last))
                    .isEqualTo(-1);
        }

        /** Zeros may be data, but a hole has only zeros. */
        private void seek(OpenFile file, int offset) {
            OptionalLong data = file.nextData(offset);
            OptionalLong hole = file.nextHole(offset);
            if (offset >= model.length) {
                assertThat(List.of(data, hole)).allMatch(OptionalLong::isEmpty);
                return;
            }
            int holeEnd = (int) data.orElse(model.length);
            assertThat(Arrays.mismatch(model, offset, holeEnd, new byte[holeEnd - offset], 0, holeEnd - offset))
                    .isEqualTo(-1);
            assertThat(hole.orElseThrow() == offset).isEqualTo(holeEnd > offset);
            assertThat(hole.orElseThrow() == model.length || model[(int) hole.orElseThrow()] == 0)
                    .isTrue();
        }

        private void reopen() {
            int which = random.nextInt(3);
            boolean empties = which < 2 && random.nextInt(4) == 0;
            OpenOptions options = which < 2 ? OpenOptions.READ_WRITE : OpenOptions.READ;
            opens.set(which, files.open(PATH, empties ? options.truncate() : options))
                    .close();
            model = empties ? new byte[0] : model;
        }

        private void writeAsAnother(OpenFile file, int offset) {
            file.flush();
            node.client().blocking().write(PATH, offset, bytes(offset, length()));
            files.invalidate(file.stat().inode());
            read(file, offset, length());
            file.refresh();
        }

        void isStored() {
            assertThat(Arrays.mismatch(node.client().blocking().getContent(PATH), model))
                    .isEqualTo(-1);
        }
    }
}
