package io.metroon.content;

import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.ServiceLoader;
import java.util.function.BiFunction;

/** Opens stores whose location is a URL. Found by {@link java.util.ServiceLoader}. */
public interface ObjectStoreProvider {
    /** The scheme of its URLs. */
    String scheme();

    /**
     * Opens a store without contacting it.
     *
     * @throws IllegalArgumentException naming the invalid part of the location
     */
    ObjectStore open(URI location);

    /** The same for chunks: see {@link SharedStore#open}. */
    default SharedStore openChunks(URI location, String cluster, boolean inUse) {
        throw new IllegalArgumentException(scheme() + ":// can't store the chunks of a cluster");
    }

    /** Opens something with the provider of a URL. */
    static <T> T at(String location, BiFunction<ObjectStoreProvider, URI, T> open) throws IOException {
        try {
            URI url = new URI(location);
            for (ObjectStoreProvider provider : ServiceLoader.load(ObjectStoreProvider.class)) {
                if (provider.scheme().equals(url.getScheme())) {
                    return open.apply(provider, url);
                }
            }
            throw new IOException(
                    url.getScheme() == null
                            ? "the location is no URL such as s3://BUCKET/PREFIX"
                            : "no store is installed for " + url.getScheme() + "://; use a directory or s3://");
        } catch (URISyntaxException e) {
            throw new IOException("the location is no URL: " + e.getReason() + " at character " + e.getIndex());
        } catch (IllegalArgumentException e) {
            throw new IOException(e.getMessage(), e);
        }
    }
}
