package io.metroon.gateway.s3;

import io.metroon.gateway.http.Response;
import io.metroon.namespace.model.object.ObjectInfo;
import java.util.Base64;
import java.util.Optional;

/**
 * The checksum of an object or a part.
 *
 * @param value in base64; with {@code -PARTS} if it is the checksum of the parts' checksums
 */
record ObjectChecksum(Algorithm algorithm, String value) {
    static final String TYPE_HEADER = "x-amz-checksum-type";
    static final String COMPOSITE = "COMPOSITE";
    static final String FULL_OBJECT = "FULL_OBJECT";

    ObjectChecksum(Algorithm algorithm, byte[] value) {
        this(algorithm, Base64.getEncoder().encodeToString(value));
    }

    static Optional<ObjectChecksum> of(ObjectInfo info) {
        String[] parts = info.checksum().split(":", 2);
        return parts.length < 2
                ? Optional.empty()
                : Optional.of(new ObjectChecksum(Algorithm.named(parts[0]), parts[1]));
    }

    static Response addTo(Response response, ObjectInfo info) {
        return of(info).map(
                        sum -> response.with(sum.algorithm.header(), sum.value).with(TYPE_HEADER, sum.type()))
                .orElse(response);
    }

    static Xml addTo(Xml xml, ObjectInfo info) {
        return of(info).map(sum -> xml.text(sum.algorithm.element(), sum.value)).orElse(xml);
    }

    String type() {
        return value.contains("-") ? COMPOSITE : FULL_OBJECT;
    }

    String stored() {
        return algorithm.name() + ':' + value;
    }

    /** Clients may leave out the number of parts. */
    void require(String sent) {
        if (!value.equals(sent) && !value.startsWith(sent + '-')) {
            throw S3Error.BAD_DIGEST.because("the " + algorithm + " of the content is " + value + ", not " + sent);
        }
    }
}
