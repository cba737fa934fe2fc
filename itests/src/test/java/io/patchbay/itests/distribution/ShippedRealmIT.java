package io.patchbay.itests.distribution;

import static io.patchbay.itests.distribution.ManagedRouter.NOT_AUTHORIZED;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.patchbay.itests.client.Caller;

import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Tests the secure defaults of a new installation. */
class ShippedRealmIT {
    private static final Map<String, Object> CALL_GRANT =
            Map.of(
                    "roles",
                    List.of("anonymous"),
                    "permissions",
                    List.of("wamp.call"),
                    "uri",
                    "",
                    "match",
                    "prefix");

    @RegisterExtension
    private static final RouterProcess router =
            new RouterProcess().withEnv("PATCHBAY_ADMIN_PASSWORD", AdminClient.PASSWORD);

    private static AdminClient admin;

    @BeforeAll
    static void start() throws IOException {
        admin = AdminClient.of(router);
    }

    @Test
    void acceptsTheNameOfTheMasterRealm() throws Exception {
        assertThat(admin.send("GET", "/realms/master").body()).contains("com.leapsight.bondy");
        assertThat(admin.send("GET", "/realms/master/users/admin").statusCode()).isEqualTo(200);
    }

    @Test
    void anonymousClientsCanRouteButNotManageOrKill() throws IOException {
        try (Caller client = join("realm1");
                Caller other = join("realm1")) {
            other.register("com.example.procedure");
            other.subscribe("com.example.topic");
            // The session of another test may still be closing.
            RouterProcess.eventually().until(() -> client.result("wamp.session.count").equals(2L));
            long id = (long) Caller.list(client.result("wamp.session.list")).get(0);
            assertThat(Caller.dict(client.result("wamp.session.get", id)))
                    .containsEntry("authrole", "anonymous");
            assertThat(client.result("bondy.ping")).isEqualTo("pong");

            for (String procedure :
                    List.of(
                            "wamp.session.kill",
                            "wamp.session.kill_by_authid",
                            "wamp.session.kill_by_authrole",
                            "wamp.session.kill_all",
                            "wamp.session.modify_details",
                            "wamp.registration.remove_callee",
                            "wamp.subscription.remove_subscriber",
                            "bondy.realm.list",
                            "bondy.user.list",
                            "bondy.registration.list",
                            "bondy.backup.create",
                            "bondy.rbac.authorize")) {
                assertThat(client.call(procedure, id).error())
                        .as(procedure)
                        .isEqualTo(NOT_AUTHORIZED);
            }
            assertThat(other.result("bondy.ping")).isEqualTo("pong");
        }
    }

    @Test
    void newRealmAllowsNothingAndGetsNoMessagesOfOthers() throws Exception {
        admin.sendOk("POST", "/realms", Map.of("uri", "com.empty"));
        createAnonymousRealm("com.ungranted", List.of());
        createAnonymousRealm("com.granted", List.of(CALL_GRANT));

        assertThatThrownBy(() -> join("com.empty")).hasMessageContaining("wamp.error.");
        try (Caller ungranted = join("com.ungranted");
                Caller granted = join("com.granted");
                Caller callee = join("realm1")) {
            callee.register("com.example.elsewhere");
            assertThat(ungranted.call("com.example.elsewhere").error()).isEqualTo(NOT_AUTHORIZED);
            assertThat(granted.call("com.example.elsewhere").error())
                    .isEqualTo("wamp.error.no_such_procedure");
        }
    }

    @Test
    void createsNoRealmForClient() throws Exception {
        assertThatThrownBy(() -> join("com.unknown")).hasMessageContaining("no_such_realm");
        assertThat(admin.send("GET", "/realms/com.unknown").statusCode()).isEqualTo(404);
    }

    @Test
    void neitherReturnsNorLogsSecrets() throws Exception {
        Map<String, Object> user = Map.of("username", "joe", "password", "a secret of joe");
        String responses =
                List.of(
                                admin.sendOk("POST", "/realms", Map.of("uri", "com.users")),
                                admin.sendOk("POST", "/realms/com.users/users", user),
                                admin.sendOk("GET", "/realms/com.users/users"),
                                admin.sendOk("GET", "/realms/com.users/users/joe"),
                                admin.sendOk("GET", "/realms"))
                        .toString();

        assertThat(responses).contains("joe");
        assertThat(responses + router.log())
                .doesNotContain("a secret of joe", AdminClient.PASSWORD)
                .doesNotContain("salt=", "stored_key", "server_key", "private_keys", "PRIVATE KEY");
    }

    @Test
    void createsNoFileThatOtherAccountsCanRead() throws IOException {
        for (String name : List.of("data", "log")) {
            try (Stream<Path> files = Files.walk(router.base().resolve(name), 1)) {
                for (Path file : files.toList()) {
                    assertThat(Files.getPosixFilePermissions(file))
                            .as(file.toString())
                            .doesNotContain(
                                    PosixFilePermission.OTHERS_READ,
                                    PosixFilePermission.OTHERS_EXECUTE);
                }
            }
        }
    }

    private static void createAnonymousRealm(String uri, List<?> grants) throws Exception {
        Map<String, Object> source =
                Map.of(
                        "usernames",
                        List.of("anonymous"),
                        "authmethod",
                        "anonymous",
                        "cidr",
                        "127.0.0.0/8");
        admin.sendOk(
                "POST",
                "/realms",
                Map.of(
                        "uri",
                        uri,
                        "authmethods",
                        List.of("anonymous"),
                        "sources",
                        List.of(source),
                        "grants",
                        grants));
    }

    private static Caller join(String realm) throws IOException {
        return Caller.join(router.port("rawsocket-default"), realm, "anonymous");
    }
}
