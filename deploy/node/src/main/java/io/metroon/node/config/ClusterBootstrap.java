package io.metroon.node.config;

import io.metroon.consensus.Hash128;
import io.metroon.consensus.epoch.ClusterId;
import io.metroon.consensus.epoch.EpochConfig;
import io.metroon.consensus.epoch.Member;
import io.metroon.consensus.epoch.StoreId;
import io.metroon.replica.disk.Disk;
import io.metroon.replica.disk.RealDisk;
import io.metroon.replica.log.LogSettings;
import io.metroon.replica.log.Meta;
import io.metroon.replica.log.MetaFile;
import io.metroon.replica.log.NodeIdentity;
import io.metroon.replica.log.WriteAheadLog;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.List;

/**
 * Creates a cluster: draws random identities for it and its stores, and formats the directories with the first epoch.
 */
public final class ClusterBootstrap {
    private static final String LOG = "log";

    private static final SecureRandom RANDOM = new SecureRandom();

    private final ClusterId cluster;
    private final String secret;
    private final EpochConfig epoch;
    private final Instant founded;

    /** A cluster of these members, all voters, that begins with Multi-Paxos. */
    public ClusterBootstrap(List<NodeConfig.Addresses> addresses) {
        this(addresses, EpochConfig.Engine.PAXOS);
    }

    /** A cluster of these members, all voters. */
    public ClusterBootstrap(List<NodeConfig.Addresses> addresses, EpochConfig.Engine engine) {
        this(
                new ClusterId(RANDOM.nextLong(), RANDOM.nextLong()),
                SecretFile.draw(),
                EpochConfig.ofMajorities(
                        1,
                        engine,
                        addresses.stream()
                                .map(node -> founder(node, drawStore()))
                                .toList()),
                Instant.now());
    }

    /** A cluster whose identities were drawn before. */
    ClusterBootstrap(ClusterId cluster, String secret, EpochConfig epoch, Instant founded) {
        this.founded = founded;
        this.cluster = cluster;
        this.secret = secret;
        this.epoch = epoch;
    }

    static StoreId drawStore() {
        return new StoreId(RANDOM.nextLong(), RANDOM.nextLong());
    }

    /**
     * The same cluster, with identities of the stores that depend on the state with which it begins. Nodes that begin with different states
     * thus refuse each other.
     *
     * @param state hash of all log entries up to it
     */
    public ClusterBootstrap beginningWith(Hash128 state) {
        List<Member> members = epoch.members().stream()
                .map(member -> new Member(
                        member.node(),
                        new StoreId(
                                member.store().high() ^ state.high(),
                                member.store().low() ^ state.low()),
                        member.role(),
                        member.priority(),
                        member.peerAddress(),
                        member.httpAddress()))
                .toList();
        return new ClusterBootstrap(
                cluster,
                secret,
                new EpochConfig(epoch.epoch(), epoch.engine(), members, epoch.phase1Quorum(), epoch.phase2Quorum()),
                founded);
    }

    /** The same cluster with the shared secret of an earlier one, so that the S3 keys in a backup of that stay valid. */
    public ClusterBootstrap withSecret(String earlier) {
        return new ClusterBootstrap(cluster, earlier, epoch, founded);
    }

    static Member founder(NodeConfig.Addresses node, StoreId store) {
        return new Member(
                node.node(),
                store,
                Member.Role.VOTER,
                0,
                node.peer().toString(),
                node.http().toString());
    }

    /** The cluster's identity. */
    public ClusterId cluster() {
        return cluster;
    }

    /** The first epoch: all members vote, with majority quorums. */
    public EpochConfig epoch() {
        return epoch;
    }

    /** When the identities were drawn. */
    public Instant founded() {
        return founded;
    }

    public String secret() {
        return secret;
    }

    /** The identity of a node. */
    public NodeIdentity identity(int node) {
        return new NodeIdentity(cluster, node, epoch.member(node).orElseThrow().store());
    }

    /**
     * Formats the directory of one node.
     *
     * @throws IOException when it is formatted already, or can't be written
     */
    public void format(int node, Path directory) throws IOException {
        format(node, directory, 0);
    }

    /**
     * The same for a directory that already has a snapshot, from which the node starts.
     *
     * @param snapshotSlot of the snapshot
     */
    public void format(int node, Path directory, long snapshotSlot) throws IOException {
        format(identity(node), directory, snapshotSlot);
    }

    /**
     * Formats the directory of a node that joins later, with a new identity, which has never voted.
     *
     * @param known an epoch from before its admission. The node calls only members of that epoch, so one of them must still run
     * @return that identity, for the request to the cluster
     * @throws IOException as for a founding member
     */
    public StoreId formatNewcomer(int node, Path directory, EpochConfig known) throws IOException {
        StoreId store = drawStore();
        new ClusterBootstrap(cluster, secret, known, founded)
                .format(new NodeIdentity(cluster, node, store), directory, 0);
        return store;
    }

    /**
     * The same with the first epoch.
     *
     * @deprecated the node can't catch up once all first members have left: pass the current epoch
     */
    @Deprecated
    public StoreId formatNewcomer(int node, Path directory) throws IOException {
        return formatNewcomer(node, directory, epoch);
    }

    void format(NodeIdentity identity, Path directory, long snapshotSlot) throws IOException {
        Disk disk = new RealDisk(directory);
        new SecretFile(new NodeDirectory(directory)).write(secret);
        Meta meta = Meta.fresh(identity, epoch);
        WriteAheadLog.format(disk, LOG, LogSettings.DEFAULT, meta, snapshotSlot);
        MetaFile.format(disk, meta);
    }
}
