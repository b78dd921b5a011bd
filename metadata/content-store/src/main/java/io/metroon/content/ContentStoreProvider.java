package io.metroon.content;

import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.ServiceLoader;

/** A type of content store, found by {@link java.util.ServiceLoader}. */
public interface ContentStoreProvider {
    /** The setting with the id of the cluster, which the node adds itself. */
    String CLUSTER = "cluster";

    /** The value of {@code content.store} that selects it. */
    String name();

    /**
     * Opens the store. Blocks.
     *
     * @param settings {@code content.settings} of the configuration, and {@link #CLUSTER}
     * @throws IOException if the store can't be reached
     * @throws IllegalArgumentException for a missing or invalid setting, with its name
     */
    ContentStore open(Map<String, String> settings) throws IOException;

    /** The same for a cluster that has used the store before, so that an empty one must be the wrong one. */
    default ContentStore reopen(Map<String, String> settings) throws IOException {
        return open(settings);
    }

    /** The location of a {@link SharedStore} with these settings; empty for other stores. */
    default Optional<String> location(Map<String, String> settings) {
        return Optional.empty();
    }

    /** The provider with a name. */
    static ContentStoreProvider named(String name) throws IOException {
        StringBuilder known = new StringBuilder("embedded");
        for (ContentStoreProvider provider : ServiceLoader.load(ContentStoreProvider.class)) {
            if (provider.name().equals(name)) {
                return provider;
            }
            known.append(", ").append(provider.name());
        }
        throw new IOException("unknown content store \"" + name + "\"; known: " + known);
    }
}
