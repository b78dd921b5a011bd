package io.metroon.namespace.machine;

import static io.metroon.namespace.machine.Tester.by;
import static io.metroon.namespace.machine.Tester.directory;
import static io.metroon.namespace.machine.Tester.file;
import static io.metroon.namespace.machine.Tester.path;
import static org.assertj.core.api.Assertions.assertThat;

import io.metroon.namespace.AccountChange;
import io.metroon.namespace.AccountQuery;
import io.metroon.namespace.Command;
import io.metroon.namespace.Condition;
import io.metroon.namespace.Query;
import io.metroon.namespace.Reply;
import io.metroon.namespace.model.Attributes;
import io.metroon.namespace.model.Caller;
import io.metroon.namespace.model.EntryType;
import io.metroon.namespace.model.LockState;
import java.util.List;
import java.util.Objects;
import java.util.function.LongFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Replies and remembered changes whose size users choose. */
@Tag("full")
class ReplySizeTest {
    private final Tester tester = new Tester();

    @Test
    void locksWithLongOwners_comeInPages() {
        tester.must(directory("/d"), directory("/d/e"));
        IntStream.range(0, 1_000).forEach(i -> tester.run(file("/d/e/" + i)));
        for (int i = 0; i < 1_000; i++) {
            tester.run(new Command.Lock(
                    path(i % 20 == 0 ? "/d" : "/d/e/" + i), "t" + i, false, true, new byte[8_000], 60_000));
        }

        Reply.Locks first = (Reply.Locks) tester.ask(new Query.GetLocks(path("/d/e")));
        Reply.Locks last =
                (Reply.Locks) tester.ask(new Query.GetLocks(path("/d/e"), Objects.requireNonNull(first.end())));

        assertThat(last.end()).isNull();
        assertThat(first.covering().size() + last.covering().size()).isEqualTo(50);
        assertThat(Stream.concat(first.below().stream(), last.below().stream()).map(LockState::token))
                .hasSize(950)
                .doesNotHaveDuplicates();
    }

    @Test
    void tokensWithLongPaths_comeInPages() {
        String deep = "/d".repeat(1_000);
        tester.must(new Command.Create(
                path(deep), EntryType.DIRECTORY, null, true, Attributes.NONE, Command.IfExists.REFUSE, Condition.NONE));
        tester.run(new Command.Account(new AccountChange.PutUser("root", true, null, new byte[1])));
        for (int i = 0; i < 150; i++) {
            tester.run(by(
                    "root",
                    new Command.Account(new AccountChange.CreateToken(new byte[32], path(deep), false, 0, ""))));
        }
        LongFunction<Reply.Accounts> page = after -> (Reply.Accounts) tester.ask(
                new Query.As(new Caller("root", List.of()), new Query.Account(new AccountQuery.Visible("", after))));

        Reply.Accounts first = page.apply(0);
        Reply.Accounts last =
                page.apply(first.tokens().get(first.tokens().size() - 1).number());

        assertThat(List.of(first.moreTokens(), last.moreTokens())).containsExactly(true, false);
        assertThat(first.tokens().size() + last.tokens().size()).isEqualTo(150);
    }
}
