package io.metroon.node.peer;

import io.metroon.node.tls.NodeCertificates;
import io.metroon.replica.transport.PeerSecret;
import io.vertx.core.http.HttpMethod;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/**
 * What a node has to prove to others that it belongs to their cluster. Without a secret, naming the cluster is enough, as on the port
 * for nodes.
 *
 * @param node its number
 * @param cluster identity of the cluster, which is not secret
 * @param secret that the nodes share
 * @param certificates absent without TLS
 */
public record PeerKeys(
        int node,
        String cluster,
        PeerSecret secret,
        @Nullable NodeCertificates certificates) {
    /** Stands for the cluster of a node that has none yet. */
    public static final String NO_CLUSTER = "0".repeat(32);

    private static final int NONCE_BYTES = 32;

    /** A new random text of 64 hexadecimal digits. */
    static String nonce() {
        byte[] random = new byte[NONCE_BYTES];
        new SecureRandom().nextBytes(random);
        return HexFormat.of().formatHex(random);
    }

    /** Proves that a node knows the secret, for a caller's nonce and together with its own. */
    String ofNode(int number, String callersNonce, String nonce) {
        return secret.sign("node " + number + ' ' + callersNonce + ' ' + nonce);
    }

    /** Proves that a request comes from a node, for the nonce of the node that gets it. */
    String ofRequest(String nonce, HttpMethod method, String target) {
        return secret.sign("request " + nonce + ' ' + method.name() + ' ' + target);
    }

    /** Compares in constant time. */
    static boolean isEqual(String proof, String expected) {
        return MessageDigest.isEqual(proof.getBytes(StandardCharsets.UTF_8), expected.getBytes(StandardCharsets.UTF_8));
    }
}
