package io.metroon.benchmarks;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Repeats the measurement behind the choice of transport. */
@Tag("full")
class ClientCostTest {
    @Test
    void bothClients_areMeasured() throws IOException, InterruptedException {
        assertThat(ClientCost.ofJdk(2_000, 16).microsPerRequest()).isPositive();
        assertThat(ClientCost.ofClient(2_000, 16).perSecond()).isPositive();
    }
}
