package io.metroon.fuse;

import static io.metroon.fuse.Machine.ROOT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.metroon.client.Attributes;
import io.metroon.client.BlockingMetroonClient;
import io.metroon.client.MetroonClient;
import io.metroon.embedded.InMemoryNode;
import io.metroon.fuse.plain.Identity;
import io.metroon.testing.Effort;
import io.metroon.testing.Seeds;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The groups of a mount's user change while it runs. */
@EnabledOnOs(value = OS.LINUX, disabledReason = "owners come from the C library of Linux")
class GroupsTest {
    private static final String PASSWORD = "a long password";

    private static MetroonClient login(InMemoryNode node, String user) {
        return MetroonClient.builder()
                .endpoints(node.url())
                .user(user, PASSWORD)
                .timeout(Duration.ofMinutes(1))
                .build();
    }

    @Tag(Effort.SCALED)
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void randomChangesOfGroups_areFollowed_throughCrashesAndHandovers(boolean delegates) throws IOException {
        try (InMemoryNode node = InMemoryNode.start();
                MetroonClient root = login(node, "root");
                MetroonClient ada = login(node, "ada")) {
            Machine.direct(node).accounts().addUser("root", List.of(), PASSWORD);
            root.blocking().accounts().addUser("ada", List.of("own"), PASSWORD);
            ChangingGroups model = new ChangingGroups(root.blocking(), new Random(Seeds.one("groups")));
            try (Machine here = Machine.ofUser(node, ada, delegates, Duration.ZERO)) {
                model.play(here, Effort.of(20, 100, 1_000));
            }
        }
    }

    @Tag("full")
    @Test
    void aGroupThatIsLeft_closesADelegatedTreeWithinTheBound_alsoWhileTheFeedHangs() throws IOException {
        try (InMemoryNode node = InMemoryNode.start();
                MetroonClient administrator = login(node, "root");
                MetroonClient ada = login(node, "ada")) {
            Machine.direct(node).accounts().addUser("root", List.of(), PASSWORD);
            BlockingMetroonClient root = administrator.blocking();
            root.accounts().addUser("ada", List.of("own", "team"), PASSWORD);
            root.createDirectory("/team");
            root.setAttributes("/team", Attributes.NONE.mode(0770).group("team"));
            ada.blocking().createDirectory("/team/ada");
            try (Machine here = Machine.ofUser(node, ada, true, Duration.ZERO)) {
                here.kernel.mkdir(ROOT, "team/ada/d");
                here.kernel.writeFile(ROOT, "team/ada/d/f", "text");
                here.sync();
                assertThat(here.kernel.readFile(ROOT, "team/ada/d/f")).isEqualTo("text");
                assertThat(root.leases().list())
                        .anyMatch(lease -> lease.delegation().isPresent());

                here.feed.hold();
                root.accounts().changeUser("ada", List.of("own"), null);
                here.kernel.clock.skip(Identity.BOUND);

                assertThatThrownBy(() -> here.kernel.readFile(ROOT, "team/ada/d/f"))
                        .hasMessage("EACCES");
                assertThatThrownBy(() -> here.kernel.list(ROOT, "team/ada/d")).hasMessage("EACCES");
                assertThatThrownBy(() -> here.kernel.mkdir(ROOT, "team/ada/d/new"))
                        .hasMessage("EACCES");
            }
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 60})
    void aGroupCounts_atOnceWhenItIsJoined_andNoLongerThanTheBoundWhenItIsLeft(int boundedMinutes) throws IOException {
        try (InMemoryNode node = InMemoryNode.start();
                MetroonClient administrator = login(node, "root");
                MetroonClient ada = login(node, "ada")) {
            Machine.direct(node).accounts().addUser("root", List.of(), PASSWORD);
            BlockingMetroonClient root = administrator.blocking();
            root.accounts().addUser("ada", List.of("own", "old"), PASSWORD);
            for (String group : List.of("old", "new")) {
                root.createDirectory("/" + group);
                root.putContent("/" + group + "/f", group);
                root.setAttributes("/" + group, Attributes.NONE.mode(0750).group(group));
            }
            try (Machine here = Machine.ofUser(node, ada, false, Duration.ofMinutes(boundedMinutes))) {
                for (int round = 0; round < 2; round++) {
                    assertThat(here.kernel.list(ROOT, "old")).containsExactly("f");
                    assertThat(here.kernel.readFile(ROOT, "old/f")).isEqualTo("old");
                }

                root.accounts().changeUser("ada", List.of("own"), null);
                here.kernel.clock.skip(Identity.BOUND);
                assertThatThrownBy(() -> here.kernel.list(ROOT, "old")).hasMessage("EACCES");
                assertThatThrownBy(() -> here.kernel.readFile(ROOT, "old/f")).hasMessage("EACCES");

                root.accounts().changeUser("ada", List.of("own", "new"), null);
                assertThat(here.kernel.list(ROOT, "new")).containsExactly("f");
            }
        }
    }
}
