package io.patchbay.itests.distribution;

import static io.patchbay.itests.distribution.RouterProcess.eventually;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.itests.brokers.KafkaBroker;
import io.patchbay.itests.client.Caller;
import io.patchbay.testsupport.TestCertificate;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.GroupListing;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** Tests what happens to the consumer groups of mappings whose shards run on two nodes. */
class KafkaClusterIT {
    private static final String TOPIC = "orders";
    private static final int SHARDS = 4;

    @TempDir private Path folder;
    private Admin kafka;

    @Test
    void keepsGroupsAfterRenameRollbackAndChangeOfCluster() throws Exception {
        try (KafkaBroker broker = startBroker("broker");
                Admin client = Admin.create(Map.of("bootstrap.servers", broker.plainEndpoint()));
                ManagedRouter n1 = node("n1", "");
                ManagedRouter n2 = node("n2", "127.0.0.1:" + n1.process().port("cluster"));
                Caller admin = n1.admin()) {
            kafka = client;
            eventually()
                    .until(() -> admin.result("bondy.cluster.members").equals(List.of("n1", "n2")));
            admin.result("bondy.bridge.link.add", link(broker));
            add(admin, "first");

            add(admin, "renamed");
            admin.result("bondy.bridge.remove", "first");
            eventually().until(() -> memberCount("patchbay-first") == 0);

            Object backup = Caller.dict(admin.result("bondy.backup.create")).get("filename");
            eventually()
                    .until(
                            () ->
                                    admin.result("bondy.backup.status")
                                            .equals(Map.of("status", "idle")));
            add(admin, "later");
            admin.result("bondy.backup.restore", Map.of("filename", backup));
            n1.process().awaitLog("leaving consumer group patchbay-later");
            n2.process().awaitLog("leaving consumer group patchbay-later");
            assertThat(groups()).contains("patchbay-later");

            n2.process().terminate();
            n2.process().exitCode();
            awaitMembers("renamed");
            broker.produce(TOPIC, "one");
            eventually().until(() -> delivered(admin) == 1);

            try (KafkaBroker other = startBroker("other")) {
                other.produce(TOPIC, "before the first start");
                admin.result("bondy.bridge.link.update", "kafka", link(other));
                n1.process().awaitLog("keeping consumer group patchbay-renamed");
                assertThat(groups()).contains("patchbay-first", "patchbay-renamed");
                try (Admin moved =
                        Admin.create(Map.of("bootstrap.servers", other.plainEndpoint()))) {
                    kafka = moved;
                    awaitMembers("renamed");
                    var offsets =
                            moved.listConsumerGroupOffsets("patchbay-renamed")
                                    .partitionsToOffsetAndMetadata();
                    assertThat(offsets.get()).hasSize(SHARDS);
                    assertThat(delivered(admin)).isOne();
                }
            }
        }
    }

    private KafkaBroker startBroker(String name) throws Exception {
        Path directory = Files.createDirectories(folder.resolve(name));
        TestCertificate identity = TestCertificate.create(directory, "localhost");
        KafkaBroker broker = KafkaBroker.start(directory, identity.certificate(), identity.key());
        broker.createTopic(TOPIC, SHARDS);
        return broker;
    }

    private ManagedRouter node(String name, String seeds) throws IOException {
        ManagedRouter node =
                ManagedRouter.start(
                        folder.resolve(name),
                        "PATCHBAY_NODE_NAME",
                        name,
                        "PATCHBAY_CLUSTER_SEEDS",
                        seeds);
        node.process().deploy("io.patchbay.bridge.kafka");
        return node;
    }

    private static Map<String, Object> link(KafkaBroker broker) {
        return Map.of("name", "kafka", "connector", "kafka", "endpoints", broker.plainEndpoint());
    }

    private void add(Caller admin, String name) throws IOException {
        admin.result(
                "bondy.bridge.add",
                Map.of(
                        "name",
                        name,
                        "link",
                        "kafka",
                        "shards",
                        SHARDS,
                        "from",
                        Map.of("topics", TOPIC, "begin", "latest", "encoding", "string"),
                        "action",
                        Map.of("realm", ManagedRouter.REALM, "topic", "com.acme.orders")));
        awaitMembers(name);
    }

    private static long delivered(Caller admin) throws IOException {
        return (Long) Caller.dict(admin.result("bondy.bridge.status", "renamed")).get("delivered");
    }

    private void awaitMembers(String mapping) {
        String group = "patchbay-" + mapping;
        eventually().until(() -> groups().contains(group) && memberCount(group) == SHARDS);
    }

    private int memberCount(String group) throws Exception {
        return kafka.describeConsumerGroups(List.of(group)).all().get().get(group).members().size();
    }

    private List<String> groups() throws Exception {
        return kafka.listGroups().all().get().stream().map(GroupListing::groupId).toList();
    }
}
