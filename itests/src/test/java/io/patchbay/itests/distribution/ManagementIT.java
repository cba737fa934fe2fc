package io.patchbay.itests.distribution;

import static io.patchbay.itests.distribution.ManagedRouter.NOT_AUTHORIZED;
import static io.patchbay.itests.distribution.ManagedRouter.assertRejected;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.patchbay.api.management.ManagementOperation;
import io.patchbay.itests.client.Caller;
import io.patchbay.itests.client.Exercises;
import io.patchbay.reference.DeclaredOperations;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/** Tests user management and the authorization of management procedures. */
class ManagementIT {
    private static final String SECRET = "correct horse";
    private static final List<String> OPERATORS = List.of("operators");

    @TempDir private static Path folder;

    private static ManagedRouter router;

    @BeforeAll
    static void start() throws IOException {
        router = ManagedRouter.start(folder);
    }

    @AfterAll
    static void stop() {
        if (router != null) {
            router.close();
        }
    }

    @Test
    @Exercises("bondy.ping")
    void everySessionMayPing() throws IOException {
        for (String user : List.of("boss", "guest", "anonymous")) {
            try (Caller caller = router.caller("com.acme", user)) {
                assertThat(caller.result("bondy.ping")).isEqualTo("pong");
                assertThat(caller.result("com.bondy.ping")).isEqualTo("pong");
                assertThat(caller.result("com.leapsight.bondy.ping")).isEqualTo("pong");
            }
        }
    }

    @Test
    @Exercises("bondy.procedure.list")
    void listsDeclaredProcedures() throws IOException {
        try (Caller admin = router.admin()) {
            assertThat(Caller.list(admin.result("bondy.procedure.list")))
                    .extracting(procedure -> Caller.dict(procedure).get("uri"))
                    .contains("bondy.ping", "bondy.user.add")
                    .isSubsetOf(
                            DeclaredOperations.ALL.stream().map(ManagementOperation::uri).toList());
        }
    }

    @Test
    void unknownProcedureFailsWithNoSuchProcedure() throws IOException {
        try (Caller operator = router.operator()) {
            assertThat(operator.call("bondy.telemetry.metrics").error())
                    .isEqualTo("wamp.error.no_such_procedure");
        }
    }

    @Test
    @Exercises({
        "bondy.user.add",
        "bondy.user.get",
        "bondy.user.list",
        "bondy.user.update",
        "bondy.user.delete",
        "bondy.user.enable",
        "bondy.user.disable",
        "bondy.user.is_enabled",
        "bondy.user.add_alias",
        "bondy.user.remove_alias",
        "bondy.user.add_group",
        "bondy.user.add_groups",
        "bondy.user.remove_group",
        "bondy.user.remove_groups",
        "bondy.user.grants"
    })
    void managesUserFromOwnRealm() throws IOException {
        try (Caller operator = router.operator()) {
            Map<String, Object> joe =
                    Caller.dict(
                            operator.result(
                                    "bondy.user.add",
                                    Map.of("username", "Joe", "password", SECRET)));
            assertThat(joe).containsEntry("username", "joe").containsEntry("has_password", true);
            assertThat(operator.result("bondy.user.get", "com.acme", "joe")).isEqualTo(joe);
            assertThat(operator.result("bondy.security.find_user", "joe")).isEqualTo(joe);
            assertThat(Caller.list(operator.result("bondy.user.list"))).contains(joe);

            operator.result("bondy.user.update", "joe", Map.of("meta", Map.of("floor", 4L)));
            operator.result("bondy.group.add", Map.of("name", "night"));
            operator.result("bondy.user.add_group", "joe", "night");
            operator.result("bondy.user.add_groups", "joe", List.of("operators"));
            operator.result("bondy.user.add_alias", "joe", "joseph");
            assertThat(Caller.dict(operator.result("bondy.user.get", "joseph")))
                    .containsEntry("groups", List.of("night", "operators"))
                    .containsEntry("aliases", List.of("joseph"))
                    .containsEntry("meta", Map.of("floor", 4L));

            operator.result("bondy.user.remove_group", "joe", "night");
            operator.result("bondy.user.remove_groups", "joe", List.of("operators"));
            operator.result("bondy.user.remove_alias", "joe", "joseph");
            assertThat(operator.result("bondy.user.get", "joe"))
                    .isEqualTo(with(joe, "meta", Map.of("floor", 4L)));

            operator.result("bondy.user.disable", "joe");
            assertThat(operator.result("bondy.user.is_enabled", "joe")).isEqualTo(false);
            operator.result("bondy.user.enable", "joe");
            assertThat(operator.result("bondy.user.is_enabled", "joe")).isEqualTo(true);

            Map<String, Object> grant =
                    Map.of(
                            "roles", List.of("joe"),
                            "permissions", List.of("wamp.call"),
                            "resource", Map.of("uri", "com.a", "match", "exact"));
            operator.result(
                    "bondy.grant.create",
                    Map.of("roles", "joe", "permissions", List.of("wamp.call"), "uri", "com.a"));
            assertThat(Caller.list(operator.result("bondy.user.grants", "joe")))
                    .singleElement()
                    .satisfies(
                            actual ->
                                    assertThat(Caller.dict(actual))
                                            .containsEntry("resource", grant.get("resource"))
                                            .containsEntry("permissions", List.of("wamp.call")));

            operator.result("bondy.user.delete", "joe");
            assertRejected(operator, "bondy.error.not_found", "", "bondy.user.get", "joe");
        }
    }

    @Test
    void anonymousUserHasGrantsOfAnonymousRole() throws IOException {
        Map<String, Object> grant =
                Map.of(
                        "roles",
                        "anonymous",
                        "permissions",
                        List.of("wamp.call"),
                        "uri",
                        "com.guest");
        try (Caller operator = router.operator()) {
            operator.result("bondy.grant.create", grant);

            assertThat(operator.result("bondy.user.grants", "anonymous").toString())
                    .contains("com.guest");

            operator.result("bondy.grant.revoke", grant);
        }
    }

    @Test
    void selfDisableReturnsResultAndRevokesAccess() throws IOException {
        try (Caller operator = router.operator()) {
            operator.result("bondy.user.add", Map.of("username", "leaver", "groups", OPERATORS));
            try (Caller leaver = router.caller("com.acme", "leaver");
                    Caller other = router.caller("com.acme", "leaver")) {
                leaver.result("bondy.user.disable", "leaver");

                assertThat(leaver.call("bondy.ping").error()).isEqualTo(NOT_AUTHORIZED);
                assertThat(other.awaitClosed()).isTrue();
            }
        }
    }

    private static Map<String, Object> with(Map<String, Object> map, String key, Object value) {
        var changed = new HashMap<>(map);
        changed.put(key, value);
        return changed;
    }

    @Test
    @Exercises("bondy.user.change_password")
    void passwordChangeVerifiesOldPasswordIfGiven() throws IOException {
        try (Caller operator = router.operator()) {
            operator.result("bondy.user.add", Map.of("username", "ann", "password", SECRET));
            String change = "bondy.user.change_password";

            assertRejected(
                    operator,
                    "bondy.error.bad_signature",
                    "",
                    change,
                    "com.acme",
                    "ann",
                    "another secret",
                    "not that secret");
            operator.result(change, "com.acme", "ann", "another secret", SECRET);
            operator.result(change, "ann", "a third secret");
            assertRejected(
                    operator,
                    "bondy.error.bad_signature",
                    "",
                    change,
                    "com.acme",
                    "ann",
                    "a fourth secret",
                    "another secret");
            operator.result(change, "com.acme", "ann", "a fourth secret", "a third secret");
            assertRejected(
                    operator, "bondy.error.invalid_data", "password", change, "ann", "short");
        }
        assertThat(router.process().log())
                .doesNotContain(SECRET, "another secret", "a third secret");
    }

    @Test
    void reportsInvalidUserData() throws IOException {
        try (Caller operator = router.operator()) {
            String add = "bondy.user.add";
            assertRejected(operator, "bondy.error.missing_required_value", "data", add);
            assertRejected(operator, "bondy.error.invalid_datatype", "data", add, "joe");
            assertRejected(
                    operator, "bondy.error.missing_required_value", "username", add, Map.of());
            assertRejected(
                    operator,
                    "bondy.error.no_such_groups",
                    "groups/0",
                    add,
                    Map.of("username", "tim", "groups", List.of("nobody")));
            assertRejected(
                    operator, "bondy.error.already_exists", "", add, Map.of("username", "boss"));
            assertRejected(
                    operator,
                    "wamp.error.invalid_argument",
                    "",
                    "bondy.user.get",
                    "com.acme",
                    "boss",
                    "more");
            assertRejected(operator, "bondy.error.not_found", "", "bondy.user.delete", "nobody");
            assertRejected(operator, "bondy.error.not_found", "", "bondy.user.enable", "nobody");
            assertRejected(operator, "bondy.error.not_found", "", "bondy.user.grants", "nobody");

            Caller.Response typo =
                    operator.call(add, Map.of("username", "tim", "pasword", "a misplaced secret"));
            assertThat(typo.kwargs()).containsEntry("field", "pasword");
            assertThat(typo.toString()).doesNotContain("a misplaced secret");
        }
    }

    @Test
    void reportsInvalidUserUpdate() throws IOException {
        try (Caller operator = router.operator()) {
            operator.result("bondy.user.add", Map.of("username", "kit"));
            String update = "bondy.user.update";
            assertRejected(operator, "bondy.error.missing_required_value", "data", update, "kit");
            assertRejected(
                    operator, "bondy.error.invalid_datatype", "data", update, "kit", List.of());
            assertRejected(
                    operator, "bondy.error.invalid_datatype", "username", update, 1, Map.of());
            assertRejected(operator, "bondy.error.not_found", "", update, "nobody", Map.of());
            assertUpdateRejected(
                    operator, "bondy.error.no_such_groups", "groups/0", "groups", "nobody");
            assertUpdateRejected(operator, "bondy.error.invalid_data", "groups/0", "groups", 1);
            assertUpdateRejected(
                    operator, "bondy.error.invalid_data", "aliases/0", "aliases", "kit");
            assertUpdateRejected(
                    operator, "bondy.error.already_exists", "aliases/0", "aliases", "boss");
            for (var invalid :
                    Map.<String, Object>of(
                                    "enabled", "yes",
                                    "meta", 1,
                                    "username", "other",
                                    "password", "short",
                                    "sso_realm_uri", "com.sso",
                                    "shoe_size", 43)
                            .entrySet()) {
                Map<String, Object> data = Map.of(invalid.getKey(), invalid.getValue());
                assertRejected(
                        operator,
                        "bondy.error.invalid_data",
                        invalid.getKey(),
                        update,
                        "kit",
                        data);
            }
            assertUpdateRejected(
                    operator,
                    "bondy.error.invalid_data",
                    "authorized_keys/0",
                    "authorized_keys",
                    "x");
        }
    }

    private static void assertUpdateRejected(
            Caller operator, String error, String field, String list, Object item)
            throws IOException {
        Map<String, Object> data = Map.of(list, List.of(item));
        assertRejected(operator, error, field, "bondy.user.update", "kit", data);
    }

    @Test
    void reportsInvalidAlias() throws IOException {
        try (Caller operator = router.operator()) {
            operator.result("bondy.user.add", Map.of("username", "lee"));
            for (String procedure : List.of("bondy.user.add_alias", "bondy.user.remove_alias")) {
                assertRejected(
                        operator, "bondy.error.missing_required_value", "username", procedure);
                assertRejected(
                        operator, "bondy.error.missing_required_value", "alias", procedure, "lee");
                assertRejected(
                        operator, "bondy.error.invalid_datatype", "alias", procedure, "lee", 1);
                assertRejected(operator, "bondy.error.not_found", "", procedure, "nobody", "leo");
            }
            String add = "bondy.user.add_alias";
            assertRejected(operator, "bondy.error.invalid_data", "aliases/0", add, "lee", "x");
            assertRejected(operator, "bondy.error.already_exists", "aliases/0", add, "lee", "boss");
            for (int i = 0; i < 5; i++) {
                operator.result(add, "lee", "leo" + i);
            }
            assertRejected(operator, "bondy.error.invalid_data", "aliases", add, "lee", "leo5");
        }
    }

    @Test
    void reportsInvalidUsernameArgument() throws IOException {
        try (Caller operator = router.operator()) {
            for (String procedure :
                    List.of("get", "delete", "enable", "disable", "is_enabled", "grants")) {
                String uri = "bondy.user." + procedure;
                assertRejected(operator, "bondy.error.missing_required_value", "username", uri);
                assertRejected(operator, "bondy.error.invalid_datatype", "username", uri, 1);
                assertRejected(operator, "bondy.error.not_found", "", uri, "nobody");
            }
        }
    }

    @Test
    void paginatesUserList() throws IOException {
        try (Caller admin = router.admin()) {
            admin.result("bondy.realm.create", Map.of("uri", "com.many", "users", users(5)));

            assertThat(names(admin, Map.of("limit", 2))).containsExactly("user0", "user1");
            assertThat(names(admin, Map.of("limit", 9, "after", "user2")))
                    .containsExactly("user3", "user4");
            assertThat(listUsers(admin, Map.of("limit", 0)).error())
                    .isEqualTo("bondy.error.invalid_value");
            assertThat(listUsers(admin, Map.of("after", 1)).error())
                    .isEqualTo("bondy.error.invalid_datatype");
        }
    }

    private static List<Map<String, Object>> users(int count) {
        return IntStream.range(0, count)
                .mapToObj(i -> Map.<String, Object>of("username", "user" + i))
                .toList();
    }

    private static Caller.Response listUsers(Caller admin, Map<String, ?> kwargs)
            throws IOException {
        return admin.call("bondy.user.list", List.of("com.many"), kwargs);
    }

    private static List<Object> names(Caller admin, Map<String, ?> kwargs) throws IOException {
        return Caller.list(listUsers(admin, kwargs).args().get(0)).stream()
                .map(user -> Caller.dict(user).get("username"))
                .toList();
    }

    @Test
    void rejectsUnauthorizedAndAnonymousCallers() throws IOException {
        for (String user : List.of("guest", "anonymous")) {
            try (Caller caller = router.caller("com.acme", user)) {
                assertRejected(caller, NOT_AUTHORIZED, "", "bondy.user.list");
                assertRejected(caller, NOT_AUTHORIZED, "", "com.bondy.user.list");
            }
        }
        assertThatThrownBy(() -> router.caller("com.leapsight.bondy", "anonymous"))
                .hasMessageContaining("wamp.error.no_matching_auth_method");
    }

    @Test
    void denyGrantCoversProcedureAliases() throws IOException {
        try (Caller limited = router.caller("com.acme", "limited")) {
            assertThat(limited.result("bondy.group.list")).isNotNull();
            for (String name :
                    List.of(
                            "bondy.user.list",
                            "com.bondy.user.list",
                            "com.leapsight.bondy.user.list",
                            "bondy.security.list_users")) {
                assertRejected(limited, NOT_AUTHORIZED, "", name);
            }
        }
    }

    @Test
    void managesOtherRealmsOnlyFromMasterRealm() throws IOException {
        try (Caller operator = router.operator();
                Caller admin = router.admin()) {
            assertThat(admin.result("bondy.user.get", "COM.Acme", "boss"))
                    .isEqualTo(operator.result("bondy.user.get", "boss"));
            assertRejected(
                    operator, NOT_AUTHORIZED, "", "bondy.user.get", "com.leapsight.bondy", "admin");
            assertRejected(operator, NOT_AUTHORIZED, "", "bondy.realm.list");
            assertRejected(operator, NOT_AUTHORIZED, "", "bondy.realm.get", "com.acme");
            assertRejected(admin, "bondy.error.not_found", "", "bondy.user.list", "com.nowhere");
            assertRejected(
                    admin,
                    "bondy.error.invalid_datatype",
                    "realm_uri",
                    "bondy.user.get",
                    1,
                    "boss");
        }
    }

    @Test
    void publishesUserEvents() throws IOException {
        try (Caller operator = router.operator();
                Caller watcher = router.operator()) {
            watcher.subscribe("bondy.user.logged_in");
            router.caller("com.acme", "limited").close();
            assertThat(watcher.event().args()).containsExactly("com.acme", "limited");
            watcher.subscribe("bondy.user.added");
            watcher.subscribe("bondy.user.updated");
            watcher.subscribe("bondy.user.credentials_changed");
            watcher.subscribe("bondy.user.deleted");

            operator.result("bondy.user.add", Map.of("username", "eve"));
            assertThat(watcher.event().args()).containsExactly("eve");
            operator.result("bondy.user.change_password", "eve", SECRET);
            assertThat(watcher.event().args()).containsExactly("com.acme", "eve");
            assertThat(watcher.event().args()).containsExactly("com.acme", "eve");
            operator.result("bondy.user.delete", "eve");
            assertThat(watcher.event().args()).containsExactly("com.acme", "eve");
        }
    }

    @Test
    @Exercises("bondy.audit.list")
    void onlyMasterRealmReadsAuditLog() throws IOException {
        try (Caller admin = router.admin();
                Caller operator = router.operator()) {
            admin.result("bondy.log.level.reset", "com.audited");

            assertThat(operator.call("bondy.audit.list").error())
                    .isEqualTo(ManagedRouter.NOT_AUTHORIZED);
            var entries = (List<?>) ((Map<?, ?>) admin.result("bondy.audit.list")).get("entries");
            assertThat(entries.getFirst().toString())
                    .contains("bondy.log.level.reset", "com.audited", "node=");
        }
    }

    @Test
    @Exercises({"bondy.log.level.list", "bondy.log.level.set", "bondy.log.level.reset"})
    void onlyMasterRealmChangesLogLevels() throws IOException {
        Map<String, String> entry = Map.of("logger", "com.example", "level", "DEBUG");
        try (Caller admin = router.admin();
                Caller operator = router.operator()) {
            assertThat(operator.call("bondy.log.level.set", "com.example", "debug").error())
                    .isEqualTo(ManagedRouter.NOT_AUTHORIZED);
            router.process()
                    .awaitLog(
                            "Request denied", "boss", "bondy.log.level.set", "requires a session");

            admin.result("bondy.log.level.set", "com.example", "debug");
            assertThat(Caller.list(admin.result("bondy.log.level.list"))).contains(entry);
            admin.result("bondy.log.level.reset", "com.example");
            assertThat(Caller.list(admin.result("bondy.log.level.list"))).doesNotContain(entry);
        }
    }
}
