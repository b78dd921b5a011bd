package io.metroon.cli.file;

import io.metroon.cli.console.ClusterOptions;
import io.metroon.cli.console.Output;
import io.metroon.client.Glob;
import io.metroon.client.MetroonClient;
import io.metroon.client.MetroonPath;
import io.metroon.client.Stat;
import io.metroon.client.TreeWalk;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code find}. */
@Command(
        name = "find",
        description = "Print the paths of directories and of everything below them that matches the options.")
@SuppressWarnings("NullAway.Init") // picocli sets the fields
public final class Find implements Runnable {
    @Mixin
    private ClusterOptions cluster;

    @Mixin
    private AtRevision at;

    @Mixin
    private Output print;

    @Option(
            names = {"-name", "--name"},
            paramLabel = "GLOB",
            description = "Only entries whose name matches, such as \"*.log\".",
            converter = GlobConverter.class)
    private @Nullable Glob name;

    @Option(
            names = {"-type", "--type"},
            paramLabel = "f|d|l|p|s|b|c",
            description = "Only files, directories, symbolic links, FIFOs, sockets, block or character devices.")
    private @Nullable TypeLetter type;

    @Option(
            names = {"-maxdepth", "--maxdepth"},
            paramLabel = "N",
            description = "At most N levels below PATH.")
    private int depthMax = Integer.MAX_VALUE;

    @Option(
            names = {"-size", "--size"},
            paramLabel = "[+-]N[k|M|G|T]",
            description = "Only entries of exactly N bytes, more (+) or less (-).",
            converter = SizeTest.Converter.class)
    private @Nullable SizeTest size;

    @Parameters(paramLabel = "PATH", arity = "1..*", defaultValue = "/", description = "Where to search. Default: /.")
    private List<MetroonPath> paths;

    /** Takes {@code [^a]} for {@code [!a]}, as the Unix command does. */
    static final class GlobConverter implements ITypeConverter<Glob> {
        private static final Pattern ESCAPE_OR_SET = Pattern.compile("(?s)\\\\.|\\[[!^]?+.[^]]*]");

        @Override
        public Glob convert(String text) {
            return Glob.of(ESCAPE_OR_SET
                    .matcher(text)
                    .replaceAll(part -> Matcher.quoteReplacement(part.group().replaceFirst("^\\[\\^", "[!"))));
        }
    }

    @Override
    public void run() {
        try (MetroonClient client = at.connect(cluster)) {
            for (MetroonPath path : paths) {
                find(client, path);
            }
        }
    }

    private void find(MetroonClient client, MetroonPath path) {
        Stat top = client.blocking().stat(path);
        show(top);
        if (!top.isDirectory() || depthMax < 1) {
            return;
        }
        TreeWalk walk = new TreeWalk(client, top);
        while (walk.hasNext()) {
            Stat stat = walk.next();
            show(stat);
            if (stat.isDirectory() && walk.depth() >= depthMax) {
                walk.skip();
            }
        }
    }

    private void show(Stat stat) {
        boolean named = name == null
                || (!stat.path().isRoot() && name.matches(stat.path().name()));
        boolean typed = type == null || stat.type() == type.type;
        if (named && typed && (size == null || size.matches(stat.size()))) {
            print.json(json -> StatText.fill(json, stat));
            print.line(stat.path());
        }
    }
}
