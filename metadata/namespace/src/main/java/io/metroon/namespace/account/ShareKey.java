package io.metroon.namespace.account;

import io.metroon.namespace.bytes.ByteWriter;
import io.metroon.namespace.store.RowKey;
import io.metroon.namespace.store.Table;

/** The rows of {@link Shares}. Each value begins with an amount, and 0 has no row. */
interface ShareKey {
    char CLAIM = 'c';
    char HELD = 'h';
    char USED = 'u';

    /** What the item with a row takes from a pool, and its holder. */
    record Claim(char pool, RowKey item) implements RowKey {
        @Override
        public Encoded encode() {
            return Table.COUNTER.keyOf(new ByteWriter(32).int8(CLAIM).int8(pool).raw(item.bytes()));
        }
    }

    /** The sum of a holder's claims. */
    record Held(char pool, String holder) implements RowKey {
        @Override
        public Encoded encode() {
            return Table.COUNTER.keyOf(new ByteWriter(32).int8(HELD).int8(pool).string(holder));
        }
    }

    /** The sum of all claims. */
    record Used(char pool) implements RowKey {
        @Override
        public Encoded encode() {
            return Table.COUNTER.keyOf(new ByteWriter(2).int8(USED).int8(pool));
        }
    }
}
