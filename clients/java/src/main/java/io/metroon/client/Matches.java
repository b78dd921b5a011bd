package io.metroon.client;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Collections;
import java.util.Iterator;
import java.util.NoSuchElementException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Iterates over what a search finds, and fetches page after page. The pages show one revision. If their node no longer holds it, as after a
 * failover, the search goes on behind the last match in the current state. Not thread-safe.
 */
final class Matches implements Iterator<Stat> {
    private static final int PAGE_ENTRIES = 1_000;

    private final ClientOperations operations;
    private final String target;
    private final Consumer<MetroonPath> denied;
    private Iterator<JsonNode> entries = Collections.emptyIterator();
    private @Nullable String cursor;
    private @Nullable MetroonPath last;

    /** Fetches the first page. */
    Matches(ClientOperations operations, MetroonPath top, Search search, Consumer<MetroonPath> denied) {
        this.operations = operations;
        this.target = "/v1/find" + top.encoded() + "?limit=" + PAGE_ENTRIES + search.query();
        this.denied = denied;
        take(operations.document(target));
    }

    private void take(JsonNode page) {
        entries = page.path("entries").iterator();
        cursor = page.path("cursor").asText(null);
        page.path("denied").forEach(directory -> denied.accept(StatJson.path(directory, "path")));
    }

    @Override
    public boolean hasNext() {
        while (!entries.hasNext() && cursor != null) {
            take(following());
        }
        return entries.hasNext();
    }

    private JsonNode following() {
        try {
            return operations.document(target + "&cursor=" + cursor);
        } catch (RefusedException refused) {
            if (!refused.is(ErrorCode.ESTALE)) {
                throw refused;
            }
            return operations.document(last == null ? target : target + "&after=" + last.encoded());
        }
    }

    @Override
    public Stat next() {
        if (!hasNext()) {
            throw new NoSuchElementException();
        }
        Stat found = StatJson.read(entries.next());
        last = found.path();
        return found;
    }
}
