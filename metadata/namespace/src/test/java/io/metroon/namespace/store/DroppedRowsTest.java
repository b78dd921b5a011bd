package io.metroon.namespace.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.metroon.namespace.FeatureLevel;
import io.metroon.namespace.run.Row;
import io.metroon.namespace.run.SortedRows;
import io.metroon.testing.Effort;
import io.metroon.testing.Seeds;
import java.util.Iterator;
import java.util.List;
import java.util.Random;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Replicas have different {@link ContentHashes}, and must agree all the same. */
class DroppedRowsTest {
    private final Replica dropping = new Replica();
    private final Replica reading = new Replica();

    @Test
    void youngContent_isNotReadFromItsRun() {
        RowKey key = Table.CONTENT.keyOf(7);
        both(replica -> replica.rows.putPayload(key, new byte[60_000]));
        both(Replica::endEntry);

        remove(key);

        assertThat(reading.bytesRead).isGreaterThanOrEqualTo(60_000);
        assertThat(dropping.bytesRead).isZero();
        assertThat(dropping.rows.digest()).isEqualTo(Digest.ZERO);
    }

    @Tag(Effort.SCALED)
    @Test
    void randomChanges_giveTheSameRowsDigestAndBudget() {
        Random random = new Random(Seeds.one("namespace"));
        for (int step = 0; step < Effort.of(2_000, 10_000, 200_000); step++) {
            Table table = random.nextInt(5) == 0 ? Table.XATTR : Table.CONTENT;
            RowKey key = table.keyOf(random.nextInt(2) + random.nextLong(2) * ContentHashes.SLOTS);
            byte[] payload = new byte[random.nextInt(3 * ContentHashes.ROW_BYTES_MIN)];
            random.nextBytes(payload);
            switch (random.nextInt(16)) {
                case 0 -> both(replica -> replica.rows.savepoint());
                case 1 -> both(replica -> replica.rows.rollback());
                case 2 -> both(Replica::discardEntry);
                case 3 -> both(replica -> replica.rows.remove(key));
                case 4, 5 -> both(Replica::endEntry);
                case 6, 7, 8, 9 -> remove(key);
                default -> both(replica -> replica.rows.putPayload(key, payload));
            }
            assertThat(dropping.rows.digest()).isEqualTo(reading.rows.digest());
            assertThat(dropping.rows.spent()).isEqualTo(reading.rows.spent());
            assertThat(dropping.digestOfRows()).isEqualTo(reading.rows.digest());
        }
    }

    private void both(Consumer<Replica> step) {
        List.of(dropping, reading).forEach(step);
    }

    private void remove(RowKey key) {
        reading.rows.counted(true, () -> {
            reading.rows.remove(key);
            return key;
        });
        dropping.rows.counted(true, () -> {
            dropping.rows.drop(key);
            return key;
        });
    }

    private static final class Replica implements RunFiles {
        final NamespaceStore store = new NamespaceStore(this, Runnable::run, 4_000);
        final Rows rows = new Rows(store);
        StateHeader head = new StateHeader(0, 0, Counters.INITIAL.withLevel(FeatureLevel.NEWEST), Digest.ZERO);
        long bytesRead;

        Replica() {
            discardEntry();
        }

        void endEntry() {
            head = new StateHeader(rows.revision(), 0, rows.counters(), rows.digest());
            store.publish(head);
            // The second time it lets go of the rows that it has written into a run.
            store.publish(head);
            rows.begin(head.revision() + 1);
        }

        void discardEntry() {
            store.discard();
            rows.reset(head);
            rows.begin(head.revision() + 1);
        }

        Digest digestOfRows() {
            RowDigest sum = new RowDigest();
            for (Table table : List.of(Table.CONTENT, Table.XATTR)) {
                store.scan(table, new byte[0]).forEachRemaining(row -> sum.add(table, row.key(), row.value()));
            }
            return sum.total();
        }

        @Override
        public SortedRows write(Iterator<Row> written, BooleanSupplier awaitsRoom) {
            SortedRows file = new MemoryRunFiles().write(written, awaitsRoom);
            return new SortedRows() {
                @Override
                public byte @Nullable [] get(byte[] key) {
                    byte[] value = file.get(key);
                    bytesRead += value == null ? 0 : value.length;
                    return value;
                }

                @Override
                public Iterator<Row> scan(byte[] from) {
                    return file.scan(from);
                }

                @Override
                public long bytes() {
                    return file.bytes();
                }
            };
        }

        @Override
        public Saved saved() {
            return Saved.NOTHING;
        }

        @Override
        public void commit(Saved states) {}

        @Override
        public void close() {}
    }
}
