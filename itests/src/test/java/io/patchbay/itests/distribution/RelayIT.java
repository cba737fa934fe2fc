package io.patchbay.itests.distribution;

import static io.patchbay.itests.distribution.ManagedRouter.assertRejected;
import static io.patchbay.itests.distribution.RouterProcess.eventually;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.itests.client.Caller;
import io.patchbay.itests.client.Exercises;
import io.patchbay.testsupport.Ports;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** Tests a relay between two routers, including restarts of either router. */
class RelayIT {
    private static final String BRIDGE = "bondy.router.bridge.";
    private static final Map<String, Object> BIDIRECTIONAL =
            Map.of("uri", "com.example.", "match", "prefix", "direction", "both");

    @TempDir private Path folder;

    private static Map<String, Object> spec(int port) {
        return Map.of(
                "name",
                "core",
                "endpoint",
                "127.0.0.1:" + port,
                "reconnect",
                Map.of("backoff_min", "100ms", "backoff_max", "500ms"),
                "realms",
                List.of(
                        Map.of(
                                "uri",
                                ManagedRouter.REALM,
                                "procedures",
                                List.of(BIDIRECTIONAL),
                                "topics",
                                List.of(BIDIRECTIONAL))));
    }

    private static void startGreeter(ManagedRouter router) throws IOException {
        Greeter.join(router.process().port("rawsocket-default"), ManagedRouter.REALM, "boss");
    }

    private static void awaitGreeting(ManagedRouter router) throws IOException {
        try (Caller caller = router.operator()) {
            Greeter.await(caller);
        }
    }

    /** Waits until the router accepts clients again. */
    private static void awaitReady(ManagedRouter router) {
        eventually()
                .ignoreExceptions()
                .until(
                        () -> {
                            try (Caller caller = router.operator()) {
                                return caller.call("bondy.ping").error() == null;
                            }
                        });
    }

    private static Map<String, Object> realmStatus(Caller admin) throws IOException {
        Map<String, Object> status = Caller.dict(admin.result(BRIDGE + "status", "core"));
        return status.get("status").equals("running")
                ? Caller.dict(Caller.list(status.get("realms")).getFirst())
                : status;
    }

    private static void assertRemoteContractApplies(ManagedRouter local, ManagedRouter remote)
            throws IOException {
        var entry =
                Map.of(
                        "realm",
                        ManagedRouter.REALM,
                        "kind",
                        "procedure",
                        "uri",
                        Greeter.PROCEDURE,
                        "kwargs_schema",
                        Map.of("required", List.of("name")));
        try (Caller admin = remote.admin();
                Caller caller = local.operator()) {
            admin.result(
                    "bondy.interface.load",
                    Map.of("id", "greeter", "validation", "enforce", "entries", List.of(entry)));

            Caller.Response response = caller.call(Greeter.PROCEDURE);

            assertThat(response.error()).isEqualTo("wamp.error.invalid_argument");
            assertThat(response.kwargs()).containsEntry("field", "/kwargs/name");
        }
    }

    @Test
    @Exercises({
        "bondy.router.bridge.add",
        "bondy.router.bridge.check_spec",
        "bondy.router.bridge.get",
        "bondy.router.bridge.list",
        "bondy.router.bridge.status",
        "bondy.router.bridge.start",
        "bondy.router.bridge.stop",
        "bondy.router.bridge.update",
        "bondy.router.bridge.remove"
    })
    void managesRelayAndReconnectsAfterRestarts() throws Exception {
        int port = Ports.reserve();
        String variable = "PATCHBAY_RAWSOCKET_PORT";
        try (ManagedRouter edge = ManagedRouter.start(folder.resolve("edge"));
                ManagedRouter core =
                        ManagedRouter.start(folder.resolve("core"), variable, "" + port)) {
            startGreeter(core);
            Map<String, Object> spec = spec(port);
            try (Caller admin = edge.admin()) {
                assertThat(Caller.dict(admin.result(BRIDGE + "check_spec", spec)))
                        .containsEntry("endpoint", spec.get("endpoint"))
                        .containsEntry("connect_timeout", 5000L);
                assertRejected(
                        admin,
                        "bondy.error.invalid_value",
                        "spec",
                        BRIDGE + "add",
                        Map.of("name", "core", "endpoint", "nowhere"));
                assertThat(
                                admin.call(BRIDGE + "add", List.of(spec), Map.of("autostart", true))
                                        .error())
                        .isNull();
                assertThat(Caller.list(admin.result(BRIDGE + "list"))).hasSize(1);
                assertThat(Caller.dict(admin.result(BRIDGE + "get", "core")))
                        .containsEntry("enabled", true);

                // The remote realm only allows anonymous clients to call.
                eventually()
                        .until(
                                () ->
                                        realmStatus(admin)
                                                .toString()
                                                .contains("wamp.error.not_authorized"));
                try (Caller remoteAdmin = core.admin()) {
                    remoteAdmin.result(
                            "bondy.grant.create",
                            ManagedRouter.REALM,
                            Map.of(
                                    "roles",
                                    List.of("anonymous"),
                                    "uri",
                                    "",
                                    "match",
                                    "prefix",
                                    "permissions",
                                    List.of("wamp.subscribe", "wamp.register", "wamp.publish")));
                }
                awaitGreeting(edge);

                admin.result(BRIDGE + "stop", "core");
                assertThat(realmStatus(admin)).containsEntry("status", "stopped");
                assertThat(Caller.dict(admin.result(BRIDGE + "status"))).containsKey("core");
                try (Caller caller = edge.operator()) {
                    assertThat(caller.call(Greeter.PROCEDURE).error())
                            .isEqualTo("wamp.error.no_such_procedure");
                }
                admin.result(BRIDGE + "start", "core");
                awaitGreeting(edge);
            }

            core.process().kill();
            core.process().start();
            awaitReady(core);
            startGreeter(core);
            awaitGreeting(edge);

            edge.process().kill();
            edge.process().start();
            awaitReady(edge);
            awaitGreeting(edge);

            try (Caller admin = edge.admin()) {
                admin.result(BRIDGE + "update", "core", spec(port));
                awaitGreeting(edge);
                assertThat(edge.process().metric("patchbay_relay_up")).isEqualTo(1);
                assertRemoteContractApplies(edge, core);
                admin.result(BRIDGE + "remove", "core");
                assertRejected(admin, "bondy.error.not_found", "name", BRIDGE + "status", "core");
            }
        }
    }
}
