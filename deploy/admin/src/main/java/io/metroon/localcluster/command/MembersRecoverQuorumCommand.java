package io.metroon.localcluster.command;

import com.fasterxml.jackson.databind.node.NullNode;
import io.metroon.localcluster.HostQuorumRecovery;
import io.metroon.localcluster.LocalClusterException;
import io.metroon.localcluster.LocalQuorumRecovery;
import io.metroon.localcluster.QuorumRecovery;
import io.metroon.localcluster.QuorumRecovery.Survivor;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code metroon members recover-quorum}. */
@Command(
        name = "recover-quorum",
        description = {
            "The last resort when a quorum is lost permanently.",
            "One survivor continues alone. Shows what is lost by that, and does it only with --accept-loss or --give-up.",
            "All nodes must be stopped. Restoring a backup may be better.",
            "With --config, looks only at the node of this machine. Continue with the one that is in the highest epoch, and"
                    + " of those with the one that has the highest revision."
        })
public final class MembersRecoverQuorumCommand extends LocalCommand {
    @ArgGroup
    private @Nullable Place place;

    @Mixin
    private SettingOptions settings = new SettingOptions();

    /** Where the nodes are. */
    static final class Place {
        @Option(names = "--data", paramLabel = "DIR", description = "Where the data is (default: ~/.metroon/default).")
        private @Nullable Path data;

        @Option(
                names = "--config",
                paramLabel = "FILE",
                description = "Configuration of this machine's node, whose former members are on other machines.")
        private @Nullable Path config;
    }

    @Option(
            names = "--node",
            paramLabel = "N",
            description = "The survivor that continues (default: the one with the newest data).")
    private @Nullable Integer node;

    @Option(
            names = "--accept-loss",
            paramLabel = "ID",
            description = "Do it, if the loss is still the one that was listed with this id.")
    private String lossId = "";

    @Option(names = "--give-up", description = "Do it at once, and list the files that are lost.")
    private boolean givesUp;

    @Override
    public String below() {
        return "members";
    }

    @Override
    void run(Output out) throws IOException, LocalClusterException {
        Path config = place == null ? null : place.config;
        QuorumRecovery recovery = config == null
                ? new LocalQuorumRecovery(directory(place == null ? null : place.data), out::progress)
                : new HostQuorumRecovery(settings.read(config).config());
        List<Survivor> survivors = recovery.survivors();
        Survivor chosen = survivors.stream()
                .filter(survivor -> node == null || node == survivor.node())
                .findFirst()
                .orElseThrow(() -> LocalClusterException.usage("node " + node + " is not a survivor"));
        String id = chosen.content().id();
        try (Stream<String> files = chosen.content().files()) {
            if (lossId.isEmpty() ? !givesUp : !lossId.equals(id)) {
                Loss loss = new Loss(survivors, chosen, files);
                out.result(loss::lines, loss::json);
                throw LocalClusterException.refused(
                        "EPERM",
                        (lossId.isEmpty() ? "" : "this is not the loss that was accepted, and ")
                                + "nothing was changed; --accept-loss " + id
                                + " or --give-up does it, and it can't be undone");
            }
            long epoch = recovery.proceed(chosen);
            Stream<String> done = Stream.concat(
                    Stream.of("Node " + chosen.node() + " continues alone, in epoch " + epoch + ", with "
                            + holdings(chosen)),
                    Stream.concat(files.map(file -> "  lost: " + file), Stream.of(recovery.next())));
            out.result(() -> done, () -> Map.of("done", done.iterator()));
        }
    }

    private static String holdings(Survivor survivor) {
        if (!survivor.content().unchecked().isEmpty()) {
            return "the log up to revision " + survivor.assessment().keptUpTo() + ", and content that was not checked";
        }
        long lacking = survivor.content().chunks();
        return (lacking == 0 ? "everything" : "the log") + " up to revision "
                + survivor.assessment().keptUpTo()
                + (lacking == 0 ? "" : ", but not " + lacking + " chunks of large files");
    }

    private static List<String> givesUp(Survivor survivor) {
        List<String> losses = new ArrayList<>(survivor.assessment().givesUp());
        if (!survivor.content().unchecked().isEmpty()) {
            losses.add("perhaps the content of large files, which could not be checked: "
                    + survivor.content().unchecked());
        } else if (survivor.content().chunks() > 0) {
            losses.add("the content of these files, unless you copy their chunks from another disk"
                    + survivor.content().notes().stream()
                            .map(note -> " (" + note + ")")
                            .collect(Collectors.joining()));
        }
        return losses;
    }

    private record Loss(List<Survivor> survivors, Survivor chosen, Stream<String> files) {
        Stream<String> lines() {
            List<String> lines = new ArrayList<>();
            for (Survivor survivor : survivors) {
                lines.add("Node " + survivor.node() + " holds " + holdings(survivor) + ", in epoch "
                        + survivor.assessment().epoch().epoch());
            }
            lines.add("Continuing with node " + chosen.node() + " alone loses:");
            givesUp(chosen).forEach(loss -> lines.add("  - " + loss));
            return Stream.concat(lines.stream(), files.map(file -> "      " + file));
        }

        Map<String, Object> json() {
            Map<String, Object> json = new LinkedHashMap<>();
            json.put("survivors", survivors.stream().map(Loss::json).toList());
            json.put("node", chosen.node());
            json.put("givesUp", givesUp(chosen));
            json.put("lostFiles", chosen.content().unchecked().isEmpty() ? files.iterator() : NullNode.getInstance());
            json.put("lossId", chosen.content().id());
            return json;
        }

        private static Map<String, Object> json(Survivor survivor) {
            QuorumRecovery.Lacking content = survivor.content();
            return Map.of(
                    "node", survivor.node(),
                    "epoch", survivor.assessment().epoch().epoch(),
                    "keptUpTo", survivor.assessment().keptUpTo(),
                    "chunksLacking", content.unchecked().isEmpty() ? content.chunks() : NullNode.getInstance());
        }
    }
}
