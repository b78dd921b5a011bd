package io.metroon.csi;

import io.metroon.csi.wire.Capability;
import java.util.Map;
import java.util.stream.Stream;

/** What a mount does with its volume, and what it allows other workers. The label of its token tells them. */
enum Access {
    READER(", reader"),
    SHARED_WRITER(", shared writer"),
    SOLE_WRITER(", sole writer"),
    /** Release 0.2.0 has mounted it, and recorded no access mode. */
    UNKNOWN("");

    /** In a volume's context: one of its modes is ReadWriteMany. A kubelet passes only the first. */
    static final String MANY_WRITERS = "manyWriters";

    /** In a volume's context: its modes are ReadOnlyMany and ReadWriteOnce. */
    static final String ONE_WRITER = "oneWriter";

    final String suffix;

    Access(String suffix) {
        this.suffix = suffix;
    }

    /** The mode that a kubelet has passed, unless that only reads and the volume has another that writes. */
    static Capability.Mode mode(Capability.Mode first, Map<String, String> context) {
        if (first != Capability.Mode.MULTI_NODE_READER_ONLY) {
            return first;
        } else if ("true".equals(context.get(MANY_WRITERS))) {
            return Capability.Mode.MULTI_NODE_MULTI_WRITER;
        }
        return "true".equals(context.get(ONE_WRITER)) ? Capability.Mode.MULTI_NODE_SINGLE_WRITER : first;
    }

    /** Of a mount that may be written. */
    static Access of(Capability.Mode first, Map<String, String> context) {
        return switch (mode(first, context)) {
            case SINGLE_NODE_READER_ONLY, MULTI_NODE_READER_ONLY -> READER;
            case MULTI_NODE_MULTI_WRITER -> SHARED_WRITER;
            default -> "true".equals(context.get(MANY_WRITERS)) ? SHARED_WRITER : SOLE_WRITER;
        };
    }

    static Access inLabel(String label) {
        return Stream.of(values())
                .filter(access -> label.contains(access.suffix))
                .findFirst()
                .orElseThrow();
    }

    /** Whether two workers can't have these at once. */
    boolean excludes(Access other) {
        return this != READER && other != READER && (this == SOLE_WRITER || other == SOLE_WRITER);
    }

    /** Whether a mount with this access can serve a pod that wants the other. */
    boolean includes(Access wanted) {
        return this == wanted || wanted == READER || mayBeSole();
    }

    /** Whether its programs may rely on being the only writers. */
    boolean mayBeSole() {
        return this == SOLE_WRITER || this == UNKNOWN;
    }
}
