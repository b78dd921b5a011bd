package io.metroon.cluster;

import java.util.List;

/** A client's request, which a model of the tree can answer too. */
interface Request {
    /** The method of the HTTP request. */
    String method();

    /** Its path and query. */
    String target();

    /** Its body, empty for none. */
    default String body() {
        return "";
    }

    /** The paths in the request. Its result depends only on them, their ancestors and their descendants. */
    List<String> paths();

    /** The model's answer; a change also changes the model. */
    Result on(Model model);

    /**
     * An answer.
     *
     * @param status its number
     * @param names in a listing, sorted; else empty
     */
    record Result(int status, List<String> names) {
        static Result of(int status) {
            return new Result(status, List.of());
        }
    }
}
