/**
 * Admission control: no client can exhaust a node, or starve other clients. A client is a user, and an address until the user is known.
 * All state is in the memory of one node. A request passes three limits:
 *
 * <ol>
 *   <li><b>Count.</b> {@link io.metroon.gateway.admission.Admission} gives it a permit, or refuses it at once. Streams of changes and
 *       reads that {@linkplain io.metroon.gateway.admission.RevisionWaits wait for a revision} last long, so they have their own permits.
 *   <li><b>Order.</b> {@link io.metroon.gateway.admission.FairQueue} delays it while its client has many others in service.
 *   <li><b>Bytes.</b> The {@link io.metroon.gateway.admission.RequestMemory} of its permit charges its head, its body and its answers to
 *       shared {@linkplain io.metroon.gateway.admission.HeapBudget budgets}, at the sizes that {@link
 *       io.metroon.gateway.admission.HeapSize} computes.
 * </ol>
 *
 * <p>Invariants:
 *
 * <ul>
 *   <li>503 means that nothing happened. A change that was executed, and whose answer finds no memory, ends with 504.
 *   <li>One client gets only a part of each limit.
 *   <li>Nothing blocks a thread, and every wait for memory has a timeout or a bounded queue.
 *   <li>What is too small to be charged is bounded by the number of permits.
 *   <li>Memory stays charged until the service has completed, also when the client is gone.
 * </ul>
 */
@NullMarked
package io.metroon.gateway.admission;

import org.jspecify.annotations.NullMarked;
