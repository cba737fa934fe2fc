package io.patchbay.itests.distribution;

import static io.patchbay.itests.distribution.RouterProcess.eventually;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import com.sun.tools.attach.VirtualMachine;

import io.patchbay.itests.brokers.KafkaBroker;
import io.patchbay.testsupport.TestCertificate;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.List;

import javax.management.remote.JMXConnector;
import javax.management.remote.JMXConnectorFactory;
import javax.management.remote.JMXServiceURL;

/**
 * Bounds what the whole router allocates for a bridged record of 256 bytes. Unlike CPU time, that
 * does not depend on the machine. The optimizing compiler is off, so it removes no allocation.
 */
@Tag("load")
class BridgeAllocationIT {
    private static final int RECORDS = 50_000;
    private static final int BURST_RECORDS = 1000;
    private static final long MAX_INBOUND_BYTES = 6000;
    private static final long MAX_OUTBOUND_BYTES = 8000;

    private interface Round {
        void run() throws Exception;
    }

    @Test
    void boundsTheBytesPerRecord(@TempDir Path folder) throws Exception {
        TestCertificate identity = TestCertificate.create(folder, "localhost");
        try (KafkaBroker broker =
                        KafkaBroker.start(folder, identity.certificate(), identity.key());
                var router = new RouterProcess("-Xmx256m", "-XX:TieredStopAtLevel=1")) {
            var kafka = new KafkaTopics(broker);
            kafka.create(List.of("in", "out"));
            String bridges =
                    KafkaWorkload.bridges(
                            broker,
                            2,
                            i ->
                                    i == 0
                                            ? KafkaWorkload.outbound(0, "out", 1)
                                            : KafkaWorkload.inbound(0, "in"));
            router.withFeature("kafka", true).withConfig("bridges.json", bridges).start();
            eventually().until(() -> router.metric("patchbay_bridge_mapping_up") == 2);
            try (var workload = new KafkaWorkload(router);
                    JMXConnector jmx = connect(router)) {
                ThreadMXBean threads =
                        ManagementFactory.getPlatformMXBean(
                                jmx.getMBeanServerConnection(), ThreadMXBean.class);

                long inbound = bytesPerRecord(threads, () -> consume(broker, workload));
                long outbound = bytesPerRecord(threads, () -> publish(kafka, workload));

                System.out.printf(
                        "Bytes allocated per record: %d inbound, %d outbound%n", inbound, outbound);
                assertThat(inbound).as("inbound").isBetween(256L, MAX_INBOUND_BYTES);
                assertThat(outbound).as("outbound").isBetween(256L, MAX_OUTBOUND_BYTES);
            }
        }
    }

    private static JMXConnector connect(RouterProcess router) throws Exception {
        VirtualMachine jvm = VirtualMachine.attach(Long.toString(router.handle().pid()));
        try {
            return JMXConnectorFactory.connect(new JMXServiceURL(jvm.startLocalManagementAgent()));
        } finally {
            jvm.detach();
        }
    }

    /** The first round loads the classes. */
    private static long bytesPerRecord(ThreadMXBean threads, Round round) throws Exception {
        round.run();
        long before = threads.getTotalThreadAllocatedBytes();
        round.run();
        return (threads.getTotalThreadAllocatedBytes() - before) / RECORDS;
    }

    private static void consume(KafkaBroker broker, KafkaWorkload workload) {
        long expected = workload.received() + RECORDS;
        KafkaWorkload.produce(broker, "in", RECORDS);
        eventually().until(() -> workload.received() >= expected);
    }

    /** Asks the broker for the progress, because serving metrics makes the router allocate. */
    private static void publish(KafkaTopics kafka, KafkaWorkload workload) throws Exception {
        long expected = kafka.endOffset("out") + RECORDS;
        byte[] burst = KafkaWorkload.burst(1, BURST_RECORDS);
        for (int i = 0; i < RECORDS / BURST_RECORDS; i++) {
            workload.publish(burst);
        }
        eventually().until(() -> kafka.endOffset("out") >= expected);
    }
}
