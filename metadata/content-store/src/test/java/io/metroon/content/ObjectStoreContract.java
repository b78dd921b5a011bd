package io.metroon.content;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What every object store does. */
public abstract class ObjectStoreContract {
    /** The location of an empty store. */
    protected abstract String location();

    @Test
    void objects_areReplacedAsAWhole_listedInOrder_andAbsentOnceDeleted() throws IOException {
        try (ObjectStore store = ObjectStore.open(location())) {
            assertThat(list(store)).isEmpty();
            for (String name : List.of("in/b/2", "in/b/10", "in/a", "in/c", "inside/d")) {
                store.put(name, new byte[3]);
            }
            store.put("in/a", new byte[] {1, 2});
            store.delete("in/c");
            store.delete("in/c");

            assertThat(list(store)).containsExactly("a 2", "b/10 3", "b/2 3");
            assertThat(store.get("in/a", 9).orElseThrow()).containsExactly(1, 2);
            assertThat(store.get("in/a", 1).orElseThrow()).containsExactly(1);
            assertThat(store.get("in/c", 9)).isEmpty();
            assertThat(store.has("in/b/10")).isTrue();
            assertThat(store.has("in/b/1")).isFalse();
        }
    }

    private static List<String> list(ObjectStore store) throws IOException {
        List<String> found = new ArrayList<>();
        store.list("in", (name, bytes) -> found.add(name + ' ' + bytes));
        return found;
    }
}
