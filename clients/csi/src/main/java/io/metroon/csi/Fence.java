package io.metroon.csi;

import io.metroon.client.Accounts;
import io.metroon.client.BlockingMetroonClient;
import io.metroon.client.ErrorCode;
import io.metroon.client.Lease;
import io.metroon.client.MetroonPath;
import io.vertx.grpc.common.GrpcStatus;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Keeps a sole writer alone on its volume. For one mount, with the driver's login.
 *
 * <p>A mount makes its token, and serves only if it then finds no token of a rival. Of two that try at once, the later one sees the
 * earlier. A silent rival loses its token. The cluster checks tokens when it applies a change, so nothing that the rival has sent or
 * buffered is stored afterwards. Clocks decide only when that happens: a wrong guess ends a living mount, but never lets two write.
 *
 * <p>A cluster without users has no tokens. There the {@link Heartbeat}s take their place, and a rival loses only its open files
 * at once. Its mount ends with its next beat, unless the volume is free again by then: nothing records who has had it.
 *
 * @param label of the mount's token
 */
record Fence(BlockingMetroonClient client, MetroonPath path, String label) {
    private static final long POLL_MILLIS = 500;

    /** After an outage of the cluster all leases look silent. So many answers in a row give the living time to renew theirs. */
    private static final int SILENT_POLLS = 8;

    /** A lease has no path, so this label names it. */
    static String heartbeatLabel(String label, MetroonPath path) {
        return label + ofVolume(path);
    }

    /** For a mount's leases of files and delegations. They outlast its heartbeat by an hour. */
    static String filesLabel(String label, MetroonPath path) {
        return label + inVolume(path);
    }

    private static String ofVolume(MetroonPath path) {
        return " of " + idOf(path);
    }

    private static String inVolume(MetroonPath path) {
        return " in " + idOf(path);
    }

    private static UUID idOf(MetroonPath path) {
        return UUID.nameUUIDFromBytes(path.encoded().getBytes(StandardCharsets.UTF_8));
    }

    /** The labels of the other workers' mounts that exclude this one. */
    List<String> rivals() {
        MountTokens tokens = new MountTokens(client);
        Stream<String> all = tokens.hasUsers()
                ? tokens.list().stream()
                        .filter(token -> token.path().equals(path))
                        .map(Accounts.Token::label)
                : client.leases().list().stream().map(Lease::label).filter(other -> other.endsWith(ofVolume(path)));
        return all.filter(this::isRival).distinct().toList();
    }

    private boolean isRival(String other) {
        return !MountTokens.placeIn(other).equals(MountTokens.placeIn(label))
                && Access.inLabel(label).excludes(Access.inLabel(other));
    }

    /**
     * Returns when the rivals have left, or are fenced.
     *
     * @throws CsiException if one still lives after the wait, or can't be fenced
     */
    void clear(Duration wait) throws InterruptedException {
        long began = System.nanoTime();
        List<String> watched = List.of();
        int silentPolls = 0;
        for (List<String> rivals = rivals(); !rivals.isEmpty(); rivals = rivals()) {
            Optional<String> living = living(rivals);
            Optional<String> unknown = withoutHeartbeat(rivals);
            silentPolls = living.isEmpty() && unknown.isEmpty() && rivals.equals(watched) ? silentPolls + 1 : 0;
            watched = rivals;
            boolean isOver = System.nanoTime() - began >= wait.toNanos();
            if (isOver && living.isPresent()) {
                throw inUse(living.get());
            } else if (isOver && (unknown.isPresent() || silentPolls > SILENT_POLLS)) {
                // A driver that may not revoke a token doesn't see its leases either.
                throw new CsiException(
                        GrpcStatus.FAILED_PRECONDITION,
                        path
                                + " allows one writer, and the driver can't tell whether the last one lives. Only if that is dead, revoke the token \""
                                + unknown.orElse(rivals.get(0)) + "\"");
            } else if (silentPolls == SILENT_POLLS) {
                fence(rivals);
            } else {
                Thread.sleep(POLL_MILLIS);
            }
        }
    }

    CsiException inUse(String rival) {
        String worker = rival.replaceFirst(".*? on ([^, ]*).*", "$1");
        return new CsiException(
                GrpcStatus.FAILED_PRECONDITION,
                path + " allows one writer, and is in use on the worker " + worker
                        + ": stop its pods there, or use ReadWriteMany");
    }

    private Optional<String> living(List<String> rivals) {
        Set<String> heard = places(
                client.leases().list().stream().filter(Heartbeat::isRecent).map(Lease::label));
        return rivals.stream()
                .filter(rival -> heard.contains(MountTokens.placeIn(rival)))
                .findFirst();
    }

    /** A rival whose silence proves nothing. */
    private Optional<String> withoutHeartbeat(List<String> rivals) {
        MountTokens tokens = new MountTokens(client);
        return rivals.stream()
                .filter(rival -> Access.inLabel(rival) == Access.UNKNOWN && tokens.hasUsers())
                .filter(rival -> !MountTokens.beating(tokens.list()).contains(MountTokens.placeIn(rival)))
                .findFirst();
    }

    private void fence(List<String> rivals) {
        MountTokens tokens = new MountTokens(client);
        if (tokens.hasUsers()) {
            tokens.revoke(token -> rivals.contains(token.label()));
        } else {
            evict(client.leases().list(), places(rivals.stream())::contains);
        }
    }

    /**
     * Frees the locks and delegations of mounts that have no token any more. A new pod would wait for them to lapse. Without users it takes
     * those of the rivals that have no heartbeat any more, or they could still store what they have buffered.
     */
    void evictRevoked() {
        MountTokens tokens = new MountTokens(client);
        if (tokens.hasUsers()) {
            // In this order, since a mount has its token before its first lease.
            List<Lease> leases = client.leases().list();
            Set<String> valid = places(tokens.list().stream().map(Accounts.Token::label));
            evict(leases, place -> !place.isEmpty() && !valid.contains(place));
        } else {
            List<Lease> leases = client.leases().list();
            Set<String> beating =
                    places(leases.stream().map(Lease::label).filter(other -> other.endsWith(ofVolume(path))));
            Set<String> rivals = places(leases.stream()
                    .map(Lease::label)
                    .filter(other -> other.contains(inVolume(path)) && isRival(other)));
            evict(leases, place -> rivals.contains(place) && !beating.contains(place));
        }
    }

    private void evict(List<Lease> leases, Predicate<String> ofPlace) {
        leases.stream()
                .filter(lease -> ofPlace.test(MountTokens.placeIn(lease.label())))
                .forEach(lease ->
                        Refusals.ignore(ErrorCode.EFENCED, () -> client.leases().evict(lease.id())));
    }

    private static Set<String> places(Stream<String> labels) {
        return labels.map(MountTokens::placeIn).collect(Collectors.toSet());
    }
}
