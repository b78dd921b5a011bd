package io.metroon.gateway.s3;

import io.metroon.namespace.model.object.ObjectKey;
import java.security.GeneralSecurityException;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/** A signature of a request, a link or a form. */
interface Proof {
    String keyId();

    boolean isBy(String secret);

    /** The HMAC of a text with one character for each byte. */
    static byte[] hmac(String algorithm, byte[] key, String text) {
        try {
            Mac mac = Mac.getInstance(algorithm);
            mac.init(new SecretKeySpec(key, algorithm));
            return mac.doFinal(ObjectKey.bytes(text));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every Java platform has " + algorithm, e);
        }
    }
}
