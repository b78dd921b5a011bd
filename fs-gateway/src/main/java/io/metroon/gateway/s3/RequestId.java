package io.metroon.gateway.s3;

import java.util.HexFormat;
import java.util.concurrent.ThreadLocalRandom;

/** The id that clients expect in each response, and write to their logs. */
final class RequestId {
    static final String HEADER = "x-amz-request-id";

    private RequestId() {}

    static String draw() {
        return HexFormat.of()
                .withUpperCase()
                .toHexDigits(ThreadLocalRandom.current().nextLong());
    }
}
