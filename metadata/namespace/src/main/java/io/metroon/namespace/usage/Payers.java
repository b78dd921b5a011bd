package io.metroon.namespace.usage;

import io.metroon.namespace.account.Accounts;
import io.metroon.namespace.model.Token;
import io.metroon.namespace.tree.TreeView;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.LongFunction;

/** Finds the directories whose quotas count the {@link HiddenUsage} of the current caller. */
final class Payers {
    /** Bounds the rows that one charge changes. A tenant can add quotas only at the near end, so the outermost ones are kept. */
    private static final int MAX = 8;

    private final LongFunction<Sum> sums;
    private final Set<Long> visited = new HashSet<>();
    private final List<Long> limited = new ArrayList<>();

    private Payers(LongFunction<Sum> sums) {
        this.sums = sums;
    }

    /**
     * The directories with a quota at and above the caller's token, nearest first and without the root. No sum leads up from a token for a file or
     * for a deleted directory. Then the search goes on from the changed entry, and from the tokens with which this one was made.
     *
     * @param directory of the changed entry; 0 if it has none
     */
    static List<Long> of(TreeView tree, LongFunction<Sum> sums, long directory) {
        Token token = tree.principal().token();
        if (token == null) {
            return List.of();
        }
        Payers payers = new Payers(sums);
        boolean complete = payers.addFrom(token.scope().inode()) || payers.addFrom(directory);
        Accounts accounts = new Accounts(tree.view());
        while (!complete && token != null) {
            token = accounts.token(token.parent());
            complete = token != null && payers.addFrom(token.scope().inode());
        }
        List<Long> all = payers.limited;
        if (all.size() > MAX) {
            all.subList(1, all.size() - (MAX - 1)).clear();
        }
        return List.copyOf(all);
    }

    /** Returns whether the way up has reached the root. */
    private boolean addFrom(long directory) {
        long at = directory;
        while (at != 0 && at != TreeView.ROOT && visited.add(at)) {
            Sum sum = sums.apply(at);
            if (sum.isLimited()) {
                limited.add(at);
            }
            at = sum.parent();
        }
        return at == TreeView.ROOT;
    }
}
