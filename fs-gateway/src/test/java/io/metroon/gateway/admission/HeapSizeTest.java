package io.metroon.gateway.admission;

import static org.assertj.core.api.Assertions.assertThat;

import io.metroon.namespace.Operation;
import io.metroon.namespace.Reply;
import io.metroon.namespace.Samples;
import org.junit.jupiter.api.Test;

/** A new kind of reply or operation fails here until the gateway knows how much heap it takes. */
class HeapSizeTest {
    @Test
    void everyReplyAndOperation_hasASize() {
        assertThat(Samples.of(Reply.class)).allMatch(reply -> HeapSize.of(reply) >= 0);
        assertThat(Samples.of(Operation.class)).allMatch(operation -> HeapSize.ofParsed(operation) > 0);
    }
}
