package io.patchbay.store.replication;

import static io.patchbay.testsupport.Timeouts.await;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.store.replication.InProcessCluster.Member;
import io.patchbay.store.replication.replica.DisseminationSettings;
import io.patchbay.store.replication.replica.ReplicaCounters;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.util.List;

@Tag("slow")
class GossipReplicationTest {
    @Test
    void convergesWithoutDirectPushAndAntiEntropy() throws Exception {
        try (var cluster = new GossipCluster(6, DisseminationSettings.GOSSIP_ONLY)) {
            List<Member> members = cluster.members();
            String large = "v".repeat(20_000);

            members.get(1).put("users", "alice", "1");
            awaitValue(members, "alice", "1");

            members.get(2).put("users", "large", large);
            awaitValue(members, "large", large);

            for (int i = 0; i < 60; i++) {
                members.get(i % 6).put("users", "u" + i, "1");
            }
            members.get(3).remove("users", "alice");
            awaitValue(members, "alice", null);
            for (Member member : members) {
                await().until(() -> member.store().map("users").size() == 61);
                ReplicaCounters counters =
                        member.replication().replicator().orElseThrow().counters();
                assertThat(counters.pushed.sum()).isZero();
            }
        }
    }

    private static void awaitValue(List<Member> members, String key, String value)
            throws Exception {
        for (Member member : members) {
            member.awaitValue("users", key, value);
        }
    }
}
