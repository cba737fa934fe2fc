package io.patchbay.itests.distribution;

import static io.patchbay.itests.distribution.ManagedRouter.MASTER;
import static io.patchbay.itests.distribution.ManagedRouter.assertRejected;
import static io.patchbay.itests.distribution.RouterProcess.eventually;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.itests.client.Caller;
import io.patchbay.itests.client.Exercises;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** Tests the {@code bondy.cluster.*} procedures and events. */
class ClusterManagementIT {
    @TempDir private Path folder;

    private ManagedRouter node(String name) throws IOException {
        return ManagedRouter.start(folder.resolve(name), "PATCHBAY_NODE_NAME", name);
    }

    @Test
    @Exercises({
        "bondy.cluster.members",
        "bondy.cluster.info",
        "bondy.cluster.connections",
        "bondy.cluster.conflicts",
        "bondy.cluster.join",
        "bondy.cluster.leave"
    })
    void joinsForgetsAndLeaves() throws IOException {
        try (ManagedRouter n1 = node("n1");
                ManagedRouter n2 = node("n2");
                Caller admin = n1.admin();
                Caller watcher = n1.admin()) {
            assertRejectsCallsOutsideMasterRealm(n1);
            watcher.subscribe("bondy.cluster.connection.up");
            watcher.subscribe("bondy.cluster.connection.down");
            String address = "127.0.0.1:" + n2.process().port("cluster");

            join(admin, n2, address);

            assertThat(watcher.event().args()).containsExactly("n2");
            assertThat(admin.result("bondy.cluster.members")).isEqualTo(List.of("n1", "n2"));
            assertThat(Caller.list(admin.result("bondy.cluster.connections")))
                    .singleElement()
                    .satisfies(
                            link ->
                                    assertThat(Caller.dict(link))
                                            .containsEntry("node", "n2")
                                            .containsEntry("address", address)
                                            .containsEntry("connected", true));
            assertThat(Caller.list(admin.result("bondy.cluster.conflicts"))).isEmpty();
            eventually()
                    .ignoreExceptions()
                    .untilAsserted(
                            () ->
                                    Cli.of(n1.process().base())
                                            .run("log set com.example WARN --node n2"));
            assertThat(admin.result("bondy.log.level.list"))
                    .asString()
                    .doesNotContain("com.example");
            eventually()
                    .untilAsserted(
                            () ->
                                    assertThat(admin.result("bondy.audit.list"))
                                            .asString()
                                            .contains("via=n1", "target_node=n2"));
            assertRejected(
                    admin, "bondy.error.invalid_value", "name", "bondy.cluster.forget", "n2");

            try (var status = Cli.of(n1.process().base()).start("cluster status --watch")) {
                status.awaitText("n2\tup\t" + address);
                n2.process().kill();
                status.awaitText("n2\tunreachable");
            }

            assertThat(watcher.event().args()).containsExactly("n2");
            assertThat(Caller.dict(admin.result("bondy.cluster.info")))
                    .containsEntry("nodename", "n1")
                    .containsEntry("unreachable", List.of("n2"));
            assertRejected(
                    admin, "bondy.error.invalid_value", "force", "bondy.cluster.forget", "n2");
            assertRejected(admin, "bondy.error.invalid_value", "force", "bondy.cluster.leave");
            try (var forget =
                    Cli.of(n1.process().base()).start("cluster forget n2 --force --yes")) {
                forget.awaitText("Removed node n2");
            }
            assertThat(Caller.list(admin.result("bondy.cluster.connections"))).isEmpty();
            assertRejected(admin, "bondy.error.not_found", "name", "bondy.cluster.forget", "n2");
            admin.result("bondy.cluster.leave");
            assertThat(Caller.dict(admin.result("bondy.cluster.info")))
                    .containsEntry("address", "");
        }
    }

    /**
     * Joins a node that was initialized alone. It must end its sessions, and must not revive a
     * default record that the existing installation has deleted.
     */
    private static void join(Caller admin, ManagedRouter fresh, String address) throws IOException {
        admin.result("bondy.group.delete", MASTER, "bondy.administrators");
        Object groups = admin.result("bondy.group.list", MASTER);
        Object id = clusterId(admin);
        try (Caller stale = fresh.admin()) {
            assertThat(clusterId(stale)).isNotEqualTo(id);

            admin.result("bondy.cluster.join", address);

            // The call only adds a seed. The nodes are linked after the other one has discarded its
            // records and has been dialed again.
            eventually().until(() -> Caller.list(admin.result("bondy.cluster.members")).size() > 1);
            assertThat(stale.awaitClosed()).isTrue();
        }
        eventually()
                .ignoreExceptions()
                .untilAsserted(
                        () -> {
                            try (Caller joined = fresh.admin()) {
                                assertThat(clusterId(joined)).isEqualTo(id);
                                assertThat(joined.result("bondy.group.list", MASTER))
                                        .isEqualTo(groups);
                            }
                            assertThat(fresh.process().get("/ready").statusCode()).isLessThan(300);
                        });
        assertThat(admin.result("bondy.group.list", MASTER)).isEqualTo(groups);
    }

    private static Object clusterId(Caller admin) throws IOException {
        return Caller.dict(admin.result("bondy.cluster.info")).get("cluster_id");
    }

    private static void assertRejectsCallsOutsideMasterRealm(ManagedRouter node)
            throws IOException {
        try (Caller operator = node.operator();
                Caller anonymous = node.caller(ManagedRouter.REALM, "anonymous")) {
            assertRejected(operator, ManagedRouter.NOT_AUTHORIZED, "", "bondy.cluster.members");
            assertRejected(anonymous, ManagedRouter.NOT_AUTHORIZED, "", "bondy.cluster.leave");
        }
    }
}
