package io.metroon.namespace.store;

import static io.metroon.namespace.machine.Tester.content;
import static io.metroon.namespace.machine.Tester.delete;
import static io.metroon.namespace.machine.Tester.directory;
import static io.metroon.namespace.machine.Tester.file;
import static io.metroon.namespace.machine.Tester.path;
import static org.assertj.core.api.Assertions.assertThat;

import io.metroon.namespace.Query;
import io.metroon.namespace.Refusal;
import io.metroon.namespace.Reply;
import io.metroon.namespace.machine.Tester;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

class NamespaceStateTest {
    private final Tester tester = new Tester();

    private String read(String path, NamespaceState state) {
        Reply reply =
                tester.namespace.query(new Query.GetContent(path(path)), state).reply();
        return reply instanceof Reply.Content content
                ? new String(content.bytes(), StandardCharsets.UTF_8)
                : ((Refusal) reply).code().name();
    }

    @Test
    void eachState_staysAsItWas() {
        tester.must(content("/f", "1"));
        NamespaceState first = tester.namespace.state();
        tester.must(content("/f", "2"));
        NamespaceState second = tester.namespace.state();
        tester.must(delete("/f"), content("/f", "3"), delete("/f"));

        assertThat(read("/f", first)).isEqualTo("1");
        assertThat(read("/f", second)).isEqualTo("2");
        assertThat(tester.exists("/f")).isFalse();
    }

    @Test
    void refusedCommands_dontChangeAState() {
        tester.must(directory("/d"), file("/d/f"));
        NamespaceState state = tester.namespace.state();
        tester.refused(delete("/d"));
        tester.must(delete("/d/f"));

        Reply reply = tester.namespace
                .query(new Query.GetPage(path("/d"), 10, null, null), state)
                .reply();
        assertThat(((Reply.Listed) reply).entries()).hasSize(1);
    }

    @Test
    void loadingASnapshot_leavesEarlierStatesReadable() throws IOException {
        tester.must(content("/f", "1"));
        byte[] snapshot = tester.snapshot();
        tester.must(content("/f", "2"));
        NamespaceState state = tester.namespace.state();
        tester.load(snapshot);

        assertThat(read("/f", state)).isEqualTo("2");
        assertThat(tester.read("/f")).isEqualTo("1");
    }
}
