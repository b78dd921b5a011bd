package io.metroon.namespace.operation;

import static io.metroon.namespace.machine.Tester.content;
import static io.metroon.namespace.machine.Tester.delete;
import static io.metroon.namespace.machine.Tester.deleteAll;
import static io.metroon.namespace.machine.Tester.directory;
import static io.metroon.namespace.machine.Tester.file;
import static io.metroon.namespace.machine.Tester.link;
import static io.metroon.namespace.machine.Tester.path;
import static org.assertj.core.api.Assertions.assertThat;

import io.metroon.namespace.Command;
import io.metroon.namespace.Condition;
import io.metroon.namespace.machine.Tester;
import io.metroon.namespace.model.ErrorCode;
import io.metroon.namespace.model.Usage;
import org.junit.jupiter.api.Test;

class DeleteTest {
    private final Tester tester = new Tester();

    @Test
    void delete_ofAFile_freesItsBytes() {
        tester.must(content("/f", "12345"), delete("/f"));

        assertThat(tester.exists("/f")).isFalse();
        assertThat(tester.namespace.usage()).isEqualTo(new Usage(0, 1, 0, 0));
        assertThat(tester.hasReclaimable()).isFalse();
    }

    @Test
    void afterADelete_theDigestIsThatOfATreeWithoutTheEntry() {
        Tester other = new Tester();
        tester.must(directory("/d"), content("/d/f", "x"), delete("/d/f"));
        other.must(directory("/d"), link("/d/l", "x"), delete("/d/l"));

        assertThat(tester.namespace.digest()).isEqualTo(other.namespace.digest());
    }

    @Test
    void delete_ofADirectoryWithEntries_isRefusedUnlessRecursive() {
        tester.must(directory("/d"), file("/d/f"));

        assertThat(tester.refused(delete("/d")).code()).isEqualTo(ErrorCode.ENOTEMPTY);
        tester.must(deleteAll("/d"));
        assertThat(tester.exists("/d")).isFalse();
    }

    @Test
    void delete_ofAnEmptyDirectory_freesItAtOnce() {
        tester.must(directory("/d"), deleteAll("/d"));

        assertThat(tester.hasReclaimable()).isFalse();
        assertThat(tester.namespace.usage().directories()).isEqualTo(1);
    }

    @Test
    void delete_ofASymlink_keepsItsTarget() {
        tester.must(directory("/d"), file("/d/f"), link("/l", "d"), deleteAll("/l"));

        assertThat(tester.names("/d")).containsExactly("f");
    }

    @Test
    void delete_ofTheRoot_isRefused() {
        assertThat(tester.refused(deleteAll("/")).code()).isEqualTo(ErrorCode.EBUSY);
    }

    @Test
    void delete_ofAMissingEntry_isRefused() {
        assertThat(tester.refused(delete("/x")).code()).isEqualTo(ErrorCode.ENOENT);
    }

    @Test
    void delete_ofADirectoryOnly_refusesAFile() {
        tester.must(file("/f"), directory("/d"));

        assertThat(tester.refused(new Command.Delete(path("/f"), false, true, Condition.NONE))
                        .code())
                .isEqualTo(ErrorCode.ENOTDIR);
        tester.must(new Command.Delete(path("/d"), false, true, Condition.NONE));
    }
}
