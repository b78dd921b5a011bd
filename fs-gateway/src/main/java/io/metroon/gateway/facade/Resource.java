package io.metroon.gateway.facade;

import io.metroon.gateway.admission.Admission;
import io.metroon.gateway.auth.Access;
import io.metroon.gateway.http.HttpErrors;
import io.metroon.gateway.http.Json;
import io.metroon.gateway.http.Problem;
import io.metroon.gateway.http.RequestHeaders;
import io.metroon.gateway.http.Response;
import io.vertx.core.Future;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A path and its methods. HEAD is added with GET, and OPTIONS always; other methods are refused with the list of
 * allowed ones. Filled while its façade is constructed; thread-safe afterwards.
 */
public final class Resource {
    private final Access access;
    private final String path;
    private final boolean subtree;
    private final Map<HttpMethod, Endpoint> endpoints = new LinkedHashMap<>();
    private boolean urgent;
    private boolean search;
    private Set<HttpMethod> ofGate = Set.of();
    private Set<HttpMethod> pastReads = Set.of();
    private @Nullable Admission admission;
    private BiFunction<HttpServerRequest, Problem, Optional<Response>> refusal = (request, problem) -> Optional.empty();
    private @Nullable String otherThanJson;
    private volatile Choice recent = new Choice("*/*", Json.MEDIA_TYPE);

    private record Endpoint(Action action, @Nullable String mediaType, boolean textRefused) {}

    /** What an {@code Accept} header means here. Clients repeat theirs, so the last one is kept. */
    private record Choice(String accept, @Nullable String mediaType) {}

    private Resource(Access access, String path, boolean subtree) {
        this.access = access;
        this.path = path;
        this.subtree = subtree;
    }

    /** A resource at exactly this path. */
    public static Resource at(Access access, String path) {
        return new Resource(access, path, false);
    }

    /** A resource at this path and everything below it. */
    public static Resource under(Access access, String path) {
        return new Resource(access, path, true);
    }

    /**
     * Adds a method that only reads; GET also adds HEAD. {@code mediaType} is the type of the response, for {@code
     * Accept}.
     */
    public Resource reads(HttpMethod method, String mediaType, Action action) {
        endpoints.put(method, new Endpoint(action, mediaType, false));
        if (method.equals(HttpMethod.GET)) {
            endpoints.put(HttpMethod.HEAD, new Endpoint(action, mediaType, false));
        }
        return this;
    }

    /**
     * Adds a method that changes something. It refuses forms and text, which web pages can send without a preflight
     * request.
     */
    public Resource changes(HttpMethod method, String mediaType, Action action) {
        endpoints.put(method, new Endpoint(action, mediaType, true));
        return this;
    }

    /** Adds a method of a protocol with its own media types, which aren't negotiated. */
    public Resource serves(HttpMethod method, Action action) {
        endpoints.put(method, new Endpoint(action, null, false));
        return this;
    }

    /** Adds methods whose action the {@link Gate} of the port chooses. */
    public Resource answeredByGate(Set<HttpMethod> methods) {
        ofGate = methods;
        return this;
    }

    /** Lets the methods that read have {@code Metroon-At}. Otherwise the header is refused. */
    public Resource atRevisions() {
        return atRevisions(RequestHeaders.SAFE_METHODS);
    }

    /** The same for other methods. */
    public Resource atRevisions(Set<HttpMethod> methods) {
        pastReads = methods;
        return this;
    }

    public boolean readsThePast(HttpMethod method) {
        return pastReads.contains(method);
    }

    /** Exempts the resource from the limit of requests in flight: for health checks and metrics. */
    public Resource urgent() {
        urgent = true;
        return this;
    }

    /** Counts the requests of the resource for a limit of their own, because they last long. */
    public Resource limitedBy(Admission own) {
        admission = own;
        return this;
    }

    /** Offers the responses that are JSON in another media type too, for clients that prefer it. */
    public Resource orAs(String mediaType) {
        otherThanJson = mediaType;
        return this;
    }

    /** Which media type a negotiated response has; absent if the client accepts none. */
    @Nullable String choose(@Nullable String accept) {
        if (accept == null || otherThanJson == null) {
            return Json.MEDIA_TYPE;
        }
        Choice choice = recent;
        if (!choice.accept.equals(accept)) {
            double json = RequestHeaders.weight(accept, Json.MEDIA_TYPE);
            boolean other = RequestHeaders.weight(accept, otherThanJson) > json;
            choice = new Choice(accept, other ? otherThanJson : json > 0 ? Json.MEDIA_TYPE : null);
            recent = choice;
        }
        return choice.mediaType;
    }

    /** The media types of negotiated responses, for messages. */
    String mediaTypes() {
        return Json.MEDIA_TYPE + " and " + otherThanJson;
    }

    /** Whether the response to a method depends on {@code Accept}. */
    public boolean isNegotiated(HttpMethod method) {
        Endpoint endpoint = endpoints.get(method);
        return otherThanJson != null && endpoint != null && Json.MEDIA_TYPE.equals(endpoint.mediaType());
    }

    /** Who may use it. */
    public Access access() {
        return access;
    }

    /** Answers some failures in its own way, instead of with the error of its façade. */
    public Resource refusing(BiFunction<HttpServerRequest, Problem, Optional<Response>> own) {
        refusal = own;
        return this;
    }

    public Response error(HttpServerRequest request, Problem problem, Facade facade) {
        return refusal.apply(request, problem).orElseGet(() -> facade.error(problem));
    }

    public Admission admissionOr(Admission usual) {
        return admission == null ? usual : admission;
    }

    /** Marks a resource whose pages keep a thread busy, so that they pause for other requests. */
    public Resource searching() {
        search = true;
        return this;
    }

    public boolean isSearch() {
        return search;
    }

    public boolean isUrgent() {
        return urgent;
    }

    /** The path, without what may follow it. */
    public String path() {
        return path;
    }

    /** Whether everything below the path belongs to the resource. */
    public boolean isSubtree() {
        return subtree;
    }

    /** The methods with an action. */
    public Set<HttpMethod> methods() {
        return Set.copyOf(endpoints.keySet());
    }

    /** Whether a method has an action. */
    public boolean has(HttpMethod method) {
        return endpoints.containsKey(method) || ofGate.contains(method);
    }

    /** The value of {@code Allow}. */
    public String allow() {
        return Stream.concat(endpoints.keySet().stream(), Stream.of(HttpMethod.OPTIONS))
                .map(HttpMethod::name)
                .distinct()
                .collect(Collectors.joining(", "));
    }

    /** Checks the header of a request, then runs the method's action. */
    public Future<Response> answer(Exchange exchange) {
        Endpoint endpoint = endpoints.get(exchange.method());
        if (endpoint == null) {
            return answerWithoutEndpoint(exchange);
        }
        if (isNegotiated(exchange.method())) {
            exchange.requireAcceptable(this);
        } else if (endpoint.mediaType() != null) {
            exchange.requireAcceptable(endpoint.mediaType());
        }
        if (endpoint.textRefused()) {
            exchange.requireNeitherFormNorText();
        }
        return endpoint.action().answer(exchange);
    }

    private Future<Response> answerWithoutEndpoint(Exchange exchange) {
        if (exchange.method().equals(HttpMethod.OPTIONS)) {
            return Future.succeededFuture(Response.empty(Response.NO_CONTENT).with(HttpHeaders.ALLOW, allow()));
        }
        throw HttpErrors.methodNotAllowed(exchange.method().name(), allow());
    }
}
