package io.metroon.namespace.machine;

import io.metroon.namespace.AccountChange;
import io.metroon.namespace.machine.ModelTree.Refused;
import io.metroon.namespace.model.Caller;
import io.metroon.namespace.model.ErrorCode;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The model's users and tokens, and the rights that they give. */
@SuppressWarnings("ReferenceEquality") // identity is meant
final class ModelAccounts implements AccountChange.Handler<String> {
    private final ModelTree tree;
    private final Map<String, Account> users = new HashMap<>();
    private final SortedMap<Long, Token> tokens = new TreeMap<>();
    long clockMillis;

    /**
     * A user.
     *
     * @param password the revision that set it
     */
    private record Account(List<String> groups, long password) {}

    /**
     * A token.
     *
     * @param number the revision that created it
     * @param top identity of the entry below which everything must be; null for no limit
     * @param expiryMillis 0 for none
     * @param parent the token that created it; 0 for none
     */
    record Token(long number, String user, @Nullable Object top, boolean readOnly, long expiryMillis, long parent) {}

    ModelAccounts(ModelTree tree) {
        this.tree = tree;
    }

    /** The rights of a caller, with the user's current groups. Without users, no caller is the system. */
    ModelRights admit(@Nullable Caller caller, boolean changes) {
        if (users.isEmpty()) {
            return caller == null ? ModelRights.SYSTEM : new ModelRights(caller, false, null);
        }
        Account user = caller == null ? null : users.get(caller.user());
        if (caller == null || user == null) {
            throw new Refused(ErrorCode.EAUTH);
        }
        Caller known = new Caller(caller.user(), user.groups(), caller.umask());
        if (caller.credential() == 0 || caller.credential() == user.password()) {
            return new ModelRights(known, false, null);
        }
        Token token = tokens.get(caller.credential());
        if (token == null || !token.user().equals(caller.user()) || isExpired(token)) {
            throw new Refused(ErrorCode.EAUTH);
        }
        if (changes && token.readOnly()) {
            throw new Refused(ErrorCode.EACCES);
        }
        return new ModelRights(known, false, token);
    }

    private boolean isExpired(Token token) {
        return token.expiryMillis() != 0 && clockMillis >= token.expiryMillis();
    }

    private boolean isSelf(String name) {
        return !tree.rights.system() && tree.rights.caller().user().equals(name);
    }

    private @Nullable Object limit() {
        return tree.rights.token() == null ? null : tree.rights.token().top();
    }

    private boolean isNested(Token token) {
        Token used = Objects.requireNonNull(tree.rights.token());
        Token maker = tokens.get(used.parent());
        return token.parent() == used.number()
                || (token.user().equals(Caller.ROOT)
                        && (token.top() == limit()
                                ? maker == null || maker.top() == null
                                : coversDirectory(tree.root, token.top())));
    }

    private boolean coversDirectory(ModelTree.Node at, @Nullable Object identity) {
        return at.identity == identity
                ? at.isDirectory() && tree.rights.covers(at, null)
                : at.children.values().stream().anyMatch(child -> coversDirectory(child, identity));
    }

    private boolean operates() {
        return tree.rights.caller().user().equals(Caller.ROOT) && limit() == null;
    }

    private static void require(boolean condition, ErrorCode code) {
        if (!condition) {
            throw new Refused(code);
        }
    }

    @Override
    public String handle(AccountChange.PutUser put) {
        boolean ownPassword = !put.create() && put.groups() == null && tree.rights.token() == null;
        require(operates() || (ownPassword && isSelf(put.name())), ErrorCode.EPERM);
        require(!users.isEmpty() || put.name().equals(Caller.ROOT), ErrorCode.EPERM);
        Account before = users.get(put.name());
        require(!put.create() || before == null, ErrorCode.EEXIST);
        require(put.create() || before != null, ErrorCode.ENOENT);
        List<String> groups = put.groups() != null ? put.groups() : before == null ? List.of() : before.groups();
        long password = before == null || put.password() != null ? tree.revision : before.password();
        users.put(put.name(), new Account(groups, password));
        return ModelTree.DONE;
    }

    @Override
    public String handle(AccountChange.DeleteUser delete) {
        require(operates(), ErrorCode.EPERM);
        require(!delete.name().equals(Caller.ROOT), ErrorCode.EBUSY);
        require(users.remove(delete.name()) != null, ErrorCode.ENOENT);
        tokens.values().removeIf(token -> token.user().equals(delete.name()));
        return ModelTree.DONE;
    }

    @Override
    public String handle(AccountChange.CreateToken create) {
        require(!users.isEmpty(), ErrorCode.EINVAL);
        Object top = tree.limitAt(create.path());
        tokens.values().removeIf(this::isExpired);
        Token used = tree.rights.token();
        long own = create.lifeMillis() == 0 ? Long.MAX_VALUE : clockMillis + create.lifeMillis();
        long inherited = used == null || used.expiryMillis() == 0 ? Long.MAX_VALUE : used.expiryMillis();
        long expiry = Math.min(own, inherited);
        Caller caller = tree.rights.caller();
        long parent = used == null ? 0 : used.number();
        tokens.put(
                tree.revision,
                new Token(
                        tree.revision,
                        caller.user(),
                        top,
                        create.readOnly(),
                        expiry == Long.MAX_VALUE ? 0 : expiry,
                        parent));
        return ModelTree.DONE;
    }

    @Override
    public String handle(AccountChange.RevokeToken revoke) {
        Token token = tokens.get(revoke.number());
        boolean itself = token != null && token.equals(tree.rights.token());
        boolean own = token != null && isSelf(token.user()) && (limit() == null || itself || isNested(token));
        require(token != null && (operates() || own), ErrorCode.ENOENT);
        Set<Long> revoked = new HashSet<>(Set.of(revoke.number()));
        tokens.forEach((number, other) -> {
            if (revoked.contains(other.parent())) {
                revoked.add(number);
            }
        });
        tokens.keySet().removeAll(revoked);
        return ModelTree.DONE;
    }
}
