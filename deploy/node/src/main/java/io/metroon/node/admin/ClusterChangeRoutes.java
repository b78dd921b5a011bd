package io.metroon.node.admin;

import io.metroon.consensus.epoch.AdminOutcome;
import io.metroon.consensus.epoch.EpochConfig;
import io.metroon.consensus.epoch.Member;
import io.metroon.consensus.epoch.MembershipChange;
import io.metroon.consensus.epoch.StoreId;
import io.metroon.gateway.auth.Access;
import io.metroon.gateway.facade.Exchange;
import io.metroon.gateway.facade.JsonBodies;
import io.metroon.gateway.facade.Resource;
import io.metroon.gateway.facade.StrictJsonObject;
import io.metroon.gateway.http.HttpErrors;
import io.metroon.gateway.http.Json;
import io.metroon.gateway.http.ProblemException;
import io.metroon.gateway.http.QueryParameters;
import io.metroon.gateway.http.Response;
import io.vertx.core.Future;
import io.vertx.core.http.HttpMethod;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Changes of the cluster, below {@code /v1/cluster}. Each request is one change; {@code ?epoch=} lets it happen only while
 * that epoch is in force. A member leaves or stops voting only if the {@link DepartureGuard} lets it.
 */
final class ClusterChangeRoutes {
    private static final String MEMBERS = "/v1/cluster/members";
    private static final Set<String> NEW_MEMBER = Set.of("node", "store", "role", "priority", "peer", "http");
    private static final String HOST_PORT = ".+:\\d{1,5}";
    private static final String STORE = "[0-9a-f]{32}";
    private static final int PRIORITY_MAX = 100;
    private static final int CUT_SECONDS_MAX = 60;
    private static final int EPOCH_MAX = 999_999_999;
    private static final int NODE_MAX = 999_999_999;
    private static final String EPOCH = "epoch";
    private static final String GIVE_UP_CONTENT = "giveUpContent";
    private static final String ACCEPT_LOSS = "acceptLoss";
    private static final String DRY_RUN = "dryRun";

    private final ClusterAdmin admin;
    private final PageStreams losses = new PageStreams();

    ClusterChangeRoutes(ClusterAdmin admin) {
        this.admin = admin;
    }

    List<Resource> resources() {
        return List.of(
                Resource.at(Access.OPERATOR, MEMBERS).changes(HttpMethod.POST, Json.MEDIA_TYPE, this::add),
                Resource.under(Access.OPERATOR, MEMBERS)
                        .changes(HttpMethod.PUT, Json.MEDIA_TYPE, this::replace)
                        .changes(HttpMethod.PATCH, Json.MEDIA_TYPE, this::set)
                        .changes(HttpMethod.DELETE, Json.MEDIA_TYPE, this::remove),
                Resource.at(Access.OPERATOR, "/v1/cluster/loss")
                        .reads(HttpMethod.GET, PageStreams.MEDIA_TYPE, this::loss),
                Resource.at(Access.OPERATOR, "/v1/cluster/quorums")
                        .changes(HttpMethod.POST, Json.MEDIA_TYPE, this::quorums),
                Resource.at(Access.OPERATOR, "/v1/cluster/leader")
                        .changes(HttpMethod.POST, Json.MEDIA_TYPE, this::leader),
                Resource.at(Access.OPERATOR, "/v1/cluster/engine")
                        .changes(HttpMethod.POST, Json.MEDIA_TYPE, this::engine),
                Resource.at(Access.OPERATOR, "/v1/cluster/cut").changes(HttpMethod.POST, Json.MEDIA_TYPE, this::cut));
    }

    private Future<Response> add(Exchange call) {
        return body(call, NEW_MEMBER).compose(body -> {
            Member member = member(body, number(body, "node"));
            return change(
                    call,
                    new MembershipChange.Add(member),
                    detail -> isMember(member.node()) ? HttpErrors.exists(detail) : HttpErrors.invalid(detail));
        });
    }

    private Future<Response> replace(Exchange call) {
        int node = node(call);
        return body(call, NEW_MEMBER).compose(body -> {
            int by = body.has("node") ? number(body, "node") : node;
            return leave(call, node, new MembershipChange.Replace(node, member(body, by)));
        });
    }

    private Future<Response> set(Exchange call) {
        int node = node(call);
        return body(call, Set.of("role", "priority")).compose(body -> {
            if (body.has("role") == body.has("priority")) {
                throw HttpErrors.invalid("one of \"role\" and \"priority\" is needed: each change begins an epoch");
            }
            MembershipChange change = body.has("role")
                    ? new MembershipChange.SetRole(node, word(body, "role", Member.Role.class))
                    : new MembershipChange.SetPriority(node, priority(body));
            return change instanceof MembershipChange.SetRole set
                            && set.role() != Member.Role.VOTER
                            && set.role() != Member.Role.WITNESS
                    ? leave(call, node, change)
                    : change(call, change, ofMember(node));
        });
    }

    private Future<Response> remove(Exchange call) {
        int node = node(call);
        return call.requireNoBody().compose(none -> leave(call, node, new MembershipChange.Remove(node)));
    }

    private Future<Response> leave(Exchange call, int node, MembershipChange change) {
        QueryParameters parameters = call.parameters().only(Set.of(EPOCH, GIVE_UP_CONTENT, ACCEPT_LOSS, DRY_RUN));
        ClusterAdmin.Check leaving = admin.leaving(
                node,
                new DepartureGuard.Consent(
                        parameters.flag(GIVE_UP_CONTENT, false),
                        Objects.requireNonNullElse(parameters.text(ACCEPT_LOSS), ""),
                        false));
        ClusterAdmin.Check check = change instanceof MembershipChange.SetRole ? admin.ifVoter(node, leaving) : leaving;
        return parameters.flag(DRY_RUN, false)
                ? call.here(admin.rehearse(node, check, call.timeout())).map(this::done)
                : change(call, change, check, onlyIn(parameters), ofMember(node));
    }

    private Future<Response> loss(Exchange call) {
        int node = call.parameters().only(Set.of("node")).integer("node", 1, NODE_MAX, 0);
        if (node == 0) {
            throw HttpErrors.invalid("\"node\" is needed: the member that would leave");
        }
        return call.here(admin.loss(node, call.timeout())).compose(begin -> losses.stream(call, begin));
    }

    private Future<Response> quorums(Exchange call) {
        return body(call, Set.of("phase1", "phase2")).compose(body -> {
            MembershipChange change = new MembershipChange.SetQuorums(number(body, "phase1"), number(body, "phase2"));
            return change(call, change, HttpErrors::invalid);
        });
    }

    private Future<Response> engine(Exchange call) {
        return body(call, Set.of("engine")).compose(body -> {
            EpochConfig.Engine engine = word(body, "engine", EpochConfig.Engine.class);
            return change(call, new MembershipChange.SwitchEngine(engine), HttpErrors::invalid);
        });
    }

    private Future<Response> cut(Exchange call) {
        return body(call, Set.of("seconds")).map(body -> {
            int seconds = number(body, "seconds");
            if (seconds < 1 || seconds > CUT_SECONDS_MAX) {
                throw HttpErrors.invalid("\"seconds\" is 1 to " + CUT_SECONDS_MAX);
            }
            if (!admin.cutOff(Duration.ofSeconds(seconds))) {
                throw HttpErrors.busy("a node can be cut off only in a cluster on one machine");
            }
            return Response.empty(Response.NO_CONTENT);
        });
    }

    private Future<Response> leader(Exchange call) {
        return body(call, Set.of("node")).compose(body -> {
            int node = number(body, "node");
            OptionalLong onlyIn = onlyIn(call);
            return call.here(admin.transferLeadership(node, onlyIn, call.timeout()))
                    .map(outcome -> response(outcome, onlyIn, ofMember(node)));
        });
    }

    private static Future<StrictJsonObject> body(Exchange call, Set<String> known) {
        return JsonBodies.read(call).map(body -> StrictJsonObject.parse(body, known));
    }

    private static OptionalLong onlyIn(Exchange call) {
        return onlyIn(call.parameters().only(Set.of(EPOCH)));
    }

    static OptionalLong onlyIn(QueryParameters parameters) {
        int epoch = parameters.integer(EPOCH, 1, EPOCH_MAX, 0);
        return epoch == 0 ? OptionalLong.empty() : OptionalLong.of(epoch);
    }

    private Future<Response> change(
            Exchange call, MembershipChange change, Function<String, ProblemException> ifInvalid) {
        return change(call, change, ClusterAdmin.Check.NONE, onlyIn(call), ifInvalid);
    }

    Future<Response> change(
            Exchange call,
            MembershipChange change,
            ClusterAdmin.Check check,
            OptionalLong onlyIn,
            Function<String, ProblemException> ifInvalid) {
        return call.here(admin.reconfigure(change, check, onlyIn, call.timeout()))
                .map(outcome -> response(outcome, onlyIn, ifInvalid));
    }

    /** The problem of an invalid change of a member, which depends on whether that member exists. */
    private Function<String, ProblemException> ofMember(int node) {
        return detail -> isMember(node) ? HttpErrors.invalid(detail) : HttpErrors.absent(detail);
    }

    private boolean isMember(int node) {
        return admin.epoch().member(node).isPresent();
    }

    private Response response(AdminOutcome outcome, OptionalLong onlyIn, Function<String, ProblemException> ifInvalid) {
        String verdict = outcome.verdict().name().toLowerCase(Locale.ROOT).replace('_', '-');
        String detail = verdict + ": " + outcome.detail();
        return switch (outcome.verdict()) {
            case DONE, NOTHING_CHANGES -> done(outcome);
            // No idempotency key tells what happened: the list of members does, and
            // ?epoch= makes a second attempt safe.
            case OUTCOME_UNKNOWN -> throw HttpErrors.outcomeUnknown(detail);
            case NO_LEADER, CHANGE_PENDING, NOT_TRANSFERRED -> throw HttpErrors.notReady(detail);
            case EPOCH_CHANGED ->
                throw onlyIn.isPresent() ? HttpErrors.preconditionFailed(detail) : HttpErrors.notReady(detail);
            case INVALID -> throw ifInvalid.apply(detail);
            case ENGINE_UNKNOWN -> throw HttpErrors.invalid(detail);
            case NOT_CAUGHT_UP, QUORUM_NOT_LIVE, NO_ELIGIBLE_LEADER -> throw HttpErrors.busy(detail);
        };
    }

    private Response done(AdminOutcome outcome) {
        long epoch = admin.epoch().epoch();
        return Response.whole(Response.OK, Json.MEDIA_TYPE, Json.document(json -> {
            json.writeStartObject();
            json.writeNumberField("epoch", epoch);
            json.writeBooleanField("changed", outcome.isDone());
            json.writeStringField("detail", outcome.detail());
            json.writeEndObject();
        }));
    }

    private static Member member(StrictJsonObject body, int node) {
        String store = matching(body, "store", STORE, "32 hexadecimal digits");
        return new Member(
                node,
                StoreId.parse(store),
                body.has("role") ? word(body, "role", Member.Role.class) : Member.Role.JOINING,
                body.has("priority") ? priority(body) : 0,
                matching(body, "peer", HOST_PORT, "host:port"),
                matching(body, "http", HOST_PORT, "host:port"));
    }

    static int node(Exchange call) {
        String tail = call.tail();
        if (!tail.matches("/[1-9]\\d{0,8}")) {
            throw HttpErrors.invalid("\"" + tail + "\" is not a node: use " + MEMBERS + "/ and its number");
        }
        return Integer.parseInt(tail.substring(1));
    }

    private static int number(StrictJsonObject body, String name) {
        Long number = body.count(name);
        if (number == null || number > Integer.MAX_VALUE) {
            throw HttpErrors.invalid("\"" + name + "\" is needed, a small number");
        }
        return number.intValue();
    }

    private static int priority(StrictJsonObject body) {
        int priority = number(body, "priority");
        if (priority > PRIORITY_MAX) {
            throw HttpErrors.invalid("\"priority\" is 0 to " + PRIORITY_MAX);
        }
        return priority;
    }

    private static String matching(StrictJsonObject body, String name, String form, String inWords) {
        @Nullable String text = body.text(name);
        if (text == null || !text.matches(form)) {
            throw HttpErrors.invalid("\"" + name + "\" is needed: " + inWords);
        }
        return text;
    }

    private static <E extends Enum<E>> E word(StrictJsonObject body, String name, Class<E> type) {
        @Nullable String text = body.text(name);
        for (E constant : type.getEnumConstants()) {
            if (constant.name().toLowerCase(Locale.ROOT).equals(text)) {
                return constant;
            }
        }
        throw HttpErrors.invalid("\"" + name + "\" is one of "
                + List.of(type.getEnumConstants()).toString().toLowerCase(Locale.ROOT));
    }
}
