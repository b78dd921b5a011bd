/**
 * Makes each request with an idempotency key take effect once. The first reply, also a refusal, is stored in replicated
 * rows and returned for every later use of the key, from any node and after any failover. Requests can be pipelined and
 * arrive in any order, and a client can retry until its key expires. Its rows are in {@link ReplyKey}.
 *
 * <p>Keys expire by the log clock. At most {@code idempotencyKeysMax} are stored. When the table is full, the
 * key that expires first makes room if it is older than ten minutes; otherwise a new key is refused with
 * EKEYSFULL, which is not stored. The same happens to a client that holds three times as many
 * keys as are free, so that others always find room. A client with more than a tenth of the table makes room only among its own
 * keys, so that those of others live their full time. Refusals are stored for ten minutes only, as long as
 * the request may still be in flight, so they don't fill the table. (At the first feature level they are stored as
 * long as other replies, and no key makes room.)
 *
 * <p>A {@link LaneKey} takes the place of the key before it in its lane, whose reply the client has seen or given up.
 * So a client that numbers its requests has one row a lane, however many requests it sends. A number below the stored
 * one is refused with EKEYEXPIRED, so a request that was delayed on its way has no effect after later ones. When a lane
 * expires or makes room, its session can't begin any lane again: otherwise a late retry would be executed twice.
 *
 * <p>Large replies have a bound in bytes, which {@link LargeReplies} counts. Beyond it, the client that holds the most loses its oldest. The
 * key stays until it expires, and a retry is refused with EKEYEXPIRED. So the size of a reply neither refuses a request nor frees a key.
 *
 * <p>At the first feature level clients have no shares, and lanes are ordinary keys.
 *
 * <p>Invariants between commands: each key and lane has one expiry; the counts are those of the keys and lanes, and the sums those of the large replies.
 */
@NullMarked
package io.metroon.namespace.idempotency;

import org.jspecify.annotations.NullMarked;
