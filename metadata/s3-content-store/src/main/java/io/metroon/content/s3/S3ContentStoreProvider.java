package io.metroon.content.s3;

import io.metroon.content.ContentStore;
import io.metroon.content.ContentStoreException;
import io.metroon.content.ContentStoreProvider;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/** Provides the store {@code s3}: a bucket that all nodes of a cluster share. */
public final class S3ContentStoreProvider implements ContentStoreProvider {
    /** Outlasts a restart of the store, and ends before an idle connection of a client is closed. */
    static final Duration PATIENCE = Duration.ofSeconds(50);

    private final Duration patience;

    /** Called by the service loader. */
    public S3ContentStoreProvider() {
        this(PATIENCE);
    }

    /** With another time for which reads and writes are retried. */
    S3ContentStoreProvider(Duration patience) {
        this.patience = patience;
    }

    @Override
    public String name() {
        return "s3";
    }

    @Override
    public ContentStore open(Map<String, String> settings) throws IOException {
        return open(settings, false);
    }

    @Override
    public ContentStore reopen(Map<String, String> settings) throws IOException {
        return open(settings, true);
    }

    @Override
    public Optional<String> location(Map<String, String> settings) {
        return Optional.of(S3Settings.of("content.settings.", settings).location());
    }

    private ContentStore open(Map<String, String> settings, boolean inUse) throws IOException {
        S3ContentStore store = new S3ContentStore(S3Settings.of("content.settings.", settings), inUse, patience);
        try {
            store.check();
        } catch (ContentStoreException e) {
            // After a power cut the store may come up later than the node, which serves the namespace meanwhile.
            boolean passes = S3Errors.isTemporary(e) || e.kind() == ContentStoreException.Kind.NO_SPACE;
            if (!passes && !(inUse && store.isReadable())) {
                store.close();
                throw e;
            }
        }
        return store;
    }
}
