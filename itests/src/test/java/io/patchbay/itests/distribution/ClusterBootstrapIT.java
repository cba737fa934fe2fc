package io.patchbay.itests.distribution;

import static io.patchbay.itests.distribution.RouterProcess.eventually;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.itests.client.Caller;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;

/** A router that was initialized alone joins an existing installation. */
class ClusterBootstrapIT {
    @TempDir private Path folder;

    private ManagedRouter node(String name) throws IOException {
        return ManagedRouter.start(folder.resolve(name), "PATCHBAY_NODE_NAME", name);
    }

    private static Object clusterId(Caller admin) throws IOException {
        return Caller.dict(admin.result("bondy.cluster.info")).get("cluster_id");
    }

    @Test
    void joiningRouterEndsItsSessionsAndDoesNotReviveDeletedDefaults() throws IOException {
        try (ManagedRouter existing = node("n2");
                ManagedRouter fresh = node("n1");
                Caller admin = existing.admin();
                Caller stale = fresh.admin()) {
            admin.result("bondy.group.delete", ManagedRouter.MASTER, "bondy.administrators");
            Object groups = admin.result("bondy.group.list", ManagedRouter.MASTER);
            Object id = clusterId(admin);
            assertThat(clusterId(stale)).isNotEqualTo(id);

            admin.result("bondy.cluster.join", "127.0.0.1:" + fresh.process().port("cluster"));

            assertThat(stale.awaitClosed()).isTrue();
            eventually()
                    .atMost(Duration.ofSeconds(60))
                    .ignoreExceptions()
                    .untilAsserted(
                            () -> {
                                try (Caller joined = fresh.admin()) {
                                    assertThat(clusterId(joined)).isEqualTo(id);
                                    assertThat(
                                                    joined.result(
                                                            "bondy.group.list",
                                                            ManagedRouter.MASTER))
                                            .isEqualTo(groups);
                                }
                                assertThat(fresh.process().get("/ready").statusCode())
                                        .isLessThan(300);
                            });
            assertThat(admin.result("bondy.group.list", ManagedRouter.MASTER)).isEqualTo(groups);
        }
    }
}
