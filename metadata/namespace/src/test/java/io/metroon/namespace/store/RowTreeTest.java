package io.metroon.namespace.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.metroon.namespace.run.Lookahead;
import io.metroon.namespace.run.Row;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class RowTreeTest {
    private static final List<Table> TABLES = List.of(Table.DENTRY, Table.LEASE, Table.USAGE, Table.HIDDEN_USAGE);
    private static final byte[] BYTES = {0, 0, 0, 0, 0, 1, 16, -1};

    @Test
    void keysOfAnyLength_withAnyZeros_areInTheOrderOfTheirBytes() {
        Random random = new Random(1);
        RowTree tree = new RowTree();
        TreeSet<byte[]> model = new TreeSet<>(Arrays::compareUnsigned);
        for (int row = 0; row < 20_000; row++) {
            byte[] key = new byte[random.nextInt(20)];
            for (int at = 0; at < key.length; at++) {
                key[at] = BYTES[random.nextInt(BYTES.length)];
            }
            byte[] place = TABLES.get(random.nextInt(TABLES.size())).place(key);
            assertThat(tree.put(place, key) == null).isEqualTo(model.add(place));
        }

        assertThat(Lookahead.of(tree.version().scan(new byte[0])).stream()
                        .map(Row::key)
                        .toArray())
                .isEqualTo(model.toArray());
    }
}
