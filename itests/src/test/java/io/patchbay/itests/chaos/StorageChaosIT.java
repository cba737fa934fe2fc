package io.patchbay.itests.chaos;

import static io.patchbay.itests.chaos.ChaosCluster.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.itests.distribution.RouterProcess;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

import java.nio.file.Path;
import java.util.List;
import java.util.Random;

/**
 * Verifies that damaged files, bad disks and reverted edits lose no acknowledged write while a good
 * copy exists, and none silently otherwise.
 */
@Tag("extended")
@ResourceLock(VirtualHosts.RESOURCE)
class StorageChaosIT {
    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path folder;

    @Test
    void keepsAcknowledgedWritesUnderStorageFaults() throws Exception {
        var ledger = new Ledger();
        var random = new Random(ClusterChaosIT.SEED);
        Path build = Path.of(System.getProperty("patchbay.distribution"));
        log("The nodes are in %s", folder);
        try (VirtualHosts hosts = ClusterChaosIT.hosts();
                var volumes = new Volumes();
                var workload = new StorageWorkload(hosts.ipOfTest(), ledger);
                var cluster =
                        new ChaosCluster(
                                hosts, ClusterChaosIT.NODES, folder, build, random, new History());
                var workers = new Workers()) {
            for (int node = 0; node < ClusterChaosIT.NODES; node++) {
                RouterProcess router = cluster.router(node);
                // No clock is skewed, and libfaketime slows down the many starts.
                router.withCommandPrefix(hosts.commandPrefix(node).toArray(String[]::new));
                router.withEnv("PATCHBAY_ADMIN_PORT", Integer.toString(StorageFaults.ADMIN_PORT));
                volumes.mount(router.base().resolve("data"));
                workload.configure(router);
            }
            cluster.startAll();

            List<String> violations =
                    new StorageFaults(cluster, hosts, volumes, workload, ledger, random)
                            .run(System.getProperty("chaos.faults", ""), workers);

            workers.stop();
            assertThat(violations).isEmpty();
        }
    }
}
