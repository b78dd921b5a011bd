package io.metroon.node.content;

import static org.assertj.core.api.Assertions.assertThat;

import io.metroon.namespace.extent.DeadChunks;
import io.metroon.namespace.model.Chunk;
import io.metroon.namespace.model.RetentionSettings;
import io.metroon.node.config.ContentSettings;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The chunk died at revision 50, and its deadline passed, 100 ms ago. */
class ChunkRetentionTest {
    private static final long NOW = 1_000;
    private static final Chunk CHUNK = new Chunk(new byte[Chunk.HASH_BYTES], 1, NOW - 100);

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        # suspended | bucket | keep | archive: oldest | copied | lag   | disks low | collected
        false       | false  | 100  |                 | 0      | 0     | false     | true
        true        | false  | 0    |                 | 0      | 0     | true      | false
        false       | false  | 101  |                 | 0      | 0     | true      | false
        false       | false  | 0    | 1               | 50     | 0     | false     | true
        false       | false  | 0    | 1               | 49     | 99999 | false     | false
        false       | false  | 0    | 1               | 49     | 5000  | true      | false
        false       | false  | 0    | 1               | 49     | 99999 | true      | true
        false       | true   | 0    | 49              | 60     | 99999 | true      | false
        false       | true   | 0    | 50              | 60     | 0     | false     | true
        """)
    void aDeadChunk_waitsForBackupsAndTheArchive(
            boolean suspended,
            boolean inBucket,
            long keepMillis,
            @Nullable Long oldest,
            long copied,
            long lag,
            boolean low,
            boolean collected) {
        ArchiveProgress archive = oldest == null ? null : new ArchiveProgress(oldest, copied, lag);

        assertThat(new ChunkRetention(suspended, inBucket, true, keepMillis, NOW, archive, low)
                        .mayCollect(new DeadChunks.Waiting(CHUNK, 50, NOW - 100)))
                .isEqualTo(collected);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        # suspended | bucket | lists dead | keep | collected | deleted
        true        | false  | true       | 0    | true      | false
        false       | false  | true       | 500  | false     | true
        false       | true   | true       | 500  | true      | true
        false       | true   | true       | 500  | false     | false
        false       | true   | true       | 99   | false     | true
        false       | true   | false      | 99   | false     | false
        false       | true   | false      | 0    | false     | true
        """)
    void anUnknownObjectOfABucket_staysAsLongAsADeadChunk(
            boolean suspended,
            boolean inBucket,
            boolean listsDead,
            long keepMillis,
            boolean collected,
            boolean deleted) {
        assertThat(new ChunkRetention(suspended, inBucket, listsDead, keepMillis, NOW, null, false)
                        .mayDelete(CHUNK, collected))
                .isEqualTo(deleted);
    }

    @ParameterizedTest
    @CsvSource({"0, false", "7, true"})
    void anUnknownObjectOfABucket_stays_whileTheArchiveMayNeedAnyChunk(long oldestRevision, boolean deleted) {
        ChunkRetention retention =
                new ChunkRetention(false, true, true, 0, NOW, new ArchiveProgress(oldestRevision, 9, 0), false);

        assertThat(retention.mayDelete(CHUNK, false)).isEqualTo(deleted);
        assertThat(retention.mayDelete(CHUNK, true)).isTrue();
    }

    @Test
    void ofEachSetting_theSafestValueCounts_andAnOverruledNodeSaysSo() {
        RetentionSettings hasty = new RetentionSettings(0, 1, "/a", 1, 1, false);
        RetentionSettings careful = new RetentionSettings(5, ContentSettings.BY_STORE, "/a", 2, Long.MAX_VALUE, true);
        AgreedRetention agreed = new AgreedRetention(hasty, new TreeMap<>(Map.of(2, hasty, 3, careful)));

        assertThat(List.of(
                        agreed.lingerMillis(),
                        agreed.keepMillis(false),
                        agreed.keepMillis(true),
                        agreed.archiveKeepMillis(),
                        agreed.archiveBytesMax()))
                .containsExactly(5L, 3_600_000L, 168 * 3_600_000L, 7_200_000L, Long.MAX_VALUE);
        assertThat(agreed.copiesBucket()).isTrue();
        assertThat(agreed.disagreements(true))
                .hasSize(5)
                .allMatch(sentence -> sentence.contains("that of node 3 keeps more"));
        assertThat(agreed.hasOtherArchive()).isFalse();
        assertThat(new AgreedRetention(AgreedRetention.DEFAULT, agreed.others()).hasOtherArchive())
                .isTrue();
    }
}
