package io.metroon.client;

import java.util.ArrayList;
import java.util.List;

/** An operation, and the idempotency key of the request that carries it. Thread-safe. */
final class KeyedOperation {
    private static final String KEY = "[!#-\\[\\]-~]{1,255}";

    private final Operation operation;
    private final boolean callersKey;
    private volatile String key;

    KeyedOperation(Operation operation) {
        this.operation = operation;
        callersKey = false;
        key = "";
    }

    /**
     * An operation with the caller's own key.
     *
     * @throws RefusedException {@code EINVAL} if the key can't be sent
     */
    KeyedOperation(Operation operation, String key) {
        if (!key.matches(KEY)) {
            throw RefusedException.invalid(
                    "an idempotency key has 1 to 255 visible ASCII characters, without quotation marks and backslashes");
        }
        this.operation = operation;
        callersKey = true;
        this.key = key;
    }

    /** Those that change something, in their order. */
    static List<KeyedOperation> changes(List<KeyedOperation> all) {
        List<KeyedOperation> changes = new ArrayList<>(all.size());
        for (KeyedOperation one : all) {
            if (one.operation.changes()) {
                changes.add(one);
            }
        }
        return changes;
    }

    Operation operation() {
        return operation;
    }

    /** The key; empty for a read, and until the request is sent. */
    String key() {
        return key;
    }

    /** Whether the caller chose the key, and may repeat the request with it. */
    boolean hasCallersKey() {
        return callersKey;
    }

    /** Called before the request is sent. */
    void sendWith(String unique) {
        key = unique;
    }
}
