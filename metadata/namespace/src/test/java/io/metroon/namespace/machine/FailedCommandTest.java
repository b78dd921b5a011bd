package io.metroon.namespace.machine;

import static io.metroon.namespace.machine.Tester.content;
import static io.metroon.namespace.machine.Tester.delete;
import static io.metroon.namespace.machine.Tester.directory;
import static io.metroon.namespace.machine.Tester.file;
import static io.metroon.namespace.machine.Tester.path;
import static io.metroon.namespace.machine.Tester.take;
import static io.metroon.namespace.restore.RollbackTest.back;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.metroon.namespace.Command;
import io.metroon.namespace.Query;
import io.metroon.namespace.Reply;
import io.metroon.namespace.bytes.ByteWriter;
import io.metroon.namespace.codec.CommandCodec;
import io.metroon.namespace.model.FilePath;
import io.metroon.namespace.model.Limits;
import io.metroon.namespace.store.NamespaceStore;
import io.metroon.namespace.store.Table;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Commands that throw, because the store has lost a row. */
class FailedCommandTest {
    private final NamespaceStore store = NamespaceStore.inMemory();
    private final Tester tester = new Tester(store, Limits.DEFAULT);
    private final Tester healthy = new Tester();

    private void both(Command... commands) {
        for (Command command : commands) {
            tester.apply(command, Tester.key("k" + tester.namespace.revision()));
            healthy.apply(command, Tester.key("k" + healthy.namespace.revision()));
        }
    }

    static Stream<Command> commands() {
        Command.Keyed create = new Command.Keyed(file("/new"), Tester.key("inner"));
        return Stream.of(
                new Command.Batch(List.of(create, new Command.Keyed(new Query.GetContent(path("/d/lost")), null))),
                new Command.Batch(List.of(create, new Command.Keyed(delete("/d/lost"), null))),
                new Command.Transaction(List.of(file("/new"), delete("/d/lost"))),
                back("/d", "empty", "undo"));
    }

    @ParameterizedTest
    @MethodSource("commands")
    void theWholeEntryIsTakenBack_andTheNamespaceGoesOnAsIfItHadNoCommand(Command command) {
        both(directory("/d"), take("/d", "empty"), content("/d/lost", "1"), take("/d", "s"));
        store.remove(Table.CONTENT, ByteWriter.key(tester.stat("/d/lost").inode()));
        both(file("/before"));
        long revision = tester.namespace.revision();

        tester.namespace.prepare(
                revision + 1,
                tester.stampMillis,
                CommandCodec.encode(command, Tester.key("outer"), tester.stampMillis));
        assertThatThrownBy(() -> tester.apply(command, Tester.key("outer"))).isInstanceOf(CommandFailedException.class);
        tester.namespace.advance(revision + 1, tester.stampMillis);
        healthy.namespace.advance(revision + 1, tester.stampMillis);

        assertThat(((Reply.Changes) tester.ask(new Query.GetChanges(FilePath.ROOT, revision))).revisions())
                .isEmpty();
        assertThat(tester.names("/")).containsExactly("before", "d");
        both(file("/new"), file("/d/new"), take("/d", "undo"));
        assertThat(tester.namespace.digest()).isEqualTo(healthy.namespace.digest());
        assertThat(tester.namespace.retained()).isEqualTo(healthy.namespace.retained());
    }
}
