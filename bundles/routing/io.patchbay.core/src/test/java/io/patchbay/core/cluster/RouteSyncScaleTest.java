package io.patchbay.core.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.testkit.TestClient;
import io.patchbay.wamp.Uri;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.time.Duration;

/**
 * Measures the initial route sync from four peers. See {@code bench/README.md} for running it at a
 * larger scale.
 */
@Tag("slow")
class RouteSyncScaleTest {
    private static final Logger LOG = LoggerFactory.getLogger(RouteSyncScaleTest.class);
    private static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();
    private static final int ENTRIES = Integer.getInteger("scale.entries", 8_000);
    private static final int PEERS = 4;
    private static final int ENTRIES_PER_CLIENT = 50_000;

    @Test
    void joiningNodeReceivesAllRoutes() {
        try (var nodes = new InMemoryCluster(PEERS + 1)) {
            nodes.disconnectAll();
            for (int node = 0; node < PEERS; node++) {
                register(nodes, node);
            }
            long before = usedHeap();
            long start = THREADS.getCurrentThreadCpuTime();

            for (int node = 0; node < PEERS; node++) {
                nodes.get(node).link(nodes.get(PEERS));
            }

            long cpuNanos = THREADS.getCurrentThreadCpuTime() - start;
            LOG.info(
                    "Synchronized {} routes in {} ms of CPU time, {} bytes each",
                    ENTRIES,
                    Duration.ofNanos(cpuNanos).toMillis(),
                    (usedHeap() - before) / ENTRIES);
            var registrations = nodes.get(PEERS).realm().dealer().registrations();
            for (int node = 0; node < PEERS; node++) {
                assertThat(registrations.find(Uri.of(name(node, ENTRIES / PEERS - 1)))).isNotNull();
            }
        }
    }

    private static void register(InMemoryCluster nodes, int node) {
        TestClient client = nodes.client(node);
        for (int i = 0; i < ENTRIES / PEERS; i++) {
            if (i % ENTRIES_PER_CLIENT == ENTRIES_PER_CLIENT - 1) {
                client = nodes.client(node);
            }
            client.register(name(node, i));
        }
    }

    private static String name(int node, int i) {
        return "com.example.node" + node + ".procedure" + i;
    }

    private static long usedHeap() {
        System.gc();
        Runtime runtime = Runtime.getRuntime();
        return runtime.totalMemory() - runtime.freeMemory();
    }
}
