package io.metroon.node.damage;

import java.util.List;

/**
 * What it would cost if a member left, or stopped voting.
 *
 * @param noQuorum why the others could not go on; empty if they could
 * @param uncounted why the rest can't be relied on; empty if it can
 * @param scarceChunks those that too few of the other voters have, including the lost ones
 * @param lostChunks those that only this member may have
 * @param files the first files of the lost chunks
 * @param moreFiles how many others there are
 * @param lossId of the whole {@link LossList}. Only who has been given that list may learn it
 */
public record Departure(
        String noQuorum,
        String uncounted,
        long scarceChunks,
        long lostChunks,
        List<String> files,
        long moreFiles,
        String lossId) {
    public static final Departure FREE = uncounted("");

    public static Departure uncounted(String why) {
        return new Departure("", why, 0, 0, List.of(), 0, "");
    }

    public static Departure noQuorum(String why) {
        return new Departure(why, "", 0, 0, List.of(), 0, "");
    }

    /** The rest of a sentence that begins with the departure. */
    public String describeLoss() {
        return "loses " + lostChunks + " chunks that no other member is known to have, of: "
                + (files.isEmpty() && moreFiles == 0
                        ? "no file with a path, only uploads and deleted files"
                        : String.join(", ", files))
                + (moreFiles == 0 ? "" : ", and " + moreFiles + " more files");
    }
}
