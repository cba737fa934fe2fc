package io.patchbay.store.replication;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.patchbay.spi.store.Change;
import io.patchbay.spi.store.WriteOrigin;
import io.patchbay.store.replication.InProcessCluster.Member;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.util.List;

/** Tests conditional commits and the resolution of conflicts in maps without a merge rule. */
class ConflictResolutionTest {

    private final InProcessCluster cluster = new InProcessCluster();
    private final Member a = cluster.start("a");
    private final Member b = cluster.start("b");

    @BeforeEach
    void replicateRecord() throws Exception {
        cluster.connectAll();
        a.put("specs", "key", "first");
        b.awaitValue("specs", "key", "first");
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    private static List<Change> record(String value) {
        return List.of(Change.put("specs", "key", value.getBytes(UTF_8)));
    }

    private boolean replaceOnA(String expected, String value) throws Exception {
        return a.store()
                .compareAndCommit(record(expected), record(value), WriteOrigin.USER)
                .toCompletableFuture()
                .join();
    }

    @Test
    void rejectsConditionalCommitAfterRemoteChange() throws Exception {
        b.put("specs", "key", "remote");
        a.awaitValue("specs", "key", "remote");

        assertThat(replaceOnA("first", "stale")).isFalse();
        assertThat(a.get("specs", "key")).isEqualTo("remote");
        assertThat(replaceOnA("remote", "current")).isTrue();
        b.awaitValue("specs", "key", "current");
    }

    @Test
    void prefersRemovalOverLaterConcurrentWrite() throws Exception {
        cluster.partitionAll();
        a.remove("specs", "key");
        b.put("specs", "key", "later");
        cluster.connectAll();

        b.awaitValue("specs", "key", null);
    }

    @Test
    void prefersConcurrentWriteOverCleanup() throws Exception {
        cluster.partitionAll();
        b.put("specs", "key", "earlier");
        a.store()
                .commit(List.of(Change.remove("specs", "key")), WriteOrigin.CLEANUP)
                .toCompletableFuture()
                .join();
        cluster.connectAll();

        a.awaitValue("specs", "key", "earlier");
    }
}
