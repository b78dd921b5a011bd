package io.metroon.node.content;

import io.metroon.content.SharedStore;
import io.metroon.namespace.model.RetentionSettings;
import io.metroon.node.config.ArchiveSettings;
import io.metroon.node.config.ContentSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * How long the cluster keeps history: for each setting, the safest value that a member has. So a longer time counts as soon as one member
 * has it, a shorter one only when all have, and no single {@code node.yaml} deletes anything.
 *
 * @param own this node's settings
 * @param others those of the other members, by their numbers
 */
public record AgreedRetention(RetentionSettings own, SortedMap<Integer, RetentionSettings> others) {
    /** What a member has that has declared nothing. */
    static final RetentionSettings DEFAULT = settings(ContentSettings.DEFAULT, null);

    public static RetentionSettings settings(ContentSettings content, @Nullable ArchiveSettings archive) {
        return archive == null
                ? new RetentionSettings(content.lingerMillis(), content.keepHours(), "", 0, 0, false)
                : new RetentionSettings(
                        content.lingerMillis(),
                        content.keepHours(),
                        SharedStore.place(archive.location()),
                        archive.keepHours(),
                        archive.bytesMax(),
                        archive.copyBucket());
    }

    private long most(ToLongFunction<RetentionSettings> value) {
        return others.values().stream().mapToLong(value).reduce(value.applyAsLong(own), Math::max);
    }

    public long lingerMillis() {
        return most(RetentionSettings::lingerMillis);
    }

    long keepMillis(boolean inBucket) {
        return most(keepMillisIn(inBucket));
    }

    private static ToLongFunction<RetentionSettings> keepMillisIn(boolean bucket) {
        return member -> ContentSettings.keepMillis(member.keepHours(), bucket);
    }

    public long archiveKeepMillis() {
        return TimeUnit.HOURS.toMillis(most(RetentionSettings::archiveKeepHours));
    }

    public long archiveBytesMax() {
        return most(RetentionSettings::archiveBytesMax);
    }

    public boolean copiesBucket() {
        return most(AgreedRetention::copies) > 0;
    }

    private static long copies(RetentionSettings member) {
        return member.copyBucket() ? 1 : 0;
    }

    /** Whether a member has an archive that this node doesn't write. */
    boolean hasOtherArchive() {
        return others.values().stream().anyMatch(this::hasOtherArchive);
    }

    private boolean hasOtherArchive(RetentionSettings member) {
        return !member.archive().isEmpty() && !member.archive().equals(own.archive());
    }

    /** The settings of this node that don't count, a sentence each. */
    List<String> disagreements(boolean inBucket) {
        List<String> sentences = new ArrayList<>();
        overruled("content.lingerMillis", RetentionSettings::lingerMillis).ifPresent(sentences::add);
        overruled("content.keepHours", keepMillisIn(inBucket)).ifPresent(sentences::add);
        if (hasOtherArchive()) {
            sentences.add(
                    "archive.location differs from that of " + nodes(this::hasOtherArchive)
                            + ". While this node leads, that archive is not written, and no chunk is deleted; give all nodes the same");
        } else {
            overruled("archive.keepHours", RetentionSettings::archiveKeepHours).ifPresent(sentences::add);
            overruled("archive.sizeMibMax", RetentionSettings::archiveBytesMax).ifPresent(sentences::add);
            overruled("archive.copyBucket", AgreedRetention::copies).ifPresent(sentences::add);
        }
        return sentences;
    }

    private Optional<String> overruled(String name, ToLongFunction<RetentionSettings> value) {
        long safest = most(value);
        return safest == value.applyAsLong(own)
                ? Optional.empty()
                : Optional.of(name + " of this node is not used, since that of "
                        + nodes(member -> value.applyAsLong(member) == safest)
                        + " keeps more; give all nodes the same");
    }

    private String nodes(Predicate<RetentionSettings> which) {
        return others.entrySet().stream()
                .filter(member -> which.test(member.getValue()))
                .map(member -> "node " + member.getKey())
                .collect(Collectors.joining(" and "));
    }
}
