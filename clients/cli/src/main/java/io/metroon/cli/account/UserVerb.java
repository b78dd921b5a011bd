package io.metroon.cli.account;

import io.metroon.cli.console.ClusterOptions;
import io.metroon.cli.console.LocalToken;
import io.metroon.cli.console.Output;
import io.metroon.cli.console.Terminal;
import io.metroon.client.Accounts;
import io.metroon.client.MetroonClient;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code user}. */
@Command(
        name = "user",
        description = {
            "Manage the users of the cluster.",
            "Without users everybody on this machine may do everything. The first one is root."
        },
        subcommands = {UserVerb.Add.class, UserVerb.Change.class, UserVerb.ListVerb.class, UserVerb.Remove.class})
@SuppressWarnings("NullAway.Init") // picocli sets the fields
public final class UserVerb {
    /** What the commands that set a password share. */
    abstract static class Setting implements Callable<Integer> {
        private static final int RANDOM_BYTES = 15;

        private final Terminal terminal;

        @Mixin
        ClusterOptions cluster;

        @Mixin
        Output print;

        @Parameters(paramLabel = "NAME", description = "Name of the user.")
        String name;

        @Option(
                names = "--group",
                paramLabel = "GROUP",
                description =
                        "A group of the user. The first is that of new files. Default: a group with the user's name.")
        @Nullable List<String> groups;

        @Option(names = "--password-stdin", description = "Read the password from standard input.")
        private boolean fromInput;

        @Option(
                names = "--no-password",
                description = "The user logs in by a token, a certificate or an identity provider instead.")
        boolean without;

        Setting(Terminal terminal) {
            this.terminal = terminal;
        }

        /** The password on standard input; empty if it isn't given there. */
        Optional<String> given() throws IOException {
            return fromInput
                    ? Optional.of(new String(terminal.in().readAllBytes(), StandardCharsets.UTF_8)
                            .replaceFirst("\\r?\\n$", ""))
                    : Optional.empty();
        }

        static String random() {
            byte[] bytes = new byte[RANDOM_BYTES];
            new SecureRandom().nextBytes(bytes);
            return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
        }

        /** Says what was done, and shows a password that nobody knows yet. */
        void report(String done, @Nullable String made) {
            print.json(json -> {
                json.put("name", name);
                if (made != null) {
                    json.put("password", made);
                }
            });
            print.line(done + ' ' + name + (made == null ? "" : ", with the password " + made));
        }
    }

    /** {@code user add}. */
    @Command(name = "add", description = "Add a user. Without --password-stdin the password is random and shown once.")
    static final class Add extends Setting {
        private static final String ROOT = "root";

        Add(Terminal terminal) {
            super(terminal);
        }

        @Override
        public Integer call() throws IOException {
            Optional<String> given = given();
            String password = without ? null : given.orElseGet(Setting::random);
            try (MetroonClient client = cluster.connect()) {
                client.blocking().accounts().addUser(name, groups == null ? List.of() : groups, password);
            }
            report("Added", given.isPresent() ? null : password);
            if (password == null) {
                return 0;
            }
            Optional<Path> directory = cluster.directory().filter(local -> Files.exists(local.resolve("cluster.json")));
            if (name.equals(ROOT) && directory.isPresent()) {
                keepToken(directory.get(), password);
            }
            return 0;
        }

        private void keepToken(Path directory, String password) throws IOException {
            try (MetroonClient client = cluster.builder()
                    .discovery(false)
                    .quickStart(true)
                    .user(ROOT, password)
                    .build()) {
                Accounts.TokenRequest whole = TokenVerb.whole("commands in " + directory);
                LocalToken.keep(
                        directory,
                        client.blocking().accounts().createToken(whole).secret());
            }
            print.line("Commands on this machine are root's, by the token in " + directory);
        }
    }

    /** {@code user change}. */
    @Command(name = "change", description = "Change the groups or the password of a user.")
    static final class Change extends Setting {
        @Option(names = "--new-password", description = "Set a random password, shown once.")
        private boolean renew;

        @Option(
                names = "--acts-for",
                paramLabel = "WHOM",
                split = ",",
                description = "Let the user be a proxy for these: NAME, @GROUP, * for all but root, or '' for nobody.")
        private @Nullable List<String> actsFor;

        Change(Terminal terminal) {
            super(terminal);
        }

        @Override
        public Integer call() throws IOException {
            Optional<String> given = given();
            String made = renew && !without && given.isEmpty() ? random() : null;
            List<String> rules = actsFor == null
                    ? null
                    : actsFor.stream().filter(rule -> !rule.isEmpty()).toList();
            try (MetroonClient client = cluster.connect()) {
                Accounts accounts = client.blocking().accounts();
                if (without) {
                    accounts.removePassword(name, groups, rules);
                } else {
                    accounts.changeUser(name, groups, given.orElse(made), rules);
                }
            }
            report("Changed", made);
            return 0;
        }
    }

    /** {@code user list}. */
    @Command(name = "list", description = "List the users with their groups.")
    static final class ListVerb implements Runnable {
        @Mixin
        private ClusterOptions cluster;

        @Mixin
        private Output print;

        @Override
        public void run() {
            try (MetroonClient client = cluster.connect()) {
                for (Accounts.User user : client.blocking().accounts().users()) {
                    print.json(json -> {
                        json.put("name", user.name());
                        user.groups().forEach(json.putArray("groups")::add);
                        if (!user.actsFor().isEmpty()) {
                            user.actsFor().forEach(json.putArray("actsFor")::add);
                        }
                    });
                    print.line(String.format(Locale.ROOT, "%-16s %s", user.name(), String.join(",", user.groups()))
                            + (user.actsFor().isEmpty() ? "" : "  acts for " + String.join(",", user.actsFor())));
                }
            }
        }
    }

    /** {@code user remove}. */
    @Command(name = "remove", description = "Remove a user with all tokens. The user's files keep their owner.")
    static final class Remove implements Runnable {
        @Mixin
        private ClusterOptions cluster;

        @Mixin
        private Output print;

        @Parameters(paramLabel = "NAME", description = "Name of the user.")
        private String name;

        @Override
        public void run() {
            try (MetroonClient client = cluster.connect()) {
                client.blocking().accounts().removeUser(name);
            }
            print.json(json -> json.put("name", name));
            print.line("Removed " + name);
        }
    }
}
