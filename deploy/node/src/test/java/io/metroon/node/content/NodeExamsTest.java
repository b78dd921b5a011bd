package io.metroon.node.content;

import static org.assertj.core.api.Assertions.assertThat;

import io.metroon.node.peer.PeerClient;
import io.vertx.core.MultiMap;
import io.vertx.core.buffer.Buffer;
import org.junit.jupiter.api.Test;

class NodeExamsTest {
    @Test
    void aNodeOfAnEarlierRelease_hasNotVerifiedItsNamespace_butKeepsNoMemberFromLeaving() {
        PeerClient.Reply noRoute = new PeerClient.Reply(404, MultiMap.caseInsensitiveMultiMap(), Buffer.buffer());

        assertThat(NodeExams.finding("read-1", noRoute)).contains("can't verify");
        assertThat(NodeExams.finding("disks", noRoute)).isEmpty();
    }
}
