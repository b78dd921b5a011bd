package io.metroon.hadoop;

import static org.apache.hadoop.fs.permission.AclEntry.parseAclSpec;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.fs.permission.AclStatus;
import org.apache.hadoop.fs.permission.FsPermission;

/** The part of {@link ClientRound} about access control lists, in a new directory. */
record AclRound(FileSystem fs, Path directory) {
    void run() throws IOException {
        fs.mkdirs(directory, new FsPermission((short) 0750));
        expect(directory, 0750, "");
        fs.modifyAclEntries(directory, parseAclSpec("group:staff:r--,user:ada:rwx", true));
        expect(directory, 0770, "user:ada:rwx,group::r-x,group:staff:r--");
        assertThat(fs.listXAttrs(directory)).isEmpty();
        fs.modifyAclEntries(directory, parseAclSpec("mask::r--", true));
        fs.removeAclEntries(directory, parseAclSpec("user:nobody", false));
        expect(directory, 0740, "user:ada:rwx,group::r-x,group:staff:r--");
        assertThatThrownBy(() -> fs.removeAclEntries(directory, parseAclSpec("mask:", false)))
                .hasMessageContaining("mask is required");
        fs.removeAclEntries(directory, parseAclSpec("user:ada,group:staff", false));
        expect(directory, 0750, "group::r-x");

        fs.setAcl(directory, parseAclSpec("default:user:ada:rwx", true));
        String defaults =
                "default:user::rwx,default:user:ada:rwx,default:group::r-x,default:mask::rwx,default:other::---";
        expect(directory, 0750, "group::r-x," + defaults);
        // The client's umask doesn't count below a default list.
        Path file = new Path(directory, "file");
        fs.create(file).close();
        expect(file, 0660, "user:ada:rwx,group::r-x");
        fs.create(file, true).close();
        expect(file, 0660, "user:ada:rwx,group::r-x");
        assertThat(fs.listStatus(directory)[0].hasAcl()).isTrue();
        Path below = new Path(directory, "below");
        fs.mkdirs(below);
        expect(below, 0770, "user:ada:rwx,group::r-x," + defaults);

        fs.setAcl(directory, parseAclSpec("user::rwx,user:bob:--x,group::---,other::r--", true));
        fs.removeDefaultAcl(directory);
        expect(directory, 0714, "user:bob:--x,group::---");
        fs.removeAcl(below);
        expect(below, 0750, "");
    }

    private void expect(Path path, int mode, String entries) throws IOException {
        AclStatus status = fs.getAclStatus(path);
        assertThat(status.getEntries()).isEqualTo(parseAclSpec(entries, true));
        assertThat(status.getPermission()).isEqualTo(new FsPermission((short) mode));
        assertThat(fs.getFileStatus(path).hasAcl()).isEqualTo(!entries.isEmpty());
    }
}
