package io.metroon.namespace.tree;

import static io.metroon.namespace.machine.Tester.bytes;
import static io.metroon.namespace.machine.Tester.change;
import static io.metroon.namespace.machine.Tester.content;
import static io.metroon.namespace.machine.Tester.deleteAll;
import static io.metroon.namespace.machine.Tester.directory;
import static io.metroon.namespace.machine.Tester.file;
import static io.metroon.namespace.machine.Tester.key;
import static io.metroon.namespace.machine.Tester.path;
import static io.metroon.namespace.machine.Tester.rename;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.metroon.namespace.Command;
import io.metroon.namespace.Command.RenameMode;
import io.metroon.namespace.Condition;
import io.metroon.namespace.FeatureLevel;
import io.metroon.namespace.Guard;
import io.metroon.namespace.Query;
import io.metroon.namespace.Refusal;
import io.metroon.namespace.Reply;
import io.metroon.namespace.RevisionedReply;
import io.metroon.namespace.codec.CommandCodec;
import io.metroon.namespace.machine.Tester;
import io.metroon.namespace.model.Attributes;
import io.metroon.namespace.model.Attributes.Setting;
import io.metroon.namespace.model.Caller;
import io.metroon.namespace.model.EntryType;
import io.metroon.namespace.model.ErrorCode;
import io.metroon.namespace.model.Limits;
import io.metroon.namespace.model.Stat;
import io.metroon.namespace.store.NamespaceStore;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The rights of users, where Linux has nothing to compare with; {@link KernelPermissionsTest} has the rest. */
class PermissionsTest {
    private static final Caller ADA = new Caller("ada", List.of("staff", "dev"));
    private static final Caller BOB = new Caller("bob", List.of("staff"));
    private static final Caller ROOT = new Caller(Caller.ROOT, List.of());
    private static final String TOKEN = "urn:uuid:1";

    private final Tester tester = new Tester();

    /** Everybody may write in the root directory. */
    @BeforeEach
    void openTheRoot() {
        tester.must(change("/", mode(0777)));
    }

    private static Attributes mode(int mode) {
        return new Attributes(mode, null, null, null, null, null, Map.of(), null);
    }

    private static Attributes xattr(String name, String value) {
        return new Attributes(null, null, null, null, null, null, Map.of(name, new Setting(bytes(value))), null);
    }

    private static Command.Create create(String path, EntryType type, int mode) {
        return Tester.create(path, type, mode(mode));
    }

    private Reply by(Caller caller, Command command) {
        return tester.run(new Command.As(caller, command));
    }

    private Reply by(Caller caller, Query query) {
        return tester.ask(new Query.As(caller, query));
    }

    private void must(Caller caller, Command... commands) {
        for (Command command : commands) {
            assertThat(by(caller, command)).as("%s", command).isNotInstanceOf(Refusal.class);
        }
    }

    private static ErrorCode code(Reply reply) {
        assertThat(reply).isInstanceOf(Refusal.class);
        return ((Refusal) reply).code();
    }

    private static Query.GetStat stat(String path) {
        return new Query.GetStat(path(path), true, false);
    }

    @Test
    void aName_inADirectoryThatMayNotBeSearched_isDenied_whetherItExistsOrNot() {
        must(ADA, create("/private", EntryType.DIRECTORY, 0700), file("/private/there"));

        for (String path : List.of("/private/there", "/private/missing", "/private/there/below")) {
            Refusal refusal = (Refusal) by(BOB, stat(path));
            assertThat(refusal).isEqualTo(by(BOB, stat("/private/other")));
            assertThat(refusal.path()).isEqualTo(path("/private"));
        }
        assertThat(code(by(BOB, rename("/private/there", "/mine", RenameMode.REPLACE))))
                .isEqualTo(ErrorCode.EACCES);
    }

    @Test
    void aCommandWithoutACaller_mayDoEverything() {
        must(ADA, create("/private", EntryType.DIRECTORY, 0));
        Stat made = tester.must(file("/private/f"), change("/private/f", xattr("trusted.a", "1")));

        assertThat(made.owner() + ":" + made.group()).isEqualTo("root:root");
        assertThat(made.xattrs()).containsKey("trusted.a");
    }

    @Test
    void missingParents_belongToTheCallerToo() {
        Command.Create create = new Command.Create(
                path("/a/b/c"),
                EntryType.DIRECTORY,
                null,
                true,
                Attributes.NONE,
                Command.IfExists.REFUSE,
                Condition.NONE);
        must(new Caller("ada", List.of("staff"), 027), create);

        for (String path : List.of("/a", "/a/b", "/a/b/c")) {
            Stat made = tester.stat(path);
            assertThat(made.owner() + ":" + made.group()).isEqualTo("ada:staff");
            assertThat(made.mode()).isEqualTo(0750);
        }
    }

    @Test
    void membersOfTheGroupThatTheRootNames_areSuperusers() {
        must(ADA, create("/private", EntryType.DIRECTORY, 0700));
        assertThat(code(by(BOB, file("/private/f")))).isEqualTo(ErrorCode.EACCES);
        assertThat(code(by(BOB, change("/", xattr(Permissions.SUPERUSERS, "staff")))))
                .isEqualTo(ErrorCode.EPERM);

        must(ROOT, change("/", xattr(Permissions.SUPERUSERS, "staff")));
        must(BOB, file("/private/f"), deleteAll("/private"));
    }

    @Test
    void eachItemOfABatch_isCheckedOnItsOwn() {
        must(ADA, create("/secret", EntryType.FILE, 0600), content("/open", "text"));
        Reply.Results results = (Reply.Results) by(
                BOB,
                new Command.Batch(List.of(
                        new Command.Keyed(new Query.GetContent(path("/open")), null),
                        new Command.Keyed(new Query.GetContent(path("/secret")), null),
                        new Command.Keyed(content("/secret", "mine"), null),
                        new Command.Keyed(file("/new"), null))));

        assertThat(results.items().get(0).reply()).isInstanceOf(Reply.Content.class);
        assertThat(code(results.items().get(1).reply())).isEqualTo(ErrorCode.EACCES);
        assertThat(code(results.items().get(2).reply())).isEqualTo(ErrorCode.EACCES);
        assertThat(tester.stat("/new").owner()).isEqualTo("bob");
    }

    @Test
    void aTransaction_withOneThingThatIsDenied_changesNothing() {
        must(ADA, create("/secret", EntryType.FILE, 0600));
        Reply reply = by(BOB, new Command.Transaction(List.of(file("/new"), content("/secret", "mine"))));

        assertThat(code(reply)).isEqualTo(ErrorCode.EACCES);
        assertThat(tester.exists("/new")).isFalse();
    }

    @Test
    void eachPageOfAListing_isCheckedAnew() {
        must(ADA, directory("/d"), file("/d/a"), file("/d/b"), file("/d/c"));
        Reply.Listed first = (Reply.Listed) by(BOB, new Query.GetPage(path("/d"), 1, null, null));
        must(ADA, change("/d", mode(0700)));
        Query.GetPage next = new Query.GetPage(path("/d"), 1, first.cursor(), null);

        assertThat(code(by(BOB, next))).isEqualTo(ErrorCode.EACCES);
        assertThat(by(ADA, next)).isInstanceOf(Reply.Listed.class);
    }

    @Test
    void aReplayedReply_isWithheld_onceItsEntryMayNotBeSeen() {
        must(ADA, create("/d", EntryType.DIRECTORY, 0777));
        Command create = new Command.As(BOB, file("/d/f"));
        RevisionedReply first = tester.apply(create, key("k"));
        assertThat(tester.apply(create, key("k")).reply()).isEqualTo(first.reply());
        must(ADA, change("/d", mode(0700)));
        RevisionedReply again = tester.apply(create, key("k"));

        assertThat(code(again.reply())).isEqualTo(ErrorCode.EACCES);
        assertThat(((Refusal) again.reply()).detail()).contains("took effect at revision " + first.revision());
        assertThat(again.replayed()).isTrue();
        assertThat(again.revision()).isEqualTo(first.revision());
    }

    @Test
    void idempotencyKeys_areEachUsersOwn_whateverTheSenderSays() {
        must(ADA, create("/private", EntryType.DIRECTORY, 0700));
        Command delete = Tester.delete("/private");
        RevisionedReply first = tester.apply(new Command.As(BOB, delete), key("k"));
        RevisionedReply other = tester.apply(new Command.As(ADA, delete), key("k"));

        assertThat(first.reply()).isEqualTo(new Reply.Done());
        assertThat(other.replayed()).isFalse();
        assertThat(code(other.reply())).isEqualTo(ErrorCode.ENOENT);
    }

    private static Command.Lock lock(String path, boolean infinite) {
        return new Command.Lock(path(path), TOKEN, true, infinite, bytes("me"), 60_000);
    }

    private static Command with(Command command) {
        return new Command.Guarded(new Guard(List.of(TOKEN), List.of()), command);
    }

    @Test
    void aLockToken_countsOnlyFromTheUserWhoTookIt_andFromSuperusers() {
        must(ADA, create("/f", EntryType.FILE, 0666), lock("/f", false));

        assertThat(code(by(BOB, with(content("/f", "mine"))))).isEqualTo(ErrorCode.ELOCKED);
        assertThat(code(by(BOB, new Command.Unlock(path("/f"), TOKEN)))).isEqualTo(ErrorCode.EPERM);
        assertThat(code(by(BOB, new Command.RefreshLock(path("/f"), TOKEN, 5_000))))
                .isEqualTo(ErrorCode.EPERM);
        must(ADA, with(content("/f", "mine")), new Command.RefreshLock(path("/f"), TOKEN, 5_000));
        must(ROOT, with(content("/f", "yours")), new Command.Unlock(path("/f"), TOKEN));
        must(BOB, content("/f", "free"));
    }

    @Test
    void locking_needsTheRightToWrite_andOwnership_ofAStickyDirectory() {
        must(ADA, file("/f"), create("/shared", EntryType.DIRECTORY, 01777));

        assertThat(code(by(BOB, lock("/f", false)))).isEqualTo(ErrorCode.EACCES);
        assertThat(code(by(BOB, lock("/shared", false)))).isEqualTo(ErrorCode.EPERM);
        must(BOB, lock("/shared/new", false));
        assertThat(tester.stat("/shared/new").owner()).isEqualTo("bob");
    }

    @Test
    void locksBelowADirectoryThatMayNotBeSearched_areNotNamed() {
        must(ADA, create("/d", EntryType.DIRECTORY, 0777), create("/d/private", EntryType.DIRECTORY, 0700));
        must(ADA, file("/d/private/f"), lock("/d/private/f", false));

        assertThat(((Reply.Locks) by(ADA, new Query.GetLocks(path("/d")))).below())
                .hasSize(1);
        assertThat(((Reply.Locks) by(BOB, new Query.GetLocks(path("/d")))).below())
                .isEmpty();
        Refusal refusal = (Refusal) by(BOB, rename("/d", "/e", RenameMode.REPLACE));
        assertThat(refusal.code()).isEqualTo(ErrorCode.ELOCKED);
        assertThat(refusal.detail()).doesNotContain("private");
    }

    @Test
    void aRecursiveDelete_isRefused_ifOneEntryBelowCouldNotBeDeleted() {
        must(ADA, create("/d", EntryType.DIRECTORY, 0777), create("/d/e", EntryType.DIRECTORY, 0777));
        must(BOB, create("/d/e/bobs", EntryType.DIRECTORY, 0755));
        must(ADA, deleteAll("/d"), create("/d", EntryType.DIRECTORY, 0777));
        must(BOB, create("/d/bobs", EntryType.DIRECTORY, 0755), file("/d/bobs/f"), directory("/other"));

        Refusal refusal = (Refusal) by(ADA, deleteAll("/d"));
        assertThat(refusal.code()).isEqualTo(ErrorCode.EACCES);
        assertThat(refusal.path()).isEqualTo(path("/d/bobs"));
        assertThat(code(by(ADA, rename("/other", "/d", RenameMode.OVERWRITE)))).isEqualTo(ErrorCode.EACCES);
        assertThat(tester.exists("/d/bobs/f")).isTrue();
        must(BOB, deleteAll("/d/bobs"));
        must(ADA, rename("/other", "/d", RenameMode.OVERWRITE));
    }

    @Test
    void aDirectoryWithEntries_isNotDeleted_byThoseWhoMayNotListIt() {
        must(ADA, create("/d", EntryType.DIRECTORY, 0300), file("/d/f"), create("/empty", EntryType.DIRECTORY, 0));

        assertThat(code(by(ADA, deleteAll("/d")))).isEqualTo(ErrorCode.EACCES);
        must(ADA, deleteAll("/empty"));
    }

    @Test
    @Tag("full")
    void aRecursiveDelete_ofTooManyEntriesToCheck_isForSuperusers() {
        must(ADA, directory("/d"));
        List<Command.Keyed> items = new ArrayList<>();
        for (int i = 0; i <= SubtreeCheck.ENTRIES_MAX; i++) {
            items.add(new Command.Keyed(file("/d/" + i), null));
            if (items.size() == Limits.DEFAULT.batchItemsMax() || i == SubtreeCheck.ENTRIES_MAX) {
                must(ADA, new Command.Batch(items));
                items.clear();
            }
        }

        assertThat(code(by(ADA, deleteAll("/d")))).isEqualTo(ErrorCode.E2BIG);
        must(ADA, Tester.delete("/d/0"), deleteAll("/d"));
    }

    @Test
    void extendedAttributes_areShownToThoseWhoMayReadTheEntry() {
        must(ADA, create("/f", EntryType.FILE, 0600), change("/f", xattr("user.a", "1")));
        tester.must(change("/f", xattr("trusted.a", "1")));
        must(ADA, change("/f", xattr(Acl.ACCESS, "user::rw-\nuser:eve:r--\ngroup::---\nother::---")));

        assertThat(((Reply.Stated) by(ADA, stat("/f"))).stat().xattrs()).containsOnlyKeys("user.a", Acl.ACCESS);
        assertThat(((Reply.Stated) by(BOB, stat("/f"))).stat().xattrs()).containsOnlyKeys(Acl.ACCESS);
        assertThat(((Reply.Stated) by(ROOT, stat("/f"))).stat().xattrs()).hasSize(3);
    }

    @Test
    void anInvalidAccessControlList_isRefused() {
        must(ADA, file("/f"));
        String named = "user::rwx\ngroup::---\nother::---\n";
        for (String text : List.of(
                "",
                "user::rwx",
                named + "user::rwx",
                named + "mask:ada:rwx",
                named + "user:ada:rwxx",
                named + "user:ada:xwr",
                named + "nobody:ada:rwx",
                named + "user:ada")) {
            assertThat(code(by(ADA, change("/f", xattr(Acl.ACCESS, text))))).isEqualTo(ErrorCode.EINVAL);
        }
    }

    @Test
    void callers_needTheirLevel_soThatNoMemberIgnoresThem() {
        Tester earlier = new Tester(NamespaceStore.inMemory(), Limits.DEFAULT, FeatureLevel.FIRST);
        Refusal refusal = earlier.refused(new Command.As(ROOT, file("/f")));

        assertThat(refusal.code()).isEqualTo(ErrorCode.EINVAL);
        assertThatThrownBy(() -> CommandCodec.encode(new Command.As(ADA, file("/f")), null, 0, FeatureLevel.FIRST))
                .isInstanceOf(IllegalArgumentException.class);
    }
}
