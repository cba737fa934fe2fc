package io.patchbay.store.replication;

import static io.patchbay.testsupport.Timeouts.await;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.patchbay.spi.cluster.ClusterIdentity.Claim;
import io.patchbay.spi.cluster.ClusterIdentity.State;
import io.patchbay.spi.cluster.ClusterIdentity.Verdict;
import io.patchbay.spi.store.Change;
import io.patchbay.spi.store.Store;
import io.patchbay.spi.store.WriteOrigin;
import io.patchbay.store.replication.InProcessCluster.Member;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

class ClusterIdentityTest {
    private static final Claim OLD_CLUSTER =
            new Claim(State.ESTABLISHED, "000000000000-0000000000000000");

    private final InProcessCluster nodes = new InProcessCluster();

    @AfterEach
    void close() {
        nodes.close();
    }

    private Member standalone(String name) {
        Member member = nodes.start(name);
        member.replication().updateMembership(Set.of(), false);
        return member;
    }

    private static CompletableFuture<Void> generate(Store store, String key) {
        return store.commit(
                        List.of(Change.put("users", key, "default".getBytes(UTF_8))),
                        WriteOrigin.GENERATED)
                .toCompletableFuture();
    }

    private static Claim claim(Member member) {
        return member.replication().claim();
    }

    private static void awaitReason(Member member, String text) {
        await().untilAsserted(
                        () ->
                                assertThat(member.replication().unmetCondition().orElse(""))
                                        .contains(text));
        assertThat(member.hasStore()).isFalse();
    }

    private Member restartWithoutIdentity(String name, Member member) {
        member.replication().close();
        member.localStore()
                .commit(
                        List.of(
                                Change.remove(
                                        StoredClusterIdentity.MAP, StoredClusterIdentity.KEY)));
        return nodes.start(name, member.localStore());
    }

    @Test
    void emptyNodesWaitForTheSeedThatHoldsTheData() throws Exception {
        List<Member> empty = List.of(nodes.start("a"), nodes.start("b"));
        for (Member member : empty) {
            member.blocker = Optional.of("no link with c");
            member.replication().updateMembership(Set.of(), false);
            awaitReason(member, "the records of another node (no link with c)");
        }
        nodes.connectAll();
        nodes.partitionAll();
        Member c = standalone("c");
        c.put("users", "admin", "rotated");

        nodes.connectAll();

        for (Member member : empty) {
            assertThat(member.get("users", "admin")).isEqualTo("rotated");
            assertThat(claim(member)).isEqualTo(claim(c));
        }
    }

    @Test
    void onlyTheInitializingNodeOpensBeforeTheDefaultsExist() throws Exception {
        Member a = nodes.start("a");
        Member b = nodes.start("b");
        a.completesBootstrap = false;
        nodes.connectAll();
        awaitReason(b, "node a to finish initializing");

        generate(a.store(), "admin").join();
        a.store().completeBootstrap();

        assertThat(b.get("users", "admin")).isEqualTo("default");
        assertThat(claim(b)).isEqualTo(claim(a));
    }

    @Test
    void provisionalNodeDiscardsItsDefaultsAndRejectsLateWrites() throws Exception {
        Member a = standalone("a");
        a.put("users", "admin", "rotated");
        Member b = standalone("b");
        Store discarded = b.store();
        generate(discarded, "admin").join();
        generate(discarded, "deleted").join();

        nodes.connectAll();

        for (Member member : List.of(b, a)) {
            assertThat(member.get("users", "admin")).isEqualTo("rotated");
            assertThat(member.get("users", "deleted")).isNull();
        }
        assertThat(generate(discarded, "admin")).isCompletedExceptionally();
    }

    @Test
    void nodeWithUserDataRefusesAnotherClusterAfterARestart() throws Exception {
        Member a = standalone("a");
        a.put("users", "alice", "1");
        a.replication().close();

        Member again = nodes.start("a", a.localStore());

        assertThat(again.replication().negotiate(OLD_CLUSTER)).isEqualTo(Verdict.MISMATCH);
        assertThat(claim(again)).isEqualTo(claim(a));
    }

    @Test
    void provisionalNodeKeepsItsKeysWhenItMeetsAMuchNewerCluster() {
        var newer = new Claim(State.ESTABLISHED, "f00000000000-0000000000000000");

        assertThat(standalone("a").replication().negotiate(newer)).isEqualTo(Verdict.MISMATCH);
    }

    @Test
    void nodeThatHasSeenAClusterDoesNotBootstrapAfterARestart() {
        Member a = nodes.start("a");
        a.replication().negotiate(OLD_CLUSTER);
        a.replication().close();

        Member again = nodes.start("a", a.localStore());
        again.replication().updateMembership(Set.of(), false);

        awaitReason(again, "the records of another node (a cluster exists");
    }

    @Test
    void generatedValueLosesToAnEarlierConcurrentEdit() throws Exception {
        Member a = nodes.start("a");
        Member b = nodes.start("b");
        nodes.connectAll();
        a.put("users", "existing", "1");
        b.awaitValue("users", "existing", "1");
        nodes.partitionAll();
        for (String key : List.of("existing", "new")) {
            a.put("users", key, "edited");
            generate(b.store(), key).join();
        }

        nodes.connectAll();

        b.awaitValue("users", "existing", "edited");
        b.awaitValue("users", "new", "edited");
    }

    @Test
    void nodeThatLostItsIdentityGetsItFromAPeer() throws Exception {
        Member a = nodes.start("a");
        Member b = nodes.start("b");
        nodes.connectAll();
        b.store();
        nodes.partitionAll();
        a = restartWithoutIdentity("a", a);

        nodes.connectAll();

        a.put("users", "alice", "1");
        b.awaitValue("users", "alice", "1");
        assertThat(claim(a)).isEqualTo(claim(b));
    }

    @Test
    void standaloneNodeThatLostItsIdentityNeverDiscardsItsRecords() throws Exception {
        Member a = standalone("a");
        generate(a.store(), "admin").join();

        Member again = restartWithoutIdentity("a", a);

        assertThat(again.replication().negotiate(OLD_CLUSTER)).isEqualTo(Verdict.MISMATCH);
        assertThat(again.get("users", "admin")).isEqualTo("default");
    }

    @Test
    void restoreKeepsTheCurrentIdentity() throws Exception {
        Member a = standalone("a");
        a.store().backup(Path.of("backup")).toCompletableFuture().join();
        a.store().restore(Path.of("backup")).toCompletableFuture().join();

        assertThat(claim(nodes.start("a", a.localStore())).state()).isEqualTo(State.ESTABLISHED);
    }
}
