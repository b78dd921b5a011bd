/**
 * Directories as volumes of Kubernetes, through the Container Storage Interface. {@link io.metroon.csi.CsiVerb} starts one of three roles:
 *
 * <ul>
 *   <li>The controller creates volumes and snapshots ({@code ControllerService}, {@code Volumes}). All its state is in the namespace.
 *   <li>The node mounts the volumes of one worker and binds them into pods ({@code NodeService}, {@code Mounts}). Its state is the
 *       kernel's table of mounts and the connections that the keepers hold, so another process can take over ({@code Worker}).
 *   <li>The keeper holds those connections while the node's pod is replaced, and registers the driver with the kubelet.
 * </ul>
 *
 * <p>Any call may be cut off after any step, and is then repeated.
 */
@NullMarked
package io.metroon.csi;

import org.jspecify.annotations.NullMarked;
