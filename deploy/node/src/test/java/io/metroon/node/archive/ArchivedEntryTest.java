package io.metroon.node.archive;

import static org.assertj.core.api.Assertions.assertThat;

import io.metroon.namespace.Command;
import io.metroon.namespace.machine.Tester;
import io.metroon.namespace.model.Chunk;
import io.metroon.namespace.model.object.ObjectChange;
import io.metroon.namespace.model.object.ObjectInfo;
import io.metroon.namespace.model.object.ObjectKey;
import io.metroon.namespace.model.object.ObjectMatch;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** An archive lacks the content of a command whose chunks {@link ArchivedEntry} overlooks. */
class ArchivedEntryTest {
    @Test
    void noOtherCommand_canHoldAChunk() {
        assertThat(Stream.of(Command.class.getPermittedSubclasses())
                        .filter(command -> holdsChunks(command, new HashSet<>()))
                        .map(Class::getSimpleName))
                .containsExactlyInAnyOrder(
                        "Content",
                        "PutChunks",
                        "StageChunks",
                        "Write",
                        "OnObjects",
                        "Batch",
                        "Transaction",
                        "Guarded",
                        "As");
    }

    private static boolean holdsChunks(Type type, Set<Type> seen) {
        if (type instanceof ParameterizedType generic) {
            return Stream.of(generic.getActualTypeArguments()).anyMatch(part -> holdsChunks(part, seen));
        }
        if (!(type instanceof Class<?> known) || !seen.add(known)) {
            return false;
        }
        return known == Chunk.class
                || (known.isSealed()
                        && Stream.of(known.getPermittedSubclasses()).anyMatch(kind -> holdsChunks(kind, seen)))
                || (known.isRecord()
                        && Stream.of(known.getRecordComponents())
                                .anyMatch(part -> holdsChunks(part.getGenericType(), seen)));
    }

    @Test
    void theChunksOfAWriteInPlace_areFound_alsoInsideOtherCommands() {
        List<Chunk> chunks = List.of(Tester.chunk(1, 10, 1_000));
        Command.Write write = Tester.write(Tester.path("/f"), 5, new Command.Data.Chunks(null, chunks));

        for (Command command : List.of(
                write,
                new Command.OnObjects(new ObjectChange.Put(
                        ObjectKey.of(Tester.path("/b"), "f"),
                        new byte[0],
                        null,
                        chunks,
                        ObjectInfo.NONE,
                        ObjectMatch.NONE)),
                new Command.Transaction(List.of(write)),
                new Command.Batch(List.of(new Command.Keyed(write, null))))) {
            assertThat(ArchivedEntry.chunks(command)).isEqualTo(chunks);
        }
    }
}
