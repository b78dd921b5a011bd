package io.metroon.replica;

import io.metroon.consensus.Effect;
import io.metroon.consensus.Input;
import io.metroon.consensus.epoch.EpochConfig;
import io.metroon.replica.log.NodeIdentity;
import io.metroon.replica.transport.BadFrameException;
import io.metroon.replica.transport.Envelope;
import io.metroon.replica.transport.Envelope.Body;
import io.metroon.replica.transport.PeerCodec;
import io.metroon.replica.transport.PeerNetwork;
import java.util.List;

/** Messages to peers and from them: envelopes, who may speak for whom, and what must be durable before it is sent. On the loop. */
final class PeerMessages {

    private final ReplicaLoop<?> loop;
    private final NodeIdentity self;
    private final PeerNetwork network;
    private final Observer observer;
    private final SendGate gate;
    /** Whether peers remember votes of this node that its directory has forgotten: then nothing is sent any more. */
    private volatile boolean setBack;

    PeerMessages(ReplicaLoop<?> loop, PeerNetwork network, Observer observer) {
        this.loop = loop;
        this.self = loop.meta().identity();
        this.network = network;
        this.observer = observer;
        this.gate = new SendGate(self.node(), loop.durableLsn(), this::release);
    }

    /** Starts receiving; frames arrive on any thread. */
    void listen(Mailbox mailbox) {
        network.listen(new PeerNetwork.Receiver() {
            @Override
            public void onFrames(int from, List<byte[]> frames) {
                for (byte[] frame : frames) {
                    mailbox.addFrame(frame.length, () -> receive(from, frame));
                }
                mailbox.scheduleHere();
            }

            @Override
            public void onSlowFrame(int from, long nanos) {
                mailbox.addFrame(0, () -> loop.receiving(from, nanos));
                mailbox.schedule();
            }

            @Override
            public void onPeerDown(int node) {
                mailbox.post(() -> loop.step(new Input.PeerDown(node)));
            }

            @Override
            public long durableLsn() {
                return loop.durableLsn();
            }

            @Override
            public void onSetBack(String why) {
                setBack = true;
                mailbox.post(() -> loop.health().setBack(why));
            }
        });
    }

    private void receive(int from, byte[] frame) {
        try {
            Envelope envelope = PeerCodec.decode(frame);
            // No node may speak for another.
            if (envelope.from() == from && envelope.cluster().equals(self.cluster()) && envelope.to() == self.node()) {
                loop.received(envelope);
            }
        } catch (BadFrameException e) {
            observer.onBadFrame(e);
        }
    }

    /** Sends a message of the core once the log is durable up to the LSN that it names. */
    void send(Effect.Send send) {
        gate.accept(send);
    }

    /** The log is durable up to this LSN. */
    void durable(long lsn) {
        gate.durable(lsn);
    }

    private void release(Effect.Send send) {
        observer.onSent(send);
        if (send.to() == self.node()) {
            loop.post(() -> loop.step(new Input.Received(send.to(), self.store(), send.epoch(), send.message())));
        } else {
            send(send.to(), send.epoch(), new Body.Consensus(send.message()));
        }
    }

    /** Sends at once. */
    void send(int to, long epoch, Body body) {
        if (!loop.hasFailed() && !setBack) {
            Envelope envelope = new Envelope(self.cluster(), epoch, self.node(), self.store(), to, body);
            network.send(to, PeerCodec.encode(envelope));
        }
    }

    /** Whether the sender's data directory is a member of this epoch. */
    static boolean isFromMember(Envelope envelope, EpochConfig epoch) {
        return epoch.members().stream()
                .anyMatch(member ->
                        member.node() == envelope.from() && member.store().equals(envelope.fromStore()));
    }
}
