package io.metroon.namespace.machine;

import io.metroon.namespace.Command;
import io.metroon.namespace.Condition;
import io.metroon.namespace.SnapshotChange;
import io.metroon.namespace.TrashChange;
import io.metroon.namespace.model.Attributes;
import io.metroon.namespace.model.Caller;
import io.metroon.namespace.model.Chunk;
import io.metroon.namespace.model.EntryType;
import io.metroon.namespace.model.FilePath;
import io.metroon.namespace.model.Name;
import io.metroon.namespace.model.Stat;
import io.metroon.namespace.model.TrashLimits;
import io.metroon.namespace.tree.Acl;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;

/** Draws random commands on a few names, so that they affect the same entries. */
public final class RandomCommands {
    private static final String[] NAMES = {"a", "b", "c", "d"};
    private static final String[] TARGETS = {"a", "b/c", "../a", "/c", "..", ".", "/", "a/", "../../b", "/a/b/../d", "d"
    };

    private static final String[] SNAPSHOTS = {"s1", "s2", "s3", "s4"};

    private final RandomGenerator random;
    private final String top;

    /** Draws only from this generator, so that a seed can be repeated. */
    public RandomCommands(RandomGenerator random) {
        this(random, "");
    }

    /** The same with paths below a directory. */
    public RandomCommands(RandomGenerator random, String top) {
        this.random = random;
        this.top = top;
    }

    private String text() {
        if (top.isEmpty() && random.nextInt(40) == 0) {
            return "/";
        }
        StringBuilder text = new StringBuilder(top);
        for (int depth = 1 + random.nextInt(4); depth > 0; depth--) {
            text.append('/').append(pick(NAMES));
        }
        return text.toString();
    }

    /** A path that often exists. */
    public FilePath somewhere() {
        return FilePath.parse(text());
    }

    /** A path that may lead to a snapshot. */
    public FilePath anywhere() {
        if (!oneIn(3)) {
            return somewhere();
        }
        List<Name> names = new ArrayList<>(oneIn(2) ? List.of() : somewhere().names());
        names.add(Name.of(".snapshot"));
        if (!oneIn(10)) {
            names.add(Name.of(pick(SNAPSHOTS)));
            names.addAll(somewhere().names());
        }
        return new FilePath(names);
    }

    /** A change of the snapshots of one of a few directories. */
    public Command snapshot() {
        FilePath path = FilePath.parse(pick("/", "/a", "/b", "/a/b", "/c/d"));
        Name name = Name.of(pick(SNAPSHOTS));
        return new Command.Snapshot(
                switch (random.nextInt(8)) {
                    case 0, 1, 2, 3 -> new SnapshotChange.Create(path, name, oneIn(10));
                    case 4 ->
                        new SnapshotChange.Alter(
                                path, name, oneIn(2) ? Name.of(pick(SNAPSHOTS)) : null, oneIn(3) ? null : oneIn(4));
                    default -> new SnapshotChange.Delete(path, name);
                });
    }

    /** Creates a symlink that may lead into a snapshot, or through one. */
    public Command linkIntoSnapshot() {
        String target = pick("", "/", "../", "/a/") + ".snapshot"
                + (oneIn(8) ? "" : "/" + pick(SNAPSHOTS) + pick("", "", "/a", "/b", "/c/", "/a/..", "/../a"));
        return Tester.link(top + pick("", "/a", "/b", "/c") + "/" + pick(NAMES), target);
    }

    /** A tag of an entry as it was seen: of its version, of its content, or of its inode alone. */
    public Condition.Tag tag(Stat seen) {
        return switch (random.nextInt(4)) {
            case 0 -> new Condition.Tag(seen.inode(), seen.version(), false);
            case 1 -> new Condition.Tag(seen.inode(), seen.contentVersion(), true);
            default -> new Condition.Tag(seen.inode(), Condition.Tag.ANY_VERSION, oneIn(2));
        };
    }

    /** A change of an entry that must have a tag, or must not. */
    public Command conditional(FilePath path, Condition.Tag tag) {
        Condition condition = oneIn(4) ? new Condition(null, List.of(tag)) : new Condition(List.of(tag), null);
        return switch (random.nextInt(4)) {
            case 0 -> new Command.PutContent(path, bytes(60), Attributes.NONE, condition);
            case 1 -> new Command.Delete(path, oneIn(2), false, condition);
            default -> new Command.SetAttributes(path, oneIn(2), false, attributes(), condition);
        };
    }

    /** A recursive delete, a change of the trash, a rollback or a restore, on so few paths that many succeed. */
    public Command recovery() {
        FilePath path = FilePath.parse(top + pick("/a", "/b", "/c", "/a/b"));
        FilePath directory = oneIn(2) ? path : path.parent();
        Name name = Name.of(pick(SNAPSHOTS));
        Name kept = Name.of(oneIn(2) ? pick(SNAPSHOTS) : "kept" + random.nextInt(4));
        FilePath entry = FilePath.parse(pick("/", "/a", "/b", "/c", "/d", "/a/b", "/c/d"));
        return switch (random.nextInt(16)) {
            case 0, 1, 2 -> new Command.Delete(path, true, false, Condition.NONE);
            case 3, 4, 5, 6 ->
                new Command.Trash(new TrashChange.Undelete(path, TrashChange.NO_ID, oneIn(2) ? somewhere() : path));
            case 7 ->
                new Command.Trash(
                        oneIn(2)
                                ? new TrashChange.Empty(TrashChange.NO_ID)
                                : new TrashChange.SetLimits(
                                        new TrashLimits(pick(0, 1_000, 20_000, 500_000), Long.MAX_VALUE)));
            case 8, 9 -> new Command.Snapshot(new SnapshotChange.Rollback(directory, name, kept));
            case 10 -> new Command.Snapshot(new SnapshotChange.Delete(directory, kept));
            default ->
                new Command.Snapshot(
                        new SnapshotChange.Restore(directory, name, entry, oneIn(2) ? somewhere() : null, kept));
        };
    }

    @SafeVarargs
    private <T> T pick(T... choices) {
        return choices[random.nextInt(choices.length)];
    }

    private boolean oneIn(int chances) {
        return random.nextInt(chances) == 0;
    }

    /** A single command. */
    public Command next() {
        return switch (random.nextInt(13)) {
            case 0, 1, 2, 3 -> create();
            case 4 -> new Command.PutContent(somewhere(), bytes(80), Attributes.NONE, condition());
            case 5, 6 ->
                new Command.SetAttributes(somewhere(), random.nextBoolean(), oneIn(6), attributes(), condition());
            case 9 -> new Command.Copy(anywhere(), random.nextBoolean(), somewhere(), random.nextBoolean());
            case 7, 8 -> new Command.Delete(somewhere(), oneIn(4), oneIn(6), Condition.NONE);
            default -> rename();
        };
    }

    /** A command with the rights of one of a few users, or of the system. */
    public Command ofSomebody(Command command) {
        return switch (random.nextInt(8)) {
            case 0, 1, 2 -> new Command.As(new Caller("ada", List.of("ada", "dev"), oneIn(2) ? 022 : 0), command);
            case 3, 4 -> new Command.As(new Caller("bob", List.of("dev")), command);
            case 5 -> new Command.As(new Caller(Caller.ROOT, List.of()), command);
            default -> command;
        };
    }

    /** A transaction. Most are refused. */
    public Command transaction() {
        List<Command> commands = new ArrayList<>();
        for (int i = 0; i < 1 + random.nextInt(3); i++) {
            commands.add(next());
        }
        return new Command.Transaction(commands);
    }

    /** A write of a few different chunks, which the namespace may use already. */
    public Command chunks(long clockMillis) {
        List<Chunk> chunks = new ArrayList<>();
        for (int i = 0; i < 1 + random.nextInt(4); i++) {
            byte[] hash = new byte[Chunk.HASH_BYTES];
            hash[0] = (byte) random.nextInt(5);
            chunks.add(new Chunk(hash, 1_000 + hash[0], (clockMillis / 10_000 + 1) * 10_000));
        }
        return oneIn(5)
                ? new Command.StageChunks(null, chunks)
                : new Command.PutChunks(somewhere(), null, chunks, Attributes.NONE, condition());
    }

    /** Gives an entry an access control list, in the form in which it is kept, or takes it away. */
    public Command accessControl() {
        String text = String.join(
                "\n",
                "user::rwx",
                "user:" + pick("ada", "bob") + ":" + rights(),
                "group::" + rights(),
                "group:dev:" + rights(),
                "mask::" + rights(),
                "other::" + rights(),
                "");
        Attributes.Setting list = new Attributes.Setting(oneIn(4) ? null : Tester.bytes(text));
        Attributes attributes = new Attributes(null, null, null, null, null, null, Map.of(Acl.ACCESS, list), null);
        // That of the root directory concerns every request.
        FilePath path = oneIn(3) ? FilePath.ROOT : somewhere();
        return new Command.SetAttributes(path, true, false, attributes, condition());
    }

    private String rights() {
        return pick("rwx", "rwx", "r-x", "--x", "---");
    }

    private Command create() {
        EntryType type = pick(EntryType.FILE, EntryType.DIRECTORY, EntryType.DIRECTORY, EntryType.SYMLINK);
        Attributes attributes = Attributes.NONE;
        if (oneIn(4)) {
            Long size = type == EntryType.FILE ? (long) random.nextInt(200) : null;
            attributes = new Attributes(0600, "owner", null, null, 17L, size, xattrs(), null);
        }
        return new Command.Create(
                somewhere(),
                type,
                type == EntryType.SYMLINK ? Tester.bytes(pick(TARGETS)) : null,
                oneIn(3),
                attributes,
                oneIn(4) ? Command.IfExists.KEEP : Command.IfExists.REFUSE,
                condition());
    }

    private Command rename() {
        return new Command.Rename(
                somewhere(),
                somewhere(),
                pick(Command.RenameMode.values()),
                oneIn(20) ? Long.valueOf(random.nextInt(3_000)) : null,
                oneIn(20) ? Long.valueOf(random.nextInt(3_000)) : null);
    }

    private Condition condition() {
        List<Condition.Tag> any = List.of(Condition.Tag.ANY);
        return oneIn(10) ? pick(new Condition(any, null), new Condition(null, any)) : Condition.NONE;
    }

    private Attributes attributes() {
        if (oneIn(10)) {
            return Attributes.NONE;
        }
        Long size = oneIn(3) ? Long.valueOf(random.nextInt(100)) : null;
        Attributes.Setting layout = oneIn(6) ? new Attributes.Setting(oneIn(2) ? null : bytes(30)) : null;
        return new Attributes(random.nextInt(010000), null, null, null, null, size, xattrs(), layout);
    }

    private Map<String, Attributes.Setting> xattrs() {
        return oneIn(2)
                ? Map.of()
                : Map.of("user." + pick(NAMES), new Attributes.Setting(oneIn(3) ? null : letters(20)));
    }

    private byte[] letters(int lengthMax) {
        return Tester.bytes("x".repeat(random.nextInt(lengthMax)));
    }

    private byte[] bytes(int lengthMax) {
        byte[] bytes = new byte[random.nextInt(lengthMax)];
        random.nextBytes(bytes);
        return bytes;
    }
}
