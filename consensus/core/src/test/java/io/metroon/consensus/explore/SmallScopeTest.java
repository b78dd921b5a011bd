package io.metroon.consensus.explore;

import static org.assertj.core.api.Assertions.assertThat;

import io.metroon.consensus.epoch.EpochConfig.Engine;
import io.metroon.consensus.explore.Search.Outcome;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs the production cores with every order of events within small scopes, and checks that this finds wrong rules.
 * With {@code -Dexploration=large} the scopes are larger, and a search ends after a number of states, complete or not.
 */
class SmallScopeTest {
    private static final long STATES_MAX = 60_000_000;
    private static final boolean LARGE = "large".equals(System.getProperty("exploration"));

    static Stream<Scope> quickScopes() {
        return Stream.of(Scope.of(Engine.PAXOS, 3, 2, 0), Scope.of(Engine.RAFT, 3, 2, 0));
    }

    static Stream<Scope> scopes() {
        return LARGE ? Stream.of(Engine.values()).flatMap(engine -> large(engine).stream()) : thorough();
    }

    private static Stream<Scope> thorough() {
        return Stream.of(
                Scope.of(Engine.PAXOS, 3, 2, 0).withCrash(),
                Scope.of(Engine.RAFT, 3, 2, 0).withCrash(),
                Scope.of(Engine.PAXOS, 3, 2, 1),
                Scope.of(Engine.RAFT, 3, 2, 1),
                Scope.of(Engine.PAXOS, 3, 1, 1).withAnnouncements(),
                Scope.of(Engine.RAFT, 3, 1, 1).withAnnouncements(),
                // The choice of a value when a vote is damaged is the most delicate rule of Multi-Paxos here.
                Scope.of(Engine.PAXOS, 3, 2, 0).withAnnouncements(),
                Scope.of(Engine.PAXOS, 3, 2, 0).withDamage());
    }

    private static List<Scope> large(Engine engine) {
        return List.of(
                Scope.of(engine, 3, 2, 0).withDamage(),
                Scope.of(engine, 3, 2, 0).withAnnouncements(),
                Scope.of(engine, 3, 2, 1).withCrash(),
                Scope.of(engine, 3, 2, 0).withLearning(),
                Scope.of(engine, 4, 2, 0),
                Scope.of(engine, 3, 3, 0));
    }

    @ParameterizedTest
    @MethodSource("quickScopes")
    void noInterleavingOfAFewMessages_breaksAgreement(Scope scope) {
        search(scope);
    }

    @Tag("full")
    @Tag("searches")
    @ParameterizedTest
    @MethodSource("scopes")
    void noInterleavingBreaksAgreement_andAllAreTried(Scope scope) {
        search(scope);
    }

    private static void search(Scope scope) {
        long begin = System.nanoTime();
        Outcome outcome = new Search(scope, STATES_MAX).run();
        print(scope, outcome, begin);
        assertThat(outcome.violation()).as(String.join("\n", outcome.way())).isEmpty();
        assertThat(outcome.complete() || LARGE).isTrue();
    }

    @Tag("full")
    @ParameterizedTest
    @EnumSource(WrongRule.class)
    void aWrongRule_isFound_withTheShortestTrace(WrongRule rule) {
        Outcome outcome = new Search(rule.scope(), STATES_MAX).run();
        // One string, because another search prints at the same time.
        StringBuilder found = new StringBuilder(String.format(
                Locale.ROOT, "%s, found after %,d states: %s", rule, outcome.states(), outcome.violation()));
        outcome.way()
                .forEach(step ->
                        found.append(System.lineSeparator()).append("    node ").append(step));
        System.out.println(found);
        assertThat(outcome.violation()).isNotEmpty();
    }

    private static void print(Scope scope, Outcome outcome, long begin) {
        System.out.printf(
                Locale.ROOT,
                "%s: %,d states, %,d of single nodes, %,d messages, %s, %.1f s%n",
                scope,
                outcome.states(),
                outcome.nodeStates(),
                outcome.messages(),
                outcome.complete() ? "complete" : "not complete",
                (System.nanoTime() - begin) / 1e9);
    }
}
