package io.metroon.client;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.Test;

/** What the operations of a batch learn when they have no result. */
class BatchReplyTest {
    private final List<KeyedOperation> changeAndRead = List.of(
            new KeyedOperation(Operation.Create.file(MetroonPath.of("/a")), "key"),
            new KeyedOperation(new Operation.GetStat(MetroonPath.ROOT, false)));

    @Test
    void aChange_hasAnUnknownOutcome_unlessNothingHappenedForSure() {
        for (BatchReply reply : List.of(
                new BatchReply(changeAndRead, List.of(), null),
                BatchReply.failed(changeAndRead, new OutcomeUnknownException("key", "no answer")),
                BatchReply.failed(changeAndRead, new IllegalStateException("a bug")))) {
            assertThatThrownBy(() -> reply.get(0)).isInstanceOf(OutcomeUnknownException.class);
            assertThatThrownBy(() -> reply.get(1)).isInstanceOf(UnavailableException.class);
        }
    }

    @Test
    void aRequestThatDidNothing_failsEachOperationForItsReason() {
        for (MetroonException failure :
                List.of(RefusedException.invalid("malformed"), new UnavailableException("down"))) {
            BatchReply reply = BatchReply.failed(changeAndRead, failure);
            assertThatThrownBy(() -> reply.get(0)).isSameAs(failure);
            assertThatThrownBy(() -> reply.get(1)).isSameAs(failure);
        }
    }
}
