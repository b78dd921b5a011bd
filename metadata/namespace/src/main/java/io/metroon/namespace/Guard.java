package io.metroon.namespace;

import io.metroon.namespace.model.FilePath;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The locks that the sender of a command holds, and conditions on any entries, as in the If header (RFC 4918, 10.4).
 * Checked when the command is applied.
 *
 * @param tokens the sender's lock tokens; each counts only from the user who took the lock, if there are users
 * @param anyOf unless empty, at least one of these must hold
 * @param required if present, it must hold too; needs {@link Feature#JOINT_CONDITIONS}
 */
public record Guard(
        List<String> tokens,
        List<Alternative> anyOf,
        @Nullable Alternative required) {
    /** No lock and no condition. */
    public static final Guard NONE = new Guard(List.of(), List.of());

    /** Copies the lists. */
    public Guard {
        tokens = List.copyOf(tokens);
        anyOf = List.copyOf(anyOf);
    }

    /** A guard that every feature level knows. */
    public Guard(List<String> tokens, List<Alternative> anyOf) {
        this(tokens, anyOf, null);
    }

    /** The same locks without conditions, for the commands of a request after the first, which checked them. */
    public Guard tokensOnly() {
        return new Guard(tokens, List.of());
    }

    /** The same conditions with more locks. */
    public Guard with(List<String> more) {
        List<String> all = new ArrayList<>(tokens);
        all.addAll(more);
        return more.isEmpty() ? this : new Guard(all, anyOf, required);
    }

    /** The command with this guard; unchanged for {@link #NONE}. */
    public Command around(Command command) {
        return equals(NONE) ? command : new Command.Guarded(this, command);
    }

    /**
     * A condition on one entry.
     *
     * @param path the entry; symlinks are followed; it need not exist
     * @param allOf each of these must hold
     */
    public record Alternative(FilePath path, List<Term> allOf) {
        /** Copies the list. */
        public Alternative {
            allOf = List.copyOf(allOf);
        }
    }

    /**
     * A test of an entry's state, by exactly one of token and tag.
     *
     * @param negated whether the test must fail
     * @param token the entry is covered by the lock with this token
     * @param tag the entry has this version. {@link Condition.Tag#ANY} needs {@link Feature#ABSENCE_GUARDS}, or matches nothing
     */
    public record Term(boolean negated, @Nullable String token, Condition.@Nullable Tag tag) {}
}
