package io.metroon.node.status;

import io.metroon.namespace.machine.Retained;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The document at {@code /v1/cluster}.
 *
 * @param id of the cluster
 * @param epoch number of the current epoch
 * @param engine {@code paxos} or {@code raft}
 * @param revision newest one applied by the answering node
 * @param leader its node id; absent when unknown
 * @param quorums of the epoch
 * @param nodes the members of the epoch, in order of id
 * @param retained what the answering node keeps of the past
 * @param featureLevel the one in force at the answering node
 * @param upgradeHeld whether an operator keeps that level from rising
 * @param disksMayBeLost see {@link Copies#disksMayBeLost}; absent in the status of one node
 */
public record ClusterStatus(
        String id,
        long epoch,
        String engine,
        long revision,
        @Nullable String leader,
        Quorums quorums,
        List<Node> nodes,
        Retained retained,
        int featureLevel,
        boolean upgradeHeld,
        @Nullable Long disksMayBeLost) {
    /**
     * The software of a node.
     *
     * @param commit empty if unknown
     * @param newestLevel the highest feature level that it supports; 0 if unknown
     */
    public record Release(String version, String commit, int newestLevel) {
        /** Of a node that reports none. All such releases have this version. */
        static final Release UNREPORTED = new Release("0.1.0", "", 0);
    }

    /**
     * What would be lost if only a learner survived: at most the changes of so many seconds, with so many bytes of log and chunks. Both are
     * absent until it is known to have had everything up to some revision.
     */
    public record Behind(@Nullable Long seconds, @Nullable Long bytes) {
        static final Behind UNKNOWN = new Behind(null, null);
    }

    /**
     * The quorum sizes.
     *
     * @param phase1 to elect a leader
     * @param phase2 to commit a write
     */
    public record Quorums(int phase1, int phase2) {}

    /**
     * The role of a node in the epoch.
     *
     * @param role {@code voter}, {@code learner}, {@code joining}, {@code witness}; in a node's own report also
     *     {@code outsider}, not a member, and {@code released}, not a member and no longer needed
     * @param priority its priority as leader, 0 to 100
     * @param store identity of its data directory
     */
    public record Membership(String role, int priority, String store) {}

    /**
     * A node. Values unknown to the answering node are absent.
     *
     * @param id of the node
     * @param http URL of its gateway
     * @param peer address at which other nodes reach it
     * @param role its current role: {@code leader}, {@code follower}, {@code candidate}, {@code recovering},
     *     {@code quarantined}, or {@code unreachable}
     * @param membership its role in the epoch
     * @param ready whether it can answer a linearizable read
     * @param applied newest revision it has applied
     * @param lag number of revisions not applied yet
     * @param diskFree free disk space, bytes
     * @param digest of the namespace at {@code applied}
     * @param alarms for the operator, a sentence each
     * @param content how much it has of what was acknowledged when it was asked
     * @param archive absent if the node has none
     * @param release absent if the node is unreachable
     * @param disks that of its log first; none if it is unreachable, or of an earlier release
     * @param behind of a learner; absent for other members
     */
    public record Node(
            String id,
            String http,
            String peer,
            String role,
            Membership membership,
            boolean ready,
            @Nullable Long applied,
            @Nullable Long lag,
            @Nullable Long diskFree,
            @Nullable String digest,
            List<String> alarms,
            ContentProgress content,
            @Nullable ArchiveStatus archive,
            @Nullable Release release,
            List<DiskStatus> disks,
            @Nullable Behind behind) {
        public int number() {
            return Integer.parseInt(id);
        }

        /** Whether its log and a disk for content have just proven to take writes. An earlier release sends no proof, and is believed. */
        public boolean writes() {
            return disks.isEmpty() || DiskStatus.write(disks);
        }

        public boolean votes() {
            return membership.role.equals("voter") || membership.role.equals("witness");
        }

        public boolean answers() {
            return !role.equals("unreachable");
        }

        public boolean isQuarantined() {
            return role.equals("quarantined");
        }
    }
}
