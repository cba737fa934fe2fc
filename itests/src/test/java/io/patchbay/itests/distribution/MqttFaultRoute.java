package io.patchbay.itests.distribution;

import static io.patchbay.itests.distribution.RouterProcess.eventually;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.patchbay.itests.brokers.MqttBroker;
import io.patchbay.itests.brokers.MqttWireClient;
import io.patchbay.itests.brokers.TcpProxy;
import io.patchbay.itests.distribution.FaultCell.Fault;
import io.patchbay.itests.distribution.FaultCell.Message;
import io.patchbay.itests.distribution.FaultCell.Outcome;
import io.patchbay.itests.distribution.FaultCell.Scope;

import java.io.IOException;
import java.nio.file.Files;
import java.util.HashMap;
import java.util.Map;

/**
 * A Mosquitto broker for one {@link FaultCell}. MQTT has no keys, so a key is the last level of a
 * topic.
 */
final class MqttFaultRoute extends FaultRoute {
    private final MqttBroker broker;
    private final TcpProxy proxy;
    private MqttWireClient client;
    private AutoCloseable denial;
    private boolean limitsSize;

    MqttFaultRoute(FaultCell cell, FaultFixture fixture) throws IOException {
        super(cell, fixture);
        broker = fixture.startMosquitto(cell.name());
        if (refusesSubscription()) {
            broker.enableAccessControl();
        } else if (cell.isOutbound() && cell.fault() == Fault.REFUSED) {
            broker.enableAclFile();
        }
        proxy = new TcpProxy(broker.port());
        client = new MqttWireClient(broker.port());
        limitsSize = cell.isOutbound() && cell.fault() == Fault.REJECTED;
        if (cell.isOutbound()) {
            client.subscribe("#");
            readInBackground(() -> accept(parse(client.next().payload())));
        }
    }

    private boolean refusesSubscription() {
        return !cell.isOutbound() && !cell.isAtCallee() && cell.scope() == Scope.TOPIC;
    }

    @Override
    boolean canSend(Message message) {
        return !message.affected() || !refusesSubscription();
    }

    @Override
    Map<String, Object> linkSettings() {
        var link = new HashMap<String, Object>();
        link.put("endpoint", "127.0.0.1:" + proxy.port());
        if (limitsSize) {
            link.put("packet_bytes_max", SIZE_LIMIT + "B");
        }
        if (cell.isInNetwork()) {
            link.put("keep_alive", "5s");
        }
        if (cell.outcome() == Outcome.SPILL) {
            // With this version, 20 unacknowledged messages fill the broker's window.
            link.put("version", "3.1.1");
        }
        if (!cell.isOutbound() && !refusesSubscription()) {
            link.put("username", MqttBroker.USER);
            link.put("password", MqttBroker.PASSWORD);
        }
        return link;
    }

    @Override
    String brokerTopic(String topic, String key) {
        return topic + "/" + key;
    }

    @Override
    TcpProxy proxy() {
        return proxy;
    }

    @Override
    void assertSubscribed() throws IOException {
        if (!cell.isOutbound()) {
            assertThat(Files.readString(broker.log())).contains(FaultCell.TOPICS);
        }
    }

    @Override
    void setBrokerFaulty(boolean faulty) throws Exception {
        if (cell.fault() == Fault.REJECTED) {
            limitsSize = faulty;
        } else if (refusesSubscription()) {
            if (faulty) {
                denial = broker.deny(brokerTopic(FaultCell.BAD_TOPIC, "+"));
                // A session would keep the subscription that it already has.
                broker.kill();
                broker.restart();
                eventually()
                        .dontCatchUncaughtExceptions()
                        .until(() -> Files.readString(broker.log()).contains(FaultCell.GOOD_TOPIC));
            } else {
                denial.close();
            }
            // The change has disconnected all clients.
            client.close();
            client = new MqttWireClient(broker.port());
        } else if (!cell.isOutbound()) {
            broker.setPassword(faulty ? "changed" : MqttBroker.PASSWORD);
        } else if (faulty) {
            broker.denyTopics(
                    switch (cell.scope()) {
                        case KEY -> brokerTopic(FaultCell.BAD_TOPIC, FaultCell.BAD_KEY);
                        case TOPIC -> brokerTopic(FaultCell.BAD_TOPIC, "+");
                        default -> brokerTopic("+", "+");
                    });
        } else {
            broker.denyTopics();
        }
    }

    @Override
    void produce(Message message, byte[] value) throws IOException {
        client.publish(
                MqttWireClient.Message.of(
                        brokerTopic(message.topic(), message.key()), new String(value, UTF_8)));
    }

    @Override
    public void close() throws IOException {
        client.close();
        proxy.close();
    }
}
