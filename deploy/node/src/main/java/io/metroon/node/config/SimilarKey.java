package io.metroon.node.config;

import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.apache.commons.text.similarity.LevenshteinDistance;

/** Guesses which key was meant by a misspelled one. */
final class SimilarKey {
    private SimilarKey() {}

    /** The key that differs least, if that is by a third of its letters at most. Case, hyphens and underscores don't count. */
    static Optional<String> among(List<String> known, String misspelled) {
        String letters = letters(misspelled);
        return known.stream()
                .filter(key -> changes(letters(key), letters) * 3 <= key.length())
                .min(Comparator.comparingInt(key -> changes(letters(key), letters)));
    }

    private static String letters(String key) {
        return key.replaceAll("[-_]", "").toLowerCase(Locale.ROOT);
    }

    private static int changes(String from, String to) {
        return LevenshteinDistance.getDefaultInstance().apply(from, to);
    }
}
