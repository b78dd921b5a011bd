package io.metroon.cli.file;

import io.metroon.cli.console.ClusterOptions;
import io.metroon.cli.console.Durations;
import io.metroon.cli.console.Output;
import io.metroon.client.ErrorCode;
import io.metroon.client.Glob;
import io.metroon.client.MetroonClient;
import io.metroon.client.MetroonPath;
import io.metroon.client.RefusedException;
import io.metroon.client.Search;
import io.metroon.client.Stat;
import io.metroon.client.TreeWalk;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code find}. */
@Command(
        name = "find",
        description = "Print the paths of directories and of everything below them that matches the options.")
@SuppressWarnings("NullAway.Init") // picocli sets the fields
public final class Find implements Runnable {
    /** No path has more names. */
    private static final int DEPTH_MAX = 1024;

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
    private @Nullable String name;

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

    @Option(
            names = {"-user", "--owner"},
            paramLabel = "NAME",
            description = "Only entries with this owner.")
    private @Nullable String owner;

    @Option(
            names = {"-group", "--group"},
            paramLabel = "NAME",
            description = "Only entries with this group.")
    private @Nullable String group;

    @Option(
            names = "--newer",
            paramLabel = "TIME",
            description = "Only entries modified less than TIME ago, such as 2h.")
    private @Nullable String newer;

    @Option(
            names = "--older",
            paramLabel = "TIME",
            description = "Only entries modified more than TIME ago, such as 30d.")
    private @Nullable String older;

    @Option(names = "--xattr", paramLabel = "NAME", description = "Only entries with this extended attribute.")
    private @Nullable String xattr;

    @Spec
    private CommandSpec spec;

    /** The conditions, for the server and for this side: a node of an earlier release can only list. */
    private Search search = Search.ALL;

    private Predicate<Stat> wanted = stat -> true;

    @Parameters(paramLabel = "PATH", arity = "1..*", defaultValue = "/", description = "Where to search. Default: /.")
    private List<MetroonPath> paths;

    /** Takes {@code [^a]} for {@code [!a]}, as the Unix command does. */
    static final class GlobConverter implements ITypeConverter<String> {
        private static final Pattern ESCAPE_OR_SET = Pattern.compile("(?s)\\\\.|\\[[!^]?+.[^]]*]");

        @Override
        public String convert(String text) {
            return ESCAPE_OR_SET
                    .matcher(text)
                    .replaceAll(part -> Matcher.quoteReplacement(part.group().replaceFirst("^\\[\\^", "[!")));
        }
    }

    @Override
    public void run() {
        collectConditions();
        try (MetroonClient client = at.connect(cluster)) {
            for (MetroonPath path : paths) {
                find(client, path);
            }
        }
    }

    private void require(Search more, Predicate<Stat> condition) {
        search = more;
        wanted = wanted.and(condition);
    }

    private void collectConditions() {
        search = search.maxDepth(Math.max(0, Math.min(depthMax, DEPTH_MAX)));
        Optional.ofNullable(name).ifPresent(pattern -> {
            Glob glob = Glob.of(pattern);
            require(
                    search.named(pattern),
                    stat -> !stat.path().isRoot() && glob.matches(stat.path().name()));
        });
        Optional.ofNullable(type)
                .ifPresent(letter -> require(search.ofType(letter.type), stat -> stat.type() == letter.type));
        Optional.ofNullable(size).ifPresent(test -> require(test.narrow(search), stat -> test.matches(stat.size())));
        Optional.ofNullable(owner)
                .ifPresent(
                        one -> require(search.owner(one), stat -> stat.owner().equals(one)));
        Optional.ofNullable(group)
                .ifPresent(
                        one -> require(search.group(one), stat -> stat.group().equals(one)));
        Optional.ofNullable(xattr)
                .ifPresent(
                        one -> require(search.xattr(one), stat -> stat.xattrs().containsKey(one)));
        ago("--newer", newer)
                .ifPresent(time ->
                        require(search.modifiedAfter(time), stat -> stat.mtime().isAfter(time)));
        ago("--older", older)
                .ifPresent(time -> require(
                        search.modifiedBefore(time), stat -> stat.mtime().isBefore(time)));
    }

    private Optional<Instant> ago(String option, @Nullable String time) {
        return Optional.ofNullable(time).map(text -> Instant.now().minus(Durations.parse(spec, option, text)));
    }

    private void find(MetroonClient client, MetroonPath path) {
        // The server doesn't follow a symlink at the top.
        if (client.blocking().stat(path, false).isSymlink()
                || !client.blocking().searches()) {
            walk(client, path);
            return;
        }
        AtomicReference<MetroonPath> denied = new AtomicReference<>();
        client.blocking()
                .find(path, search, directory -> denied.compareAndSet(null, directory))
                .forEach(this::show);
        if (denied.get() != null) {
            throw new RefusedException(
                    ErrorCode.EACCES,
                    403,
                    denied.get(),
                    denied.get() + ": permission denied; the directories that you may list were searched");
        }
    }

    private void walk(MetroonClient client, MetroonPath path) {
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
        if (wanted.test(stat)) {
            print.json(json -> StatText.fill(json, stat));
            print.line(stat.path());
        }
    }
}
