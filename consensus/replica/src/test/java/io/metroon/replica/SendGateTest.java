package io.metroon.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.metroon.consensus.CommonMessage;
import io.metroon.consensus.Effect;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class SendGateTest {
    private static final int SELF = 1;
    private static final int PEER = 2;

    private final List<Effect.Send> sent = new ArrayList<>();
    private final SendGate gate = new SendGate(SELF, 0, sent::add);

    private static Effect.Send send(int to, long number, long afterLsn) {
        return new Effect.Send(to, 1, new CommonMessage.ReadIndexRequest(number), afterLsn);
    }

    @Test
    void whileTheLogStandsStill_onlyTheNewestMessagesToPeersAreHeld_andAllToTheNodeItself() {
        List<Effect.Send> answers = LongStream.range(0, 50_000)
                .mapToObj(number -> send(PEER, number, 1 + number / 20_000))
                .toList();
        gate.accept(send(SELF, 0, 1));
        answers.forEach(gate::accept);

        gate.durable(3);

        assertThat(sent.size()).isBetween(1_000, 10_000);
        assertThat(sent.remove(0)).isEqualTo(send(SELF, 0, 1));
        assertThat(sent).isEqualTo(answers.subList(answers.size() - sent.size(), answers.size()));
    }

    @Test
    void whileTheLogAdvances_nothingIsDropped() {
        for (long lsn = 1; lsn <= 50_000; lsn++) {
            gate.accept(send(PEER, lsn, lsn));
            gate.durable(lsn - 100);
        }

        assertThat(sent.size()).isEqualTo(50_000 - 100);
    }
}
