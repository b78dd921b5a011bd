package io.metroon.cli.file;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.metroon.cli.console.ClusterOptions;
import io.metroon.cli.console.Output;
import io.metroon.client.Change;
import io.metroon.client.MetroonClient;
import io.metroon.client.MetroonPath;
import io.metroon.client.Octets;
import io.metroon.client.WatchEvent;
import io.metroon.client.Watcher;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code watch}. */
@Command(
        name = "watch",
        description = {
            "Print what changes at and below a path, until interrupted.",
            "It goes on at another node if one fails. If changes were missed, it says so."
        })
@SuppressWarnings("NullAway.Init") // picocli sets the fields
public final class WatchVerb implements Runnable {
    @Mixin
    private ClusterOptions cluster;

    @Mixin
    private Output print;

    @Option(
            names = "--after",
            paramLabel = "REVISION",
            description =
                    "Begin with the changes after this revision, such as that of a listing. Default: from now on.")
    private long after = -1;

    @Option(names = "--once", description = "Print the changes so far, and exit.")
    private boolean once;

    @Parameters(paramLabel = "PATH", defaultValue = "/", description = "What to watch; it need not exist. Default: /.")
    private MetroonPath path;

    @Override
    public void run() {
        try (MetroonClient client = cluster.builder().build();
                Watcher changes = client.blocking().watch(path, after)) {
            boolean upToDate = false;
            while (!(once && upToDate) && !print.hasFailed() && changes.hasNext()) {
                WatchEvent event = changes.next();
                upToDate = event instanceof WatchEvent.Progress;
                show(event);
                print.out().flush();
            }
        }
    }

    private void show(WatchEvent event) {
        if (event instanceof WatchEvent.Changes changes) {
            print.json(json -> fill(json.put("event", "change"), changes));
            changes.changes().forEach(this::show);
        } else if (event instanceof WatchEvent.Gap gap) {
            print.json(json -> json.put("event", "gap").put("revision", gap.revision()));
            print.line("gap: the changes up to revision " + gap.revision() + " are no longer known; list again");
        } else {
            print.json(json -> json.put("event", "progress").put("revision", event.revision()));
        }
    }

    private void show(Change change) {
        String kind = String.format(Locale.ROOT, "%-8s", change.kind().name().toLowerCase(Locale.ROOT));
        MetroonPath from = change.from();
        MetroonPath to = change.to();
        boolean moved = change.kind() == Change.Kind.MOVED;
        if (moved && from != null && to != null) {
            // As one name, since a terminal must not see control characters in either.
            print.line(kind, Octets.ofEncoded(from.encoded() + "%20-%3E%20" + to.encoded()), "");
        } else if (moved) {
            print.line(
                    kind,
                    StatText.bytes(change.stat().path()),
                    from == null ? " came from elsewhere" : " went elsewhere");
        } else {
            print.line(kind, StatText.bytes(change.stat().path()), "");
        }
    }

    private static void fill(ObjectNode json, WatchEvent.Changes changes) {
        json.put("revision", changes.revision()).put("time", changes.time().toString());
        for (Change change : changes.changes()) {
            ObjectNode one = json.withArray("/changes").addObject();
            one.put("kind", change.kind().name().toLowerCase(Locale.ROOT));
            put(one, "from", change.from());
            put(one, "to", change.to());
            if (change.parent() != 0) {
                one.put("parent", change.parent());
            }
            StatText.fill(one.putObject("stat"), change.stat());
            if (change.unlisted()) {
                one.put("unlisted", true);
            }
        }
    }

    private static void put(ObjectNode json, String member, @Nullable MetroonPath path) {
        if (path == null) {
            json.putNull(member);
        } else {
            StatText.put(json, member, StatText.bytes(path));
        }
    }
}
