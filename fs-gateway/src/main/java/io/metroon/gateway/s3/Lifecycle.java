package io.metroon.gateway.s3;

import io.metroon.gateway.auth.AuditLog;
import io.metroon.gateway.http.AsyncLoop;
import io.metroon.gateway.http.HttpErrors;
import io.metroon.gateway.http.ProblemException;
import io.metroon.namespace.AccountQuery;
import io.metroon.namespace.Command;
import io.metroon.namespace.NamespaceService;
import io.metroon.namespace.Query;
import io.metroon.namespace.ReadMode;
import io.metroon.namespace.Refusal;
import io.metroon.namespace.Reply;
import io.metroon.namespace.RevisionedReply;
import io.metroon.namespace.model.Caller;
import io.metroon.namespace.model.FilePath;
import io.metroon.namespace.model.Name;
import io.metroon.namespace.model.object.ObjectChange;
import io.metroon.namespace.model.object.ObjectEntry;
import io.metroon.namespace.model.object.ObjectKey;
import io.metroon.namespace.model.object.ObjectQuery;
import io.metroon.namespace.model.object.ObjectSetting;
import io.metroon.namespace.model.version.VersionLock;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Carries out lifecycle rules, as a client with the rights of who set them. It lists this node's own state, so a round that finds nothing sends
 * nothing. Each delete names the state that was listed, and the namespace refuses it if the object or the rules have changed. Therefore all nodes
 * that serve S3 can do this without agreeing on one.
 *
 * <p>A round reads a bounded number of pages for each rule, and the next goes on from there. The time is the earlier of the wall clock and the log
 * clock, counted from when the rules were set, so a clock that jumps ahead deletes nothing. Confined to one event loop, apart from start and stop.
 */
public final class Lifecycle {
    private static final Logger LOG = LoggerFactory.getLogger(Lifecycle.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final long PAUSE_MILLIS_MIN = 10_000;
    private static final long PAUSE_MILLIS_MAX = 3_600_000;

    /** The pause after a round, as a multiple of the time that its reads took. */
    private static final int PAUSE_FACTOR = 50;

    private static final int PAGE = 200;
    private static final int PAGES_MAX = 250;

    private final Context context;
    private final NamespaceService service;
    private final FilePath root;
    private final Clock clock;
    private Map<RuleId, Position> unfinished = Map.of();
    private long readNanos;

    /** The buckets whose rules were refused in the last round, and those of this one. */
    private Set<FilePath> refusedBefore = Set.of();

    private Set<FilePath> refused = new HashSet<>();
    private volatile boolean stopped;
    private volatile long timer = -1;

    private record RuleId(FilePath bucket, long revision, LifecycleRule rule) {}

    private record Position(String key, String upload) {
        static final Position START = new Position("", "");
    }

    public Lifecycle(Vertx vertx, NamespaceService service, FilePath root, Clock clock) {
        context = vertx.getOrCreateContext();
        this.service = service;
        this.root = root;
        this.clock = clock;
    }

    public void start() {
        schedule(PAUSE_MILLIS_MIN);
    }

    public void stop() {
        stopped = true;
        context.owner().cancelTimer(timer);
    }

    /** At a random time, so that nodes seldom send the same deletes. */
    private void schedule(long millis) {
        if (!stopped) {
            timer = context.owner()
                    .setTimer(
                            millis + ThreadLocalRandom.current().nextLong(millis / 2),
                            id -> round().onFailure(failure ->
                                            LOG.debug("can't list the buckets with lifecycle rules", failure))
                                    .onComplete(done -> schedule(Math.min(
                                            PAUSE_MILLIS_MAX,
                                            Math.max(
                                                    PAUSE_MILLIS_MIN,
                                                    PAUSE_FACTOR * TimeUnit.NANOSECONDS.toMillis(readNanos))))));
        }
    }

    Future<Void> round() {
        readNanos = 0;
        refusedBefore = refused;
        refused = new HashSet<>();
        Map<RuleId, Position> next = new HashMap<>();
        AtomicReference<String> after = new AtomicReference<>("");
        return AsyncLoop.whileTrue(() -> read(
                                Caller.ROOT,
                                new Query.OnObjects(new ObjectQuery.Keys(
                                        root,
                                        "",
                                        true,
                                        Objects.requireNonNull(after.get()),
                                        PAGE,
                                        ObjectQuery.Selection.BUCKETS_WITH_LIFECYCLE)))
                        .compose(answer -> {
                            Reply.ObjectPage page = (Reply.ObjectPage) answer.reply();
                            after.set(Objects.requireNonNullElse(page.next(), ""));
                            return each(
                                            page.entries(),
                                            bucket -> visit(
                                                    root.child(Name.owning(ObjectKey.bytes(
                                                            bucket.key().replace("/", "")))),
                                                    next))
                                    .map(page.next() != null);
                        }))
                .andThen(done -> unfinished = next);
    }

    /** A failure of one, such as a prefix that its user may no longer list, doesn't stop the others. */
    private <T> Future<Void> each(List<T> all, Function<T, Future<Void>> step) {
        Iterator<T> left = all.iterator();
        return AsyncLoop.whileTrue(() -> stopped || !left.hasNext()
                ? Future.succeededFuture(false)
                : step.apply(left.next())
                        .onFailure(failure -> LOG.debug("a lifecycle rule waits for the next round", failure))
                        .otherwiseEmpty()
                        .map(true));
    }

    private Future<Void> visit(FilePath bucket, Map<RuleId, Position> next) {
        return read(Caller.ROOT, new Query.OnObjects(new ObjectQuery.Bucket(bucket, ObjectQuery.Bucket.Use.READ)))
                .compose(answer -> {
                    ObjectSetting rules = ObjectSetting.of(
                                    ObjectSetting.Kind.LIFECYCLE,
                                    bucket,
                                    ((Reply.Stated) answer.reply()).stat().xattrs())
                            .orElseThrow();
                    return read(rules.user(), new Query.Account(new AccountQuery.Self()))
                            .onFailure(failure -> warnIfRefused(bucket, rules, failure))
                            .compose(self -> {
                                Instant now = Instant.ofEpochMilli(Math.min(
                                        clock.millis(),
                                        ((Reply.Accounts) self.reply()).clockMillis() + rules.wallLeadMillis()));
                                return each(
                                        LifecycleRule.of(rules.value()),
                                        rule -> apply(new RuleId(bucket, rules.revision(), rule), rules, now, next)
                                                .onFailure(failure -> warnIfRefused(bucket, rules, failure)));
                            });
                });
    }

    /** Once: no client sees the refusal, and it lasts until somebody acts. */
    private void warnIfRefused(FilePath bucket, ObjectSetting rules, Throwable failure) {
        if (failure instanceof ProblemException refusal
                && Set.of("EAUTH", "EACCES").contains(refusal.problem().code())
                && refused.add(bucket)
                && !refusedBefore.contains(bucket)) {
            LOG.warn(
                    "a lifecycle rule of {} can't be carried out with the rights of {}: {}. Set the rules again as another user",
                    bucket,
                    rules.user(),
                    refusal.problem().detail());
        }
    }

    private Future<Void> apply(RuleId id, ObjectSetting rules, Instant now, Map<RuleId, Position> next) {
        String user = rules.user();
        ObjectQuery.Selection selection =
                rules.value().isExtended() ? ObjectQuery.Selection.DELETABLE_BY_S3 : ObjectQuery.Selection.DELETABLE;
        LifecycleRule rule = id.rule();
        AtomicInteger pages = new AtomicInteger();
        return AsyncLoop.whileTrue(() -> {
            Position from = next.getOrDefault(id, unfinished.getOrDefault(id, Position.START));
            ObjectQuery.Keys keys =
                    new ObjectQuery.Keys(id.bucket(), rule.prefix(), false, from.key(), PAGE, selection);
            ObjectQuery query = switch (rule.target()) {
                case OBJECTS -> keys;
                case UPLOADS -> new ObjectQuery.Uploads(id.bucket(), rule.prefix(), from.key(), from.upload(), PAGE);
                case OLD_VERSIONS, LONE_MARKERS -> new ObjectQuery.Versions(keys);
            };
            return read(user, new Query.OnObjects(query)).compose(answer -> {
                Reply.ObjectPage page = (Reply.ObjectPage) answer.reply();
                List<ObjectEntry> entries = page.entries();
                if (page.next() == null) {
                    next.remove(id);
                } else {
                    next.put(
                            id,
                            new Position(page.next(), rule.ofUploads() ? upload(entries.get(entries.size() - 1)) : ""));
                }
                return execute(
                                user,
                                entries.stream()
                                        .filter(entry -> rule.covers(entry)
                                                && !rule.due(entry).isAfter(now)
                                                && !isLocked(entry, now))
                                        .map(entry -> new Command.Keyed(
                                                new Command.OnObjects(removal(id, entry, answer.revision())), null))
                                        .toList())
                        .map(page.next() != null && pages.incrementAndGet() < PAGES_MAX && !stopped);
            });
        });
    }

    /** Only saves the commands that the namespace would refuse. */
    private static boolean isLocked(ObjectEntry entry, Instant now) {
        VersionLock lock = entry.version() == null
                ? VersionLock.NONE
                : entry.version().info().lock();
        return lock.held() || (lock.retention() != null && lock.retention().untilMillis() > now.toEpochMilli());
    }

    private static String upload(ObjectEntry entry) {
        return Objects.requireNonNull(entry.info()).upload();
    }

    private static ObjectChange removal(RuleId id, ObjectEntry entry, long seen) {
        ObjectKey key = ObjectKey.of(id.bucket(), entry.key());
        if (entry.version() != null) {
            return new ObjectChange.ExpireVersion(
                    key.at(entry.version().info().id()),
                    id.revision(),
                    seen,
                    id.rule().rank());
        }
        return id.rule().ofUploads()
                ? new ObjectChange.Abort(Objects.requireNonNull(key.upload(upload(entry))))
                : new ObjectChange.Expire(key, id.revision(), seen, entry.mtimeNanos());
    }

    private Future<?> execute(String user, List<Command.Keyed> removals) {
        Command batch = new Command.Batch(removals);
        return removals.isEmpty()
                ? Future.succeededFuture()
                : Future.fromCompletionStage(as(user).execute(batch, null, TIMEOUT), context)
                        .onComplete(result -> {
                            if (AuditLog.isOn() && service.hasUsers()) {
                                AuditLog.changed(new AuditLog.Sent(user, "", "s3 lifecycle"), batch, result);
                            }
                        });
    }

    private Future<RevisionedReply> read(String user, Query query) {
        long began = System.nanoTime();
        return Future.fromCompletionStage(as(user).query(query, new ReadMode.Stale(), TIMEOUT), context)
                .map(answer -> {
                    readNanos += System.nanoTime() - began;
                    if (answer.reply() instanceof Refusal refusal) {
                        throw HttpErrors.refused(refusal, answer.revision(), List.of());
                    }
                    return answer;
                });
    }

    private NamespaceService as(String user) {
        return service.as(new Caller(user, List.of()));
    }
}
