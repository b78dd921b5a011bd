package io.metroon.node.content;

import io.metroon.content.ContentStoreException;
import io.metroon.content.Transfers;
import io.metroon.namespace.Command;
import io.metroon.namespace.Feature;
import io.metroon.namespace.NamespaceService;
import io.metroon.namespace.Refusal;
import io.metroon.namespace.model.ContentChange;
import java.time.Duration;

/** Proposes changes of content for the threads of maintenance. */
record ContentLog(NamespaceService service) {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    /** Whether the feature level in force has a feature. */
    boolean has(Feature feature) {
        return feature.isIn(service.featureLevel());
    }

    /** Returns when this node has applied the change. Each can be repeated after a failure. */
    void apply(ContentChange change) throws ContentStoreException {
        if (Transfers.await(service.execute(new Command.Content(change), null, TIMEOUT))
                        .reply()
                instanceof Refusal refusal) {
            throw new ContentStoreException(ContentStoreException.Kind.UNAVAILABLE, refusal.detail());
        }
    }
}
