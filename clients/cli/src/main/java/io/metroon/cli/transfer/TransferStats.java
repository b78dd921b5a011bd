package io.metroon.cli.transfer;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.metroon.cli.console.ErrorReporter;
import io.metroon.cli.console.Output;
import io.metroon.client.EntryType;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** Counts what a transfer did. Thread-safe. */
final class TransferStats {
    private static final int EXAMPLES_MAX = 1_000;
    private static final int EXAMPLES_SHOWN = 20;

    private final long startNanos = System.nanoTime();
    private final Map<Count, Long> counts = new EnumMap<>(Count.class);
    private final List<String> skipped = new ArrayList<>();
    private final List<String> changed = new ArrayList<>();
    private final List<String> leftOver = new ArrayList<>();
    private final List<String> unknownOwners = new ArrayList<>();
    private final List<String> xattrsLeftOut = new ArrayList<>();
    private final List<String> failed = new ArrayList<>();

    /** The things that are counted. Their names are also field names in the JSON output. */
    enum Count {
        /** Directories, the top one included. */
        DIRECTORIES,
        /** Regular files. */
        FILES,
        /** Symbolic links. */
        SYMLINKS,
        /** FIFOs, sockets and devices. */
        SPECIAL_FILES,
        /** Bytes of content, without holes. */
        BYTES,
        /** Files without content, of which only the size is kept. */
        WITHOUT_CONTENT,
        /** Names of files with several names. */
        HARD_LINKS,
        /** Those of them whose copy may be a separate file. */
        HARD_LINKS_NOT_KEPT,
        /** Entries that an earlier, interrupted run had completed. */
        RESUMED,
        /** Files whose set-user-id and set-group-id bits were left out. */
        WITHOUT_SET_ID,
        /** Entries whose owner or group doesn't exist on this machine. */
        OF_UNKNOWN_OWNERS,
        /** Entries whose owner or group the importing user can't give them. */
        OWNER_OR_GROUP_NOT_KEPT,
        /** Entries that allow less than the original, because its group or access control list could not be kept. */
        WITH_FEWER_RIGHTS,
        /** Extended attributes that could not be kept. */
        XATTRS_LEFT_OUT,
        /** Local files that changed while they were copied. */
        CHANGED,
        /** Entries from an earlier run that are no longer in the source. */
        LEFT_OVER,
        /** Special files that can't be created, and entries named {@code .snapshot}. */
        SKIPPED,
        /** Entries that failed. */
        FAILED;

        String word() {
            return name().toLowerCase(Locale.ROOT).replace('_', ' ');
        }
    }

    synchronized void add(Count count, long more) {
        counts.merge(count, more, Long::sum);
    }

    void one(Count count) {
        add(count, 1);
    }

    /** Counts an entry that the target can't hold. */
    synchronized void skip(String name) {
        one(Count.SKIPPED);
        remember(skipped, name);
    }

    /** Counts a file that changed while it was copied. That is no failure. */
    synchronized void change(String name) {
        one(Count.CHANGED);
        remember(changed, name);
    }

    /** Counts an entry from an earlier run that is no longer in the source. It is not deleted. */
    synchronized void leaveOver(String name) {
        one(Count.LEFT_OVER);
        remember(leftOver, name);
    }

    /** Counts an entry whose owner or group doesn't exist on this machine, such as {@code user maria}. */
    synchronized void unknownOwner(String owner) {
        one(Count.OF_UNKNOWN_OWNERS);
        if (!unknownOwners.contains(owner)) {
            remember(unknownOwners, owner);
        }
    }

    /** Counts an extended attribute that the copy doesn't have. */
    synchronized void leaveOutXattr(String which) {
        one(Count.XATTRS_LEFT_OUT);
        remember(xattrsLeftOut, which);
    }

    /** Notes why this machine's extended attributes can't be used at all. */
    synchronized void withoutXattrs(String reason) {
        remember(xattrsLeftOut, "all, and access control lists: " + reason);
    }

    /** Counts an entry by its type. */
    void entry(EntryType type) {
        one(
                switch (type) {
                    case DIRECTORY -> Count.DIRECTORIES;
                    case FILE -> Count.FILES;
                    case SYMLINK -> Count.SYMLINKS;
                    case FIFO, SOCKET, BLOCK_DEVICE, CHARACTER_DEVICE -> Count.SPECIAL_FILES;
                });
    }

    /** Counts an entry that failed. */
    synchronized void fail(String sentence) {
        one(Count.FAILED);
        remember(failed, sentence);
    }

    private static void remember(List<String> examples, String example) {
        if (examples.size() < EXAMPLES_MAX) {
            examples.add(ErrorReporter.oneLine(example));
        }
    }

    synchronized long get(Count count) {
        return counts.getOrDefault(count, 0L);
    }

    long entries() {
        return get(Count.DIRECTORIES) + get(Count.FILES) + get(Count.SYMLINKS) + get(Count.SPECIAL_FILES);
    }

    boolean isComplete() {
        return get(Count.FAILED) == 0;
    }

    /** Entries per second so far. */
    double perSecond() {
        return entries() / Math.max(seconds(), 1e-3);
    }

    private double seconds() {
        return (System.nanoTime() - startNanos) / 1e9;
    }

    /** Prints the counts as text or JSON. */
    synchronized void print(Output print, String verb) {
        double seconds = seconds();
        double rate = perSecond();
        print.json(json -> fill(json, seconds, rate));
        print.line(String.format(
                Locale.ROOT, "%s %,d entries in %.1f s, %,.0f a second:", verb, entries(), seconds, rate));
        for (Count count : Count.values()) {
            if (get(count) > 0) {
                print.line(String.format(Locale.ROOT, "  %,d %s", get(count), count.word()));
            }
        }
        examples(print, "skipped", skipped);
        examples(print, "changed while it was copied", changed);
        examples(print, "no longer in the source, not deleted", leftOver);
        examples(print, "unknown on this machine", unknownOwners);
        examples(print, "extended attribute left out", xattrsLeftOut);
        examples(print, "failed", failed);
    }

    private void fill(ObjectNode json, double seconds, double rate) {
        json.put("entries", entries()).put("seconds", seconds).put("entriesPerSecond", rate);
        for (Count count : Count.values()) {
            json.put(count.word().replace(' ', '-'), get(count));
        }
        // The deprecated name of "bytes".
        json.put("octets", get(Count.BYTES));
        skipped.forEach(json.putArray("skippedNames")::add);
        changed.forEach(json.putArray("changedNames")::add);
        leftOver.forEach(json.putArray("leftOverNames")::add);
        unknownOwners.forEach(json.putArray("unknownOwners")::add);
        xattrsLeftOut.forEach(json.putArray("leftOutXattrs")::add);
        failed.forEach(json.putArray("failures")::add);
    }

    private static void examples(Output print, String what, List<String> examples) {
        examples.stream().limit(EXAMPLES_SHOWN).forEach(example -> print.line("  " + what + ": " + example));
        if (examples.size() > EXAMPLES_SHOWN) {
            print.line("  " + what + ": more; --json lists up to " + EXAMPLES_MAX);
        }
    }
}
