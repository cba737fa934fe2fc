package io.patchbay.support.reload;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.patchbay.spi.store.Store;
import io.patchbay.support.health.NodeHealth;
import io.patchbay.support.health.Problem;
import io.patchbay.support.health.ProblemKind;
import io.patchbay.support.spec.DeclaredSpecs;
import io.patchbay.support.spec.SpecRepository;
import io.patchbay.testsupport.FrozenSamples;
import io.patchbay.testsupport.MemoryCluster;
import io.patchbay.testsupport.MemoryStore;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.net.URLEncoder;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;

class FileOwnershipTest {

    private final MemoryCluster cluster = new MemoryCluster();
    private final List<TestNode> nodes = new ArrayList<>();
    private final SpecRepository<String> items =
            new SpecRepository<>("item", "items", (json, unknownKeys) -> json.getString("value"));

    private TestNode a;
    private TestNode b;

    private final class TestNode {
        final Store store;
        final String file = UUID.randomUUID() + ".json";
        FileOwnership ownership;
        Map<String, String> content;

        TestNode(Store store, Map<String, String> content) {
            this.store = store;
            this.ownership = new FileOwnership(store, "items");
            nodes.add(this);
            edit(content);
        }

        void edit(Map<String, String> edited) {
            content = edited;
            var declarations = new HashMap<String, Object>();
            edited.forEach((name, value) -> declarations.put(items.key(name), json(value)));
            ownership.submit(file, new DeclaredSpecs(store, List.of(items), declarations));
            nodes.forEach(node -> node.ownership.poll());
        }

        void restart() {
            ownership.close();
            ownership = new FileOwnership(store, "items");
            edit(content);
        }

        Map<String, String> stored() {
            items.refresh(store);
            return items.all();
        }

        FilePlan plan() {
            return ownership.plan().orElseThrow();
        }

        boolean isPending() {
            return NodeHealth.problems().stream()
                    .anyMatch(
                            it ->
                                    it.kind() == ProblemKind.CONFIG_PENDING
                                            && it.subject().equals(file));
        }
    }

    private static Map<String, Object> json(String value) {
        return Map.of("value", value);
    }

    @BeforeEach
    void startTwoNodes() {
        a = new TestNode(cluster.addNode("a"), Map.of("x", "1"));
        b = new TestNode(cluster.addNode("b"), Map.of("x", "1"));
        assertNothingPending();
    }

    @AfterEach
    void close() {
        nodes.forEach(node -> node.ownership.close());
    }

    private void assertNothingPending() {
        assertThat(nodes).noneMatch(TestNode::isPending);
    }

    /** Another hash would make equal files on nodes of two releases appear to differ. */
    @Test
    void storesSameVersionsAsOtherReleases() throws Exception {
        var versions = new HashMap<String, byte[]>();
        a.store
                .map(FileOwnership.appliedMap("items"))
                .forEach(
                        "", (key, version) -> versions.put(URLEncoder.encode(key, UTF_8), version));

        new FrozenSamples("file-versions").assertUnchanged(versions);
    }

    @Test
    void rolloutAppliesEditOnceAndKeepsLaterApiChange() {
        a.edit(Map.of("x", "2", "y", "1"));
        assertThat(a.stored()).isEqualTo(Map.of("x", "2", "y", "1"));
        assertThat(b.isPending()).isTrue();

        items.remove(a.store, "y");
        b.edit(Map.of("x", "2", "y", "1"));

        assertThat(a.stored()).isEqualTo(Map.of("x", "2"));
        assertNothingPending();
    }

    @Test
    void outdatedFileNeitherRestoresNorOverwritesRecords() {
        a.edit(Map.of());
        b.restart();
        b.edit(Map.of("x", "edited copy"));

        assertThat(a.stored()).isEmpty();
        assertThat(b.plan().steps())
                .singleElement()
                .hasToString("create item x (the file of another node differs)");
    }

    @Test
    void joiningNodeWithAnotherFileChangesNothing() {
        items.put(a.store, "managed", json("1"));
        var c = new TestNode(cluster.addNode("c"), Map.of("managed", "1", "new", "1"));
        c.restart();
        assertThat(c.isPending()).isTrue();

        c.edit(Map.of("x", "1"));

        assertThat(a.stored()).containsOnlyKeys("x", "managed");
        assertNothingPending();
    }

    @Test
    void joiningNodeReportsRemovalUnlessItsFileIsEmpty() {
        a.edit(Map.of("x", "1", "revoked", "1"));
        var c = new TestNode(cluster.addNode("c"), Map.of("x", "1"));
        var d = new TestNode(cluster.addNode("d"), Map.of());
        assertThat(d.isPending()).isFalse();
        assertThat(c.isPending()).isTrue();
        assertThat(a.stored()).containsOnlyKeys("x", "revoked");

        c.ownership.apply(c.plan().id());

        assertThat(a.stored()).containsOnlyKeys("x");
    }

    @Test
    void editOfChangedRecordWaitsAsAWholeUntilItIsConfirmed() {
        items.put(a.store, "x", json("managed"));
        a.restart();
        assertNothingPending();

        a.edit(Map.of("y", "1"));
        b.edit(Map.of("y", "1"));
        a.restart();
        assertThat(a.stored()).isEqualTo(Map.of("x", "managed"));
        assertThat(a.plan().steps())
                .hasToString("[delete item x (the management API has changed it), create item y]");

        assertThat(a.ownership.apply(a.plan().id())).isTrue();
        b.ownership.poll();
        assertThat(a.stored()).isEqualTo(Map.of("y", "1"));
        assertNothingPending();
    }

    @Test
    void refusesPlanAfterFileOrRecordHasChanged() {
        items.put(a.store, "x", json("managed"));
        a.edit(Map.of("x", "2"));
        String first = a.plan().id();
        a.edit(Map.of("x", "3"));
        String second = a.plan().id();
        assertThat(a.ownership.apply(first)).isFalse();

        items.put(a.store, "x", json("managed again"));

        assertThat(a.ownership.apply(second)).isFalse();
        assertThat(a.stored()).containsEntry("x", "managed again");
    }

    @Test
    void revertingTheEditDropsItsPlan() {
        items.put(a.store, "managed", json("1"));
        a.edit(Map.of("x", "1", "managed", "2"));
        assertThat(a.isPending()).isTrue();

        a.edit(Map.of("x", "1"));

        assertThat(a.stored()).isEqualTo(Map.of("x", "1", "managed", "1"));
        assertNothingPending();
    }

    @Test
    void retriesEditThatTheStoreRejected() {
        var store = new MemoryStore();
        var node = new TestNode(store, Map.of());
        store.setDiskFull(true);
        node.edit(Map.of("x", "1"));
        assertThat(node.isPending()).isTrue();

        store.setDiskFull(false);
        node.ownership.poll();

        assertThat(node.stored()).containsOnlyKeys("x");
        assertNothingPending();
    }

    @Test
    void doesNotChangeRestoredRecordsWithoutConfirmation(@TempDir Path directory) {
        var node = new TestNode(new MemoryStore(), Map.of("x", "1"));
        node.store.backup(directory.resolve("backup"));
        node.edit(Map.of("y", "1"));

        node.store.restore(directory.resolve("backup"));
        node.ownership.poll();

        assertThat(node.stored()).containsOnlyKeys("x");
        assertThat(node.isPending()).isTrue();
        assertThat(NodeHealth.problems())
                .filteredOn(problem -> problem.subject().equals(node.file))
                .extracting(Problem::message)
                .singleElement()
                .asString()
                .contains("a backup")
                .doesNotContain("item");
    }
}
