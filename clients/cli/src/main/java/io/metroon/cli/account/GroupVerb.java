package io.metroon.cli.account;

import io.metroon.cli.console.ClusterOptions;
import io.metroon.cli.console.Output;
import io.metroon.client.Accounts;
import io.metroon.client.MetroonClient;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code group}. */
@Command(
        name = "group",
        description = {"Manage the members of groups.", "A group exists as long as it has members."},
        subcommands = {GroupVerb.Add.class, GroupVerb.ListVerb.class, GroupVerb.Remove.class})
@SuppressWarnings("NullAway.Init") // picocli sets the fields
public final class GroupVerb {
    /** Reads the groups of a user, and writes them back with one change. */
    abstract static class Change implements Runnable {
        @Spec
        CommandSpec spec;

        @Mixin
        private ClusterOptions cluster;

        @Mixin
        private Output print;

        @Parameters(index = "0", paramLabel = "GROUP", description = "Name of the group.")
        String group;

        @Parameters(index = "1", paramLabel = "USER", description = "Name of the user.")
        String name;

        abstract List<String> changed(List<String> groups);

        @Override
        public void run() {
            try (MetroonClient client = cluster.connect()) {
                Accounts accounts = client.blocking().accounts();
                List<String> groups = accounts.users().stream()
                        .filter(user -> user.name().equals(name))
                        .findFirst()
                        .map(user -> changed(user.groups()))
                        .orElseThrow(() -> new ParameterException(
                                spec.commandLine(),
                                "there is no user " + name + ", or you are no superuser: see \"metroon user list\""));
                accounts.changeUser(name, groups, null);
                print.json(json -> groups.forEach(json.put("name", name).putArray("groups")::add));
                print.line("Groups of " + name + ": " + String.join(",", groups));
            }
        }
    }

    /** {@code group add}. */
    @Command(name = "add", description = "Add a user to a group. The group of the user's new files stays the same.")
    static final class Add extends Change {
        @Override
        List<String> changed(List<String> groups) {
            return Stream.concat(groups.stream(), Stream.of(group)).distinct().toList();
        }
    }

    /** {@code group remove}. */
    @Command(name = "remove", description = "Remove a user from a group. Files keep their group.")
    static final class Remove extends Change {
        @Override
        List<String> changed(List<String> groups) {
            // A misspelled group must not look as if a right was taken away.
            if (!groups.contains(group)) {
                throw new ParameterException(
                        spec.commandLine(), name + " is not in " + group + ", only in " + String.join(",", groups));
            }
            List<String> others =
                    groups.stream().filter(each -> !each.equals(group)).toList();
            if (others.isEmpty()) {
                throw new ParameterException(
                        spec.commandLine(), group + " is the only group of " + name + ": add another one first");
            }
            return others;
        }
    }

    /** {@code group list}. */
    @Command(name = "list", description = "List the groups with their members. Only superusers see other users.")
    static final class ListVerb implements Runnable {
        @Mixin
        private ClusterOptions cluster;

        @Mixin
        private Output print;

        @Override
        public void run() {
            Map<String, List<String>> groups = new TreeMap<>();
            try (MetroonClient client = cluster.connect()) {
                for (Accounts.User user : client.blocking().accounts().users()) {
                    for (String group : user.groups()) {
                        groups.computeIfAbsent(group, first -> new ArrayList<>())
                                .add(user.name());
                    }
                }
            }
            groups.forEach((group, members) -> {
                print.json(json -> members.forEach(json.put("name", group).putArray("members")::add));
                print.line(String.format(Locale.ROOT, "%-16s %s", group, String.join(",", members)));
            });
        }
    }
}
