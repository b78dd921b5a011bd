package io.metroon.node.peer;

import io.metroon.gateway.auth.Access;
import io.metroon.gateway.facade.Exchange;
import io.metroon.gateway.facade.Facade;
import io.metroon.gateway.facade.Resource;
import io.metroon.gateway.http.HttpErrors;
import io.metroon.gateway.http.Response;
import io.metroon.replica.transport.CertifiedNode;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpMethod;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.IntPredicate;
import java.util.function.LongSupplier;
import java.util.regex.Pattern;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/**
 * Lets only nodes of the cluster use what is for them: a request names the cluster, has a proof that its sender knows the nodes' secret,
 * and with TLS the certificate of a node. A proof is for one method and target, and for a nonce of this node that counts for five to ten
 * minutes. It can be repeated until then, which only does the same once more. Thread-safe.
 */
public final class PeerGuard implements Facade {
    /** Where a node tells its nonce to those who send theirs. */
    public static final String NONCES = "/peer/v1/nonces";
    /** The header with the identity of the cluster. */
    static final String CLUSTER = "metroon-cluster";
    /** The header with the proof. */
    static final String PROOF = "metroon-peer-proof";

    static final long SPAN_NANOS = TimeUnit.MINUTES.toNanos(5);
    private static final Pattern NONCE = Pattern.compile("/[0-9a-f]{64}");

    private final PeerKeys keys;
    private final LongSupplier clockNanos;
    private final long startNanos;
    private final String drawn = PeerKeys.nonce();

    /** {@code clockNanos} runs like {@link System#nanoTime}. */
    public PeerGuard(PeerKeys keys, LongSupplier clockNanos) {
        this.keys = keys;
        this.clockNanos = clockNanos;
        startNanos = clockNanos.getAsLong();
    }

    @Override
    public List<Resource> resources() {
        return List.of(Resource.under(Access.PEER, NONCES).reads(HttpMethod.GET, "text/plain", this::greet));
    }

    private Future<Response> greet(Exchange call) {
        return Future.succeededFuture(Response.whole(Response.OK, "text/plain", Buffer.buffer(greeting(call.tail()))));
    }

    /** The nonce, with a proof that this is the node that the caller expects. {@code theirs} is the path after {@link #NONCES}. */
    public String greeting(String theirs) {
        if (!NONCE.matcher(theirs).matches()) {
            throw HttpErrors.invalid("a nonce has 64 hexadecimal digits");
        }
        String own = nonce(0);
        String proof = keys.ofNode(keys.node(), theirs.substring(1), own);
        return own + ' ' + proof;
    }

    /** A new one begins every five minutes; {@code before} counts back. */
    private String nonce(int before) {
        return drawn + '-' + ((clockNanos.getAsLong() - startNanos) / SPAN_NANOS - before);
    }

    /** Refuses a request that comes from no node of the cluster. */
    public void require(Exchange call) {
        require(call, keys.cluster(), node -> true);
    }

    /** The same, but the sender may have no cluster yet. With TLS, {@code sender} must accept the number in its certificate. */
    public void requireSecret(Exchange call, IntPredicate sender) {
        boolean isNew = !keys.secret().isNone()
                && PeerKeys.NO_CLUSTER.equals(call.headers().get(CLUSTER));
        require(call, isNew ? PeerKeys.NO_CLUSTER : keys.cluster(), sender);
    }

    private void require(Exchange call, String cluster, IntPredicate sender) {
        boolean certified = keys.certificates() == null
                || !keys.certificates().certifyNodes()
                || isCertified(call.tls(), cluster, sender);
        if (!certified || !cluster.equals(call.headers().get(CLUSTER)) || !isProven(call)) {
            throw HttpErrors.refusedAs(HttpErrors.Status.FORBIDDEN, "only nodes of this cluster may access this");
        }
    }

    private boolean isProven(Exchange call) {
        String proof = String.valueOf(call.headers().get(PROOF));
        return keys.secret().isNone()
                || PeerKeys.isEqual(proof, keys.ofRequest(nonce(0), call.method(), call.target()))
                || PeerKeys.isEqual(proof, keys.ofRequest(nonce(1), call.method(), call.target()));
    }

    private static boolean isCertified(@Nullable SSLSession tls, String cluster, IntPredicate sender) {
        return tls != null
                && CertifiedNode.atOtherEnd(tls)
                        .filter(node -> node.cluster().toString().equals(cluster) && sender.test(node.node()))
                        .isPresent();
    }
}
