package io.metroon.replica.snapshot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.metroon.consensus.Hash128;
import io.metroon.consensus.epoch.ClusterId;
import io.metroon.consensus.epoch.EpochConfig;
import io.metroon.consensus.epoch.Member;
import io.metroon.consensus.epoch.StoreId;
import io.metroon.replica.disk.Checksum;
import io.metroon.replica.disk.MemoryDisk;
import io.metroon.replica.disk.SmallFile;
import io.metroon.replica.log.StoreRefusedException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SnapshotStoreTest {
    private static final ClusterId CLUSTER = new ClusterId(1, 2);
    private static final EpochConfig EPOCH = EpochConfig.ofMajorities(
            1,
            EpochConfig.Engine.PAXOS,
            List.of(new Member(1, new StoreId(1, 1), Member.Role.VOTER, 0, "127.0.0.1:1", "127.0.0.1:2")));
    private static final String FIRST = "snapshots/00000000000000000010";

    private final MemoryDisk disk = new MemoryDisk(4_096);

    private static SnapshotStore open(MemoryDisk disk) throws IOException {
        return SnapshotStore.open(disk, "snapshots", CLUSTER);
    }

    private static byte[] content(long slot) {
        byte[] bytes = new byte[SnapshotStore.CHUNK_BYTES + 10];
        Arrays.fill(bytes, (byte) slot);
        return bytes;
    }

    private static SnapshotStore.Snapshot write(SnapshotStore store, long slot) throws IOException {
        return store.write(slot, new Hash128(slot, slot), EPOCH, out -> out.write(content(slot)));
    }

    @Test
    void writtenSnapshots_areFound_newestFirst() throws IOException {
        SnapshotStore store = open(disk);
        write(store, 10);
        write(store, 20);
        SnapshotStore again = open(disk);
        assertThat(again.newestFirst().stream().map(SnapshotStore.Snapshot::slot))
                .containsExactly(20L, 10L);
        SnapshotStore.Snapshot newest = again.newest().orElseThrow();
        assertThat(newest.openStream().readAllBytes()).isEqualTo(content(20));
        assertThat(newest.manifest().runningHash()).isEqualTo(new Hash128(20, 20));
    }

    @Test
    @Tag("full")
    @Tag("damage")
    void powerFailsAtAnyOperation_leavesTheOldOrTheNewSnapshot_whole() throws IOException {
        MemoryDisk counting = new MemoryDisk(4_096);
        SnapshotStore first = open(counting);
        write(first, 10);
        int before = counting.operations();
        write(first, 20);
        int steps = counting.operations() - before;
        for (int at = 0; at <= steps; at++) {
            for (int seed = 0; seed < 6; seed++) {
                failAt(at, seed, at == steps);
            }
        }
    }

    private static void failAt(int at, int seed, boolean done) throws IOException {
        MemoryDisk disk = new MemoryDisk(4_096);
        SnapshotStore store = open(disk);
        write(store, 10);
        disk.failAfter(at);
        try {
            write(store, 20);
        } catch (MemoryDisk.PowerFailure e) {
            assertThat(done).isFalse();
        }
        SnapshotStore left = open(disk.afterCrash(i -> seed >= 2 && (i + at) % seed == 0, seed % 2 == 0));
        SnapshotStore.Snapshot newest = left.newest().orElseThrow();
        assertThat(newest.openStream().readAllBytes()).isEqualTo(content(newest.slot()));
        assertThat(newest.slot()).isIn(done ? 20L : 10L, 20L);
        write(left, 20);
        assertThat(left.newest().orElseThrow().openStream().readAllBytes()).isEqualTo(content(20));
    }

    @Test
    void damagedChunk_isNamed_andNeverReturned() throws IOException {
        SnapshotStore.Snapshot snapshot = write(open(disk), 10);
        disk.flip(FIRST + "/chunk-00000001", 5, 1);
        assertThatThrownBy(() -> snapshot.openStream().readAllBytes()).hasMessageContaining("chunk 1 of 2");
        assertThat(snapshot.chunk(0)).hasSize(SnapshotStore.CHUNK_BYTES);
    }

    @Test
    void ifAManifestIsDamaged_theOlderSnapshotIsUsed() throws IOException {
        SnapshotStore store = open(disk);
        write(store, 5);
        write(store, 10);
        int length = SmallFile.read(disk, FIRST + "/manifest", 1 << 20).length;
        for (int offset = 0; offset < length; offset++) {
            MemoryDisk damaged = disk.copy();
            damaged.flip(FIRST + "/manifest", offset, 4);
            assertThat(open(damaged).newest().orElseThrow().slot()).isEqualTo(5);
            assertThat(damaged.exists(FIRST + "/manifest.damaged")).isTrue();
        }
    }

    @Test
    void damagedSnapshot_isSetAside_untilThereIsAValidOneAtItsSlotOrLater() throws IOException {
        for (long later : new long[] {10, 20}) {
            MemoryDisk own = new MemoryDisk(4_096);
            SnapshotStore store = open(own);
            store.setAside(write(store, 10), "rot");
            assertThat(store.findings()).hasSize(1);
            SnapshotStore again = open(own);
            again.retain(2);
            assertThat(again.newest()).isEmpty();
            assertThat(own.exists(FIRST + "/manifest.damaged")).isTrue();
            assertThat(own.exists(FIRST + "/chunk-00000001")).isTrue();
            write(again, later);
            again.retain(2);
            assertThat(own.exists(FIRST + "/manifest.damaged")).isFalse();
            assertThat(open(own).newestFirst().stream().map(SnapshotStore.Snapshot::slot))
                    .containsExactly(later);
        }
    }

    @Test
    void fetchAtTheSlotOfADamagedSnapshot_needsItsDamagedChunksOnly() throws IOException {
        SnapshotStore.Snapshot offered = write(open(new MemoryDisk(4_096)), 10);
        SnapshotStore store = open(disk);
        SnapshotStore.Snapshot own = write(store, 10);
        disk.flip(FIRST + "/chunk-00000001", 5, 1);
        store.setAside(own, "rot");
        assertThat(store.stage(offered.manifest())).containsExactly(1);
        store.put(offered.manifest(), 1, offered.chunk(1));
        assertThat(store.complete(offered.manifest()).openStream().readAllBytes())
                .isEqualTo(content(10));
        assertThat(disk.exists(FIRST + "/manifest.damaged")).isFalse();
    }

    @Test
    void manifestOfANewerFormat_isRefused_andNotChanged() throws IOException {
        write(open(disk), 10);
        byte[] newer = SmallFile.read(disk, FIRST + "/manifest", 1 << 20);
        ByteBuffer bytes = ByteBuffer.wrap(newer).putInt(4, 3);
        bytes.putInt(newer.length - 4, Checksum.crc32c(newer, 0, newer.length - 4));
        SmallFile.replace(disk, FIRST, "manifest", newer);
        assertThatThrownBy(() -> open(disk))
                .isInstanceOf(StoreRefusedException.class)
                .hasMessageContaining("format 3");
        assertThat(disk.exists(FIRST + "/manifest")).isTrue();
    }

    /** Renames the files like a release that used the digits of the locale. */
    @ParameterizedTest
    @ValueSource(ints = {'\u0660', '\u06f0', '\u0966', '\u1040'})
    void snapshotsNamedInOtherDigits_areFound_andRemovedLikeOthers(int zero) throws IOException {
        SnapshotStore store = open(disk);
        for (long slot : new long[] {10, 20}) {
            String path = "snapshots/" + SnapshotNames.snapshot(slot);
            write(store, slot);
            for (String chunk : List.of("chunk-00000000", "chunk-00000001")) {
                disk.rename(path + "/" + chunk, path + "/" + inDigitsFrom(zero, chunk));
            }
            disk.rename(path, inDigitsFrom(zero, path));
        }

        SnapshotStore again = open(disk);
        assertThat(again.newestFirst().stream().map(SnapshotStore.Snapshot::slot))
                .containsExactly(20L, 10L);
        assertThat(again.newest().orElseThrow().openStream().readAllBytes()).isEqualTo(content(20));
        assertThat(again.findings()).hasSize(2);
        again.retain(1);
        assertThat(disk.list("snapshots")).containsExactly("00000000000000000020");
        assertThat(open(disk).findings()).isEmpty();
    }

    private static String inDigitsFrom(int zero, String name) {
        StringBuilder renamed = new StringBuilder();
        name.chars().forEach(c -> renamed.appendCodePoint(c >= '0' && c <= '9' ? zero + c - '0' : c));
        return renamed.toString();
    }

    @Test
    void snapshotInTheDirectoryOfAnother_isInvalid() throws IOException {
        write(open(disk), 10);
        disk.rename(FIRST, "snapshots/00000000000000000020");

        assertThat(open(disk).newest()).isEmpty();
    }

    @Test
    void snapshotOfAnotherCluster_isRefused() throws IOException {
        write(open(disk), 10);
        assertThatThrownBy(() -> SnapshotStore.open(disk, "snapshots", new ClusterId(9, 9)))
                .hasMessageContaining("belongs to cluster");
    }

    @Test
    void retain_keepsTheNewestAndThePinned() throws IOException {
        SnapshotStore store = open(disk);
        write(store, 10);
        write(store, 20).pin();
        write(store, 30);
        write(store, 40);
        store.retain(2);
        assertThat(store.newestFirst().stream().map(SnapshotStore.Snapshot::slot))
                .containsExactly(40L, 30L, 20L);
        store.at(20).orElseThrow().unpin();
        store.retain(2);
        assertThat(open(disk).newestFirst().stream().map(SnapshotStore.Snapshot::slot))
                .containsExactly(40L, 30L);
    }

    @Test
    void fetchedChunks_surviveARestart_andDamagedOnesAreFetchedAgain() throws IOException {
        MemoryDisk other = new MemoryDisk(4_096);
        SnapshotStore.Snapshot offered = write(open(other), 10);
        SnapshotStore store = open(disk);
        assertThat(store.stage(offered.manifest())).containsExactly(0, 1);
        store.put(offered.manifest(), 1, offered.chunk(1));
        assertThat(open(disk).stage(offered.manifest())).containsExactly(0);
        disk.flip(FIRST + "/chunk-00000001", 3, 1);
        SnapshotStore again = open(disk);
        assertThat(again.stage(offered.manifest())).containsExactly(0, 1);
        again.put(offered.manifest(), 0, offered.chunk(0));
        assertThatThrownBy(() -> again.complete(offered.manifest())).hasMessageContaining("chunk 1");
        again.put(offered.manifest(), 1, offered.chunk(1));
        assertThat(again.complete(offered.manifest()).openStream().readAllBytes())
                .isEqualTo(content(10));
        assertThat(open(disk).newest()).isPresent();
    }
}
