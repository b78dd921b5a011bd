package io.metroon.namespace;

import static io.metroon.namespace.machine.Tester.by;
import static io.metroon.namespace.machine.Tester.change;
import static io.metroon.namespace.machine.Tester.chmod;
import static io.metroon.namespace.machine.Tester.content;
import static io.metroon.namespace.machine.Tester.delegate;
import static io.metroon.namespace.machine.Tester.delete;
import static io.metroon.namespace.machine.Tester.emptyTrash;
import static io.metroon.namespace.machine.Tester.file;
import static io.metroon.namespace.machine.Tester.path;
import static io.metroon.namespace.machine.Tester.rename;
import static io.metroon.namespace.machine.Tester.stamped;
import static io.metroon.namespace.machine.Tester.take;
import static io.metroon.namespace.machine.Tester.truncate;
import static io.metroon.namespace.machine.Tester.write;
import static org.assertj.core.api.Assertions.assertThat;

import io.metroon.namespace.model.Anchor;
import io.metroon.namespace.model.Attributes;
import io.metroon.namespace.model.Name;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class LowDiskRulesTest {
    private static final LowDiskRules RULES =
            new LowDiskRules(path -> path.equals(path("/f")) ? 10 : LowDiskRules.ABSENT);

    private static Stream<Command> wrapped(Command... commands) {
        return Stream.of(commands)
                .flatMap(command -> Stream.of(
                        command,
                        by("ada", new Guard(List.of("token"), List.of()).around(command)),
                        new Command.Transaction(List.of(delete("/g"), command)),
                        stamped(1, 0, 0, command)));
    }

    private static Command xattr(byte @Nullable [] value) {
        return change(
                "/f",
                new Attributes(
                        null, null, null, null, null, null, Map.of("user.a", new Attributes.Setting(value)), null));
    }

    private static Command overwrite(String file) {
        return new Command.Lease(new LeaseChange.Open(
                new Anchor.Handle(1, 1), path(file), LeaseChange.Access.WRITE, Attributes.NONE, false, true));
    }

    @Test
    void whatFreesSpace_isAcceptedInEveryWrapper() {
        assertThat(wrapped(
                        delete("/f"),
                        truncate(path("/f"), 0),
                        xattr(null),
                        write(path("/f"), 0, new Command.Data.Hole(5)),
                        new Command.Unlock(path("/f"), "token"),
                        new Command.RefreshLock(path("/f"), "token", 1_000),
                        new Command.Lease(new LeaseChange.Close(new Anchor.Handle(1, 1))),
                        new Command.Snapshot(new SnapshotChange.Alter(path("/d"), Name.of("s"), null, false)),
                        emptyTrash()))
                .allMatch(LowDiskRules.ALWAYS::accepts);
    }

    @Test
    void whatShortensOrReplacesAFile_isAcceptedOnceItsSizeIsKnown() {
        assertThat(wrapped(
                        truncate(path("/f"), 9),
                        content("/f", ""),
                        overwrite("/f"),
                        rename("/g", "/f", Command.RenameMode.REPLACE)))
                .noneMatch(LowDiskRules.ALWAYS::accepts)
                .allMatch(LowDiskRules.AT_BEST::accepts)
                .allMatch(RULES::accepts);
    }

    @Test
    void aUserCanBeChanged_butNotAdded() {
        Command regroup = new Command.Account(new AccountChange.PutUser("ada", false, List.of("staff"), null));
        Command password = new Command.Account(new AccountChange.PutUser("ada", false, null, new byte[1]));
        Command add = new Command.Account(new AccountChange.PutUser("ada", true, null, new byte[1]));

        assertThat(List.of(regroup, password, by("root", regroup))).allMatch(LowDiskRules.ALWAYS::accepts);
        assertThat(List.of(add, by("root", add))).noneMatch(LowDiskRules.AT_BEST::accepts);
    }

    @Test
    void whatTakesSpace_isRefusedInEveryWrapper() {
        assertThat(wrapped(
                        file("/new"),
                        content("/new", ""),
                        overwrite("/new"),
                        truncate(path("/f"), 11),
                        xattr(new byte[1]),
                        write("/f", 0, "x"),
                        take("/", "s"),
                        chmod("/f", 0600),
                        delegate("/d")))
                .noneMatch(RULES::accepts);
    }
}
