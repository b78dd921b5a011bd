package io.metroon.localcluster;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.lang.ArchRule;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Which packages may depend on which, in all modules: here every layer is on the class path. */
@Tag("full")
class LayersTest {
    private static final String CONSENSUS = "io.metroon.consensus..";
    private static final String REPLICA = "io.metroon.replica..";
    private static final String NAMESPACE = "io.metroon.namespace..";
    private static final String MAPDB = "io.metroon.namespace.mapdb..";
    private static final String GATEWAY = "io.metroon.gateway..";
    private static final String CONTENT = "io.metroon.content..";
    private static final String S3 = "io.metroon.content.s3..";
    private static final String CLIENT = "io.metroon.client..";
    private static final String FILES = "io.metroon.files..";
    private static final String FUSE = "io.metroon.fuse..";
    private static final String NIO = "io.metroon.nio..";
    private static final String HADOOP = "io.metroon.hadoop..";
    private static final String CLI = "io.metroon.cli..";
    private static final String CSI = "io.metroon.csi..";
    private static final String NODE = "io.metroon.node..";
    private static final String LOCAL = "io.metroon.localcluster..";

    // The simulator counts as a test: it runs the core and the replica together.
    static final JavaClasses PRODUCTION = new ClassFileImporter()
            .withImportOption(location -> !location.contains("/test-classes/") && !location.contains("-tests.jar"))
            .withImportOption(location -> !location.contains("/simulator/") && !location.contains("/shaded/"))
            .importPackages("io.metroon");
    private static final JavaClasses OUT_OF_LAYER = new ClassFileImporter()
            .withImportOption(location -> location.contains("/outoflayer/"))
            .importPackages("io.metroon");

    @Nested
    class ThePage extends ArchitecturePage {}

    static List<ArchRule> rules() {
        return List.of(
                classesIn(CONSENSUS)
                        .doNotSee(REPLICA, NAMESPACE, GATEWAY, CLIENT, CLI, NODE, "io.vertx..", "org.mapdb.."),
                classesIn(REPLICA).doNotSee(NAMESPACE, GATEWAY, CLIENT, CLI, NODE, "org.mapdb.."),
                classesIn(NAMESPACE).doNotSee(CONSENSUS, REPLICA, GATEWAY, CLIENT, CLI, NODE, "io.vertx.."),
                classesIn(CONTENT).doNotSee(CONSENSUS, REPLICA, MAPDB, GATEWAY, CLIENT, CLI, NODE, "io.vertx.."),
                classesIn(GATEWAY).doNotSee(CONSENSUS, REPLICA, MAPDB, CLIENT, CLI, NODE),
                classesIn(CLIENT, FILES, FUSE, NIO, HADOOP, CLI, CSI)
                        .doNotSee(CONSENSUS, REPLICA, NAMESPACE, CONTENT, GATEWAY),
                classesIn(CONSENSUS, REPLICA, NAMESPACE, GATEWAY, CLIENT, FILES, FUSE, NIO, HADOOP, CLI, CSI)
                        .doNotSee(NODE, LOCAL),
                classesIn(NODE).doNotSee(CLIENT, FILES, FUSE, NIO, HADOOP, CLI, CSI, LOCAL, "picocli.."),
                noClasses()
                        .that()
                        .resideOutsideOfPackage(MAPDB)
                        .should()
                        .dependOnClassesThat()
                        .resideInAPackage("org.mapdb.."),
                noClasses()
                        .that()
                        .resideOutsideOfPackage(S3)
                        .should()
                        .dependOnClassesThat()
                        .resideInAPackage("software.amazon.."),
                // The first release offered EpochConfig.firstBallot().
                slices().matching("io.metroon.(**)")
                        .should()
                        .beFreeOfCycles()
                        .ignoreDependency("io.metroon.consensus.epoch.EpochConfig", "io.metroon.consensus.Ballot"),
                noClasses()
                        .should()
                        .callMethod(String.class, "formatted", Object[].class)
                        .because("it writes numbers in the digits of the default locale"),
                noClasses()
                        .should()
                        .callMethod(CompletableFuture.class, "delayedExecutor", long.class, TimeUnit.class)
                        .because("it uses the common pool, which an application that embeds Metroon may block"));
    }

    @Test
    void theMountsPackages_useOnlyThoseBelow_andOneClock() {
        List<String> layers = Stream.of(
                        ".kernel", ".keeper", ".host", ".cache", ".plain", ".delegation", ".guard", ".restart", "")
                .map(layer -> "io.metroon.fuse" + layer)
                .toList();
        for (int i = 1; i < layers.size(); i++) {
            classesIn(layers.get(i - 1))
                    .doNotSee(layers.subList(i, layers.size()).toArray(String[]::new))
                    .check(PRODUCTION);
        }
        noClasses()
                .that()
                .resideInAnyPackage(layers.subList(3, layers.size()).toArray(String[]::new))
                .should()
                .callMethod(System.class, "nanoTime")
                .check(PRODUCTION);
    }

    private static Packages classesIn(String... packages) {
        return new Packages(packages);
    }

    private record Packages(String... packages) {
        ArchRule doNotSee(String... others) {
            return noClasses()
                    .that()
                    .resideInAnyPackage(packages)
                    .should()
                    .dependOnClassesThat()
                    .resideInAnyPackage(others);
        }
    }

    @ParameterizedTest
    @MethodSource("rules")
    void everyModuleFollowsTheRule(ArchRule rule) {
        rule.check(PRODUCTION);
    }

    @ParameterizedTest
    @MethodSource("rules")
    void theRuleFindsAViolation(ArchRule rule) {
        assertThat(rule.evaluate(OUT_OF_LAYER).hasViolation()).isTrue();
    }
}
