package io.metroon.localcluster.command;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.metroon.cli.console.Progress;
import io.metroon.localcluster.LocalClusterException;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * A command's output: results on standard output, as text or one JSON object; everything else on standard error.
 *
 * @param out for results
 * @param err for progress and failures
 * @param options whether to print JSON
 */
record Output(PrintWriter out, PrintWriter err, io.metroon.cli.console.Output options) {
    void result(Report report) {
        if (options.isJson()) {
            out.println(write(report.json()));
        } else {
            report.lines().forEach(out::println);
        }
        out.flush();
    }

    /** For a result that may not fit the heap. Only one of the two is read; an iterator in the JSON becomes an array. */
    void result(Supplier<Stream<String>> lines, Supplier<Map<String, Object>> json) throws IOException {
        if (options.isJson()) {
            new JsonMapper()
                    .writer()
                    .without(JsonGenerator.Feature.AUTO_CLOSE_TARGET)
                    .writeValue(out, json.get());
            out.println();
        } else {
            lines.get().forEach(out::println);
        }
        out.flush();
    }

    void progress(String line) {
        err.println(line);
        err.flush();
    }

    /** Shows how much of a file is read. */
    Progress reading(String task) {
        return options.progress(task, Progress.Unit.BYTES);
    }

    void failure(LocalClusterException failure) {
        String message = String.valueOf(failure.getMessage());
        if (options.isJson()) {
            err.println(write(Map.of("code", failure.code(), "detail", message)));
        } else {
            err.println("metroon: " + message + " (" + failure.code() + ")");
        }
        err.flush();
    }

    private static String write(Map<String, Object> tree) {
        try {
            return new JsonMapper().writeValueAsString(tree);
        } catch (JsonProcessingException e) {
            throw new UncheckedIOException(e);
        }
    }
}
