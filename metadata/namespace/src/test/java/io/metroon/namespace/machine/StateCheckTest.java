package io.metroon.namespace.machine;

import static io.metroon.namespace.machine.Tester.bytes;
import static io.metroon.namespace.machine.Tester.content;
import static io.metroon.namespace.machine.Tester.directory;
import static io.metroon.namespace.machine.Tester.file;
import static io.metroon.namespace.machine.Tester.key;
import static io.metroon.namespace.machine.Tester.path;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.metroon.namespace.Command;
import io.metroon.namespace.FeatureLevel;
import io.metroon.namespace.account.AccountKey;
import io.metroon.namespace.account.Accounts;
import io.metroon.namespace.bytes.ByteWriter;
import io.metroon.namespace.dump.DamagedSnapshotException;
import io.metroon.namespace.idempotency.ReplyKey;
import io.metroon.namespace.lease.LeaseKey;
import io.metroon.namespace.model.EntryType;
import io.metroon.namespace.model.Limits;
import io.metroon.namespace.model.Token;
import io.metroon.namespace.model.Usage;
import io.metroon.namespace.model.User;
import io.metroon.namespace.store.NamespaceStore;
import io.metroon.namespace.store.RowFormat;
import io.metroon.namespace.store.Rows;
import io.metroon.namespace.store.StateHeader;
import io.metroon.namespace.store.Table;
import io.metroon.namespace.tree.Dentry;
import io.metroon.namespace.tree.Inode;
import io.metroon.namespace.tree.TreeKey;
import io.metroon.namespace.tree.TreeView;
import io.metroon.namespace.usage.UsageKey;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Snapshots with right checksums and an inconsistent state. */
class StateCheckTest {
    // Inode numbers, in the order in which snapshot() creates them.
    private static final long D = 2;
    private static final long E = 3;
    private static final long F = 4;
    private static final long G = 6;
    private static final long UNUSED = 999;

    private static void name(Rows rows, long directory, byte[] name, long inode, EntryType type) {
        rows.put(
                Table.DENTRY,
                new TreeKey.Entry(directory, name).bytes(),
                new Dentry(inode, type).encode(rows.revision()));
    }

    private static void change(Rows rows, long number, Consumer<Inode.Draft> change) {
        byte[] key = ByteWriter.key(number);
        Inode.Draft draft = Inode.decode(number, Objects.requireNonNull(rows.get(Table.INODE, key)))
                .change(rows.revision(), 0);
        change.accept(draft);
        rows.put(Table.INODE, key, draft.done().encode(rows.revision()));
    }

    private static void embed(Rows rows, String name, Inode.Draft draft) {
        Inode inode = draft.done();
        Dentry dentry = new Dentry(inode.number(), inode.type(), inode);
        rows.put(Table.DENTRY, new TreeKey.Entry(E, bytes(name)).bytes(), dentry.encode(rows.revision()));
    }

    private static Inode.Draft embedded(Rows rows) {
        TreeView tree = new TreeView(rows);
        return tree.inode(Objects.requireNonNull(tree.lookup(E, bytes("g")))).change(rows.revision(), 0);
    }

    private static void changeEmbedded(Rows rows, Consumer<Inode.Draft> change) {
        Inode.Draft draft = embedded(rows);
        change.accept(draft);
        embed(rows, "g", draft);
    }

    private static void addUser(Rows rows, String name) {
        User user = new User(name, List.of(), bytes("hash"), 1);
        rows.put(Table.USER, new AccountKey.OfUser(name).bytes(), Accounts.encode(user, rows.revision()));
    }

    private static Arguments forged(String expected, Consumer<Rows> change) {
        return Arguments.of(expected, change);
    }

    static Stream<Arguments> forgeries() {
        return Stream.of(
                forged("must not be empty, \".\" or \"..\"", rows -> name(rows, D, bytes(".."), F, EntryType.FILE)),
                forged("must not be empty, \".\" or \"..\"", rows -> name(rows, D, bytes("."), F, EntryType.FILE)),
                forged("must not contain \"/\" or NUL", rows -> name(rows, D, bytes("a/b"), F, EntryType.FILE)),
                forged("must not contain \"/\" or NUL", rows -> name(rows, D, new byte[] {0}, F, EntryType.FILE)),
                forged("leads to the root", rows -> name(rows, D, bytes("r"), TreeView.ROOT, EntryType.DIRECTORY)),
                forged("names and inodes don't match", rows -> name(rows, D, bytes("second"), F, EntryType.FILE)),
                forged("names and inodes don't match", rows -> name(rows, D, bytes("second"), E, EntryType.DIRECTORY)),
                forged("names and inodes don't match", rows -> name(rows, D, bytes("nothing"), UNUSED, EntryType.FILE)),
                forged(
                        "names and inodes don't match",
                        rows -> rows.remove(Table.DENTRY, new TreeKey.Entry(E, bytes("f")).bytes())),
                forged("names and inodes don't match", rows -> change(rows, F, draft -> draft.nlink = 2)),
                forged("differs from a recount", rows -> changeEmbedded(rows, draft -> draft.owner = "ada")),
                forged("differs from a recount", rows -> rows.remove(new UsageKey.OfDirectory(E))),
                forged("counts no name", rows -> change(rows, D, draft -> draft.nlink = 0)),
                forged("don't match its link count", rows -> changeEmbedded(rows, draft -> draft.nlink = 2)),
                forged("the open files don't match", rows -> rows.mark(new TreeKey.NameOf(G, E, bytes("g")))),
                forged("the open files don't match", rows -> rows.putNumber(new LeaseKey.Opened(G), 1)),
                forged("has entries but is no directory", rows -> name(rows, F, bytes("x"), UNUSED, EntryType.FILE)),
                forged("is its own ancestor", rows -> {
                    rows.remove(Table.DENTRY, new TreeKey.Entry(TreeView.ROOT, bytes("d")).bytes());
                    name(rows, E, bytes("d"), D, EntryType.DIRECTORY);
                    change(rows, D, draft -> draft.parent = E);
                }),
                forged("rows of content, attributes or layouts", rows -> rows.remove(Table.CONTENT, ByteWriter.key(F))),
                forged("counts of files", rows -> change(rows, F, draft -> draft.size = 8)),
                forged("two inodes have the same number", rows -> embed(rows, "twin", embedded(rows))),
                forged(
                        "two inodes have the same number",
                        rows -> embed(rows, "f", Inode.create(D, EntryType.FILE, 1, 0))),
                forged(
                        "directory 999 is embedded",
                        rows -> embed(rows, "x", Inode.create(UNUSED, EntryType.DIRECTORY, 1, 0))),
                forged(
                        "embedded at feature level 1",
                        rows -> rows.count(rows.counters().withLevel(FeatureLevel.FIRST))),
                forged("names and inodes don't match", rows -> name(rows, D, bytes("second"), G, EntryType.FILE)),
                forged("rows of content, attributes or layouts", rows -> rows.remove(Table.CONTENT, ByteWriter.key(G))),
                forged(
                        "rows of content, attributes or layouts",
                        rows -> changeEmbedded(rows, draft -> draft.hasXattrs = true)),
                forged("counts of files", rows -> changeEmbedded(rows, draft -> draft.size = 8)),
                forged("counts of files", rows -> rows.count(rows.counters().withUsage(Usage.ROOT_ONLY))),
                forged(
                        "next inode number is in use",
                        rows -> rows.count(rows.counters().withNextInode(F))),
                forged("idempotency keys", rows -> rows.count(rows.counters().withKeys(7))),
                forged(
                        "idempotency keys",
                        rows -> rows.put(
                                Table.KEY,
                                new ReplyKey.Share(bytes("client")).bytes(),
                                RowFormat.of(1, ByteWriter.key(2)))),
                forged("there are users but no root", rows -> addUser(rows, "ada")),
                forged("token 7 belongs to no user", rows -> {
                    addUser(rows, "root");
                    Token token = new Token(7, "ada", new byte[32], new Token.Scope(1, path("/"), true), 0, "", 0);
                    rows.put(Table.TOKEN, ByteWriter.key(7), Accounts.encode(token, rows.revision()));
                }),
                forged("rows of delegations", rows -> rows.remove(new LeaseKey.DelegationCount())),
                forged("rows of delegations", rows -> rows.mark(new LeaseKey.Below(E, 1, UNUSED))),
                forged(
                        "match its lease or the tree",
                        rows -> rows.putNumber(new LeaseKey.Delegated(TreeView.ROOT), UNUSED)),
                forged("lock rows", rows -> rows.remove(Table.LOCK, new byte[] {'C'})),
                forged(
                        "lock rows",
                        rows -> rows.put(
                                Table.LOCK,
                                new ByteWriter(17)
                                        .int8('U')
                                        .int64(E)
                                        .int64(UNUSED)
                                        .toBytes(),
                                RowFormat.begin(1, 8).int64(F).toBytes())));
    }

    /**
     * A snapshot of a changed state, with the right digest for it. The inodes of {@code f} and {@code k} have rows of
     * their own, since they are from an earlier feature level; that of {@code g} is embedded.
     */
    private static byte[] snapshot(Consumer<Rows> change) throws IOException {
        NamespaceStore store = NamespaceStore.inMemory();
        Tester tester = new Tester(store, Limits.DEFAULT, FeatureLevel.FIRST);
        tester.must(directory("/d"), directory("/d/e"), content("/d/e/f", "content"));
        tester.apply(file("/k"), key("key", "client"));
        tester.must(new Command.Lock(path("/d/e/f"), "urn:uuid:1", true, false, bytes(""), 60_000));
        tester.must(new Command.RaiseLevel(FeatureLevel.NEWEST), content("/d/e/g", "content"));
        tester.must(directory("/m"), Tester.delegate("/m"));
        StateHeader head = tester.namespace.state().head();
        Rows rows = new Rows(store);
        rows.reset(head);
        change.accept(rows);
        StateHeader forged = new StateHeader(head.revision(), head.logClockMillis(), rows.counters(), rows.digest());
        return Tester.snapshot(store.publish(forged));
    }

    @ParameterizedTest
    @MethodSource("forgeries")
    void anInconsistentState_isRefused_andNothingOfItIsLoaded(String expected, Consumer<Rows> change)
            throws IOException {
        byte[] forged = snapshot(change);
        Tester node = new Tester();

        assertThatThrownBy(() -> Namespace.checkSnapshot(new ByteArrayInputStream(forged)))
                .isInstanceOf(DamagedSnapshotException.class)
                .hasMessageContaining(expected);
        assertThatThrownBy(() -> node.load(forged)).isInstanceOf(DamagedSnapshotException.class);
        assertThat(node.names("/")).isEmpty();

        Namespace.checkSnapshot(new ByteArrayInputStream(snapshot(rows -> {})));
    }
}
