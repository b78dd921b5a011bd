package io.metroon.node.namespace;

import io.metroon.namespace.AccountChange;
import io.metroon.namespace.Command;
import io.metroon.namespace.Condition;
import io.metroon.namespace.FeatureLevel;
import io.metroon.namespace.Refusal;
import io.metroon.namespace.Reply;
import io.metroon.namespace.RevisionedReply;
import io.metroon.namespace.machine.RandomCommands;
import io.metroon.namespace.model.Attributes;
import io.metroon.namespace.model.Caller;
import io.metroon.namespace.model.ErrorCode;
import io.metroon.namespace.model.FilePath;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The users of a simulated cluster, and what they log in with: passwords and tokens, by the slots that set them. Clients
 * learn these from the replies, and go on to use them after their end. This remembers each end, so that no replica can
 * forget it.
 */
final class SimulatedUsers {
    private static final Caller ROOT = new Caller(Caller.ROOT, List.of());
    private static final List<Caller> USERS =
            List.of(new Caller("ada", List.of("dev")), new Caller("bob", List.of("dev")));
    private static final byte[] HASH = new byte[32];
    private static final int TOKEN_MILLIS_MAX = 1_000;
    private static final int STEP_MILLIS_MAX = 30;

    private final NavigableMap<Long, Credential> credentials = new TreeMap<>();
    private final Map<Long, Long> ends = new HashMap<>();
    private long clockMillis;
    private long newestSlot;
    private int served;
    private int turnedAway;

    /**
     * A password or a token.
     *
     * @param expiryMillis by the log clock; the greatest number for none
     */
    private record Credential(String user, boolean password, long expiryMillis) {}

    // ---- what the log says ----

    /** Learns from a command that a replica applied. Returns what is wrong with the reply, if anything. */
    @Nullable String applied(long slot, long logClockMillis, Command command, RevisionedReply answer) {
        clockMillis = Math.max(clockMillis, logClockMillis);
        Caller caller = command instanceof Command.As as ? as.caller() : ROOT;
        Command inner = command instanceof Command.As as ? as.command() : command;
        boolean refused = answer.reply() instanceof Refusal refusal && refusal.code() == ErrorCode.EAUTH;
        if (slot > newestSlot) {
            newestSlot = slot;
            served += credentials.isEmpty() || refused ? 0 : 1;
            turnedAway += refused ? 1 : 0;
        }
        if (inner instanceof Command.Account account && answer.reply() instanceof Reply.Done && !answer.replayed()) {
            learn(slot, logClockMillis, caller, account.change());
        }
        return !refused && isOver(caller.credential(), slot, logClockMillis)
                ? caller.user() + " was let in with " + caller.credential() + ", which had ended"
                : null;
    }

    private void learn(long slot, long logClockMillis, Caller caller, AccountChange change) {
        if (change instanceof AccountChange.PutUser put && put.password() != null) {
            end(slot, of -> of.password() && of.user().equals(put.name()));
            credentials.put(slot, new Credential(put.name(), true, Long.MAX_VALUE));
        } else if (change instanceof AccountChange.DeleteUser delete) {
            end(slot, of -> of.user().equals(delete.name()));
        } else if (change instanceof AccountChange.CreateToken create) {
            Credential used = credentials.get(caller.credential());
            long expiryMillis = create.lifeMillis() == 0 ? Long.MAX_VALUE : logClockMillis + create.lifeMillis();
            long inherited = used == null ? Long.MAX_VALUE : used.expiryMillis();
            credentials.put(slot, new Credential(caller.user(), false, Math.min(expiryMillis, inherited)));
        } else if (change instanceof AccountChange.RevokeToken revoke) {
            ends.putIfAbsent(revoke.number(), slot);
        }
    }

    private void end(long slot, Predicate<Credential> which) {
        credentials.headMap(slot).forEach((number, credential) -> {
            if (which.test(credential)) {
                ends.putIfAbsent(number, slot);
            }
        });
    }

    private boolean isOver(long number, long slot, long atMillis) {
        Credential credential = credentials.get(number);
        return credential != null
                && (slot > ends.getOrDefault(number, Long.MAX_VALUE) || atMillis >= credential.expiryMillis());
    }

    /** Whether the cluster has users. */
    boolean any() {
        return !credentials.isEmpty();
    }

    /** Commands of users that were let in. */
    int served() {
        return served;
    }

    /** Commands that were refused because nobody valid sent them. */
    int turnedAway() {
        return turnedAway;
    }

    // ---- what clients send ----

    /** The log clock's time for the next command. */
    long nextMillis(RandomGenerator random) {
        clockMillis += random.nextInt(STEP_MILLIS_MAX);
        return clockMillis;
    }

    /** What leads to the first user, in a root directory in which everybody may write. */
    static Command founding(RandomGenerator random) {
        return switch (random.nextInt(3)) {
            case 0 -> new Command.RaiseLevel(FeatureLevel.NEWEST);
            case 1 -> {
                Attributes open = new Attributes(0777, null, null, null, null, null, Map.of(), null);
                yield new Command.SetAttributes(FilePath.ROOT, true, false, open, Condition.NONE);
            }
            default -> new Command.Account(new AccountChange.PutUser(Caller.ROOT, true, List.of(), HASH));
        };
    }

    /** Once there are users, a command with a credential of its caller; nearly always, and usually with a valid one. */
    Command loggedIn(Command command, RandomGenerator random) {
        Caller caller = command instanceof Command.As as ? as.caller() : ROOT;
        Command inner = command instanceof Command.As as ? as.command() : command;
        if (!any()) {
            return command;
        }
        return random.nextInt(40) == 0 ? inner : new Command.As(loggedIn(caller, random, of -> true), inner);
    }

    /** Who asks a question; nobody while there are no users. Reads don't depend on the time, so no token that expires. */
    @Nullable Caller asker(RandomGenerator random) {
        Caller caller = random.nextBoolean() ? ROOT : one(random);
        return any() ? loggedIn(caller, random, of -> of.expiryMillis() == Long.MAX_VALUE) : null;
    }

    private static Caller one(RandomGenerator random) {
        return USERS.get(random.nextInt(USERS.size()));
    }

    private Caller loggedIn(Caller caller, RandomGenerator random, Predicate<Credential> which) {
        boolean any = random.nextInt(8) == 0;
        List<Long> own = credentials.entrySet().stream()
                .filter(entry -> which.test(entry.getValue()))
                .filter(entry -> entry.getValue().user().equals(caller.user()))
                .map(Map.Entry::getKey)
                .filter(number -> any || !isOver(number, newestSlot + 1, clockMillis))
                .toList();
        long credential = own.isEmpty() || random.nextInt(4) == 0 ? 0 : own.get(random.nextInt(own.size()));
        return new Caller(caller.user(), caller.groups(), caller.umask(), credential);
    }

    /** Changes a user, a token or an access control list. */
    Command change(RandomCommands draw, RandomGenerator random) {
        Caller user = one(random);
        Caller either = random.nextBoolean() ? user : ROOT;
        List<String> groups = random.nextBoolean() ? List.of("dev") : List.of(user.user(), "dev");
        return switch (random.nextInt(16)) {
            case 0, 1, 2 -> by(ROOT, new AccountChange.PutUser(user.user(), true, groups, HASH));
            case 3 -> by(ROOT, new AccountChange.PutUser(user.user(), false, groups, null));
            case 4 -> by(either, new AccountChange.PutUser(user.user(), false, null, HASH));
            case 5 -> by(ROOT, new AccountChange.DeleteUser(random.nextInt(5) == 0 ? Caller.ROOT : user.user()));
            case 6, 7, 8, 9 -> {
                FilePath path = random.nextBoolean() ? draw.somewhere() : FilePath.ROOT;
                long lifeMillis = random.nextBoolean() ? 0 : 1 + random.nextInt(TOKEN_MILLIS_MAX);
                yield by(
                        either,
                        new AccountChange.CreateToken(HASH, path, random.nextInt(4) == 0, lifeMillis, "simulated"));
            }
            case 10 -> {
                List<Long> numbers = List.copyOf(credentials.keySet());
                yield by(either, new AccountChange.RevokeToken(numbers.get(random.nextInt(numbers.size()))));
            }
            default -> new Command.As(either, draw.accessControl());
        };
    }

    private static Command by(Caller caller, AccountChange change) {
        return new Command.As(caller, new Command.Account(change));
    }
}
