package io.metroon.namespace.run;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.stream.Stream;

/**
 * Merges adjacent runs into one, in ascending order of keys and in steps of about one file. After each step the result so far and the rest
 * of the inputs have the same rows as the inputs had. So each step can be committed, which frees the files that it has passed, and a merge
 * that ends early loses no work.
 *
 * <p>A file that no other input has a row in is taken over without being read. That is the rule for the content of small files and for
 * directories that no longer change, since their keys begin with numbers that only grow. Not thread-safe.
 */
public final class Merge {
    private final boolean hasOlder;
    private final long fileBytes;
    private final List<byte[]> cuts;
    private final Queue<Run.Part> reused =
            new PriorityQueue<>(Comparator.comparing(Run.Part::first, Arrays::compareUnsigned));
    private final List<Run.Part> merged = new ArrayList<>();
    private List<Run> rest;

    /**
     * Plans a merge.
     *
     * @param hasOlder whether older runs follow, whose rows the removed ones must go on hiding
     * @param cuts keys at which a new file begins
     * @param fileBytes the size of new files
     */
    public Merge(List<Run> newestFirst, boolean hasOlder, List<byte[]> cuts, long fileBytes) {
        this.hasOlder = hasOlder;
        this.fileBytes = fileBytes;
        this.cuts = new ArrayList<>(cuts);
        rest = newestFirst;
        for (Run run : newestFirst) {
            for (Run.Part part : run.parts()) {
                if (part.file().bytes() >= reusedBytesMin(fileBytes)
                        && (hasOlder || !part.hasGarbage())
                        && newestFirst.stream().noneMatch(other -> other != run && other.hasRowWithin(part))) {
                    reused.add(part);
                    this.cuts.add(part.first());
                }
            }
        }
        this.cuts.sort(Arrays::compareUnsigned);
    }

    /** Smaller files are joined with their neighbours, which bounds the number of files. */
    public static long reusedBytesMin(long fileBytes) {
        return fileBytes / 4;
    }

    public boolean isDone() {
        return rest.isEmpty();
    }

    /** Writes about one file. Returns the runs that replace the inputs or the result of the last step, newest first. */
    public List<Run> step(PartWriter writer) throws IOException {
        for (long written = 0; written < fileBytes && !isDone(); ) {
            MergedRows rows = new MergedRows(rest, new byte[0], hasOlder);
            Row next = rows.peek();
            if (next == null) {
                rest = List.of();
            } else if (!reused.isEmpty() && !reused.element().beginsAfter(next.key())) {
                add(reused.remove());
            } else {
                Run.Part part = writer.writeOne(rows, cuts, fileBytes);
                written += part.file().bytes();
                add(part);
            }
        }
        return nonEmpty(Stream.concat(Stream.of(new Run(merged)), rest.stream()));
    }

    private void add(Run.Part part) {
        merged.add(part);
        byte[] next = Arrays.copyOf(part.last(), part.last().length + 1);
        rest = nonEmpty(rest.stream().map(run -> run.from(next)));
    }

    private static List<Run> nonEmpty(Stream<Run> runs) {
        return runs.filter(run -> !run.parts().isEmpty()).toList();
    }
}
