package io.metroon.cli.cluster;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.metroon.cli.console.ByteSize;
import io.metroon.client.BackupLosses;
import io.metroon.client.DamagedFile;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** How commands tell about damaged files. */
public final class DamageText {
    private DamageText() {}

    static String word(DamagedFile.State state) {
        return state.name().toLowerCase(Locale.ROOT);
    }

    /** Control characters are replaced: any user can choose a name that an operator then reads. */
    public static String line(DamagedFile file) {
        return String.format(
                Locale.ROOT,
                "%-8s %10s  %s%s",
                word(file.state()),
                ByteSize.text(file.bytes()),
                file.path().toString().replaceAll("\\p{Cc}", "?"),
                file.trashId().isPresent()
                        ? " (in the trash, id " + file.trashId().getAsLong() + ")"
                        : "");
    }

    static void fill(ObjectNode json, DamagedFile file) {
        if (file.path().isUtf8()) {
            json.put("path", file.path().toString());
        } else {
            json.put("pathBytes", file.path().encoded().replace("%2F", "/"));
        }
        file.trashId().ifPresent(id -> json.put("trashId", id));
        json.put("state", word(file.state())).put("bytes", file.bytes());
    }

    /** Several lines about an incomplete backup. */
    public static String of(String backup, BackupLosses losses) {
        List<String> lines = new ArrayList<>();
        lines.add(backup + " is incomplete: the cluster had lost " + losses.chunks() + " chunks, "
                + ByteSize.text(losses.bytes()));
        losses.files().forEach(file -> lines.add(line(file)));
        if (losses.more()) {
            lines.add("There are more files; \"metroon fsck\" names all");
        } else if (losses.files().isEmpty()) {
            lines.add("No path led to them: they were of uploads or of deleted files");
        }
        lines.add("\"metroon restore --incomplete\" restores everything else");
        return String.join(System.lineSeparator(), lines);
    }
}
