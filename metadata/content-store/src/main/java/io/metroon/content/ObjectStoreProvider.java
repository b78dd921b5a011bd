package io.metroon.content;

import java.net.URI;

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
}
