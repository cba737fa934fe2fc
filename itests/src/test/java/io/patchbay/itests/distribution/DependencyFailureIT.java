package io.patchbay.itests.distribution;

import static io.patchbay.itests.distribution.RouterProcess.eventually;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;

import io.patchbay.itests.client.Background;
import io.patchbay.itests.client.Caller;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Lets everything that depends on a realm or on another system miss it, be refused by it, and wait
 * for it in vain. Each must raise a problem, and clear it after the recovery. All faults exist at
 * once, which also shows that none stops the others.
 */
class DependencyFailureIT {
    private interface Step {
        void run() throws Exception;
    }

    /**
     * @param subject a part of the problem's subject
     * @param use makes one attempt, whatever its outcome
     */
    private record Fault(String kind, String subject, Step use) {}

    private final List<Fault> faults = new ArrayList<>();
    private final List<Step> repairs = new ArrayList<>();
    private final List<AutoCloseable> resources = new ArrayList<>();
    private ManagedRouter router;
    private Caller admin;
    private volatile boolean isRepaired;

    @Test
    void reportsEachFaultUntilItIsRepaired(@TempDir Path folder) throws Exception {
        try (ManagedRouter started = ManagedRouter.start(folder)) {
            router = started;
            admin = own(router.admin());
            missRealm();
            for (String fault : List.of("refusing", "hanging", "stalling")) {
                failUpstream(fault);
            }
            failAuthorizer("absent");
            failAuthorizer("hanging");
            refuseRegistration();
            failRelay();

            eventually()
                    .untilAsserted(() -> assertThat(useAll()).containsExactlyElementsOf(faults));
            assertThat(Cli.of(router.process().base()).expect(0, "api upstreams").out())
                    .contains("refusing", "failing");
            assertThat(admin.result("bondy.rpc_gateway.service.list").toString())
                    .contains("realm late does not exist", "procedure_already_exists");

            isRepaired = true;
            for (Step repair : repairs) {
                repair.run();
            }
            eventually().untilAsserted(() -> assertThat(useAll()).isEmpty());
        } finally {
            for (AutoCloseable resource : resources) {
                resource.close();
            }
        }
    }

    /** Returns the faults that are reported. */
    private List<Fault> useAll() throws Exception {
        var reported = new ArrayList<Fault>();
        for (Fault fault : faults) {
            fault.use.run();
            if (router.process().problems(fault.kind).keySet().stream()
                    .anyMatch(it -> it.contains(fault.subject))) {
                reported.add(fault);
            }
        }
        return reported;
    }

    private <T extends AutoCloseable> T own(T resource) {
        resources.add(resource);
        return resource;
    }

    private void missRealm() throws IOException {
        admin.result("bondy.realm.create", Map.of("uri", "late"));
        loadApi("orphan", "late", Map.of("type", "static"));
        admin.result("bondy.realm.delete", "late");
        loadService("orphan", "late", "http://127.0.0.1:1");
        faults.add(new Fault("api_failed", "orphan", () -> {}));
        faults.add(new Fault("http_service_failing", "orphan", () -> {}));
        repairs.add(() -> admin.result("bondy.realm.create", Map.of("uri", "late")));
    }

    private void failUpstream(String fault) throws IOException {
        var server =
                HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext(
                "/",
                exchange -> {
                    if (isRepaired || fault.equals("refusing")) {
                        exchange.sendResponseHeaders(isRepaired ? 204 : 503, -1);
                        exchange.close();
                    } else if (fault.equals("stalling")) {
                        exchange.sendResponseHeaders(200, 2);
                        exchange.getResponseBody().write('x');
                        exchange.getResponseBody().flush();
                    }
                });
        server.start();
        resources.add(() -> server.stop(0));
        String url = "http://127.0.0.1:" + server.getAddress().getPort();
        loadApi(
                fault,
                ManagedRouter.REALM,
                Map.of("type", "forward", "host", url, "timeout", "500ms"));
        loadService(fault, ManagedRouter.REALM, url);
        Caller caller = own(router.operator());
        faults.add(new Fault("upstream_failing", url, () -> get("/" + fault + "/x")));
        faults.add(new Fault("http_service_failing", fault, () -> caller.call("service." + fault)));
    }

    private void get(String path) throws InterruptedException {
        URI uri = URI.create("http://127.0.0.1:" + router.process().port("http-public") + path);
        try (var http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
            http.send(HttpRequest.newBuilder(uri).build(), BodyHandlers.discarding());
        } catch (IOException e) {
            // The response of a stalling server is cut off.
        }
    }

    private void failAuthorizer(String fault) throws IOException {
        String procedure = "authorizer." + fault;
        var realm = new HashMap<>(realm(fault));
        realm.put("groups", List.of(Map.of("name", "checked")));
        realm.put(
                "users",
                List.of(
                        Map.of("username", "boss"),
                        Map.of("username", "guest", "groups", List.of("checked"))));
        realm.put("role_authorizers", Map.of("checked", procedure));
        admin.result("bondy.realm.create", realm);
        Caller callee = own(router.caller(fault, "boss"));
        if (fault.equals("hanging")) {
            callee.register(procedure);
        }
        Caller guest = own(router.caller(fault, "guest"));
        faults.add(
                new Fault("auth_procedure_failing", procedure, () -> guest.publishError("topic")));
        repairs.add(
                () -> {
                    callee.close();
                    Caller next = own(router.caller(fault, "boss"));
                    eventually().until(() -> next.registerError(procedure) == null);
                    Background.start(() -> next.answerAll(true));
                });
    }

    private void refuseRegistration() throws IOException {
        Caller callee = own(router.operator());
        callee.register("service.taken");
        loadService("taken", ManagedRouter.REALM, "http://127.0.0.1:1");
        faults.add(new Fault("http_service_failing", "taken", () -> {}));
        repairs.add(callee::close);
    }

    /**
     * The relays connect to a second router, which lacks one realm and grants nothing in another.
     */
    private void failRelay() throws IOException {
        ManagedRouter remote =
                own(ManagedRouter.start(router.process().base().resolveSibling("remote")));
        Caller remoteAdmin = remote.admin();
        resources.addFirst(remoteAdmin);
        for (String uri : List.of("missing", "denying")) {
            admin.result("bondy.realm.create", realm(uri));
            var route = Map.of("uri", "topic", "match", "exact", "direction", "out");
            admin.result(
                    "bondy.router.bridge.add",
                    Map.of(
                            "name",
                            uri,
                            "enabled",
                            true,
                            "endpoint",
                            "127.0.0.1:" + remote.process().port("rawsocket-default"),
                            "reconnect",
                            Map.of("backoff_min", "200ms", "backoff_max", "500ms"),
                            "realms",
                            List.of(Map.of("uri", uri, "topics", List.of(route)))));
        }
        var denying = new HashMap<>(realm("denying"));
        denying.put(
                "grants",
                List.of(
                        grantAll(),
                        Map.of(
                                "roles",
                                List.of("anonymous"),
                                "uri",
                                "topic",
                                "match",
                                "exact",
                                "effect",
                                "deny",
                                "permissions",
                                List.of("wamp.publish"))));
        remoteAdmin.result("bondy.realm.create", denying);
        Caller publisher = own(router.caller("denying", "boss"));
        faults.add(new Fault("relay_down", "missing", () -> {}));
        faults.add(new Fault("relay_rejected", "denying", () -> publisher.publishError("topic")));
        repairs.add(
                () -> {
                    remoteAdmin.result("bondy.realm.create", realm("missing"));
                    assertThat(
                                    remoteAdmin
                                            .call(
                                                    "bondy.realm.delete",
                                                    List.of("denying"),
                                                    Map.of("force", true))
                                            .error())
                            .isNull();
                    remoteAdmin.result("bondy.realm.create", realm("denying"));
                });
    }

    private static Map<String, Object> realm(String uri) {
        return Map.of(
                "uri", uri,
                "authmethods", List.of("trust", "anonymous"),
                "users", List.of(Map.of("username", "boss")),
                "sources",
                        List.of(
                                Map.of(
                                        "usernames",
                                        "all",
                                        "authmethod",
                                        "trust",
                                        "cidr",
                                        "127.0.0.0/8"),
                                Map.of(
                                        "usernames",
                                        List.of("anonymous"),
                                        "authmethod",
                                        "anonymous",
                                        "cidr",
                                        "127.0.0.0/8")),
                "grants", List.of(grantAll()));
    }

    private static Map<String, Object> grantAll() {
        return Map.of(
                "roles",
                List.of("all", "anonymous"),
                "uri",
                "",
                "match",
                "prefix",
                "permissions",
                List.of("wamp.call", "wamp.register", "wamp.publish", "wamp.subscribe"));
    }

    private void loadApi(String id, String realm, Map<String, ?> action) throws IOException {
        var paths = Map.of("/x", Map.of("get", Map.of("action", action)));
        var versions = Map.of("1", Map.of("base_path", "/" + id, "paths", paths));
        admin.result(
                "bondy.http_gateway.api.load",
                Map.of("id", id, "realm_uri", realm, "versions", versions));
    }

    private void loadService(String name, String realm, String url) throws IOException {
        var procedures = Map.of("get", Map.of("realm", realm, "uri", "service." + name));
        admin.result(
                "bondy.rpc_gateway.service.load",
                name,
                Map.of(
                        "base_url",
                        url,
                        "timeout",
                        "500ms",
                        "retries",
                        0,
                        "procedures",
                        procedures));
    }
}
