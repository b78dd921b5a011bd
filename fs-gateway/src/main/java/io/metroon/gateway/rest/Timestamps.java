package io.metroon.gateway.rest;

import io.metroon.gateway.http.HttpErrors;
import java.nio.charset.StandardCharsets;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.OffsetDateTime;

/** Converts between nanoseconds since 1970 and RFC 3339 times in UTC with nine decimals. */
final class Timestamps {
    private static final long NANOS_PER_SECOND = 1_000_000_000L;
    private static final long SECONDS_PER_DAY = 86_400L;
    private static final byte[] PATTERN = "0000-00-00T00:00:00.000000000Z".getBytes(StandardCharsets.ISO_8859_1);

    private Timestamps() {}

    /** Formats a time. Written by hand for speed: every stat has three. */
    static String format(long nanosSinceEpoch) {
        long seconds = Math.floorDiv(nanosSinceEpoch, NANOS_PER_SECOND);
        long nanos = Math.floorMod(nanosSinceEpoch, NANOS_PER_SECOND);
        LocalDate date = LocalDate.ofEpochDay(Math.floorDiv(seconds, SECONDS_PER_DAY));
        int second = Math.floorMod(seconds, (int) SECONDS_PER_DAY);
        byte[] text = PATTERN.clone();
        digits(text, 3, date.getYear());
        digits(text, 6, date.getMonthValue());
        digits(text, 9, date.getDayOfMonth());
        digits(text, 12, second / 3_600);
        digits(text, 15, second / 60 % 60);
        digits(text, 18, second % 60);
        digits(text, 28, (int) nanos);
        return new String(text, StandardCharsets.ISO_8859_1);
    }

    /** Writes a number whose last digit is at {@code last}. */
    private static void digits(byte[] text, int last, int value) {
        for (int at = last, rest = value; rest > 0; at--, rest /= 10) {
            text[at] = (byte) ('0' + rest % 10);
        }
    }

    /** Parses an RFC 3339 time from 1677 to 2262, the range of nanoseconds in 64 bits. */
    static long parse(String member, String text) {
        try {
            Instant instant = OffsetDateTime.parse(text).toInstant();
            return Math.addExact(Math.multiplyExact(instant.getEpochSecond(), NANOS_PER_SECOND), instant.getNano());
        } catch (DateTimeException | ArithmeticException e) {
            throw HttpErrors.invalid("\"" + member + "\" must be an RFC 3339 time between 1677 and 2262");
        }
    }
}
