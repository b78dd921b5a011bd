package io.metroon.gateway.webdav;

import io.metroon.gateway.auth.Access;
import io.metroon.gateway.facade.Action;
import io.metroon.gateway.facade.Exchange;
import io.metroon.gateway.facade.Facade;
import io.metroon.gateway.facade.NodeInfo;
import io.metroon.gateway.facade.Resource;
import io.metroon.gateway.http.PathDecoder;
import io.metroon.gateway.http.Problem;
import io.metroon.gateway.http.Response;
import io.vertx.core.Future;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpMethod;
import java.time.Duration;
import java.util.List;

/** The WebDAV façade, described in {@code docs/webdav.md}. */
public final class DavFacade implements Facade {
    private static final String CLASSES = "1, 2, 3";
    // A mount reports an I/O error at the first 503 and can't ask for more time. 20 s are enough for an election on a
    // busy machine, and less than the 30 s after which davfs2 gives up.
    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    private final Resource tree;

    /** A façade; {@code node} reports the free disk space. */
    public DavFacade(NodeInfo node) {
        PropfindMethod propfind = new PropfindMethod(node);
        tree = Resource.under(Access.USERS, Hrefs.PREFIX)
                .atRevisions()
                .serves(HttpMethod.OPTIONS, this::options)
                .serves(HttpMethod.GET, IfCheck.around(ContentMethods::get))
                .serves(HttpMethod.HEAD, IfCheck.around(ContentMethods::get))
                .serves(HttpMethod.PUT, ContentMethods::put)
                .serves(HttpMethod.PROPFIND, IfCheck.around(propfind::answer))
                .serves(HttpMethod.PROPPATCH, conditional(ProppatchMethod::answer))
                .serves(HttpMethod.MKCOL, TreeMethods::mkcol)
                .serves(HttpMethod.DELETE, conditional(TreeMethods::delete))
                .serves(HttpMethod.COPY, conditional(TreeMethods::copy))
                .serves(HttpMethod.MOVE, conditional(TreeMethods::move))
                .serves(HttpMethod.LOCK, conditional(LockMethods::lock))
                .serves(HttpMethod.UNLOCK, conditional(LockMethods::unlock));
    }

    /**
     * Adds the preconditions of the request to a method whose command takes none, or doesn't apply them to a symlink's
     * target.
     */
    private static Action conditional(Action action) {
        return call ->
                call.conditional(PathDecoder.decode(call.tail()).path(), true).compose(action::answer);
    }

    @Override
    public List<Resource> resources() {
        return List.of(tree);
    }

    @Override
    public Duration timeout(Duration byDefault) {
        return TIMEOUT.compareTo(byDefault) > 0 ? TIMEOUT : byDefault;
    }

    @Override
    public Response error(Problem problem) {
        return DavErrors.response(problem);
    }

    /** The root of the server. Windows sends OPTIONS there before it uses a share; browsers get {@code page}. */
    public Facade serverRoot(Action page) {
        Resource root = Resource.at(Access.PUBLIC, "/")
                .serves(HttpMethod.OPTIONS, this::options)
                .serves(HttpMethod.GET, page)
                .serves(HttpMethod.HEAD, page);
        return () -> List.of(root);
    }

    private Future<Response> options(Exchange call) {
        return Future.succeededFuture(Response.empty(Response.OK)
                .with("DAV", CLASSES)
                .with("MS-Author-Via", "DAV")
                .with(HttpHeaders.ALLOW, tree.allow())
                .with(HttpHeaders.ACCEPT_RANGES, "bytes"));
    }
}
