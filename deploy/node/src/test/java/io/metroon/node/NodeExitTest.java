package io.metroon.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.metroon.replica.log.StoreRefusedException;
import java.io.IOException;
import java.net.BindException;
import java.util.List;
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
        Throwable unbound = new IllegalStateException(new BindException());

        // The second address is reserved for documentation.
        assertThat(NodeExit.of(unbound, List.of("127.0.0.1", "192.0.2.1"), NodeExit.FAILED))
                .isEqualTo(NodeExit.NOT_YET);
        assertThat(NodeExit.of(unbound, List.of("127.0.0.1"), NodeExit.FAILED)).isEqualTo(NodeExit.REFUSED);
    }
}
