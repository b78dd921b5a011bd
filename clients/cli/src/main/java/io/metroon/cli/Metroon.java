package io.metroon.cli;

import io.metroon.cli.account.GroupVerb;
import io.metroon.cli.account.QuotaVerb;
import io.metroon.cli.account.S3Verb;
import io.metroon.cli.account.TokenVerb;
import io.metroon.cli.account.UserVerb;
import io.metroon.cli.bench.Bench;
import io.metroon.cli.cluster.BackupVerb;
import io.metroon.cli.cluster.ClientsVerb;
import io.metroon.cli.cluster.CompletionVerb;
import io.metroon.cli.cluster.EngineVerb;
import io.metroon.cli.cluster.FsckVerb;
import io.metroon.cli.cluster.InstallVerb;
import io.metroon.cli.cluster.MembersVerb;
import io.metroon.cli.cluster.SpaceVerb;
import io.metroon.cli.cluster.StatusVerb;
import io.metroon.cli.cluster.UpgradeVerb;
import io.metroon.cli.cluster.VersionVerb;
import io.metroon.cli.console.ProductVersion;
import io.metroon.cli.console.Terminal;
import io.metroon.cli.demo.Demo;
import io.metroon.cli.file.Cat;
import io.metroon.cli.file.Chmod;
import io.metroon.cli.file.Chown;
import io.metroon.cli.file.Cp;
import io.metroon.cli.file.Du;
import io.metroon.cli.file.Find;
import io.metroon.cli.file.Get;
import io.metroon.cli.file.Ln;
import io.metroon.cli.file.Ls;
import io.metroon.cli.file.Mkdir;
import io.metroon.cli.file.Mknod;
import io.metroon.cli.file.Mv;
import io.metroon.cli.file.Put;
import io.metroon.cli.file.Rm;
import io.metroon.cli.file.StatVerb;
import io.metroon.cli.file.Touch;
import io.metroon.cli.file.Tree;
import io.metroon.cli.file.Truncate;
import io.metroon.cli.file.WatchVerb;
import io.metroon.cli.file.XattrVerb;
import io.metroon.cli.history.VersionsVerb;
import io.metroon.cli.lock.LockVerb;
import io.metroon.cli.mount.MountVerb;
import io.metroon.cli.mount.RemountVerb;
import io.metroon.cli.mount.UnmountVerb;
import io.metroon.cli.snapshot.SnapshotVerb;
import io.metroon.cli.snapshot.TrashVerb;
import io.metroon.cli.transfer.Export;
import io.metroon.cli.transfer.Import;
import java.util.LinkedHashMap;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.HelpCommand;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The command {@code metroon} with its subcommands. */
@Command(
        name = "metroon",
        description = "A replicated file namespace: one tree of files and directories, kept by a few nodes.",
        versionProvider = ProductVersion.class,
        synopsisSubcommandLabel = "COMMAND",
        commandListHeading = "",
        footer = {
            "",
            "Paths in the namespace start with \"/\".",
            "Exit codes: 0 done, 1 refused, 2 usage error, 3 unavailable and nothing changed, 4 outcome unknown",
            "or its report lost.",
            "Environment: METROON_ENDPOINTS, the URLs of nodes, comma-separated. METROON_CA, the authorities to trust.",
            "METROON_TOKEN, a token. METROON_USER, a user as NAME:PASSWORD."
        })
final class Metroon implements Runnable {
    /** The commands of this module by name. {@link CommandGroups} has the order of the help page. */
    static final Map<String, Class<?>> COMMANDS = commands();

    private final Terminal terminal;

    @Spec
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private CommandSpec spec;

    @Option(
            names = {"-V", "--version"},
            versionHelp = true,
            description = "Print the version.")
    @SuppressWarnings("UnusedVariable") // picocli acts on it
    private boolean version;

    Metroon(Terminal terminal) {
        this.terminal = terminal;
    }

    private static Map<String, Class<?>> commands() {
        Map<String, Class<?>> commands = new LinkedHashMap<>();
        commands.put("ls", Ls.class);
        commands.put("stat", StatVerb.class);
        commands.put("mkdir", Mkdir.class);
        commands.put("touch", Touch.class);
        commands.put("cp", Cp.class);
        commands.put("mv", Mv.class);
        commands.put("rm", Rm.class);
        commands.put("ln", Ln.class);
        commands.put("mknod", Mknod.class);
        commands.put("truncate", Truncate.class);
        commands.put("chmod", Chmod.class);
        commands.put("chown", Chown.class);
        commands.put("xattr", XattrVerb.class);
        commands.put("lock", LockVerb.class);
        commands.put("find", Find.class);
        commands.put("du", Du.class);
        commands.put("tree", Tree.class);
        commands.put("cat", Cat.class);
        commands.put("put", Put.class);
        commands.put("get", Get.class);
        commands.put("watch", WatchVerb.class);
        commands.put("import", Import.class);
        commands.put("export", Export.class);
        commands.put("mount", MountVerb.class);
        commands.put("remount", RemountVerb.class);
        commands.put("unmount", UnmountVerb.class);
        commands.put("snapshot", SnapshotVerb.class);
        commands.put("versions", VersionsVerb.class);
        commands.put("undelete", TrashVerb.Undelete.class);
        commands.put("trash", TrashVerb.class);
        commands.put("quota", QuotaVerb.class);
        commands.put("user", UserVerb.class);
        commands.put("group", GroupVerb.class);
        commands.put("token", TokenVerb.class);
        commands.put("s3", S3Verb.class);
        commands.put("backup", BackupVerb.class);
        commands.put("status", StatusVerb.class);
        commands.put("fsck", FsckVerb.class);
        commands.put("space", SpaceVerb.class);
        commands.put("members", MembersVerb.class);
        commands.put("clients", ClientsVerb.class);
        commands.put("engine", EngineVerb.class);
        commands.put("upgrade", UpgradeVerb.class);
        commands.put("demo", Demo.class);
        commands.put("bench", Bench.class);
        commands.put("install", InstallVerb.class);
        commands.put("completion", CompletionVerb.class);
        commands.put("version", VersionVerb.class);
        commands.put("help", HelpCommand.class);
        return commands;
    }

    @Override
    public void run() {
        terminal.out().flush();
        throw new ParameterException(spec.commandLine(), "no command given; \"metroon help\" lists them");
    }
}
