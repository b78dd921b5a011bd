package io.metroon.namespace.account;

import io.metroon.namespace.Feature;
import io.metroon.namespace.dump.SnapshotReader;
import io.metroon.namespace.model.Caller;
import io.metroon.namespace.model.Token;
import io.metroon.namespace.model.User;
import io.metroon.namespace.run.Row;
import io.metroon.namespace.store.Counters;
import io.metroon.namespace.store.RowFormat;
import io.metroon.namespace.store.RowKey;
import io.metroon.namespace.store.Table;
import io.metroon.namespace.tree.TreeCheck;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Checks that tokens belong to users, and that the index matches both. */
public final class AccountCheck implements SnapshotReader.RowCheck {
    private final TreeCheck tree;
    private final Set<String> users = new HashSet<>();
    private long unmatched;

    public AccountCheck(TreeCheck tree) {
        this.tree = tree;
    }

    @Override
    public void add(Table table, Row row) {
        switch (table) {
            case USER -> {
                User user = Accounts.user(row);
                users.add(user.name());
                expect(new AccountKey.UserCount(), AccountIndex.keys(user));
            }
            case TOKEN -> {
                Token token = Accounts.token(row);
                TreeCheck.require(
                        token.isOfJob() || users.contains(token.user()),
                        "token " + token.number() + " belongs to no user");
                expect(new AccountKey.TokenCount(), AccountIndex.keys(token));
            }
            case ACCOUNT_INDEX -> unmatched -= tree.hash(table, row);
            case COUNTER -> {
                boolean own = Arrays.equals(row.key(), new AccountKey.UserCount().bytes())
                        || Arrays.equals(row.key(), new AccountKey.TokenCount().bytes());
                unmatched -= own
                        ? tree.hash(table, row) * RowFormat.payload(row.value()).int64()
                        : 0;
            }
            default -> {}
        }
    }

    private void expect(RowKey counter, List<RowKey> index) {
        unmatched += tree.hash(counter) + index.stream().mapToLong(tree::hash).sum();
    }

    @Override
    public void requireSound(Counters counters) {
        TreeCheck.require(
                users.isEmpty() || (users.contains(Caller.ROOT) && Feature.USERS.isIn(counters.level())),
                "there are users but no " + Caller.ROOT + ", at feature level " + counters.level());
        TreeCheck.require(
                unmatched == 0 || !Feature.INDEXES.isIn(counters.level()),
                "the index of users and tokens doesn't match them");
    }
}
