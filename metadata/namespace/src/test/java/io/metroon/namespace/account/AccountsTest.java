package io.metroon.namespace.account;

import static io.metroon.namespace.machine.Tester.bytes;
import static io.metroon.namespace.machine.Tester.directory;
import static io.metroon.namespace.machine.Tester.file;
import static io.metroon.namespace.machine.Tester.link;
import static io.metroon.namespace.machine.Tester.path;
import static org.assertj.core.api.Assertions.assertThat;

import io.metroon.namespace.AccountChange;
import io.metroon.namespace.AccountQuery;
import io.metroon.namespace.Command;
import io.metroon.namespace.Command.RenameMode;
import io.metroon.namespace.Feature;
import io.metroon.namespace.LeaseChange;
import io.metroon.namespace.Query;
import io.metroon.namespace.Refusal;
import io.metroon.namespace.Reply;
import io.metroon.namespace.machine.Namespace;
import io.metroon.namespace.machine.Tester;
import io.metroon.namespace.model.Anchor;
import io.metroon.namespace.model.Attributes;
import io.metroon.namespace.model.Caller;
import io.metroon.namespace.model.EntryType;
import io.metroon.namespace.model.ErrorCode;
import io.metroon.namespace.model.Limits;
import io.metroon.namespace.model.RangeLock;
import io.metroon.namespace.model.Token;
import io.metroon.namespace.model.User;
import io.metroon.namespace.store.NamespaceStore;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Whom the namespace lets in, and what tokens can do. */
class AccountsTest {
    private static final Caller ROOT = new Caller(Caller.ROOT, List.of());
    private static final Caller ADA = new Caller("ada", List.of());
    private static final Query TREE = new Query.GetStat(path("/"), true, true);
    private static final byte[] HASH = new byte[32];

    private final Tester tester = new Tester();

    private static Command put(String name, List<String> groups) {
        return new Command.Account(new AccountChange.PutUser(name, true, groups, bytes("hash")));
    }

    private static Command password(String name, String hash) {
        return new Command.Account(new AccountChange.PutUser(name, false, null, bytes(hash)));
    }

    private static Command token(String path, boolean readOnly, long lifeMillis) {
        return new Command.Account(new AccountChange.CreateToken(HASH, path(path), readOnly, lifeMillis, "test"));
    }

    private static Command revoke(long number) {
        return new Command.Account(new AccountChange.RevokeToken(number));
    }

    private void foundWithAda() {
        tester.must(
                put(Caller.ROOT, List.of()),
                new Command.As(ROOT, put("ada", List.of("staff"))),
                new Command.As(ROOT, Tester.change("/", mode(0777))));
    }

    private static Attributes mode(int mode) {
        return new Attributes(mode, null, null, null, null, null, Map.of(), null);
    }

    private String by(Caller caller, Command command) {
        return outcome(tester.run(new Command.As(caller, command)));
    }

    private String by(Caller caller, Query query) {
        return outcome(tester.ask(new Query.As(caller, query)));
    }

    private static String outcome(Reply reply) {
        return reply instanceof Refusal refusal ? refusal.code().name() : "done";
    }

    /** Creates a token, and returns the caller that uses it. */
    private Caller with(Caller owner, Command token) {
        assertThat(by(owner, token)).isEqualTo("done");
        return new Caller(owner.user(), List.of(), 0, tester.namespace.revision());
    }

    private static Query stat(String path) {
        return new Query.GetStat(path(path), true, false);
    }

    @Test
    void withoutUsers_everybodyMayDoEverything_andTheFirstOneMustBeRoot() {
        assertThat(tester.namespace.hasUsers()).isFalse();
        tester.must(file("/f"));
        assertThat(tester.refused(put("ada", List.of())).code()).isEqualTo(ErrorCode.EPERM);

        assertThat(tester.run(put(Caller.ROOT, List.of()))).isInstanceOf(Reply.Done.class);

        assertThat(tester.namespace.hasUsers()).isTrue();
        assertThat(tester.refused(file("/g")).code()).isEqualTo(ErrorCode.EAUTH);
        assertThat(tester.refused(put("ada", List.of())).code()).isEqualTo(ErrorCode.EAUTH);
        assertThat(tester.refused(TREE).code()).isEqualTo(ErrorCode.EAUTH);
        assertThat(tester.run(new Command.Reclaim(10))).isInstanceOf(Reply.Done.class);
        assertThat(by(ADA, file("/g"))).isEqualTo("EAUTH");
        assertThat(by(ROOT, file("/g"))).isEqualTo("done");
    }

    @Test
    void aTokenThatOnlyReads_takesSharedLocks_andTouchesNoOtherLease() {
        foundWithAda();
        by(ROOT, file("/f"));
        Caller reader = with(ROOT, token("/", true, 60_000));
        Anchor.Handle own = new Anchor.Handle(lease(reader), 1);
        Anchor.Handle writers = new Anchor.Handle(lease(ROOT), 1);
        assertThat(by(ROOT, new Command.Lease(open(writers, LeaseChange.Access.WRITE, false))))
                .isEqualTo("done");

        assertThat(List.of(
                        open(own, LeaseChange.Access.WRITE, false),
                        open(own, LeaseChange.Access.READ, true),
                        open(own, LeaseChange.Access.TEMPORARY, false),
                        lock(own, RangeLock.Type.EXCLUSIVE),
                        lock(writers, RangeLock.Type.NONE),
                        waitFor(own, RangeLock.Type.EXCLUSIVE),
                        waitFor(writers, RangeLock.Type.NONE),
                        new LeaseChange.Close(writers),
                        new LeaseChange.Renew(writers.lease()),
                        new LeaseChange.End(writers.lease()),
                        new LeaseChange.Recover(path("/f")),
                        new LeaseChange.Delegate(path("/"), "")))
                .extracting(change -> by(reader, new Command.Lease(change)))
                .containsOnly("EACCES");
        assertThat(List.of(
                        open(own, LeaseChange.Access.READ, false),
                        lock(own, RangeLock.Type.SHARED),
                        waitFor(own, RangeLock.Type.SHARED),
                        new LeaseChange.Renew(own.lease())))
                .extracting(change -> by(reader, new Command.Lease(change)))
                .containsOnly("done");
        assertThat(by(ROOT, new Command.Lease(lock(writers, RangeLock.Type.EXCLUSIVE))))
                .isEqualTo("ELOCKED");
        assertThat(by(reader, new Command.Lease(new LeaseChange.End(own.lease()))))
                .isEqualTo("done");
        assertThat(by(reader, new Command.Lease(new LeaseChange.Renew(own.lease()))))
                .isEqualTo("EFENCED");
    }

    private long lease(Caller caller) {
        return ((Reply.Leases) tester.run(new Command.As(caller, new Command.Lease(new LeaseChange.Acquire("")))))
                .leases()
                .get(0)
                .id();
    }

    private static LeaseChange open(Anchor.Handle handle, LeaseChange.Access access, boolean truncates) {
        return new LeaseChange.Open(handle, path("/f"), access, null, false, truncates);
    }

    private static LeaseChange waitFor(Anchor.Handle handle, RangeLock.Type type) {
        return new LeaseChange.Wait(handle, new RangeLock(1, false, type, 0, 9, 1));
    }

    private static LeaseChange lock(Anchor.Handle handle, RangeLock.Type type) {
        return new LeaseChange.Lock(handle, new RangeLock(1, false, type, 0, 9, 1));
    }

    @Test
    void theGroupsOfAUser_areThoseThatHeHasNow_whateverTheSenderSays() {
        foundWithAda();
        by(ROOT, directory("/shared"));
        by(ROOT, Tester.change("/shared", new Attributes(0070, null, "dev", null, null, null, Map.of(), null)));
        Caller boasting = new Caller("ada", List.of("dev"));

        assertThat(by(boasting, file("/shared/f"))).isEqualTo("EACCES");
        by(ROOT, new Command.Account(new AccountChange.PutUser("ada", false, List.of("staff", "dev"), null)));
        assertThat(by(ADA, file("/shared/f"))).isEqualTo("done");
        assertThat(by(boasting, file("/f"))).isEqualTo("done");
        assertThat(((Reply.Stated) tester.ask(new Query.As(ROOT, stat("/f"))))
                        .stat()
                        .group())
                .isEqualTo("staff");
    }

    @Test
    void aPassword_thatWasChanged_isNoLongerValid() {
        foundWithAda();
        User ada = credentials("ada", 0).users().get(0);
        Caller loggedIn = new Caller("ada", List.of(), 0, ada.passwordRevision());
        assertThat(by(loggedIn, TREE)).isEqualTo("done");

        assertThat(by(loggedIn, password("ada", "other"))).isEqualTo("done");

        assertThat(by(loggedIn, TREE)).isEqualTo("EAUTH");
        assertThat(by(loggedIn, file("/f"))).isEqualTo("EAUTH");
        assertThat(by(ADA, password(Caller.ROOT, "mine"))).isEqualTo("EPERM");
    }

    private Reply.Accounts credentials(String user, long token) {
        return (Reply.Accounts) tester.ask(new Query.Account(new AccountQuery.Credentials(user, token)));
    }

    @Test
    void aToken_reachesOnlyWhatIsBelowItsPath_alsoThroughSymlinks() {
        foundWithAda();
        for (Command command : List.of(
                directory("/a"),
                directory("/a/b"),
                file("/secret"),
                directory("/other"),
                link("/a/out", "/secret"),
                link("/in", "/a/b"),
                link("/a/up", ".."))) {
            assertThat(by(ADA, command)).isEqualTo("done");
        }
        Caller limited = with(ADA, token("/a", false, 0));

        assertThat(by(limited, file("/a/b/f"))).isEqualTo("done");
        assertThat(by(limited, stat("/in/f"))).isEqualTo("done");
        for (String outside : List.of("/", "/secret", "/missing", "/missing/f", "/other/f", "/a/out", "/a/up/secret")) {
            assertThat(by(limited, stat(outside))).as(outside).isEqualTo("EACCES");
        }
        assertThat(by(limited, stat("/a/missing"))).isEqualTo("ENOENT");
        assertThat(by(limited, Tester.rename("/a/b/f", "/other/f", RenameMode.REPLACE)))
                .isEqualTo("EACCES");
        assertThat(by(limited, Tester.rename("/secret", "/a/s", RenameMode.REPLACE)))
                .isEqualTo("EACCES");
        assertThat(by(limited, Tester.deleteAll("/a"))).isEqualTo("EACCES");
        assertThat(by(ADA, Tester.rename("/a", "/moved", RenameMode.REPLACE))).isEqualTo("done");
        assertThat(by(limited, stat("/moved/b/f"))).isEqualTo("done");
    }

    @Test
    void aToken_neverMakesAWiderOne_andTakesItsOwnWithIt() {
        foundWithAda();
        by(ADA, directory("/a"));
        Caller limited = with(ADA, token("/a", false, 60_000));
        assertThat(by(limited, token("/", false, 0))).isEqualTo("EACCES");
        Caller child = with(limited, token("/a", true, 0));

        assertThat(credentials("", child.credential()).tokens().get(0).expiryMillis())
                .isNotZero();
        assertThat(by(child, file("/a/f"))).isEqualTo("EACCES");
        assertThat(by(child, stat("/a"))).isEqualTo("done");
        assertThat(by(limited, password("ada", "mine"))).isEqualTo("EPERM");

        assertThat(by(ADA, revoke(limited.credential()))).isEqualTo("done");
        assertThat(by(child, stat("/a"))).isEqualTo("EAUTH");
        assertThat(by(new Caller(Caller.ROOT, List.of(), 0, limited.credential()), TREE))
                .isEqualTo("EAUTH");
    }

    @Test
    void anExpiredToken_isRefused_alsoWhileNothingChanges() {
        foundWithAda();
        Caller brief = with(ADA, token("/", false, 10_000));
        assertThat(by(brief, TREE)).isEqualTo("done");

        tester.nanos.addAndGet(10_000_000_000L);

        assertThat(by(brief, TREE)).isEqualTo("EAUTH");
        tester.stampMillis += 10_000;
        assertThat(by(brief, file("/f"))).isEqualTo("EAUTH");
        with(ADA, token("/", false, 0));
        assertThat(((Reply.Accounts) tester.ask(new Query.As(ADA, new Query.Account(new AccountQuery.Visible()))))
                        .tokens())
                .hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(longs = {10_000, 8 * 3_600_000})
    void aRestartOfAQuietCluster_revivesNoToken(long lifeMillis) throws IOException {
        foundWithAda();
        Caller brief = with(ADA, token("/", true, lifeMillis));

        tester.stampMillis += lifeMillis;
        tester.reclaim();

        assertThat(restarted().refused(new Query.As(brief, TREE)).code()).isEqualTo(ErrorCode.EAUTH);
        tester.stampMillis += 3_600_000;
        assertThat(tester.hasReclaimable()).isFalse();
    }

    @Test
    void aRestartOfAQuietCluster_doesNotGiveATokenItsWholeLifeAgain() throws IOException {
        foundWithAda();
        Caller brief = with(ADA, token("/", true, 3_600_000));
        tester.stampMillis += 60_000;
        assertThat(tester.hasReclaimable()).isFalse();

        tester.stampMillis += 3_000_000;
        tester.reclaim();
        Tester restarted = restarted();
        restarted.nanos.addAndGet(540_000_000_000L);

        assertThat(restarted.refused(new Query.As(brief, TREE)).code()).isEqualTo(ErrorCode.EAUTH);
    }

    private Tester restarted() throws IOException {
        Tester restarted = new Tester();
        restarted.load(tester.snapshot());
        return restarted;
    }

    @Test
    void usersSeeThemselves_andRootSeesAll_withoutSecrets() {
        foundWithAda();
        with(ROOT, token("/", false, 0));
        with(ADA, token("/", false, 0));
        Query visible = new Query.Account(new AccountQuery.Visible());

        Reply.Accounts ofAda = (Reply.Accounts) tester.ask(new Query.As(ADA, visible));
        Reply.Accounts ofRoot = (Reply.Accounts) tester.ask(new Query.As(ROOT, visible));

        assertThat(ofAda.users()).extracting(User::name).containsExactly("ada");
        assertThat(ofAda.tokens()).extracting(Token::user).containsExactly("ada");
        assertThat(ofRoot.users()).extracting(User::name).containsExactly("ada", "root");
        assertThat(ofRoot.tokens()).hasSize(2).allMatch(token -> token.hash().length == 0);
        assertThat(ofRoot.users()).allMatch(user -> user.password().length == 0);
    }

    @Test
    void aRemovedUser_isOut_withHisTokens_andRootStays() {
        foundWithAda();
        Caller program = with(ADA, token("/", false, 0));
        Command removal = new Command.Account(new AccountChange.DeleteUser("ada"));
        assertThat(by(ADA, removal)).isEqualTo("EPERM");
        assertThat(by(ROOT, removal)).isEqualTo("done");

        assertThat(by(ADA, TREE)).isEqualTo("EAUTH");
        by(ROOT, put("ada", List.of()));
        assertThat(by(program, TREE)).isEqualTo("EAUTH");
        assertThat(by(ROOT, new Command.Account(new AccountChange.DeleteUser(Caller.ROOT))))
                .isEqualTo("EBUSY");
    }

    @Test
    void operators_areSuperusers_withoutALimitedToken() {
        foundWithAda();
        by(ROOT, directory("/a"));
        Query operate = new Query.Account(new AccountQuery.Operator(true));
        Query look = new Query.Account(new AccountQuery.Operator(false));
        Caller reader = with(ROOT, token("/", true, 0));

        assertThat(by(ROOT, operate)).isEqualTo("done");
        assertThat(by(ADA, look)).isEqualTo("EPERM");
        assertThat(by(with(ROOT, token("/a", false, 0)), look)).isEqualTo("EPERM");
        assertThat(by(reader, look)).isEqualTo("done");
        assertThat(by(reader, operate)).isEqualTo("EACCES");
    }

    @Test
    void aCheckOfRights_isDecidedAsTheOperationsAre() {
        foundWithAda();
        by(ROOT, Tester.create("/f", EntryType.FILE, mode(0754)));
        by(ROOT, Tester.change("/f", new Attributes(null, null, "staff", null, null, null, Map.of(), null)));

        assertThat(by(ADA, new Query.CheckAccess(path("/f"), 5))).isEqualTo("done");
        assertThat(by(ADA, new Query.CheckAccess(path("/f"), 2))).isEqualTo("EACCES");
        assertThat(by(ADA, new Query.CheckAccess(path("/missing"), 4))).isEqualTo("ENOENT");
        assertThat(by(ROOT, new Query.CheckAccess(path("/f"), 7))).isEqualTo("done");
        Caller reader = with(ROOT, token("/", true, 0));
        assertThat(by(reader, new Query.CheckAccess(path("/f"), 4))).isEqualTo("done");
        assertThat(by(reader, new Query.CheckAccess(path("/f"), 6))).isEqualTo("EACCES");
    }

    @Test
    void users_areInSnapshots_andNeedTheFourthLevel() throws IOException {
        foundWithAda();
        Caller program = with(ADA, token("/", false, 0));
        Tester restored = new Tester(new Namespace(NamespaceStore.inMemory(), Limits.DEFAULT));
        assertThat(restored.refused(put(Caller.ROOT, List.of())).code()).isEqualTo(ErrorCode.EINVAL);

        restored.load(tester.snapshot());

        assertThat(restored.namespace.digest()).isEqualTo(tester.namespace.digest());
        assertThat(restored.namespace.hasUsers()).isTrue();
        assertThat(outcome(restored.ask(new Query.As(program, TREE)))).isEqualTo("done");
        assertThat(restored.namespace.featureLevel()).isGreaterThanOrEqualTo(Feature.USERS.level());
    }

    @Test
    void entriesOfRemovedUsers_keepTheirOwner() {
        foundWithAda();
        by(ADA, Tester.create("/f", EntryType.FILE, Attributes.NONE));
        by(ROOT, new Command.Account(new AccountChange.DeleteUser("ada")));

        assertThat(((Reply.Stated) tester.ask(new Query.As(ROOT, stat("/f"))))
                        .stat()
                        .owner())
                .isEqualTo("ada");
    }

    private static Command actsFor(String... rules) {
        return new Command.Account(new AccountChange.PutUser("hive", false, null, null, List.of(rules)));
    }

    private static Command jobToken(long lifeMillis) {
        return new Command.Account(new AccountChange.CreateToken(HASH, path("/"), false, lifeMillis, "job", true));
    }

    private Caller foundWithProxy(String rule) {
        foundWithAda();
        assertThat(List.of(by(ROOT, put("hive", List.of())), by(ROOT, put("bob", List.of())), by(ROOT, actsFor(rule))))
                .containsOnly("done");
        return new Caller("hive", List.of());
    }

    @Test
    void aProxy_actsOnlyForWhomItMay_andGetsNeitherTheirAccountNorTheirPrivileges() {
        Caller hive = foundWithProxy("@staff");
        Caller forAda = hive.actingFor("ada");
        by(
                ROOT,
                Tester.change(
                        "/",
                        new Attributes(
                                null,
                                null,
                                null,
                                null,
                                null,
                                null,
                                Map.of("trusted.superusers", new Attributes.Setting(bytes("staff"))),
                                null)));

        assertThat(((Reply.Stated) tester.run(new Command.As(forAda, file("/f"))))
                        .stat()
                        .owner())
                .isEqualTo("ada");
        assertThat(by(hive.actingFor("bob"), TREE)).isEqualTo("EPERM");
        assertThat(by(hive, actsFor("*"))).isEqualTo("EPERM");
        assertThat(by(forAda, actsFor("*"))).isEqualTo("EPERM");
        assertThat(by(forAda, password("ada", "other"))).isEqualTo("EPERM");
        assertThat(by(forAda, revoke(with(ADA, token("/", false, 0)).credential())))
                .isEqualTo("ENOENT");
        assertThat(by(ADA, actsFor("*"))).isEqualTo("done");
        assertThat(by(hive.actingFor("bob"), TREE)).isEqualTo("done");
        assertThat(by(hive.actingFor("root"), TREE)).isEqualTo("EPERM");
        assertThat(by(hive.actingFor("nobody"), TREE)).isEqualTo("EPERM");
    }

    @Test
    void theTokenOfAProxy_isForOneUser_andEndsWithTheRuleAndWithItsParent() {
        Caller hive = with(foundWithProxy("*"), token("/", false, 0));
        assertThat(by(hive.actingFor("ada"), token("/", false, 0))).isEqualTo("EINVAL");
        Caller task = new Caller(
                "ada",
                List.of(),
                0,
                with(hive.actingFor("ada"), token("/", false, 600_000)).credential(),
                "hive");
        Caller child =
                new Caller("ada", List.of(), 0, with(task, token("/", false, 0)).credential(), "hive");

        assertThat(by(task.actingFor("hive"), TREE)).isEqualTo("EPERM");
        assertThat(by(child.actingFor("bob"), TREE)).isEqualTo("EPERM");
        assertThat(by(task, revoke(hive.credential()))).isEqualTo("ENOENT");
        by(ROOT, actsFor());
        assertThat(by(task, TREE)).isEqualTo("EPERM");
        by(ROOT, actsFor("ada"));
        assertThat(by(child, TREE)).isEqualTo("done");
        by(ROOT, revoke(hive.credential()));
        assertThat(List.of(by(task, TREE), by(child, file("/f")))).containsOnly("EAUTH");
    }

    @Test
    void jobTokens_leaveRoomForOthers_andDoNotPassToALaterUserOfTheName() {
        foundWithAda();
        Caller first = with(ADA, jobToken(604_800_000));
        for (int i = 0; i < 1_100; i++) {
            with(ADA, jobToken(604_800_000));
        }
        with(ADA, token("/", false, 0));

        Reply listed = tester.ask(new Query.As(first, new Query.Account(new AccountQuery.Visible())));
        assertThat(((Reply.Accounts) listed).tokens())
                .map(Token::number)
                .hasSize(1_102)
                .isSorted();
        by(ROOT, new Command.Account(new AccountChange.DeleteUser("ada")));
        assertThat(by(ROOT, put("ada", List.of()))).isEqualTo("done");
        assertThat(by(first, TREE)).isEqualTo("EAUTH");
    }
}
