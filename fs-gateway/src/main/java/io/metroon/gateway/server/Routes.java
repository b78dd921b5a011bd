package io.metroon.gateway.server;

import io.metroon.gateway.facade.Facade;
import io.metroon.gateway.facade.Resource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Finds the first resource that has a raw path. A slash at the end of the path makes no difference. Immutable. */
final class Routes {
    private final List<Route> subtrees = new ArrayList<>();
    private final Map<String, Route> exact = new HashMap<>();

    /** {@code below} is the path of the resource with a slash at its end. */
    record Route(Facade facade, Resource resource, String below) {}

    Routes(Iterable<Facade> facades) {
        for (Facade facade : facades) {
            for (Resource resource : facade.resources()) {
                String path = resource.path();
                add(new Route(facade, resource, path.endsWith("/") ? path : path + '/'));
            }
        }
    }

    private void add(Route route) {
        if (find(route.resource.path()) == null) {
            exact.put(route.resource.path(), route);
            exact.put(route.below, route);
        }
        if (route.resource.isSubtree()) {
            subtrees.add(route);
        }
    }

    @Nullable Route find(String path) {
        Route found = exact.get(path);
        for (int at = 0; found == null && at < subtrees.size(); at++) {
            found = path.startsWith(subtrees.get(at).below) ? subtrees.get(at) : null;
        }
        return found;
    }
}
