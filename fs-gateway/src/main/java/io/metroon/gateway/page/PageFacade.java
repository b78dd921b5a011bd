package io.metroon.gateway.page;

import io.metroon.gateway.auth.Access;
import io.metroon.gateway.facade.Exchange;
import io.metroon.gateway.facade.Facade;
import io.metroon.gateway.facade.NodeInfo;
import io.metroon.gateway.facade.Resource;
import io.metroon.gateway.http.HttpErrors;
import io.metroon.gateway.http.Response;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpMethod;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The files of the web page, below {@code /ui}. They are in the jar: plain modules of JavaScript, and the libraries that the build takes
 * from web jars. Everybody may load them, since they contain nothing of the cluster.
 */
public final class PageFacade implements Facade {
    private static final String INDEX = "/index.html";
    private static final String PATH = "/ui";
    private static final Map<String, String> MEDIA_TYPES = Map.of(
            "html", "text/html; charset=utf-8",
            "css", "text/css; charset=utf-8",
            "js", "text/javascript; charset=utf-8",
            "svg", "image/svg+xml",
            "txt", "text/plain; charset=utf-8");

    private final NodeInfo node;
    private final Map<String, Asset> assets = new ConcurrentHashMap<>();

    private record Asset(Buffer bytes, String tag) {}

    /**
     * The page of a node.
     *
     * @param node with the origins of the other nodes, which the page asks, too
     */
    public PageFacade(NodeInfo node) {
        this.node = node;
    }

    @Override
    public List<Resource> resources() {
        return List.of(Resource.under(Access.PUBLIC, PATH)
                .serves(HttpMethod.GET, this::file)
                .serves(HttpMethod.HEAD, this::file));
    }

    /** Answers with the page itself. */
    public Future<Response> index(Exchange call) {
        return call.onWorker(() -> answer(call, INDEX));
    }

    private Future<Response> file(Exchange call) {
        String name = call.tail().isEmpty() || call.tail().equals("/") ? INDEX : call.tail();
        return call.onWorker(() -> answer(call, name));
    }

    private Response answer(Exchange call, String name) {
        String mediaType = MEDIA_TYPES.getOrDefault(name.substring(name.lastIndexOf('.') + 1), "");
        // One name without a dot in front can't leave the directory.
        Asset asset = !mediaType.isEmpty() && name.matches("/\\w[\\w.-]*") ? asset(name) : null;
        if (asset == null) {
            throw HttpErrors.noSuchResource();
        }
        Response response = asset.tag().equals(call.headers().get(HttpHeaders.IF_NONE_MATCH))
                ? Response.empty(Response.NOT_MODIFIED)
                : Response.whole(Response.OK, mediaType, asset.bytes());
        return response.with(HttpHeaders.ETAG, asset.tag())
                .with("X-Content-Type-Options", "nosniff")
                .with("Referrer-Policy", "no-referrer")
                .with("Content-Security-Policy", policy());
    }

    /** Scripts come only from this node; answers also from the other nodes. Pictures are also made of stored content, as data. */
    private String policy() {
        return "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self' data: blob:; base-uri 'none';"
                + " form-action 'none'; frame-ancestors 'none'; connect-src 'self' " + String.join(" ", node.origins());
    }

    private @Nullable Asset asset(String name) {
        Asset known = assets.get(name);
        if (known != null) {
            return known;
        }
        try (InputStream file = PageFacade.class.getResourceAsStream(name.substring(1))) {
            if (file == null) {
                return null;
            }
            byte[] bytes = file.readAllBytes();
            Asset read = new Asset(Buffer.buffer(bytes), '"' + Integer.toHexString(Arrays.hashCode(bytes)) + '"');
            assets.put(name, read);
            return read;
        } catch (IOException e) {
            throw new UncheckedIOException("can't read a file of the jar", e);
        }
    }
}
