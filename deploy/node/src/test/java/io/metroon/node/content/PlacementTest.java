package io.metroon.node.content;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PlacementTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        # settings | founded  | log      | moved | level logs | kind   | reached by | disagrees
        ''         | ''       | ''       | false | true       | DISKS  | ''         | false
        s3://b/p   | ''       | ''       | false | true       | DISKS  | s3://b/p   | false
        s3://b/p   | ''       | ''       | false | false      | BUCKET | s3://b/p   | false
        ''         | s3://b/p | ''       | false | true       | BUCKET | s3://b/p   | false
        s3://b/x   | s3://b/p | ''       | false | false      | BUCKET | s3://b/p   | true
        ''         | ''       | s3://b/p | false | true       | MOVING | s3://b/p   | false
        ''         | ''       | s3://b/p | true  | true       | BUCKET | s3://b/p   | false
        s3://b/p?r | ''       | s3://b/p | true  | true       | BUCKET | s3://b/p?r | false
        s3://b/x   | ''       | s3://b/p | true  | true       | BUCKET | s3://b/p   | true
        s3://x/p   | ''       | s3://b/p | false | true       | MOVING | s3://b/p   | true
        """)
    void theLogNamesThePlace_andTheSettingsOnlyTheWay(
            String configured,
            String founded,
            String logged,
            boolean moved,
            boolean logsBuckets,
            Placement.Kind kind,
            String location,
            boolean disagrees) {
        Placement placement = Placement.of(new Placement.Local(configured, founded, false), logged, moved, logsBuckets);

        assertThat(placement.kind()).isEqualTo(kind);
        assertThat(placement.location()).isEqualTo(location);
        assertThat(!placement.disagreement().isEmpty()).isEqualTo(disagrees);
    }

    @Test
    void theStoreOfAThirdParty_yieldsToABucketInTheLog() {
        Placement.Local external = new Placement.Local("", "", true);

        assertThat(Placement.of(external, "", false, true).kind()).isEqualTo(Placement.Kind.EXTERNAL);
        assertThat(Placement.of(external, "s3://b/p", true, true).disagreement())
                .contains("another store", "s3://b/p");
    }
}
