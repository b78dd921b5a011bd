package io.metroon.content;

import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Deletes objects, and skips those that the store won't delete, such as a locked one. To tell such an object from a store that deletes
 * nothing, it then deletes a name that no object has. Thread-safe; blocks.
 */
public final class Deletions {
    private static final String UNUSED_NAME = "probe-deletion";
    private static final int REMEMBERED_MAX = 1_000;
    private static final int RETRIES_MAX = 16;

    private final Store store;

    /** The reason for each name, the one that was tried longest ago first. */
    private final Map<String, String> skipped = new LinkedHashMap<>();

    /** Deletes an object, if it exists. */
    public interface Store {
        void delete(String name) throws IOException;
    }

    public Deletions(Store store) {
        this.store = store;
    }

    /**
     * Returns false if the object was skipped.
     *
     * @throws ContentStoreException if the store deletes nothing
     */
    public boolean delete(String name) throws ContentStoreException {
        try {
            store.delete(name);
            note(name, null);
            return true;
        } catch (IOException refusal) {
            try {
                store.delete(UNUSED_NAME);
            } catch (IOException ofAll) {
                throw Transfers.failure(ofAll);
            }
            note(name, Transfers.failure(refusal).getMessage());
            return false;
        }
    }

    private synchronized void note(String name, @Nullable String refusal) {
        skipped.remove(name);
        if (refusal != null && skipped.size() < REMEMBERED_MAX) {
            skipped.put(name, refusal);
        }
    }

    /** Tries skipped objects again, until a few have failed. */
    public void retry() throws ContentStoreException {
        int failures = 0;
        for (String name : names()) {
            if (!delete(name) && ++failures == RETRIES_MAX) {
                return;
            }
        }
    }

    private synchronized List<String> names() {
        return List.copyOf(skipped.keySet());
    }

    /** A sentence for the operator, if objects are skipped. Never waits for the store. */
    public synchronized Optional<String> alarm() {
        String count = (skipped.size() == REMEMBERED_MAX ? "at least " : "") + skipped.size();
        return skipped.values().stream()
                .findFirst()
                .map(reason -> count + " unused objects can't be deleted and are skipped: " + reason);
    }
}
