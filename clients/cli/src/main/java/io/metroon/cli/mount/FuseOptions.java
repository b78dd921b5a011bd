package io.metroon.cli.mount;

import io.metroon.client.ReadMode;
import io.metroon.fuse.kernel.MountPoint.Flag;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import picocli.CommandLine.Option;

/** The options of {@code mount} that a WebDAV mount doesn't have. */
final class FuseOptions {
    /** The read levels at which a mount sees its own changes. */
    enum Read {
        LINEARIZABLE,
        LEASE,
        QUORUM,
        OWN_WRITES;

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    /** Options of mount(8). */
    enum KernelOption {
        SUID,
        DEV,
        NOEXEC;

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    @Option(names = "--read-only", description = "Refuse all changes.")
    private boolean readOnly;

    @Option(names = "--foreground", description = "Run until DIR is unmounted, and unmount it when stopped.")
    private boolean foreground;

    @Option(
            names = "--at-boot",
            description = "Wait up to --timeout for a node to start, and mount also if DIR is not empty.")
    private boolean atBoot;

    @Option(
            names = "--delegate",
            description =
                    "Answer changes in directories that only this mount works in at once, and store them later. Only fsync then means durable.")
    private boolean delegate;

    @Option(names = "--trace", description = "Log each request of the kernel, with its path, caller, result and time.")
    private boolean trace;

    @Option(
            names = "--read",
            paramLabel = "LEVEL",
            description =
                    "How fresh reads are: ${COMPLETION-CANDIDATES}. The last needs no majority. Default: the first.")
    private Read read = Read.LINEARIZABLE;

    @Option(
            names = "--allow-other",
            description =
                    "Let other local users in, with at most the rights of the token. Default for root with a superuser's token.")
    private boolean allowOther;

    @Option(
            names = "--options",
            paramLabel = "OPTIONS",
            split = ",",
            description = "Options of mount(8), comma-separated: ${COMPLETION-CANDIDATES}.")
    private List<KernelOption> options = List.of();

    boolean areGiven() {
        return readOnly
                || foreground
                || atBoot
                || delegate
                || trace
                || allowOther
                || read != Read.LINEARIZABLE
                || !options.isEmpty();
    }

    boolean isAtBoot() {
        return atBoot;
    }

    boolean traces() {
        return trace;
    }

    boolean delegates() {
        return delegate;
    }

    boolean isForeground() {
        return foreground;
    }

    ReadMode readMode() {
        return switch (read) {
            case LINEARIZABLE -> ReadMode.LINEARIZABLE;
            case LEASE -> ReadMode.LEASE;
            case QUORUM -> ReadMode.QUORUM;
            case OWN_WRITES -> ReadMode.OWN_WRITES;
        };
    }

    Set<Flag> flags() {
        Set<Flag> flags = EnumSet.of(Flag.NOATIME);
        add(flags, Flag.RO, readOnly);
        add(flags, Flag.ALLOW_OTHER, allowOther);
        add(flags, Flag.NOSUID, !options.contains(KernelOption.SUID));
        add(flags, Flag.NODEV, !options.contains(KernelOption.DEV));
        add(flags, Flag.NOEXEC, options.contains(KernelOption.NOEXEC));
        return flags;
    }

    private static void add(Set<Flag> flags, Flag flag, boolean wanted) {
        if (wanted) {
            flags.add(flag);
        }
    }
}
