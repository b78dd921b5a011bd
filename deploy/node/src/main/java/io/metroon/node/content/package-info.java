/**
 * The chunks of a node. {@code NodeContent} assembles these parts:
 *
 * <ul>
 *   <li>Where chunks are: {@code Placement} decides, and {@code NodeChunks} reads and writes there.
 *   <li>When they go: {@code ChunkRetention} decides, from the facts of {@code NodeHoldings} and the {@code AgreedRetention} of all members.
 *   <li>Retention locks: {@code LockBound} agrees on their bound, and {@code LockedContent} guards them against requests of operators.
 *   <li>On disks: {@code EmbeddedContentStore} stores them on a majority. {@code Backlog} knows what this disk lacks, and {@code ChunkRepair}
 *       fetches that. {@code LossInquiry} finds what no member has, and {@code LostChunks} records it.
 *   <li>Before an operator relies on them: {@code CopyCensus} counts copies for fsck, and {@code DepartureCensus} for a member that leaves.
 *   <li>In a bucket: {@code BucketControl} begins its use, and {@code Mover} empties the disk into it. {@code FormerEndpoint} copies
 *       what a change of the endpoint has left behind.
 * </ul>
 */
@NullMarked
package io.metroon.node.content;

import org.jspecify.annotations.NullMarked;
