package io.patchbay.itests.brokers;

import io.patchbay.testsupport.Ports;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Two Kafka brokers in child processes, for tests of partial outages. The first is also the
 * controller. ACLs are enforced for the resources that have any.
 */
public final class KafkaCluster implements AutoCloseable {
    public static final int FIRST_BROKER = 1;
    public static final int SECOND_BROKER = 2;

    private static final int PROXIES = 4;

    private final Path folder;
    private final int controllerPort = Ports.reserve();
    private final int port = Ports.reserve();
    private final int secondPort = Ports.reserve();
    private final List<TcpProxy> proxies = new ArrayList<>();
    private final AtomicInteger usedProxies = new AtomicInteger();
    private final BrokerProcess first;
    private BrokerProcess second;

    /** Starts the first broker and waits until it is ready. */
    public KafkaCluster(Path folder) throws IOException {
        this.folder = folder;
        String advertised = listener("PLAIN", port);
        String listeners = advertised + "," + listener("CONTROLLER", controllerPort);
        for (int i = 0; i < PROXIES; i++) {
            int target = Ports.reserve();
            proxies.add(new TcpProxy(target));
            listeners += "," + listener("PROXY" + i, target);
            advertised += "," + listener("PROXY" + i, proxies.getLast().port());
        }
        first = start(FIRST_BROKER, "broker,controller", listeners, advertised);
    }

    /** Returns the {@code host:port} of the first broker. */
    public String endpoint() {
        return "127.0.0.1:" + port;
    }

    /**
     * Returns an unused proxy to the first broker. It has a listener of its own that advertises the
     * proxy, so that clients do not bypass it after bootstrapping.
     */
    public TcpProxy takeProxy() {
        return proxies.get(usedProxies.getAndIncrement());
    }

    /** Starts the second broker with its previous data, and waits until it is ready. */
    public void startSecondBroker() throws IOException {
        String listener = listener("PLAIN", secondPort);
        second = start(SECOND_BROKER, "broker", listener, listener);
    }

    /** Shuts the second broker down, which leaves its partitions without a leader. */
    public void stopSecondBroker() {
        second.terminate();
    }

    private static String listener(String name, int port) {
        return name + "://127.0.0.1:" + port;
    }

    private BrokerProcess start(int id, String roles, String listeners, String advertised)
            throws IOException {
        Path home = Files.createDirectories(folder.resolve("broker" + id));
        Path file = home.resolve("server.properties");
        String protocols = "CONTROLLER:PLAINTEXT,PLAIN:PLAINTEXT";
        for (int i = 0; i < PROXIES; i++) {
            protocols += ",PROXY" + i + ":PLAINTEXT";
        }
        Files.writeString(
                file,
                """
                node.id=%d
                process.roles=%s
                listeners=%s
                advertised.listeners=%s
                listener.security.protocol.map=%s
                controller.quorum.voters=1@127.0.0.1:%d
                log.dirs=%s/data
                controller.listener.names=CONTROLLER
                inter.broker.listener.name=PLAIN
                authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer
                allow.everyone.if.no.acl.found=true
                auto.create.topics.enable=false
                broker.heartbeat.interval.ms=500
                group.initial.rebalance.delay.ms=0
                offsets.topic.num.partitions=1
                offsets.topic.replication.factor=1
                transaction.state.log.num.partitions=1
                transaction.state.log.replication.factor=1
                transaction.state.log.min.isr=1
                log.retention.ms=-1
                log.cleaner.dedupe.buffer.size=2000000
                num.network.threads=1
                """
                        .formatted(
                                id, roles, listeners, advertised, protocols, controllerPort, home));
        return BrokerProcess.startJava(
                KafkaMain.class.getName(),
                home.resolve("log"),
                "Kafka Server started",
                file.toString(),
                endpoint(),
                "");
    }

    @Override
    public void close() {
        proxies.forEach(TcpProxy::close);
        if (second != null) {
            second.close();
        }
        first.close();
    }
}
