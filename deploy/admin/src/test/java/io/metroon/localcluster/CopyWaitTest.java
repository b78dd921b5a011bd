package io.metroon.localcluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.metroon.node.status.PeerStatusClient;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class CopyWaitTest {
    private static Optional<CopyWait.Left> lacking(long chunks) {
        ObjectNode node = new JsonMapper().createObjectNode().put("contentLacking", chunks);
        return chunks == 0
                ? Optional.empty()
                : Optional.of(new CopyWait.Left(chunks + " left", List.of(PeerStatusClient.node(node))));
    }

    /** Each pause between two polls is longer than a stall may be. */
    private static Optional<String> await(Long... polls) {
        Iterator<Long> next = List.of(polls).iterator();
        return new CopyWait(Duration.ofMillis(400), line -> {}).until(() -> lacking(next.next()), () -> true);
    }

    @Test
    void aWait_lastsWhileTheCopyingGetsOn() {
        assertThat(await(3L, 2L, 0L)).isEmpty();
    }

    @Test
    void aStall_endsItWithWhatIsLeft() {
        assertThat(await(3L, 3L, 3L, 0L)).contains("3 left");
    }
}
