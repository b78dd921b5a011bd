package io.metroon.hadoop;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Each of Hadoop's clients completes its round on three nodes, with all their addresses. */
class ClientsTest {
    private static Cluster cluster;

    @BeforeAll
    static void start() throws IOException {
        cluster = Cluster.start(3);
    }

    @AfterAll
    static void stop() throws IOException {
        cluster.close();
    }

    @ParameterizedTest
    @EnumSource(Program.Client.class)
    void fileSystem_completesItsRound(Program.Client client) throws IOException {
        succeeds(client, ClientRound.class);
    }

    @ParameterizedTest
    @EnumSource(Program.Client.class)
    void hadoopFs_completesItsRound(Program.Client client) throws IOException {
        succeeds(client, ShellRound.class);
    }

    @Test
    void snapshots_work_andDistcpCopiesWhatChangedBetweenTwo() throws IOException {
        succeeds(Program.Client.SHADED, SnapshotRound.class);
    }

    private static void succeeds(Program.Client client, Class<?> round) throws IOException {
        Program.Result result = Program.run(client, round, cluster.addresses());
        assertThat(result.exit()).as(result.output()).isZero();
    }
}
