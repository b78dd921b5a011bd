package io.metroon.localcluster.command;

import java.util.List;
import java.util.Map;

/** A command's result, as text and as JSON. */
interface Report {
    /** Lines to print. */
    List<String> lines();

    /** The same as a JSON object. */
    Map<String, Object> json();

    /**
     * A result that is a list of sentences.
     *
     * @param member its name in JSON
     * @param lines the sentences
     */
    record Lines(String member, List<String> lines) implements Report {
        @Override
        public Map<String, Object> json() {
            return Map.of(member, lines);
        }
    }
}
