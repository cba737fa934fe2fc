package io.patchbay.itests.distribution;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.patchbay.api.bridge.BridgeRecord;
import io.patchbay.itests.brokers.KafkaCluster;
import io.patchbay.itests.brokers.TcpProxy;
import io.patchbay.itests.distribution.FaultCell.Fault;
import io.patchbay.itests.distribution.FaultCell.Message;
import io.patchbay.itests.distribution.FaultCell.Scope;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;

import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The Kafka topics of a {@link FaultCell}, whose faults are size limits, ACLs and deletion. An
 * absent key has its own partition on the second broker, which is down during the fault.
 */
final class KafkaFaultRoute extends FaultRoute {
    private final Admin admin;
    private final TcpProxy proxy;
    private final Map<String, KafkaTopics.Reader> readers = new HashMap<>();
    private final Map<KafkaTopics.Reader, Integer> positions = new HashMap<>();

    KafkaFaultRoute(FaultCell cell, FaultFixture fixture) {
        super(cell, fixture);
        admin = fixture.kafkaAdmin();
        proxy = cell.isInNetwork() ? fixture.kafka().takeProxy() : null;
    }

    /** Shares one link where possible, because each has its own admin client. */
    @Override
    String linkName() {
        return proxy == null ? "kafka" : cell.name();
    }

    @Override
    Map<String, Object> linkSettings() {
        return Map.of(
                "endpoints",
                proxy == null ? fixture.kafka().endpoint() : "127.0.0.1:" + proxy.port(),
                // A consumer that could not leave its group delays its successor for this long.
                "properties",
                proxy == null ? Map.of() : Map.of("session.timeout.ms", 10_000));
    }

    @Override
    String brokerTopic(String topic, String key) {
        return name(topic);
    }

    private String name(String topic) {
        return cell.name() + "-" + topic;
    }

    @Override
    TcpProxy proxy() {
        return proxy;
    }

    @Override
    void prepare() throws Exception {
        super.prepare();
        for (String topic : FaultCell.TOPICS) {
            create(topic);
        }
    }

    private boolean isPartlyAbsent() {
        return cell.fault() == Fault.ABSENT && !cell.isAtCallee() && !cell.isInNetwork();
    }

    private void create(String topic) throws Exception {
        var replicas = new HashMap<>(Map.of(0, List.of(KafkaCluster.FIRST_BROKER)));
        if (isPartlyAbsent() && cell.scope() == Scope.KEY && topic.equals(FaultCell.BAD_TOPIC)) {
            // Of two partitions, only the bad key hashes to the second.
            replicas.put(1, List.of(KafkaCluster.SECOND_BROKER));
        }
        admin.createTopics(List.of(new NewTopic(name(topic), replicas))).all().get();
        fixture.awaitKafkaTopic(name(topic));
        if (cell.isOutbound()) {
            readers.put(topic, new KafkaTopics(fixture.kafka().endpoint()).read(name(topic)));
        }
    }

    @Override
    void setBrokerFaulty(boolean faulty) throws Exception {
        if (cell.fault() == Fault.REJECTED) {
            limitSize(faulty ? SIZE_LIMIT : 1 << 20);
        } else if (cell.fault() == Fault.REFUSED) {
            forbid(faulty);
        } else if (cell.scope() == Scope.TOPIC && faulty) {
            if (cell.isOutbound()) {
                readers.remove(FaultCell.BAD_TOPIC).close();
            }
            admin.deleteTopics(List.of(name(FaultCell.BAD_TOPIC))).all().get();
        } else if (cell.scope() == Scope.TOPIC) {
            create(FaultCell.BAD_TOPIC);
        }
    }

    private void limitSize(int bytes) throws Exception {
        var limit = new ConfigEntry("max.message.bytes", Integer.toString(bytes));
        var changes = new HashMap<ConfigResource, Collection<AlterConfigOp>>();
        for (String topic : FaultCell.TOPICS) {
            changes.put(
                    new ConfigResource(ConfigResource.Type.TOPIC, name(topic)),
                    List.of(new AlterConfigOp(limit, AlterConfigOp.OpType.SET)));
        }
        admin.incrementalAlterConfigs(changes).all().get();
    }

    /** Denies only the router's operation, so that the test can still use the other end. */
    private void forbid(boolean forbidden) throws Exception {
        AclBinding deny =
                acl(
                        cell.isOutbound() ? AclOperation.WRITE : AclOperation.READ,
                        AclPermissionType.DENY);
        if (forbidden) {
            admin.createAcls(List.of(acl(AclOperation.ALL, AclPermissionType.ALLOW), deny))
                    .all()
                    .get();
        } else {
            admin.deleteAcls(List.of(deny.toFilter())).all().get();
        }
    }

    private AclBinding acl(AclOperation operation, AclPermissionType permission) {
        String prefix = name(cell.scope() == Scope.TOPIC ? FaultCell.BAD_TOPIC : "");
        return new AclBinding(
                new ResourcePattern(ResourceType.TOPIC, prefix, PatternType.PREFIXED),
                new AccessControlEntry("User:*", "*", operation, permission));
    }

    @Override
    boolean canSend(Message message) {
        return cell.isOutbound() || !message.affected() || !isPartlyAbsent();
    }

    @Override
    void produce(Message message, byte[] value) throws Exception {
        fixture.kafkaProducer()
                .send(
                        new ProducerRecord<>(
                                name(message.topic()), message.key().getBytes(UTF_8), value))
                .get();
    }

    @Override
    void poll() {
        for (KafkaTopics.Reader reader : readers.values()) {
            List<BridgeRecord> records = reader.records();
            records.stream()
                    .skip(positions.getOrDefault(reader, 0))
                    .forEach(record -> accept(parse(record.payload())));
            positions.put(reader, records.size());
        }
    }

    @Override
    boolean reportsLag() {
        return cell.isAtCallee();
    }

    @Override
    public void close() {
        readers.values().parallelStream().forEach(KafkaTopics.Reader::close);
    }
}
