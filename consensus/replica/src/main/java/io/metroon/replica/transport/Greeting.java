package io.metroon.replica.transport;

import io.metroon.consensus.epoch.ClusterId;
import io.metroon.consensus.epoch.EpochConfig;
import io.metroon.consensus.epoch.Member;
import io.metroon.consensus.epoch.StoreId;
import io.metroon.replica.log.NodeIdentity;
import java.util.Optional;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/**
 * Decides which peers may connect. A peer that has not proved that it knows the cluster's secret gets no information. Refusals are
 * written for the operators of both nodes.
 */
final class Greeting {
    private static final NodeIdentity NOBODY = new NodeIdentity(new ClusterId(0, 0), 0, new StoreId(0, 0));

    private final NodeIdentity self;
    private final PeerSecret secret;
    private final PeerPositions positions;
    private volatile PeerNetwork.@Nullable Receiver replica;
    private volatile EpochConfig config;

    Greeting(NodeIdentity self, PeerSecret secret, EpochConfig config, PeerPositions positions) {
        this.self = self;
        this.secret = secret;
        this.positions = positions;
        this.config = config;
    }

    /** The secret that every peer must know. */
    PeerSecret secret() {
        return secret;
    }

    /** Sets the replica on whose behalf this node connects. */
    void speakFor(PeerNetwork.Receiver receiver) {
        replica = receiver;
    }

    /** This node entered another epoch. */
    void enter(EpochConfig epoch) {
        config = epoch;
    }

    /** Whether a node sends this one a health report every second or two: members do so to each other, and to nobody else. */
    boolean expectsReports(int node) {
        EpochConfig epoch = config;
        return epoch.member(node).isPresent()
                && epoch.member(self.node())
                        .filter(member -> member.store().equals(self.store()))
                        .isPresent();
    }

    /** The first hello of the caller, and the answer to a peer that is accepted. */
    Hello welcome(int to) {
        PeerNetwork.Receiver speaker = replica;
        long durableLsn = speaker == null ? PeerPositions.UNKNOWN : speaker.durableLsn();
        return new Hello(self, config.epoch(), to, durableLsn, "", false);
    }

    /** An answer that ends the connection. Only a peer that knows the secret learns who refuses it, and why. */
    Hello refusal(int to, String why, boolean isProven) {
        return isProven && !secret.isNone()
                ? new Hello(self, config.epoch(), to, PeerPositions.UNKNOWN, why, false)
                : new Hello(NOBODY, 0, 0, PeerPositions.UNKNOWN, "refused; the log of that node says why", false);
    }

    /** The answer to a member whose directory was replaced by an older copy. It is sent even without a secret. */
    Hello setBackRefusal(int to, String why) {
        return new Hello(self, config.epoch(), to, PeerPositions.UNKNOWN, why, true);
    }

    /** Up to which LSN the log in a directory was durable at the last report. */
    long heardOf(StoreId store) {
        return positions.highest(store);
    }

    /**
     * Explains that a directory was replaced by an older copy; empty if it wasn't, or if unknown.
     *
     * @param heardLsn the highest LSN that was reported for the directory before this hello
     */
    String setBack(Hello hello, long heardLsn) {
        if (hello.durableLsn() == PeerPositions.UNKNOWN || hello.durableLsn() >= heardLsn) {
            return "";
        }
        int node = hello.sender().node();
        return "the directory of node " + node + " is older than what node " + node + " told node " + self.node()
                + " before: it was set back to a copy or to a snapshot of its disk, and has forgotten votes, so it must"
                + " not vote again; replace the member (metroon members replace " + node + ")";
    }

    /** A peer refuses this node because its directory was replaced by an older copy. */
    void refusedAsSetBack(String why) {
        PeerNetwork.Receiver refused = replica;
        if (refused != null) {
            refused.onSetBack(why);
        }
    }

    /**
     * Why the other end of a connection is refused because of its certificate; empty if that names this node, and without TLS.
     *
     * @param session of TLS; absent without
     */
    String impostor(@Nullable SSLSession session, int node) {
        if (session == null) {
            return "";
        }
        CertifiedNode claimed = new CertifiedNode(self.cluster(), node);
        Optional<CertifiedNode> certified = CertifiedNode.atOtherEnd(session);
        return certified.filter(claimed::equals).isPresent()
                ? ""
                : "the certificate of node " + node + " must be for " + claimed + ", not for "
                        + certified.map(CertifiedNode::toString).orElse("clients");
    }

    /** Whether a certificate, if TLS is used, is one of this cluster's nodes. */
    boolean isOfCluster(@Nullable SSLSession session) {
        return session == null
                || CertifiedNode.atOtherEnd(session)
                        .filter(certified -> certified.cluster().equals(self.cluster()))
                        .isPresent();
    }

    /** Why the sender of this hello is refused; empty if it is accepted. */
    String objection(Hello hello) {
        NodeIdentity sender = hello.sender();
        if (sender.node() == 0) {
            return "a peer asks for the proof of a secret, and node " + self.node()
                    + " has none: copy the file \"secret\" from the directory of another node, and start this one"
                    + " again";
        }
        if (!sender.cluster().equals(self.cluster())) {
            return "node " + sender.node() + " belongs to cluster " + sender.cluster() + ", and node " + self.node()
                    + " to cluster " + self.cluster() + ": correct the peer addresses";
        }
        if (hello.to() != self.node()) {
            return "node " + sender.node() + " wants node " + hello.to() + ", but this is node " + self.node()
                    + ": correct the peer addresses";
        }
        // A non-member may connect, to learn the current epoch. A peer in a newer epoch
        // knows better which store is listed.
        Optional<Member> member = config.member(sender.node());
        boolean replaced = member.isPresent() && !member.get().store().equals(sender.store());
        if (replaced && hello.epoch() <= config.epoch()) {
            return "node " + sender.node() + " has store " + sender.store() + ", but epoch " + config.epoch()
                    + " lists store " + member.get().store()
                    + ": its data directory was replaced; put the old one back or replace the member";
        }
        return "";
    }
}
