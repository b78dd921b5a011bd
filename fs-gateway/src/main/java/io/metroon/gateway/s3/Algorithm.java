package io.metroon.gateway.s3;

import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import java.util.zip.CRC32;
import java.util.zip.CRC32C;
import java.util.zip.Checksum;

/** The checksums that clients can send. */
enum Algorithm {
    CRC32(4, 0xedb88320L),
    CRC32C(4, 0x82f63b78L),
    CRC64NVME(8, Crc64Nvme.POLYNOMIAL),
    MD5(16, 0),
    SHA1(20, 0),
    SHA256(32, 0),
    SHA512(64, 0);

    private final int bytes;
    private final long polynomial;
    private final String header = "x-amz-checksum-" + name().toLowerCase(Locale.ROOT);

    /** A checksum that is being computed. */
    record Running(Consumer<ByteBuffer> update, Supplier<byte[]> value) {}

    Algorithm(int bytes, long polynomial) {
        this.bytes = bytes;
        this.polynomial = polynomial;
    }

    /** By its name or that of its header. */
    static Algorithm named(String name) {
        return Stream.of(values())
                .filter(one -> one.name().equalsIgnoreCase(name) || one.header.equalsIgnoreCase(name))
                .findFirst()
                .orElseThrow(() -> S3Error.NOT_IMPLEMENTED.because(
                        "the checksum " + name + " is not supported: use one of " + List.of(values())));
    }

    /** The one that has a header in a request, if any. */
    static Optional<Algorithm> in(S3Request request) {
        return Stream.of(values())
                .filter(one -> request.headers().contains(one.header))
                .reduce((one, other) -> {
                    throw S3Error.INVALID_REQUEST.because("a request has one checksum, not " + one + " and " + other);
                });
    }

    String header() {
        return header;
    }

    String element() {
        return "Checksum" + name();
    }

    boolean isCrc() {
        return polynomial != 0;
    }

    Running start() {
        if (isCrc()) {
            Checksum crc = this == CRC32 ? new CRC32() : this == CRC32C ? new CRC32C() : new Crc64Nvme();
            return new Running(crc::update, () -> toBytes(crc.getValue()));
        }
        try {
            MessageDigest digest = MessageDigest.getInstance(name().replace("SHA", "SHA-"));
            return new Running(digest::update, digest::digest);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java platform has " + name(), e);
        }
    }

    /** The CRC of two runs of bytes from those of each: the first is multiplied by x to the power of the second's bits. */
    byte[] concatenate(byte[] first, byte[] second, long secondLength) {
        long shifted = new BigInteger(1, first).longValue();
        long power = one() >>> 8;
        for (long left = secondLength; left > 0; left >>>= 1) {
            shifted = (left & 1) == 0 ? shifted : multiply(shifted, power);
            power = multiply(power, power);
        }
        return toBytes(shifted ^ new BigInteger(1, second).longValue());
    }

    /** These CRCs are reflected, so the highest bit is the lowest power. */
    private long one() {
        return 1L << (8 * bytes - 1);
    }

    private long multiply(long a, long b) {
        long product = 0;
        long term = b;
        for (long bit = one(); bit != 0; bit >>>= 1) {
            product ^= (a & bit) == 0 ? 0 : term;
            term = (term >>> 1) ^ ((term & 1) * polynomial);
        }
        return product;
    }

    private byte[] toBytes(long crc) {
        return Arrays.copyOfRange(ByteBuffer.allocate(8).putLong(crc).array(), 8 - bytes, 8);
    }
}
