package io.metroon.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.metroon.replica.log.StoreRefusedException;
import java.io.IOException;
import java.net.BindException;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Test;

class NodeExitTest {
    @Test
    void aForeignDirectoryOrTakenPort_isARefusal_andAFailedDiskIsNot() {
        var foreign = new StoreRefusedException(StoreRefusedException.Reason.FOREIGN, "this is node 2's directory");
        assertThat(NodeExit.isRefusal(new IOException("can't open", foreign))).isTrue();
        assertThat(NodeExit.isRefusal(new CompletionException(new BindException("in use"))))
                .isTrue();
        assertThat(NodeExit.isRefusal(new IOException("I/O error"))).isFalse();
    }

    @Test
    void anAddressThatTheMachineLacks_isWorthAnotherStart_butATakenPortIsNot() {
        Throwable early = new IllegalStateException(new BindException("Cannot assign requested address"));
        assertThat(NodeExit.of(early, NodeExit.FAILED)).isEqualTo(NodeExit.NOT_YET);
        assertThat(NodeExit.of(new BindException("Address already in use"), NodeExit.FAILED))
                .isEqualTo(NodeExit.REFUSED);
    }
}
