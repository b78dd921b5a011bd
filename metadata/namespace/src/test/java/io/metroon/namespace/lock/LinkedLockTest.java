package io.metroon.namespace.lock;

import static io.metroon.namespace.machine.Tester.by;
import static io.metroon.namespace.machine.Tester.chmod;
import static io.metroon.namespace.machine.Tester.content;
import static io.metroon.namespace.machine.Tester.delete;
import static io.metroon.namespace.machine.Tester.deleteAll;
import static io.metroon.namespace.machine.Tester.directory;
import static io.metroon.namespace.machine.Tester.file;
import static io.metroon.namespace.machine.Tester.hardLink;
import static io.metroon.namespace.machine.Tester.path;
import static io.metroon.namespace.machine.Tester.truncate;
import static io.metroon.namespace.machine.Tester.write;
import static org.assertj.core.api.Assertions.assertThat;

import io.metroon.namespace.Command;
import io.metroon.namespace.Guard;
import io.metroon.namespace.LeaseChange;
import io.metroon.namespace.Reply;
import io.metroon.namespace.machine.Tester;
import io.metroon.namespace.model.Anchor;
import io.metroon.namespace.model.FilePath;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The lock of a directory protects its files under all their names. */
class LinkedLockTest {
    private final Tester tester = new Tester();

    private static Command lock(String path) {
        return new Command.Lock(path(path), path, true, true, new byte[0], 60_000);
    }

    private static Command writeWith(String... tokens) {
        return new Guard(List.of(tokens), List.of()).around(content("/out/f", "new"));
    }

    @BeforeEach
    void link() {
        tester.must(
                directory("/jobs"),
                directory("/jobs/in"),
                directory("/out"),
                file("/source"),
                content("/out/f", "old"),
                hardLink("/out/f", "/jobs/in/f"));
    }

    @Test
    void everyChangeThroughAnotherName_needsTheLock() {
        Anchor.Handle handle = new Anchor.Handle(
                ((Reply.Leases) tester.run(new Command.Lease(new LeaseChange.Acquire(""))))
                        .leases()
                        .get(0)
                        .id(),
                1);
        tester.must(
                new Command.Lease(
                        new LeaseChange.Open(handle, path("/out/f"), LeaseChange.Access.WRITE, null, false, false)),
                lock("/out"));

        assertThat(Stream.of(
                                content("/jobs/in/f", "x"),
                                write("/jobs/in/f", 0, "x"),
                                chmod("/jobs/in/f", 0),
                                truncate(FilePath.ROOT.with(handle), 0),
                                hardLink("/jobs/in/f", "/g"),
                                new Command.Copy(path("/source"), false, path("/jobs/in/f"), true),
                                lock("/jobs/in/f"))
                        .map(command -> tester.refused(command).path()))
                .containsOnly(path("/out"));
        tester.must(new Guard(List.of("/out"), List.of()).around(content("/jobs/in/f", "new")), delete("/jobs/in/f"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"/out", "/out/f"})
    void twoExclusiveLocks_areBothNeeded(String first) {
        tester.must(lock(first), lock("/jobs"));

        tester.refused(writeWith(first));
        tester.refused(writeWith("/jobs"));
        tester.must(writeWith(first, "/jobs"));
    }

    @Test
    void theHolderOfADirectory_doesNotEndTheLockOfAFileByRemovingAnotherName() {
        tester.must(lock("/out/f"), lock("/jobs"));

        assertThat(tester.refused(new Guard(List.of("/jobs"), List.of()).around(delete("/jobs/in/f")))
                        .path())
                .isEqualTo(path("/out/f"));
        tester.must(new Guard(List.of("/jobs", "/out/f"), List.of()).around(delete("/jobs/in/f")));
    }

    @Test
    void aNameInTheTrash_isNotBelowTheLock() {
        tester.must(deleteAll("/jobs/in"), lock("/jobs"), content("/out/f", "new"));
    }

    @Test
    void aRefusal_namesNoClosedDirectory() {
        tester.must(chmod("/jobs", 0711), chmod("/out/f", 0666), lock("/jobs/in"));

        assertThat(tester.refused(by("ada", content("/out/f", "new"))).path()).isEqualTo(path("/out/f"));
    }
}
