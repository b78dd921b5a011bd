package io.metroon.node.admin;

import io.metroon.consensus.epoch.Member;
import io.metroon.consensus.epoch.MembershipChange;
import io.metroon.consensus.epoch.StoreId;
import io.metroon.gateway.auth.Access;
import io.metroon.gateway.facade.Exchange;
import io.metroon.gateway.facade.Facade;
import io.metroon.gateway.facade.Resource;
import io.metroon.gateway.http.HttpErrors;
import io.metroon.gateway.http.Json;
import io.metroon.gateway.http.QueryParameters;
import io.metroon.gateway.http.Response;
import io.metroon.node.bootstrap.MembersClient;
import io.metroon.node.bootstrap.Startup;
import io.metroon.node.config.Address;
import io.metroon.node.peer.PeerGuard;
import io.metroon.node.status.ClusterView;
import io.metroon.replica.log.EpochConfigCodec;
import io.vertx.core.Future;
import io.vertx.core.http.HttpMethod;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.IntPredicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells empty nodes the members. In a container it also admits them, and removes members, for whoever has the keys of a node. These changes
 * follow the rules of an operator's, and never give up content.
 */
public final class PeerMembersFacade implements Facade {
    private static final Logger LOG = LoggerFactory.getLogger(PeerMembersFacade.class);
    private static final Duration DRAIN = Duration.ofMinutes(2);

    private final String cluster;
    private final ClusterView view;
    private final ClusterAdmin admin;
    private final ClusterChangeRoutes changes;
    private final PeerGuard guard;
    private final Startup startup;
    private final BooleanSupplier keepsChunks;

    /** {@code keepsChunks} says whether this node deletes no chunk since a restore. */
    public PeerMembersFacade(
            String cluster,
            ClusterView view,
            ClusterAdmin admin,
            PeerGuard guard,
            Startup startup,
            BooleanSupplier keepsChunks) {
        this.keepsChunks = keepsChunks;
        this.cluster = cluster;
        this.view = view;
        this.admin = admin;
        this.guard = guard;
        this.startup = startup;
        changes = new ClusterChangeRoutes(admin);
    }

    @Override
    public List<Resource> resources() {
        return List.of(
                Resource.at(Access.PEER, MembersClient.MEMBERS).reads(HttpMethod.GET, Json.MEDIA_TYPE, this::members),
                Resource.under(Access.PEER, MembersClient.MEMBERS)
                        .changes(HttpMethod.PUT, Json.MEDIA_TYPE, this::admit)
                        .changes(HttpMethod.DELETE, Json.MEDIA_TYPE, this::remove),
                Resource.at(Access.PEER, MembersClient.DRAIN).changes(HttpMethod.POST, Json.MEDIA_TYPE, this::drain));
    }

    private Future<Response> members(Exchange call) {
        guard.requireSecret(call, any -> true);
        byte[] epoch = EpochConfigCodec.encode(admin.epoch());
        return Future.succeededFuture(Response.whole(Response.OK, Json.MEDIA_TYPE, Json.document(json -> {
            json.writeStartObject();
            json.writeStringField("cluster", cluster);
            json.writeBinaryField("epoch", epoch);
            json.writeBooleanField("keepsChunks", keepsChunks.getAsBoolean());
            json.writeEndObject();
        })));
    }

    private Future<Response> admit(Exchange call) {
        int node = ClusterChangeRoutes.node(call);
        requireAllowed(call, sender -> sender == node);
        Optional<Member> lost = admin.epoch().member(node);
        Member newcomer = newcomer(node, call.parameters(), lost);
        if (lost.isEmpty()) {
            return change(call, new MembershipChange.Add(newcomer), ClusterAdmin.Check.NONE);
        }
        return call.here(view.status()).compose(status -> {
            if (status.nodes().stream()
                    .anyMatch(member -> member.id().equals(Integer.toString(node)) && member.answers())) {
                throw HttpErrors.exists("another process runs as node " + node + ", with its data");
            }
            MembershipChange replacement = new MembershipChange.Replace(node, newcomer);
            String roleLost = ClusterAdmin.roleLost(replacement, admin.epoch());
            return change(call, replacement, admin.leaving(node, DepartureGuard.Consent.OF_NODE))
                    .onSuccess(done -> {
                        if (!roleLost.isEmpty()) {
                            LOG.warn("node {} was admitted, and {}", node, roleLost);
                        }
                    });
        });
    }

    /** The proof of a request covers its target, but not its body. */
    private static Member newcomer(int node, QueryParameters given, Optional<Member> lost) {
        try {
            return new Member(
                    node,
                    StoreId.parse(String.valueOf(given.text("store"))),
                    lost.map(Member::role)
                            .filter(Member.Role.LEARNER::equals)
                            .orElse(given.flag("learner", false) ? Member.Role.LEARNER : Member.Role.JOINING),
                    lost.map(Member::priority).orElse(0),
                    Address.parse(String.valueOf(given.text("peer"))).toString(),
                    Address.parse(String.valueOf(given.text("http"))).toString());
        } catch (IllegalArgumentException e) {
            throw HttpErrors.invalid(String.valueOf(e.getMessage()));
        }
    }

    private Future<Response> remove(Exchange call) {
        requireAllowed(call, any -> true);
        int node = ClusterChangeRoutes.node(call);
        return change(call, new MembershipChange.Remove(node), admin.leaving(node, DepartureGuard.Consent.OF_NODE));
    }

    private Future<Response> change(Exchange call, MembershipChange change, ClusterAdmin.Check check) {
        return changes.change(call, change, check, ClusterChangeRoutes.onlyIn(call.parameters()), HttpErrors::invalid)
                .onSuccess(done -> LOG.info(
                        "the members were changed with the keys of a node: {} {}", call.method(), call.target()));
    }

    private Future<Response> drain(Exchange call) {
        requireAllowed(call, any -> true);
        startup.hold().drain(DRAIN);
        return Future.succeededFuture(Response.empty(Response.NO_CONTENT));
    }

    private void requireAllowed(Exchange call, IntPredicate sender) {
        guard.requireSecret(call, sender);
        if (!startup.isUnattended()) {
            throw HttpErrors.busy(
                    "the cluster exists, and only an operator changes its members. Stop an empty node, and run \"metroon node join\" for it, with --replace if it has lost its data");
        }
    }
}
