package io.metroon.node;

import io.metroon.consensus.epoch.EpochConfig;
import io.metroon.consensus.epoch.Member;
import io.metroon.consensus.epoch.StoreId;
import io.metroon.replica.transport.PeerNetwork;
import java.time.Duration;
import java.util.Collection;
import java.util.List;

/**
 * A network that can be cut for a while, so that people can see what a partition does: it then drops frames in both directions, as a
 * cut cable would. Thread-safe.
 */
final class SeverableNetwork implements PeerNetwork {
    private final PeerNetwork network;
    private volatile long healedNanos = System.nanoTime();

    SeverableNetwork(PeerNetwork network) {
        this.network = network;
    }

    /** Drops all frames for this long, from now on. */
    void cut(Duration time) {
        healedNanos = System.nanoTime() + time.toNanos();
    }

    private boolean isCut() {
        return healedNanos - System.nanoTime() > 0;
    }

    @Override
    public void send(int node, byte[] frame) {
        if (!isCut()) {
            network.send(node, frame);
        }
    }

    @Override
    public void flush() {
        network.flush();
    }

    @Override
    public void reach(EpochConfig epoch, Collection<Member> others) {
        network.reach(epoch, others);
    }

    @Override
    public String trouble(int node) {
        return isCut() ? "this node was cut off from the others for a demonstration" : network.trouble(node);
    }

    @Override
    public void heard(StoreId store, long durableLsn) {
        network.heard(store, durableLsn);
    }

    @Override
    public void listen(Receiver receiver) {
        network.listen(new Receiver() {
            @Override
            public void onFrames(int from, List<byte[]> frames) {
                if (!isCut()) {
                    receiver.onFrames(from, frames);
                }
            }

            @Override
            public void onSlowFrame(int from, long nanos) {
                if (!isCut()) {
                    receiver.onSlowFrame(from, nanos);
                }
            }

            @Override
            public void onPeerDown(int node) {
                receiver.onPeerDown(node);
            }

            @Override
            public long durableLsn() {
                return receiver.durableLsn();
            }

            @Override
            public void onSetBack(String why) {
                receiver.onSetBack(why);
            }
        });
    }
}
