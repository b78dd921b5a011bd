package io.metroon.gateway.webdav;

import io.metroon.gateway.http.HttpErrors;
import io.metroon.gateway.http.PathDecoder;
import io.metroon.gateway.http.PathDecoder.Target;
import io.metroon.gateway.http.PercentCoding;
import io.metroon.namespace.model.FilePath;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.Optional;
import java.util.function.Predicate;

/** Converts between paths and URLs. */
final class Hrefs {
    /** Path at which the namespace is served. */
    static final String PREFIX = "/dav";

    private Hrefs() {}

    /** The URL path of an entry; with a trailing slash for a collection. */
    static String of(FilePath path, boolean collection) {
        String encoded = PREFIX + PercentCoding.encode(path);
        return collection && !path.isRoot() ? encoded + '/' : encoded;
    }

    /**
     * The entry at a URL; empty if it is on another host or not below {@link #PREFIX}.
     *
     * @param reference an absolute path or URI (RFC 4918, 8.3)
     * @param ours tells which URLs name this gateway
     */
    static Optional<Target> target(String reference, Predicate<URI> ours) {
        String path = reference.strip();
        int scheme = path.indexOf("://");
        if (scheme > 0) {
            int slash = path.indexOf('/', scheme + 3);
            String authority = path.substring(scheme + 3, slash < 0 ? path.length() : slash);
            if (!isOurs(authority, path.substring(0, scheme), ours)) {
                return Optional.empty();
            }
            path = slash < 0 ? "/" : path.substring(slash);
        }
        if (!path.startsWith("/") || path.indexOf('?') >= 0 || path.indexOf('#') >= 0) {
            throw HttpErrors.invalid("a reference must be an absolute URI or path, without query and fragment");
        }
        boolean within = path.equals(PREFIX) || path.startsWith(PREFIX + "/");
        return within ? Optional.of(PathDecoder.decode(path.substring(PREFIX.length()))) : Optional.empty();
    }

    private static boolean isOurs(String authority, String scheme, Predicate<URI> ours) {
        try {
            return ours.test(new URI(scheme + "://" + authority.substring(authority.indexOf('@') + 1)));
        } catch (URISyntaxException e) {
            throw HttpErrors.invalid("a reference must be a URI");
        }
    }
}
