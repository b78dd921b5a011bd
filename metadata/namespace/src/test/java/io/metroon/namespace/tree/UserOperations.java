package io.metroon.namespace.tree;

import io.metroon.namespace.Command;
import io.metroon.namespace.Command.IfExists;
import io.metroon.namespace.Command.RenameMode;
import io.metroon.namespace.Condition;
import io.metroon.namespace.Query;
import io.metroon.namespace.Reply;
import io.metroon.namespace.machine.Tester;
import io.metroon.namespace.model.Attributes;
import io.metroon.namespace.model.Attributes.Setting;
import io.metroon.namespace.model.Caller;
import io.metroon.namespace.model.EntryType;
import io.metroon.namespace.model.FilePath;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Draws operations of several users on a few names, for Linux and for the namespace. */
final class UserOperations {
    private static final String[] NAMES = {"a", "b", "c"};
    private static final String[] TARGETS = {"a", "b/c", "../a", "/c", "..", ".", "/a/b", "a/", "b/.", "/"};
    /** The first kinds of operations, which create entries. */
    private static final int CREATIONS = 12;

    private static final int KINDS = 36;

    private static final Integer[] MODES = {
        0777, 0777, 0777, 0755, 0755, 0700, 0770, 0775, 02775, 02777, 01777, 01777, 0711, 0744, 0733, 0733, 0070
    };
    private static final Integer[] FILE_MODES = {0666, 0644, 0600, 0640, 0777, 04755, 02755, 06777, 02644, 0460, 0064};
    private static final List<Caller> USERS = List.of(
            new Caller(Caller.ROOT, List.of(Caller.ROOT)),
            new Caller("ada", List.of("staff", "dev")),
            new Caller("bob", List.of("staff")),
            new Caller("eve", List.of("dev", "ops")));

    private static final List<Step> PROBES = probes();

    private final Random random;
    private final boolean stickyForAll;

    /**
     * An operation.
     *
     * @param caller who does it
     * @param line for {@code kernel.py}, without the caller
     * @param request sends it to the namespace
     */
    record Step(Caller caller, String line, Function<Tester, Reply> request) {
        Reply run(Tester tester) {
            return request.apply(tester);
        }

        String kernel() {
            String umask = Integer.toOctalString(caller.umask());
            return String.join("\t", caller.user(), String.join(",", caller.groups()), umask, line);
        }

        String name() {
            return line.substring(0, line.indexOf('\t'));
        }

        @Override
        public String toString() {
            return kernel().replace('\t', ' ');
        }
    }

    /**
     * Draws from a generator.
     *
     * @param stickyForAll whether directories may be sticky and writable by all: not if the kernel has further rules for
     *     these
     */
    UserOperations(Random random, boolean stickyForAll) {
        this.random = random;
        this.stickyForAll = stickyForAll;
    }

    @SafeVarargs
    private <T> T pick(T... choices) {
        return choices[random.nextInt(choices.length)];
    }

    private int mode(Integer... choices) {
        int mode = random.nextInt(8) == 0 ? random.nextInt(010000) : pick(choices);
        return !stickyForAll && (mode & 01002) == 01002 ? mode & ~01000 : mode;
    }

    private String path() {
        if (random.nextInt(60) == 0) {
            return "/";
        }
        StringBuilder path = new StringBuilder();
        for (int depth = pick(1, 1, 1, 2, 2, 3); depth > 0; depth--) {
            path.append('/').append(pick(NAMES));
        }
        return path.toString();
    }

    /** A sequence that begins with a root directory in which some may write. */
    List<Step> sequence(int length) {
        List<Step> steps = new ArrayList<>();
        int mode = mode(0777, 0777, 01777, 02777, 0775);
        Attributes attributes = new Attributes(mode, null, pick("root", "staff"), null, null, null, Map.of(), null);
        steps.add(set(
                USERS.get(0),
                "chown\t/\t-\t" + attributes.group() + "\ttrue",
                "/",
                true,
                owned(null, attributes.group())));
        steps.add(set(USERS.get(0), "chmod\t/\t" + Integer.toOctalString(mode), "/", true, moded(mode)));
        while (steps.size() < length) {
            // First mostly creations, so that there is something to work on.
            steps.add(next(steps.size() < length / 4 ? CREATIONS : KINDS));
        }
        steps.addAll(PROBES);
        return steps;
    }

    /** Tries for each user and each path what the user may do at the end: list, read and write. */
    private static List<Step> probes() {
        List<Step> steps = new ArrayList<>();
        for (String name : NAMES) {
            for (String path : List.of("/" + name, "/" + name + "/a", "/" + name + "/b", "/" + name + "/c")) {
                for (Caller caller : USERS.subList(1, USERS.size())) {
                    steps.add(list(caller, path));
                    steps.add(read(caller, path));
                    steps.add(touch(caller, path, true));
                }
            }
        }
        return steps;
    }

    private Step next(int kinds) {
        Caller drawn = random.nextInt(12) == 0 ? USERS.get(0) : USERS.get(1 + random.nextInt(3));
        Caller caller = new Caller(drawn.user(), drawn.groups(), pick(0, 0, 022, 027, 077));
        String path = path();
        return switch (random.nextInt(kinds)) {
            case 0, 1, 2, 3, 4 -> create(caller, path, EntryType.DIRECTORY, mode(MODES) & 01777);
            case 5, 6, 7 -> create(caller, path, EntryType.FILE, mode(FILE_MODES));
            case 8 -> link(caller, path, pick(TARGETS));
            case 9, 10, 11 -> write(caller, path, random.nextInt(9));
            case 12 -> read(caller, path);
            case 13, 14 -> stat(caller, path, random.nextBoolean());
            case 15 -> list(caller, path);
            case 16, 17, 18 -> {
                int mode = mode(random.nextBoolean() ? MODES : FILE_MODES);
                yield set(caller, "chmod\t" + path + "\t" + Integer.toOctalString(mode), path, true, moded(mode));
            }
            case 19, 20 -> chown(caller, path);
            case 21 -> truncate(caller, path);
            case 22 -> touch(caller, path, random.nextBoolean());
            case 23, 29, 30 -> delete(caller, path, pick("unlink", "rmdir", "remove", "remove"));
            case 24, 25, 26 ->
                rename(caller, path, path(), pick(RenameMode.REPLACE, RenameMode.NOREPLACE, RenameMode.EXCHANGE));
            case 27 -> copy(caller, path, path());
            case 28 -> xattr(caller, path, pick("-", "one", "two"));
            default -> acl(caller, path);
        };
    }

    private static Step ask(Caller caller, String line, Query query) {
        return new Step(caller, line, tester -> tester.ask(new Query.As(caller, query)));
    }

    private static Step change(Caller caller, String line, Command command) {
        return new Step(caller, line, tester -> tester.run(new Command.As(caller, command)));
    }

    private static Step read(Caller caller, String path) {
        return ask(caller, "read\t" + path, new Query.GetContent(FilePath.parse(path)));
    }

    private static Step list(Caller caller, String path) {
        return ask(caller, "list\t" + path, new Query.GetPage(FilePath.parse(path), 100, null, null));
    }

    private static Step stat(Caller caller, String path, boolean follow) {
        return ask(caller, "stat\t" + path + "\t" + follow, new Query.GetStat(FilePath.parse(path), follow, false));
    }

    private static Step create(Caller caller, String path, EntryType type, int mode) {
        String line = (type == EntryType.FILE ? "create" : "mkdir") + "\t" + path + "\t" + Integer.toOctalString(mode);
        return change(caller, line, Tester.create(path, type, moded(mode)));
    }

    private static Step link(Caller caller, String path, String target) {
        Command create = new Command.Create(
                FilePath.parse(path),
                EntryType.SYMLINK,
                Tester.bytes(target),
                false,
                Attributes.NONE,
                IfExists.REFUSE,
                Condition.NONE);
        return change(caller, "symlink\t" + path + "\t" + target, create);
    }

    private static Step write(Caller caller, String path, int size) {
        return change(caller, "write\t" + path + "\t" + size, Tester.content(path, "x".repeat(size)));
    }

    private static Step set(Caller caller, String line, String path, boolean follow, Attributes attributes) {
        return change(
                caller,
                line,
                new Command.SetAttributes(FilePath.parse(path), follow, false, attributes, Condition.NONE));
    }

    private static Attributes moded(int mode) {
        return new Attributes(mode, null, null, null, null, null, Map.of(), null);
    }

    private static Attributes owned(@Nullable String owner, @Nullable String group) {
        return new Attributes(null, owner, group, null, null, null, Map.of(), null);
    }

    private Step chown(Caller caller, String path) {
        String owner = random.nextInt(3) == 0 ? pick("root", "ada", "bob", "eve") : null;
        String group = owner == null || random.nextBoolean() ? pick("root", "staff", "dev", "ops") : null;
        boolean follow = random.nextBoolean();
        String line = String.join(
                "\t", "chown", path, owner == null ? "-" : owner, group == null ? "-" : group, String.valueOf(follow));
        return set(caller, line, path, follow, owned(owner, group));
    }

    private static Step truncate(Caller caller, String path) {
        Attributes sized = new Attributes(null, null, null, null, null, 0L, Map.of(), null);
        return set(caller, "truncate\t" + path + "\t0", path, true, sized);
    }

    private static Step touch(Caller caller, String path, boolean now) {
        long nanos = now ? Attributes.NOW : 1_000_000_000L;
        Attributes timed = new Attributes(null, null, null, nanos, nanos, null, Map.of(), null);
        return set(caller, (now ? "touch\t" : "utime\t") + path, path, true, timed);
    }

    private static Step delete(Caller caller, String path, String how) {
        return change(
                caller,
                how + "\t" + path,
                new Command.Delete(FilePath.parse(path), how.equals("remove"), how.equals("rmdir"), Condition.NONE));
    }

    private static Step rename(Caller caller, String from, String to, RenameMode mode) {
        int flags = mode == RenameMode.REPLACE ? 0 : mode == RenameMode.NOREPLACE ? 1 : 2;
        return change(caller, "rename\t" + from + "\t" + to + "\t" + flags, Tester.rename(from, to, mode));
    }

    private Step copy(Caller caller, String from, String to) {
        boolean follow = random.nextBoolean();
        boolean overwrite = random.nextBoolean();
        return change(
                caller,
                "copy\t" + from + "\t" + follow + "\t" + to + "\t" + overwrite,
                new Command.Copy(FilePath.parse(from), follow, FilePath.parse(to), overwrite));
    }

    private static Step xattr(Caller caller, String path, String value) {
        return set(caller, "xattr\t" + path + "\t" + value, path, true, listed("user.a", value));
    }

    private Step acl(Caller caller, String path) {
        boolean inherited = random.nextInt(3) == 0;
        String text = random.nextInt(5) == 0 ? "-" : entries();
        return set(
                caller,
                (inherited ? "default\t" : "acl\t") + path + "\t" + text,
                path,
                true,
                listed(inherited ? Acl.DEFAULT : Acl.ACCESS, text.replace(',', '\n')));
    }

    private String entries() {
        List<String> entries = new ArrayList<>(List.of("user::" + rights()));
        boolean named = random.nextInt(5) > 0;
        if (named && random.nextInt(4) > 0) {
            entries.add("user:" + pick("ada", "bob", "eve") + ":" + rights());
        }
        entries.add("group::" + rights());
        if (named) {
            entries.add("group:" + pick("staff", "dev", "ops") + ":" + rights());
            entries.add("mask::" + rights());
        }
        entries.add("other::" + rights());
        return String.join(",", entries);
    }

    private String rights() {
        return pick("rwx", "rwx", "rwx", "r-x", "rw-", "r--", "--x", "-wx", "---", "---");
    }

    private static Attributes listed(String name, String value) {
        Setting setting = new Setting(value.equals("-") ? null : Tester.bytes(value));
        return new Attributes(null, null, null, null, null, null, Map.of(name, setting), null);
    }
}
