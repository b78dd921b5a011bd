package io.metroon.node.status;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * The epoch began at revision 10, and revision 20 is acknowledged. A member is the revision up to which it is complete, or "down". With
 * "L" it is a learner, with "Q" quarantined, and with "old" of version 0.1.0, whose sweep at that revision left nothing lacking.
 */
class CopiesTest {
    private static Copies copies(String members) {
        List<ClusterStatus.Node> nodes = new ArrayList<>();
        for (String member : members.split(" +", -1)) {
            ObjectNode json = new JsonMapper()
                    .createObjectNode()
                    .put("id", nodes.size() + 1)
                    .put("member", member.startsWith("L") ? "learner" : "voter");
            if (member.equals("down")) {
                json.put("role", "unreachable");
            } else {
                int revision = Integer.parseInt(member.replaceAll("\\D", ""));
                int lacking = member.startsWith("old") ? 0 : 20 - revision;
                json.put("ready", true)
                        .put("role", member.startsWith("Q") ? "quarantined" : "follower")
                        .put("applied", 20)
                        .put("contentRevision", revision)
                        .put("contentLacking", lacking);
                if (!member.startsWith("old")) {
                    json.put("contentBytesLacking", lacking << 20);
                }
            }
            nodes.add(PeerStatusClient.node(json));
        }
        return new Copies(nodes);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        # members         | disks that may be lost | the first may leave
        20 20 20          | 1                      | true
        0 20 20           | 1                      | true
        20 20 0           | 1                      | false
        20 0 0            | 0                      | false
        15 15 15          | 1                      | false
        20 15 9           | 0                      | false
        20 20 down        | 0                      | true
        down 20 0         | 0                      | true
        down 19 19 L20    | 0                      | false
        L20 19            | 0                      | false
        L0 20             | 0                      | true
        down old5 old15   | 0                      | false
        20 old5 old5      | 0                      | false
        20 old20 old20    | 1                      | true
        20 20 20 20 0     | 2                      | true
        20 20 0 0 0       | 1                      | false
        15 15 15 15 down  | 1                      | false
        """)
    void onlyWhatTheReportsProve_counts(String members, long disks, boolean mayLeave) {
        Copies copies = copies(members);

        assertThat(copies.disksMayBeLost(new ClusterStatus.Quorums(copies.majority(), copies.majority()), 10))
                .isEqualTo(disks);
        assertThat(copies.againstLeaving(1, 20).isEmpty()).isEqualTo(mayLeave);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        # members         | the first may leave
        20 20 20          | true
        20 old20 old20    | true
        20 20 down        | false
        20 20 Q20         | false
        20 20 20 down     | true
        20 20 Q20 down    | false
        down 20 down      | true
        down 20 Q20       | true
        Q20 20 Q20        | true
        L20 20 20 down    | true
        L20 20 Q20        | true
        """)
    void aRunningVoter_leavesOnlyAMajorityThatIsKnownToBeSound(String members, boolean mayLeave) {
        assertThat(copies(members).againstQuorumWithout(1, Map.of()).isEmpty()).isEqualTo(mayLeave);
    }

    @Test
    void aRefusal_saysWhatEachVoterLacks() {
        assertThat(copies("20 15 down").againstLeaving(1, 20).orElseThrow())
                .endsWith("revision 20: node 2 lacks 5 chunks (5.0 MiB); node 3 does not answer");
    }
}
