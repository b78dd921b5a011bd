package io.metroon.fuse;

import static io.metroon.fuse.Machine.ROOT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.metroon.client.Attributes;
import io.metroon.client.BlockingMetroonClient;
import io.metroon.client.MetroonClient;
import io.metroon.embedded.InMemoryNode;
import io.metroon.fuse.ModelKernel.Descriptor;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Changes that wait in the mount of a user whose rights the cluster checks. */
@Tag("full")
@EnabledOnOs(value = OS.LINUX, disabledReason = "owners come from the C library of Linux")
class DelegatedUserTest {
    private static final String PASSWORD = "a long password";

    private static MetroonClient login(InMemoryNode node, String user) {
        return MetroonClient.builder()
                .endpoints(node.url())
                .user(user, PASSWORD)
                .timeout(Duration.ofMinutes(1))
                .build();
    }

    @Test
    void anOpen_isCheckedByAModeThatWaitsBehindBufferedWrites() throws IOException {
        try (InMemoryNode node = InMemoryNode.start();
                MetroonClient administrator = login(node, "root");
                MetroonClient ada = login(node, "ada")) {
            Machine.direct(node).accounts().addUser("root", List.of(), PASSWORD);
            administrator.blocking().accounts().addUser("ada", List.of("own"), PASSWORD);
            administrator.blocking().setAttributes("/", Attributes.NONE.mode(0777));
            try (Machine here = Machine.ofUser(node, ada, false, Duration.ZERO)) {
                Descriptor file = here.kernel.open(ROOT, "f", ModelKernel.O_WRONLY | ModelKernel.O_CREAT);
                here.kernel.write(file, 0, "buffered");
                here.kernel.chmod(file, 0444);

                assertThatThrownBy(() -> here.operations().files().open(ROOT, file.node(), ModelKernel.O_WRONLY, false))
                        .hasMessage("EACCES");
            }
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 100_000})
    void anOpenFile_staysReadable_whenItsModeForbidsThat(int size) throws IOException {
        try (InMemoryNode node = InMemoryNode.start();
                MetroonClient administrator = login(node, "root");
                MetroonClient ada = login(node, "ada")) {
            Machine.direct(node).accounts().addUser("root", List.of(), PASSWORD);
            BlockingMetroonClient root = administrator.blocking();
            root.accounts().addUser("ada", List.of("own"), PASSWORD);
            root.setAttributes("/", Attributes.NONE.mode(0777));
            List.of("/home", "/home/d").forEach(ada.blocking()::createDirectory);
            ada.blocking().putContent("/home/d/f", "x".repeat(size));
            try (Machine here = Machine.ofUser(node, ada, true, Duration.ZERO)) {
                here.catchUp();
                await().pollInSameThread().atMost(Duration.ofMinutes(1)).until(() -> {
                    here.kernel.writeFile(ROOT, "home/d/work", "");
                    return root.leases().list().stream()
                            .anyMatch(lease -> lease.delegation().isPresent());
                });
                here.catchUp();
                Descriptor file = here.kernel.open(ROOT, "home/d/f", ModelKernel.O_RDONLY);
                here.kernel.chmod(file, 0);

                assertThat(here.kernel.read(file).length()).isEqualTo(size);

                here.kernel.close(file);
            }
            assertThat(root.stat("/home/d/f").mode()).isZero();
        }
    }
}
