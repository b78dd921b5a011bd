package io.metroon.node.namespace;

import io.metroon.namespace.Command;
import io.metroon.namespace.Feature;
import io.metroon.namespace.FeatureLevel;
import io.metroon.namespace.IdempotencyKey;
import io.metroon.namespace.Refusal;
import io.metroon.namespace.Reply;
import io.metroon.namespace.RevisionedReply;
import io.metroon.namespace.codec.CommandCodec.Request;
import io.metroon.namespace.machine.ModelTree;
import io.metroon.namespace.model.ErrorCode;
import io.metroon.namespace.model.Limits;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** A plain tree with a table of idempotency keys and with batches: the expected result of a log of commands. */
final class ModelNamespace {
    /** The result of a command, or of an item of a batch, with the entry that the reply shows. */
    private record Result(String code, ModelTree.@Nullable Seen seen) {}

    private record Outcome(long slot, List<Result> results) {
        @Override
        public String toString() {
            return slot + " " + results.stream().map(Result::code).collect(Collectors.joining(", "));
        }
    }

    private record First(Outcome outcome, long expiryMillis) {}

    private record Newest(long number, Outcome outcome) {}

    private final Limits limits;
    private final ModelTree tree;
    private final Map<IdempotencyKey, First> answers = new HashMap<>();
    private final Map<String, Newest> lanes = new HashMap<>();
    private int level = FeatureLevel.FIRST;
    private long slot;
    private long clockMillis;

    ModelNamespace(Limits limits) {
        this.limits = limits;
        this.tree = new ModelTree(limits);
    }

    ModelTree tree() {
        return tree;
    }

    /** Sets the slot and times of the next command; {@code logClockMillis} is the clock by which keys expire. */
    void at(long nextSlot, long stampMillis, long logClockMillis) {
        slot = nextSlot;
        clockMillis = logClockMillis;
        tree.at(nextSlot, stampMillis);
        tree.clock(logClockMillis);
    }

    /**
     * Runs a command unless its key was used; returns what {@link #outcome} must return for the namespace's reply.
     *
     * @param expired whether the namespace says that the key has expired. It always may, if it is numbered, and then
     *     must not execute the command
     */
    String run(Request keyed, boolean expired) {
        IdempotencyKey key = keyed.key();
        if (keyed.command() instanceof Command.RaiseLevel raise) {
            level = Math.max(level, raise.level());
        }
        if (keyed.command().featureLevel() > level) {
            return slot + " EINVAL";
        }
        String admitted = tree.admit(keyed.command());
        if (!admitted.equals(ModelTree.DONE)) {
            return slot + " " + admitted;
        }
        if (key == null) {
            return decide(keyed.command()).toString();
        }
        First first = answers.get(key);
        if (first != null && first.expiryMillis() > clockMillis) {
            return again(keyed, first.outcome());
        }
        if (Feature.SESSIONS.isIn(level) && key.key().startsWith("session:")) {
            return runNumbered(keyed, key.key(), expired);
        }
        Outcome outcome = decide(keyed.command());
        answers.put(key, new First(outcome, clockMillis + limits.idempotencyKeyLifeMillis()));
        return outcome.toString();
    }

    private String runNumbered(Request keyed, String key, boolean expired) {
        int end = key.lastIndexOf('/');
        // Each user has separate lanes.
        String user = keyed.command() instanceof Command.As as ? as.caller().user() : "";
        String lane = user + key.substring(0, end);
        long number = Long.parseLong(key.substring(end + 1));
        Newest newest = lanes.getOrDefault(lane, new Newest(0, new Outcome(0, List.of())));
        if (expired || number < newest.number()) {
            return slot + " " + ErrorCode.EKEYEXPIRED;
        }
        if (number == newest.number()) {
            return again(keyed, newest.outcome());
        }
        Outcome outcome = decide(keyed.command());
        lanes.put(lane, new Newest(number, outcome));
        return outcome.toString();
    }

    /** A replayed outcome. Of entries that the caller may no longer see, it doesn't tell. */
    private String again(Request keyed, Outcome outcome) {
        List<Result> shown = outcome.results();
        if (keyed.command() instanceof Command.As as) {
            shown = shown.stream()
                    .map(result -> result.code().equals(ModelTree.DONE)
                            ? new Result(tree.again(as.caller(), result.seen()), null)
                            : result)
                    .toList();
        }
        return new Outcome(outcome.slot(), shown) + " again";
    }

    private Outcome decide(Command command) {
        Command inner = command instanceof Command.As as ? as.command() : command;
        List<Command> commands = List.of(command);
        if (inner instanceof Command.Batch batch) {
            commands = batch.items().stream()
                    .map(item -> (Command) item.operation())
                    .map(item -> command instanceof Command.As as ? new Command.As(as.caller(), item) : item)
                    .toList();
        }
        return new Outcome(
                slot,
                commands.stream()
                        .map(each -> new Result(tree.run(each), tree.seen()))
                        .toList());
    }

    static String outcome(RevisionedReply answer) {
        return answer.revision() + " " + code(answer.reply()) + (answer.replayed() ? " again" : "");
    }

    private static String code(@Nullable Reply reply) {
        if (reply instanceof Reply.Results results) {
            List<String> codes =
                    results.items().stream().map(item -> code(item.reply())).toList();
            return String.join(", ", codes);
        }
        return reply instanceof Refusal refusal ? refusal.code().name() : ModelTree.DONE;
    }
}
