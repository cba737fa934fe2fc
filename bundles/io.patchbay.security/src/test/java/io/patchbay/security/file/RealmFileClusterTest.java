package io.patchbay.security.file;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.api.metrics.MetricSource.Sink;
import io.patchbay.security.record.RecordId;
import io.patchbay.security.record.RecordJsonCodec;
import io.patchbay.security.repository.SecurityRepository;
import io.patchbay.testsupport.MemoryCluster;
import io.patchbay.wamp.Uri;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Tests the realm files of several nodes that share their records. */
class RealmFileClusterTest {
    private static final Uri SHOP = Uri.of("shop");
    private static final String NO_SHOP = "[{\"uri\": \"other\"}]";
    private static final String DIFFERING = "patchbay_config_file_differing_nodes";
    private static final String DEFERRED = "patchbay_config_file_deferred_edits";

    private final MemoryCluster cluster = new MemoryCluster();
    private final List<TestNode> nodes = new ArrayList<>();
    @TempDir Path directory;
    private TestNode a;
    private TestNode b;

    private static String shop(String description, String... users) {
        List<Object> declared = new ArrayList<>();
        for (String user : users) {
            declared.add(Map.of("username", user));
        }
        Map<String, Object> shop =
                Map.of("uri", "shop", "description", description, "users", declared);
        return "[{\"uri\": \"other\"}, %s]".formatted(new String(RecordJsonCodec.write(shop)));
    }

    private final class TestNode {
        final SecurityRepository repository;
        final Path file;
        RealmFileWatcher watcher;
        int writes;

        TestNode(String name, String json) throws IOException {
            repository = new SecurityRepository(cluster.addNode(name));
            file = Files.writeString(directory.resolve(name), json);
            nodes.add(this);
            restart();
        }

        void restart() {
            watcher = new RealmFileWatcher(file, repository, (user, password, realm, old) -> old);
            settle();
        }

        void edit(String json) throws IOException {
            Files.writeString(file, json + " ".repeat(++writes)); // a new size forces a reload
            settle();
        }

        double gauge(String wanted) {
            var values = new HashMap<String, Double>();
            watcher.collect(
                    new Sink() {
                        @Override
                        public void counter(String name, String help, double n, String... labels) {}

                        @Override
                        public void gauge(String name, String help, double n, String... labels) {
                            values.put(name, n);
                        }
                    });
            return values.get(wanted);
        }
    }

    private void settle() {
        for (int round = 0; round < 2; round++) {
            nodes.forEach(node -> node.watcher.reloadIfChanged());
        }
    }

    private String description() {
        return a.repository.realm(SHOP).map(realm -> realm.description()).orElse("no realm");
    }

    private void assertNoAlarms() {
        for (TestNode node : nodes) {
            assertThat(List.of(node.gauge(DIFFERING), node.gauge(DEFERRED))).containsOnly(0.0);
        }
    }

    @BeforeEach
    void startTwoNodes() throws IOException {
        a = new TestNode("a", shop("v1", "joe"));
        a.repository.commit(List.of(RecordId.MASTER_CREATED.put(new byte[] {'1'})));
        b = new TestNode("b", shop("v1", "joe"));
        assertNoAlarms();
    }

    @Test
    void deletesRealmOnlyWhenNoNodeDeclaresIt() throws IOException {
        b.edit(NO_SHOP);
        b.restart();

        assertThat(a.repository.hasUser(SHOP, "joe")).isTrue();
        assertThat(List.of(a.gauge(DIFFERING), b.gauge(DIFFERING))).containsOnly(1.0);
        assertThat(b.gauge(DEFERRED)).isEqualTo(2);

        a.edit(NO_SHOP);

        assertThat(description()).isEqualTo("no realm");
        assertNoAlarms();
    }

    @Test
    void keepsRealmWithUndeclaredUsersUntilTheyAreGone() throws IOException {
        RecordId customer = RecordId.user(SHOP, "customer");
        byte[] user = RecordJsonCodec.write(Map.of("username", "customer"));
        a.repository.commit(List.of(customer.put(user)));

        a.edit(NO_SHOP);
        b.edit(NO_SHOP);

        assertThat(a.repository.bytes(customer)).isPresent();
        assertThat(a.repository.hasUser(SHOP, "joe")).isTrue();
        assertThat(a.gauge(DEFERRED)).isPositive();

        a.repository.commit(List.of(customer.remove()));
        settle();

        assertThat(description()).isEqualTo("no realm");
        assertNoAlarms();
    }

    @Test
    void rolloutAppliesEditOnceAndKeepsLaterApiChange() throws IOException {
        a.edit(shop("v2", "joe", "jane"));
        assertThat(description()).isEqualTo("v2");
        a.repository.commit(List.of(RecordId.user(SHOP, "jane").remove()));

        b.edit(shop("v2", "joe", "jane"));

        assertThat(a.repository.hasUser(SHOP, "jane")).isFalse();
        assertNoAlarms();
    }

    @Test
    void rollbackWaitsForAllNodesThatHaveTheCurrentVersion() throws IOException {
        a.edit(shop("v2"));
        b.edit(shop("v2"));

        b.edit(shop("v1", "joe"));

        assertThat(description()).isEqualTo("v2");
        assertThat(a.repository.hasUser(SHOP, "joe")).isFalse();

        a.edit(shop("v1", "joe"));

        assertThat(description()).isEqualTo("v1");
        assertThat(a.repository.hasUser(SHOP, "joe")).isTrue();
        assertNoAlarms();
    }

    @Test
    void rollbackOfTheOnlyEditedNodeAppliesAtOnce() throws IOException {
        a.edit(shop("v2", "joe", "jane"));

        a.edit(shop("v1", "joe"));

        assertThat(description()).isEqualTo("v1");
        assertThat(a.repository.hasUser(SHOP, "jane")).isFalse();
        assertNoAlarms();
    }

    @Test
    void oneNodeDoesNotRestoreDeletedRealmEvenWithNewUser() throws IOException {
        a.edit(NO_SHOP);
        b.edit(NO_SHOP);

        b.edit(shop("v1", "joe", "jane"));

        assertThat(description()).isEqualTo("no realm");
        assertThat(a.repository.hasUser(SHOP, "jane")).isFalse();
    }

    @Test
    void joiningNodeWithAnotherFileChangesNothing() throws IOException {
        RecordId customer = RecordId.user(SHOP, "customer");
        a.repository.commit(
                List.of(customer.put(RecordJsonCodec.write(Map.of("username", "customer")))));
        var c = new TestNode("c", shop("shipped", "customer"));
        assertThat(a.gauge(DIFFERING)).isOne();
        assertThat(c.gauge(DIFFERING)).isEqualTo(2);

        c.edit(shop("shipped and edited", "customer"));
        assertThat(description()).isEqualTo("v1");
        c.edit(shop("v1", "joe"));

        assertThat(a.repository.bytes(customer)).isPresent();
        assertNoAlarms();
    }

    @Test
    void removedNodeNoLongerDefersRemovalAndItsAdditionsStay() throws IOException {
        b.edit(shop("v1", "joe", "jane"));
        nodes.remove(b);
        a.edit(shop("v1"));
        assertThat(a.repository.hasUser(SHOP, "joe")).isTrue();

        cluster.removeNode("b");
        settle();

        assertThat(a.repository.hasUser(SHOP, "joe")).isFalse();
        assertThat(a.repository.hasUser(SHOP, "jane")).isTrue();
        assertNoAlarms();
    }

    @Test
    void nodeWithoutFileTakesNoPart() throws IOException {
        Files.delete(b.file);
        settle();
        assertThat(description()).isEqualTo("v1");

        a.edit(shop("v1"));

        assertThat(a.repository.hasUser(SHOP, "joe")).isFalse();
        assertNoAlarms();
    }
}
