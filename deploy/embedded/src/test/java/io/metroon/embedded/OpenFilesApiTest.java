package io.metroon.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import io.metroon.client.Accounts;
import io.metroon.client.Anchor;
import io.metroon.client.Attributes;
import io.metroon.client.BlockingMetroonClient;
import io.metroon.client.Bytes;
import io.metroon.client.DataRanges;
import io.metroon.client.EntryType;
import io.metroon.client.Handle;
import io.metroon.client.LeaseOperation;
import io.metroon.client.Listing;
import io.metroon.client.MetroonPath;
import io.metroon.client.Octets;
import io.metroon.client.Operation;
import io.metroon.client.Outcome;
import io.metroon.client.Precondition;
import io.metroon.client.RangeLock;
import io.metroon.client.RefusedException;
import io.metroon.client.Stat;
import io.metroon.client.WatchEvent;
import io.metroon.client.Watcher;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;

/** What a mount needs of the Java client, against the real gateway and namespace. */
class OpenFilesApiTest {
    private static final int MIB = 1 << 20;
    private static InMemoryNode node;
    private static BlockingMetroonClient fs;

    private final Random random = new Random(25);
    private MetroonPath directory = MetroonPath.ROOT;
    private MetroonPath file = MetroonPath.ROOT;

    @BeforeAll
    static void start() {
        node = InMemoryNode.start();
        fs = node.client().blocking();
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    @BeforeEach
    void createFile(TestInfo test) {
        directory = MetroonPath.ROOT.resolve(test.getDisplayName());
        file = directory.resolve(Octets.of(new byte[] {'f', (byte) 0xE9}));
        fs.createDirectory(directory);
        fs.createFile(file);
    }

    private byte[] bytes(int length) {
        byte[] bytes = new byte[length];
        random.nextBytes(bytes);
        return bytes;
    }

    private static RefusedException refusal(Runnable call) {
        return Assertions.assertThrows(RefusedException.class, call::run);
    }

    private static long acquire() {
        return fs.execute(new LeaseOperation.Acquire("test")).lease().id();
    }

    @Test
    void randomWritesHolesAndTruncates_readAsAnArrayDoes() {
        byte[] model = {};
        for (int step = 0; step < 120; step++) {
            int offset = random.nextInt(MIB);
            int length = 1 + random.nextInt(random.nextBoolean() ? 300 : 300_000);
            switch (random.nextInt(6)) {
                case 0 -> {
                    fs.truncate(file, offset);
                    model = Arrays.copyOf(model, offset);
                }
                case 1 -> {
                    fs.punchHole(file, offset, length);
                    Arrays.fill(
                            model, Math.min(offset, model.length), Math.min(offset + length, model.length), (byte) 0);
                }
                default -> {
                    byte[] part = bytes(length);
                    fs.write(file, offset, part);
                    model = Arrays.copyOf(model, Math.max(model.length, offset + length));
                    System.arraycopy(part, 0, model, offset, length);
                }
            }
            int from = random.nextInt(MIB);
            Bytes read = fs.read(file, from, length);
            assertThat(read.stat().size()).isEqualTo(model.length);
            assertThat(read.toArray())
                    .as("step %d", step)
                    .isEqualTo(Arrays.copyOfRange(
                            model, Math.min(from, model.length), Math.min(from + length, model.length)));
        }
        assertThat(fs.getContent(file)).isEqualTo(model);
    }

    @Test
    void largeWritesAtOnce_eachTakeEffect_withTheirAttributes() {
        byte[] all = bytes(10 * MIB);
        Attributes time = Attributes.NONE.mtime(Instant.ofEpochSecond(7, 8));
        Stream.of(5 * MIB, 0)
                .map(at -> node.client()
                        .execute(new Operation.Write(
                                file, at, ByteBuffer.wrap(all, at, 5 * MIB), time, Precondition.NONE)))
                .toList()
                .forEach(CompletableFuture::join);

        Bytes read = fs.read(file, 1, Operation.Read.LENGTH_MAX);

        assertThat(read.buffer()).isEqualTo(ByteBuffer.wrap(all, 1, all.length - 1));
        assertThat(read.stat().mtime()).isEqualTo(Instant.ofEpochSecond(7, 8));
    }

    @Test
    void anAppendWithAKey_takesEffectOnce_smallOrLarge() {
        for (int length : new int[] {25, 100_000}) {
            Operation append = new Operation.Write(file, Operation.Write.APPEND, ByteBuffer.wrap(bytes(length)));
            Outcome.Done first = fs.execute(append, "append-" + length);
            Outcome.Done again = fs.execute(append, "append-" + length);

            assertThat(again.replayed()).isTrue();
            assertThat(again.revision()).isEqualTo(first.revision());
            assertThat(again.entry().size()).isEqualTo(first.entry().size());
        }
        assertThat(fs.append(file, new byte[1]).size()).isEqualTo(100_026);
    }

    @Test
    void aPartWithMorePiecesThanOneReplyHas_isReadWhole_alsoAmongOtherReads() {
        byte[] model = new byte[4_000];
        fs.truncate(file, MIB);
        for (int half = 0; half < 2; half++) {
            List<Operation> writes = new ArrayList<>();
            for (int at = half * 2_000; at < (half + 1) * 2_000; at += 2) {
                model[at] = 1;
                writes.add(new Operation.Write(file, at, ByteBuffer.wrap(new byte[] {1})));
            }
            fs.batch(writes).forEach(Outcome::done);
        }

        IntStream.range(0, 8)
                .mapToObj(i -> node.client().execute(new Operation.Read(file, 0, model.length)))
                .toList()
                .forEach(read -> assertThat(read.join().bytes().toArray()).isEqualTo(model));
        assertThat(fs.dataRanges(file, 0).end()).isLessThan(model.length);
    }

    @Test
    void aSparseFile_tellsItsDataAndItsHoles() {
        long far = 1L << 42;
        fs.write(file, far, bytes(100_000));
        Stat stat = fs.write(file, far + 100_000, bytes(10));

        assertThat(stat.holeBytes()).isEqualTo(far);
        assertThat(fs.dataRanges(file, 0).ranges()).containsExactly(new DataRanges.Range(far, 100_010));
        assertThat(fs.read(file, 12_345, 4).toArray()).isEqualTo(new byte[4]);
        assertThat(fs.read(file, 2 * far, 4).toArray()).isEmpty();
    }

    @Test
    void linksAndSpecialFiles_showInStatsPagesAndEvents() {
        long device = 8L << 32 | 17;
        MetroonPath disk = directory.resolve("disk");
        long before = fs.execute(new Operation.GetStat(file, true)).revision();
        fs.execute(Operation.Create.special(disk, EntryType.BLOCK_DEVICE, device));

        assertThat(fs.link(file, directory.resolve("link")).nlink()).isEqualTo(2);
        Stat listed = fs.execute(new Operation.GetPage(directory, Listing.FIRST))
                .page()
                .entries()
                .get(0)
                .stat();
        try (Watcher changes = fs.watch(directory, before)) {
            Stat told = ((WatchEvent.Changes) changes.next()).changes().get(0).stat();
            assertThat(List.of(fs.stat(disk), listed, told)).allSatisfy(stat -> {
                assertThat(stat.type()).isEqualTo(EntryType.BLOCK_DEVICE);
                assertThat(stat.device()).isEqualTo(device);
            });
        }
    }

    @Test
    void anAnchorOnAnotherInode_isStaleOnEveryRoute_andTellsTheRevision() {
        MetroonPath old = file.ofInode(fs.stat(file).inode());
        MetroonPath here = directory.ofInode(fs.stat(directory).inode());
        fs.delete(old);
        long revision =
                fs.execute(Operation.Create.file(here.resolve(file.name()))).revision();
        MetroonPath elsewhere = directory.ofInode(1);

        assertThat(refusal(() -> fs.stat(old)).revision()).isEqualTo(revision);
        assertThat(List.<Runnable>of(
                        () -> fs.stat(old),
                        () -> fs.read(old, 0, MIB),
                        () -> fs.getContent(old),
                        () -> fs.write(old, 0, new byte[1]),
                        () -> fs.write(old, 0, new byte[MIB]),
                        () -> fs.putContent(old, new byte[MIB]),
                        () -> fs.delete(old),
                        () -> fs.list(elsewhere, Listing.FIRST),
                        () -> fs.link(file, elsewhere.resolve("new")),
                        () -> fs.rename(file, elsewhere.resolve("new"))))
                .allSatisfy(call -> assertThat(refusal(call).code()).isEqualTo("ESTALE"));
        assertThat(fs.list(here, Listing.FIRST).entries()).hasSize(1);
    }

    @Test
    void aHandle_outlivesTheName_untilItsLeaseIsEvicted() {
        Handle handle = new Handle(acquire(), 1);
        MetroonPath created = directory.resolve("new");
        MetroonPath open = created.through(handle);
        byte[] large = bytes(MIB);
        List<Outcome.Done> done = fs.transaction()
                .add(new LeaseOperation.Open(
                        handle, created, LeaseOperation.Access.READ_WRITE, Attributes.NONE, true, false))
                .add(new Operation.Write(open, 0, ByteBuffer.wrap(new byte[] {7})))
                .add(new Operation.Delete(created, false, Precondition.NONE))
                .commit();
        fs.write(open, 1, large);

        assertThat(done.get(0).created()).isTrue();
        assertThat(fs.read(open, 1, MIB).toArray()).isEqualTo(large);
        assertThat(fs.stat(open).nlink()).isZero();
        assertThat(fs.execute(new LeaseOperation.Renew(handle.lease())).lease().handles())
                .isEqualTo(1);
        assertThat(fs.leases().list())
                .anyMatch(lease -> lease.id() == handle.lease() && lease.label().equals("test"));

        fs.leases().evict(handle.lease());

        assertThat(refusal(() -> fs.write(open, 0, large)).code()).isEqualTo("EFENCED");
    }

    @Test
    void aLock_conflictsUntilItsHandleIsClosed() {
        Handle mine = new Handle(acquire(), 1);
        Handle theirs = new Handle(acquire(), 1);
        RangeLock lock = new RangeLock(-2, false, RangeLock.Type.EXCLUSIVE, 5, RangeLock.TO_THE_END, 4711);
        fs.batch(List.of(
                        new LeaseOperation.Open(mine, file, LeaseOperation.Access.READ_WRITE),
                        new LeaseOperation.Open(theirs, file, LeaseOperation.Access.READ_WRITE),
                        new LeaseOperation.Lock(theirs, lock)))
                .forEach(Outcome::done);

        assertThat(refusal(() -> fs.execute(new LeaseOperation.Lock(mine, lock)))
                        .isLocked())
                .isTrue();
        assertThat(fs.execute(new LeaseOperation.GetConflict(mine, lock)).conflict())
                .contains(lock);

        fs.execute(new LeaseOperation.Close(theirs));

        assertThat(fs.execute(new LeaseOperation.GetConflict(mine, lock)).conflict())
                .isEmpty();
    }

    @Test
    void now_isTheTimeOfTheChange_inJsonAndProtobuf() {
        Operation touch =
                new Operation.SetAttributes(file, true, Attributes.NONE.mtime(Attributes.NOW), Precondition.NONE);
        fs.setAttributes(file, Attributes.NONE.mtime(Instant.EPOCH));

        assertThat(List.of(fs.execute(touch, "touch").entry(), fs.execute(touch).entry()))
                .allSatisfy(stat -> assertThat(stat.mtime()).isEqualTo(stat.ctime()));
    }

    @Test
    void badArguments_areRefused() {
        Attributes never = Attributes.NONE.mtime(Instant.MAX);
        assertThat(List.<Runnable>of(
                        () -> fs.write(file, -2, new byte[1]),
                        () -> fs.write(file, -2, new byte[MIB]),
                        () -> fs.read(file, -1, 1),
                        () -> fs.read(file, 0, -1),
                        () -> fs.read(file, 0, Operation.Read.LENGTH_MAX + 1),
                        () -> fs.punchHole(file, 0, -1),
                        () -> fs.stat(file.anchored(new Anchor.Inode(3, 1))),
                        () -> fs.execute(Operation.Create.special(file, EntryType.FIFO, 1)),
                        () -> fs.execute(
                                new Operation.Write(file, 0, ByteBuffer.allocate(1), never, Precondition.NONE))))
                .allSatisfy(call -> assertThat(refusal(call).code()).isEqualTo("EINVAL"));
    }

    @Test
    void usageAndCaller_areKnownWithoutUsers() {
        long before = fs.usage().bytes();
        fs.write(file, 0, new byte[10]);

        assertThat(fs.usage().bytes()).isEqualTo(before + 10);
        assertThat(fs.accounts().caller()).isEqualTo(new Accounts.Caller(Optional.empty(), true));
    }
}
