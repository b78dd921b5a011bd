package io.metroon.namespace.store;

/** The key of one kind of row. Each package lists its kinds in one interface, and {@link Table} says which. */
public interface RowKey {
    Encoded encode();

    default byte[] bytes() {
        return encode().bytes();
    }

    /** A key as it is stored, or the beginning of such keys. */
    record Encoded(Table table, byte[] bytes) implements RowKey {
        @Override
        public Encoded encode() {
            return this;
        }
    }
}
