package io.metroon.node.archive;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * How the last drill ended.
 *
 * @param passed whether it restored the newest revision and found nothing wrong
 * @param endMillis when it ended, since 1970
 * @param durationMillis how long it took
 */
public record DrillResult(boolean passed, long endMillis, long durationMillis) {
    private static final Pattern FORM = Pattern.compile("(passed|failed) ([0-9]{1,18}) ([0-9]{1,18})\n");

    String encode() {
        return (passed ? "passed " : "failed ") + endMillis + ' ' + durationMillis + '\n';
    }

    /** A damaged result counts as a failed drill. */
    static DrillResult decode(String text) {
        Matcher fields = FORM.matcher(text);
        return fields.matches()
                ? new DrillResult(
                        fields.group(1).equals("passed"),
                        Long.parseLong(fields.group(2)),
                        Long.parseLong(fields.group(3)))
                : new DrillResult(false, 0, 0);
    }
}
