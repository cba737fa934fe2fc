package io.patchbay.itests.distribution;

import static io.patchbay.itests.distribution.ManagedRouter.MASTER;
import static io.patchbay.itests.distribution.ManagedRouter.NOT_AUTHORIZED;
import static io.patchbay.itests.distribution.ManagedRouter.assertRejected;
import static io.patchbay.itests.distribution.RouterProcess.eventually;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.itests.client.Caller;
import io.patchbay.itests.client.Exercises;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Tests the management procedures for realms, groups, sources, grants, sessions and backups. */
class RealmManagementIT {
    private static final List<String> TIA_GROUPS = List.of("quiet", "operators");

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
    @Exercises({
        "bondy.interface.load",
        "bondy.interface.get",
        "bondy.interface.list",
        "bondy.contract.list",
        "bondy.contract.asyncapi",
        "bondy.contract.schema",
        "wamp.reflection.topic.list",
        "wamp.reflection.topic.describe"
    })
    void keepsContractsUntilTheirRealmIsDeleted() throws IOException {
        String realm = "com.described";
        var grant =
                Map.of(
                        "roles",
                        "all",
                        "permissions",
                        List.of("wamp.call", "wamp.publish"),
                        "uri",
                        "",
                        "match",
                        "prefix");
        var definition =
                Map.of(
                        "uri", realm,
                        "authmethods", List.of("trust"),
                        "users", List.of(Map.of("username", "joe")),
                        "sources", sources(),
                        "grants", List.of(grant));
        var entry =
                Map.of(
                        "realm",
                        realm,
                        "kind",
                        "topic",
                        "uri",
                        "news",
                        "args_schema",
                        Map.of("minItems", 1));
        var document = Map.of("id", "press", "validation", "enforce", "entries", List.of(entry));
        try (Caller admin = router.admin()) {
            assertThat(admin.call("bondy.interface.load", document).error()).endsWith("not_found");
            admin.result("bondy.realm.create", definition);
            admin.result("bondy.interface.load", document);

            try (Caller joe = router.caller(realm, "joe")) {
                assertThat(joe.publishError("news")).isEqualTo("wamp.error.invalid_argument");
                assertThat(joe.result("wamp.reflection.topic.list")).isEqualTo(List.of("news"));
                assertThat(Caller.dict(joe.result("wamp.reflection.topic.describe", "news")))
                        .containsEntry("source", "press");
                assertThat(joe.call("bondy.interface.load", document).error())
                        .endsWith("not_authorized");
            }
            assertThat(admin.result("bondy.contract.list", realm).toString())
                    .contains("violations=1");
            assertThat(Caller.dict(admin.result("bondy.contract.asyncapi", realm)))
                    .containsKey("channels");
            assertThat(Caller.dict(admin.result("bondy.contract.schema", realm)))
                    .containsKey("properties");
            assertThat(Caller.list(admin.result("bondy.interface.list")))
                    .contains(admin.result("bondy.interface.get", "press"));

            admin.call("bondy.realm.delete", List.of(realm), Map.of("force", true));
            admin.result("bondy.realm.create", definition);

            RouterProcess.eventually()
                    .until(() -> admin.result("bondy.contract.list", realm).equals(List.of()));
            admin.call("bondy.realm.delete", List.of(realm), Map.of("force", true));
        }
    }

    @Test
    @Exercises({
        "bondy.realm.create",
        "bondy.realm.get",
        "bondy.realm.list",
        "bondy.realm.update",
        "bondy.realm.delete",
        "bondy.realm.grants",
        "bondy.realm.security.enable",
        "bondy.realm.security.disable",
        "bondy.realm.security.status",
        "bondy.realm.security.is_enabled"
    })
    void managesRealmLifecycle() throws IOException {
        try (Caller admin = router.admin();
                Caller watcher = router.admin()) {
            watcher.subscribe("bondy.realm.created");
            watcher.subscribe("bondy.realm.updated");
            watcher.subscribe("bondy.realm.deleted");
            Map<String, Object> created =
                    Caller.dict(
                            admin.result(
                                    "bondy.realm.create",
                                    Map.of(
                                            "uri", "com.made",
                                            "authmethods", List.of("trust"),
                                            "users", List.of(Map.of("username", "joe")),
                                            "sources", sources(),
                                            "grants", grants("all"))));
            assertThat(watcher.event().args()).containsExactly("com.made");
            assertThat(created)
                    .containsEntry("security_status", "enabled")
                    .doesNotContainKeys("private_keys", "encryption_keys", "users");
            assertThat(Caller.dict(admin.result("bondy.realm.get", "COM.MADE")))
                    .containsEntry("uri", "com.made")
                    .containsEntry("authmethods", List.of("trust"));
            assertThat(Caller.list(admin.result("bondy.realm.list")))
                    .anySatisfy(
                            realm ->
                                    assertThat(Caller.dict(realm))
                                            .containsEntry("uri", "com.made"));
            assertThat(Caller.list(admin.result("bondy.realm.grants", "com.made"))).hasSize(1);

            admin.result("bondy.realm.update", "com.made", Map.of("description", "other"));
            assertThat(Caller.dict(admin.result("bondy.realm.get", "com.made")))
                    .containsEntry("description", "other");
            assertThat(watcher.event().args()).containsExactly("com.made");
            Caller session = router.caller("com.made", "joe");
            assertThat(session.call("com.made.nothing").error()).isEqualTo(NOT_AUTHORIZED);
            admin.result("bondy.realm.security.disable", "com.made");
            assertThat(admin.result("bondy.realm.security.status", "com.made"))
                    .isEqualTo("disabled");
            assertThat(admin.result("bondy.realm.security.is_enabled", "com.made"))
                    .isEqualTo(false);
            assertThat(session.call("com.made.nothing").error())
                    .isEqualTo("wamp.error.no_such_procedure");
            admin.result("bondy.realm.security.enable", "com.made");
            assertThat(session.call("com.made.nothing").error()).isEqualTo(NOT_AUTHORIZED);
            session.close();
            assertThat(admin.result("bondy.realm.security.status", "com.made"))
                    .isEqualTo("enabled");
            watcher.event();
            watcher.event();

            try (Caller joe = router.caller("com.made", "joe")) {
                eventually().until(() -> joe.call("bondy.user.list").error() == null);
            }
            assertRejected(admin, "bondy.error.active_users", "", "bondy.realm.delete", "com.made");
            Caller.Response deleted =
                    admin.call("bondy.realm.delete", List.of("com.made"), Map.of("force", true));
            assertThat(deleted.error()).isNull();
            assertThat(watcher.event().args()).containsExactly("com.made");
            assertRejected(admin, "bondy.error.not_found", "", "bondy.realm.get", "com.made");
        }
    }

    private static List<Map<String, Object>> sources() {
        return List.of(Map.of("usernames", "all", "authmethod", "trust", "cidr", "127.0.0.0/8"));
    }

    private static List<Map<String, Object>> grants(String role) {
        return List.of(
                Map.of(
                        "roles",
                        role,
                        "permissions",
                        List.of("wamp.call"),
                        "uri",
                        "bondy.",
                        "match",
                        "prefix"));
    }

    @Test
    void reportsInvalidRealmRequests() throws IOException {
        try (Caller admin = router.admin()) {
            String create = "bondy.realm.create";
            assertRejected(admin, "bondy.error.missing_required_value", "data", create);
            assertRejected(admin, "bondy.error.missing_required_value", "uri", create, Map.of());
            assertRejected(
                    admin, "bondy.error.already_exists", "", create, Map.of("uri", "com.acme"));
            assertRejected(
                    admin,
                    "bondy.error.invalid_data",
                    "authmethods",
                    create,
                    Map.of("uri", "com.wrong", "authmethods", 7));
            assertRejected(
                    admin,
                    "bondy.error.invalid_data",
                    "description",
                    "bondy.realm.update",
                    "com.acme",
                    Map.of("description", 1));
            for (String procedure :
                    List.of(
                            "get",
                            "delete",
                            "grants",
                            "security.enable",
                            "security.disable",
                            "security.status",
                            "security.is_enabled")) {
                assertRejected(
                        admin, "bondy.error.not_found", "", "bondy.realm." + procedure, "com.no");
                assertRejected(
                        admin,
                        "bondy.error.invalid_datatype",
                        "uri",
                        "bondy.realm." + procedure,
                        1);
            }
            assertRejected(
                    admin, "bondy.error.invalid_value", "", "bondy.realm.security.disable", MASTER);
            assertRejected(admin, "bondy.error.invalid_value", "", "bondy.realm.delete", MASTER);
            Caller.Response forced =
                    admin.call("bondy.realm.delete", List.of("com.acme"), Map.of("force", "yes"));
            assertThat(forced.error()).isEqualTo("bondy.error.invalid_datatype");
        }
    }

    @Test
    @Exercises({
        "bondy.group.add",
        "bondy.group.get",
        "bondy.group.list",
        "bondy.group.update",
        "bondy.group.delete",
        "bondy.group.add_group",
        "bondy.group.add_groups",
        "bondy.group.remove_group",
        "bondy.group.remove_groups",
        "bondy.group.grants"
    })
    void managesGroupFromOwnRealm() throws IOException {
        try (Caller operator = router.operator();
                Caller watcher = router.operator()) {
            watcher.subscribe("bondy.group.added");
            watcher.subscribe("bondy.group.updated");
            watcher.subscribe("bondy.group.deleted");
            operator.result("bondy.group.add", Map.of("name", "outer"));
            operator.result("bondy.group.add", Map.of("name", "inner", "groups", List.of("outer")));
            assertThat(watcher.event().args()).containsExactly("com.acme", "outer");
            assertThat(watcher.event().args()).containsExactly("com.acme", "inner");

            assertThat(group(operator)).containsEntry("groups", List.of("outer"));
            operator.result("bondy.group.remove_group", "inner", "outer");
            operator.result("bondy.group.add_group", "inner", "operators");
            operator.result("bondy.group.add_groups", "inner", List.of("outer"));
            operator.result("bondy.group.remove_groups", "inner", List.of("operators"));
            operator.result("bondy.group.update", "inner", Map.of("meta", Map.of("a", 1L)));
            assertThat(group(operator))
                    .containsEntry("groups", List.of("outer"))
                    .containsEntry("meta", Map.of("a", 1L));
            assertThat(watcher.event().args()).containsExactly("com.acme", "inner");
            assertThat(Caller.list(operator.result("bondy.group.list"))).contains(group(operator));
            operator.result("bondy.grant.create", grants("inner").get(0));
            assertThat(Caller.list(operator.result("bondy.group.grants", "inner"))).hasSize(1);

            operator.result("bondy.group.delete", "inner");
            assertRejected(operator, "bondy.error.not_found", "", "bondy.group.get", "inner");
        }
    }

    private static Map<String, Object> group(Caller operator) throws IOException {
        return Caller.dict(operator.result("bondy.group.get", "inner"));
    }

    @Test
    void reportsInvalidGroupRequests() throws IOException {
        try (Caller operator = router.operator()) {
            assertRejected(
                    operator, "bondy.error.missing_required_value", "data", "bondy.group.add");
            assertRejected(
                    operator,
                    "bondy.error.already_exists",
                    "",
                    "bondy.group.add",
                    Map.of("name", "operators"));
            assertRejected(
                    operator,
                    "bondy.error.invalid_data",
                    "meta",
                    "bondy.group.update",
                    "operators",
                    Map.of("meta", "none"));
            assertRejected(
                    operator,
                    "bondy.error.no_such_groups",
                    "groups/0",
                    "bondy.group.add_group",
                    "operators",
                    "nobody");
            assertRejected(
                    operator,
                    "bondy.error.invalid_datatype",
                    "groups",
                    "bondy.group.add_groups",
                    "operators",
                    1);
            for (String procedure : List.of("get", "delete", "grants")) {
                assertRejected(
                        operator,
                        "bondy.error.not_found",
                        "",
                        "bondy.group." + procedure,
                        "nobody");
            }
        }
    }

    @Test
    @Exercises({
        "bondy.source.add",
        "bondy.source.get",
        "bondy.source.list",
        "bondy.source.match",
        "bondy.source.delete"
    })
    void managesSources() throws IOException {
        try (Caller operator = router.operator()) {
            Map<String, Object> source =
                    Map.of(
                            "type",
                            "source",
                            "version",
                            "1.1",
                            "username",
                            "guest",
                            "usernames",
                            List.of("guest"),
                            "authmethod",
                            "trust",
                            "cidr",
                            "10.0.0.0/8",
                            "meta",
                            Map.of());
            assertThat(operator.result("bondy.source.add", source)).isEqualTo(source);
            assertThat(Caller.list(operator.result("bondy.source.list"))).contains(source);
            assertThat(operator.result("bondy.source.get", "guest", "10.0.0.0/8"))
                    .isEqualTo(List.of(source));
            assertThat(Caller.list(operator.result("bondy.source.match", "guest"))).hasSize(2);
            try (Caller admin = router.admin()) {
                assertThat(admin.result("bondy.source.match", "com.acme"))
                        .isEqualTo(operator.result("bondy.source.match", "all"));
            }
            assertThat(operator.result("bondy.source.match", "com.acme", "guest", "10.1.1.1"))
                    .isEqualTo(List.of(source));
            operator.result("bondy.source.delete", List.of("guest"), "10.0.0.0/8");

            assertRejected(
                    operator,
                    "bondy.error.not_found",
                    "",
                    "bondy.source.get",
                    "guest",
                    "10.0.0.0/8");
            assertRejected(
                    operator,
                    "bondy.error.not_found",
                    "",
                    "bondy.source.delete",
                    "guest",
                    "10.0.0.0/8");
            assertRejected(
                    operator,
                    "bondy.error.invalid_value",
                    "cidr",
                    "bondy.source.delete",
                    "guest",
                    "10.0.0.0/99");
            assertRejected(
                    operator,
                    "bondy.error.invalid_value",
                    "ip",
                    "bondy.source.match",
                    "com.acme",
                    "guest",
                    "localhost");
            assertRejected(
                    operator,
                    "bondy.error.missing_required_value",
                    "usernames",
                    "bondy.source.add",
                    Map.of("authmethod", "trust", "cidr", "10.0.0.0/8"));
        }
    }

    @Test
    @Exercises({"bondy.grant.create", "bondy.grant.revoke", "bondy.rbac.authorize"})
    void grantAndRevokeApplyImmediately() throws IOException {
        try (Caller operator = router.operator();
                Caller guest = router.caller("com.acme", "guest")) {
            Map<String, Object> grant =
                    Map.of(
                            "roles", "guest",
                            "permissions", List.of("wamp.call"),
                            "uri", "bondy.group.list");
            assertRejected(guest, NOT_AUTHORIZED, "", "bondy.group.list");
            assertThat(allowed(operator)).isEqualTo(false);

            operator.result("bondy.grant.create", grant);
            assertThat(guest.result("bondy.group.list")).isNotNull();
            assertThat(allowed(operator)).isEqualTo(true);

            operator.result("bondy.grant.revoke", grant);
            assertRejected(guest, NOT_AUTHORIZED, "", "bondy.group.list");
            assertRejected(
                    operator,
                    "bondy.error.unknown_roles",
                    "roles",
                    "bondy.grant.create",
                    Map.of("roles", "nobody", "permissions", List.of("wamp.call"), "uri", "a"));
            assertRejected(
                    operator, "bondy.error.missing_required_value", "", "bondy.grant.revoke");
        }
    }

    private static Object allowed(Caller operator) throws IOException {
        return operator.result("bondy.rbac.authorize", "guest", "wamp.call", "bondy.group.list");
    }

    @Test
    @Exercises("bondy.rbac.explain")
    void explainNamesTheDecidingGrant() throws IOException {
        try (Caller operator = router.operator()) {
            assertThat(explain(operator, "limited", "bondy.user.list"))
                    .containsEntry("allowed", false)
                    .containsEntry("reason", "deny_grant")
                    .containsEntry("roles", List.of("operators"))
                    .containsEntry(
                            "message",
                            "the grant to user/limited on 'bondy.user.' (prefix) denies wamp.call"
                                    + " on 'bondy.user.list'");
            assertThat(explain(operator, "limited", "com.explained"))
                    .containsEntry("allowed", true)
                    .hasEntrySatisfying(
                            "grants",
                            grants -> assertThat(grants).asString().contains("group/operators"));
            assertThat(explain(operator, "guest", "com.explained"))
                    .containsEntry("reason", "no_grant");
            assertThat(explain(operator, "guest", "bondy.ping"))
                    .containsEntry("reason", "implicit_grant");

            List<String> request = List.of("anonymous", "wamp.register", "com.explained");
            assertThat(
                            operator.call(
                                            "bondy.rbac.explain",
                                            request,
                                            Map.of("authrole", "operators"))
                                    .args())
                    .singleElement()
                    .satisfies(
                            result ->
                                    assertThat(Caller.dict(result)).containsEntry("allowed", true));

            operator.result("bondy.user.add", Map.of("username", "dormant", "enabled", false));
            assertThat(explain(operator, "dormant", "bondy.ping"))
                    .containsEntry("reason", "user_disabled");
            operator.result("bondy.user.delete", "dormant");
        }
    }

    private static Map<String, Object> explain(Caller operator, String authid, String procedure)
            throws IOException {
        return Caller.dict(operator.result("bondy.rbac.explain", authid, "wamp.call", procedure));
    }

    @Test
    @Exercises({
        "bondy.session.list",
        "bondy.session.summary",
        "bondy.session.get",
        "bondy.session.kill"
    })
    void managesSessionsOfOwnRealmOnly() throws IOException {
        try (Caller operator = router.operator();
                Caller guest = router.caller("com.acme", "limited");
                Caller admin = router.admin()) {
            Object id = Caller.dict(guest.result("bondy.session.self")).get("session");
            Object adminId = Caller.dict(admin.result("bondy.session.self")).get("session");

            assertThat(Caller.list(operator.result("bondy.session.list")))
                    .extracting(entry -> Caller.dict(entry).get("session"))
                    .contains(id)
                    .doesNotContain(adminId);
            assertThat(Caller.dict(operator.result("bondy.session.summary")))
                    .containsOnlyKeys("sessions");
            assertThat(Caller.dict(operator.result("bondy.session.get", id)))
                    .containsEntry("authid", "limited");
            assertRejected(operator, "bondy.error.not_found", "", "bondy.session.kill", adminId);

            operator.result("bondy.session.kill", id);
            assertThat(guest.awaitClosed()).isTrue();
        }
    }

    @Test
    void authorizeReportsMissingPermission() throws IOException {
        try (Caller operator = router.operator()) {
            String authorize = "bondy.rbac.authorize";
            Caller.Response response = operator.call(authorize, "guest", "wamp.publish", "com.a");
            assertThat(response.args()).containsExactly(false);
            assertThat(response.kwargs().toString()).contains("wamp.publish on 'com.a'");
            assertThat(operator.result(authorize, "anonymous", "wamp.call", "com.a"))
                    .isEqualTo(true);
            assertRejected(
                    operator, "bondy.error.not_found", "", authorize, "nobody", "wamp.call", "a");
            assertRejected(
                    operator,
                    "bondy.error.invalid_value",
                    "permission",
                    authorize,
                    "guest",
                    "wamp..fly",
                    "a");
            assertRejected(
                    operator,
                    "bondy.error.invalid_value",
                    "context",
                    authorize,
                    "com.acme",
                    "guest",
                    "wamp.call",
                    "a",
                    Map.of("x_authroles", List.of("operators")));
        }
    }

    @Test
    void publishesSourceAndGrantEvents() throws IOException {
        try (Caller operator = router.operator();
                Caller watcher = router.operator()) {
            operator.result("bondy.user.add", Map.of("username", "sue"));
            for (String topic :
                    List.of("source.added", "source.deleted", "grant.added", "grant.deleted")) {
                watcher.subscribe("bondy." + topic);
            }
            Map<String, Object> source =
                    Map.of("usernames", "sue", "authmethod", "trust", "cidr", "10.0.0.0/8");
            operator.result("bondy.source.add", source);
            assertThat(watcher.event().args()).containsExactly("com.acme", "sue");
            operator.result("bondy.source.delete", "sue", "10.0.0.0/8");
            assertThat(watcher.event().args()).containsExactly("com.acme", "sue");
            operator.result("bondy.grant.create", grants("sue").get(0));
            assertThat(watcher.event().args()).containsExactly("com.acme", "user/sue");
            operator.result("bondy.grant.revoke", grants("sue").get(0));
            assertThat(watcher.event().args()).containsExactly("com.acme", "user/sue");
        }
    }

    @Test
    void authorizeChecksAnyPermissionWithMatchPolicy() throws IOException {
        try (Caller operator = router.operator()) {
            String authorize = "bondy.rbac.authorize";
            List<String> permissions =
                    List.of("bondy.authenticate", "bondy.issue", "wamp.publish", "com.acme.fly");
            Map<String, Object> allowed =
                    Map.of(
                            "roles", "limited",
                            "permissions", permissions,
                            "uri", "com.fly.",
                            "match", "prefix");
            Map<String, Object> denied =
                    Map.of(
                            "roles", "operators",
                            "permissions", permissions,
                            "uri", "com.fly.low",
                            "effect", "deny");
            operator.result("bondy.grant.create", allowed);
            operator.result("bondy.grant.create", denied);

            Map<String, Object> prefix = Map.of("match", "prefix");
            for (String permission : permissions) {
                assertThat(operator.result(authorize, "limited", permission, "com.fly.high"))
                        .isEqualTo(true);
                assertThat(operator.result(authorize, "limited", permission, "com.fly.low"))
                        .isEqualTo(false);
                assertThat(operator.result(authorize, "guest", permission, "com.fly.high"))
                        .isEqualTo(false);
                assertThat(
                                operator.result(
                                        authorize,
                                        "com.acme",
                                        "limited",
                                        permission,
                                        "com.fly.high.",
                                        prefix))
                        .isEqualTo(true);
                assertThat(
                                operator.result(
                                        authorize,
                                        "com.acme",
                                        "limited",
                                        permission,
                                        "com.fly.",
                                        prefix))
                        .isEqualTo(false);
            }
            operator.result("bondy.grant.revoke", allowed);
            operator.result("bondy.grant.revoke", denied);
        }
    }

    @Test
    void authorizeIsRestrictedToContextRoles() throws IOException {
        try (Caller operator = router.operator()) {
            operator.result("bondy.group.add", Map.of("name", "quiet"));
            operator.result("bondy.user.add", Map.of("username", "tia", "groups", TIA_GROUPS));
            String authorize = "bondy.rbac.authorize";
            Object[] args = {"com.acme", "tia", "wamp.call", "com.a"};

            assertThat(operator.result(authorize, args)).isEqualTo(true);
            assertThat(operator.result(authorize, append(args, Map.of("authrole", "operators"))))
                    .isEqualTo(true);
            assertThat(
                            operator.result(
                                    authorize,
                                    append(args, Map.of("x_authroles", List.of("quiet")))))
                    .isEqualTo(false);
            for (Map<String, ?> invalid :
                    List.of(
                            Map.of("authrole", 1),
                            Map.of("match", "nearly"),
                            Map.of("weather", "fine"))) {
                assertRejected(
                        operator,
                        "bondy.error.invalid_value",
                        "context",
                        authorize,
                        append(args, invalid));
            }
            operator.result("bondy.user.disable", "tia");
            assertThat(operator.result(authorize, args)).isEqualTo(false);
        }
    }

    private static Object[] append(Object[] args, Object extra) {
        return Stream.concat(Stream.of(args), Stream.of(extra)).toArray();
    }

    @Test
    void acceptsReturnedRecordsAsUpdates() throws IOException {
        try (Caller admin = router.admin()) {
            admin.result(
                    "bondy.realm.create",
                    Map.of(
                            "uri", "com.round",
                            "description", "goes round",
                            "authmethods", List.of("trust"),
                            "info", Map.of("sso", Map.of("client_id", "a", "client_secret", "b")),
                            "groups", List.of(Map.of("name", "ops", "meta", Map.of("a", 1))),
                            "users",
                                    List.of(
                                            Map.of(
                                                    "username",
                                                    "joe",
                                                    "password",
                                                    "correct horse",
                                                    "groups",
                                                    List.of("ops"),
                                                    "meta",
                                                    Map.of("b", 2))),
                            "sources", sources(),
                            "grants", grants("ops")));

            assertRoundTrip(admin, "bondy.realm.get", "bondy.realm.update", "com.round");
            assertRoundTrip(admin, "bondy.user.get", "bondy.user.update", "com.round", "joe");
            assertRoundTrip(admin, "bondy.group.get", "bondy.group.update", "com.round", "ops");
            for (var procedures :
                    Map.of(
                                    "bondy.source.list", "bondy.source.add",
                                    "bondy.realm.grants", "bondy.grant.create")
                            .entrySet()) {
                Object before = admin.result(procedures.getKey(), "com.round");
                for (Object entry : Caller.list(before)) {
                    admin.result(procedures.getValue(), "com.round", entry);
                }
                assertThat(admin.result(procedures.getKey(), "com.round")).isEqualTo(before);
            }
        }
    }

    /**
     * Asserts that a fetched record can be written back unchanged and that its derived fields are
     * read-only.
     */
    private static void assertRoundTrip(Caller admin, String get, String update, Object... names)
            throws IOException {
        Map<String, Object> before = Caller.dict(admin.result(get, names));
        assertThat(admin.result(update, append(names, before))).isEqualTo(before);
        assertThat(admin.result(get, names)).isEqualTo(before);
        for (String derived :
                List.of("security_status", "public_keys", "has_password", "has_authorized_keys")) {
            if (before.containsKey(derived)) {
                Object[] changed = append(names, Map.of(derived, "otherwise"));
                assertRejected(admin, "bondy.error.invalid_data", derived, update, changed);
            }
        }
    }

    @Test
    @Exercises("bondy.session.self")
    void sessionSelfReturnsIdentity() throws IOException {
        try (Caller operator = router.operator()) {
            assertThat(Caller.dict(operator.result("bondy.session.self")))
                    .containsEntry("authid", "boss")
                    .containsEntry("realm", "com.acme")
                    .containsEntry("x_authroles", List.of("operators"))
                    .containsEntry("x_meta", Map.of("shift", "day"));
        }
    }

    @Test
    @Exercises({
        "bondy.registration.list",
        "bondy.registration.get",
        "bondy.registration.summary",
        "bondy.registration.callee.list",
        "bondy.registration.callee.get",
        "bondy.subscription.list",
        "bondy.subscription.get",
        "bondy.subscription.summary"
    })
    void listsRegistrationsAndSubscriptions() throws IOException {
        try (Caller operator = router.operator();
                Caller admin = router.admin()) {
            long registration = operator.register("com.acme.procedure");
            long subscription = operator.subscribe("com.acme.topic");

            assertThat(Caller.list(admin.result("bondy.registration.list", "com.acme")))
                    .singleElement()
                    .satisfies(
                            entry ->
                                    assertThat(Caller.dict(entry))
                                            .containsEntry("entry_id", registration)
                                            .containsEntry("uri", "com.acme.procedure")
                                            .containsEntry("callees", 1L));
            assertThat(Caller.list(operator.result("bondy.subscription.list")))
                    .anySatisfy(
                            entry ->
                                    assertThat(Caller.dict(entry))
                                            .containsEntry("uri", "com.acme.topic")
                                            .containsEntry("subscribers", 1L));
            List<Object> callees = Caller.list(operator.result("bondy.registration.callee.list"));
            assertThat(callees).hasSize(1);
            assertThat(
                            operator.result(
                                    "bondy.registration.callee.list",
                                    "com.acme",
                                    "com.acme.procedure"))
                    .isEqualTo(callees);
            assertThat(operator.result("bondy.registration.callee.list", "com.acme", "com.none"))
                    .isEqualTo(List.of());

            assertThat(
                            Caller.dict(operator.result("bondy.registration.get", registration))
                                    .get("uri"))
                    .isEqualTo("com.acme.procedure");
            assertThat(operator.result("bondy.registration.callee.list", "com.acme", registration))
                    .isEqualTo(callees);
            Object session = Caller.dict(callees.get(0)).get("session_id");
            assertThat(
                            Caller.dict(operator.result("bondy.registration.callee.get", session))
                                    .get("registrations")
                                    .toString())
                    .contains("com.acme.procedure");
            assertThat(Caller.dict(operator.result("bondy.registration.summary")))
                    .containsEntry("registrations", 1L)
                    .containsEntry("callees", 1L)
                    .containsEntry("match_policy", Map.of("exact", 1L))
                    .containsEntry("invoke", Map.of("single", 1L));
            assertThat(
                            Caller.dict(operator.result("bondy.subscription.get", subscription))
                                    .get("uri"))
                    .isEqualTo("com.acme.topic");
            assertThat(Caller.dict(operator.result("bondy.subscription.summary")))
                    .containsKeys("subscriptions", "subscribers", "match_policy");
            for (var lookup :
                    Map.of(
                                    "registration.get", "registration",
                                    "registration.callee.get", "session",
                                    "subscription.get", "subscription")
                            .entrySet()) {
                String procedure = "bondy." + lookup.getKey();
                assertRejected(operator, "bondy.error.not_found", lookup.getValue(), procedure, 1);
                assertRejected(
                        operator, "bondy.error.invalid_value", lookup.getValue(), procedure, 0);
                assertRejected(
                        operator,
                        "bondy.error.invalid_datatype",
                        lookup.getValue(),
                        procedure,
                        "x");
            }

            for (String list :
                    List.of("registration.list", "registration.callee.list", "subscription.list")) {
                assertRejected(admin, "bondy.error.not_found", "", "bondy." + list, "com.no");
                assertRejected(operator, NOT_AUTHORIZED, "", "bondy." + list, MASTER);
            }
            assertThat(
                            operator.call("bondy.registration.list", List.of(), Map.of("limit", -1))
                                    .error())
                    .isEqualTo("bondy.error.invalid_value");
        }
    }

    @Test
    @Exercises({"bondy.backup.create", "bondy.backup.restore", "bondy.backup.status"})
    void createsAndRestoresBackup() throws IOException {
        try (Caller admin = router.admin();
                Caller watcher = router.admin()) {
            for (String topic :
                    List.of("started", "finished", "restore_started", "restore_finished")) {
                watcher.subscribe("bondy.backup." + topic);
            }
            admin.result("bondy.realm.create", Map.of("uri", "com.kept"));
            var entry = Map.of("realm", "com.kept", "kind", "topic", "uri", "news");
            admin.result("bondy.interface.load", Map.of("id", "kept", "entries", List.of(entry)));
            Object file = Caller.dict(admin.result("bondy.backup.create")).get("filename");
            assertThat(watcher.event().args()).containsExactly(file);
            assertThat(watcher.event().args()).containsExactly(file);
            assertThat(Caller.dict(admin.result("bondy.backup.status", Map.of("filename", file))))
                    .containsEntry("filename", file)
                    .containsKeys("timestamp", "bytes");

            admin.result("bondy.realm.delete", "com.kept");
            admin.result("bondy.backup.restore", Map.of("filename", file));
            assertThat(watcher.event().args()).containsExactly(file);
            assertThat(watcher.event().args()).containsExactly(file);
            assertThat(Caller.dict(admin.result("bondy.realm.get", "com.kept")))
                    .containsEntry("uri", "com.kept");
            RouterProcess.eventually()
                    .until(() -> admin.call("bondy.interface.get", "kept").error() == null);
            assertThat(admin.result("bondy.backup.status")).isEqualTo(Map.of("status", "idle"));
            admin.result("bondy.realm.delete", "com.kept");
        }
    }

    @Test
    void reportsInvalidBackupRequests() throws IOException {
        try (Caller admin = router.admin();
                Caller operator = router.operator()) {
            assertRejected(
                    admin,
                    "bondy.error.invalid_value",
                    "path",
                    "bondy.backup.create",
                    Map.of("path", "../../etc"));
            assertRejected(
                    admin,
                    "bondy.error.invalid_value",
                    "filename",
                    "bondy.backup.restore",
                    Map.of("filename", "/etc/passwd"));
            assertRejected(
                    admin,
                    "bondy.error.not_found",
                    "filename",
                    "bondy.backup.status",
                    Map.of("filename", "none.bak"));
            assertRejected(
                    admin,
                    "bondy.error.missing_required_value",
                    "filename",
                    "bondy.backup.restore",
                    Map.of());
            for (String procedure : List.of("create", "status")) {
                assertRejected(operator, NOT_AUTHORIZED, "", "bondy.backup." + procedure);
            }
            assertRejected(operator, NOT_AUTHORIZED, "", "bondy.backup.restore", Map.of());
        }
    }

    @Test
    void rejectsRegisterAndPublishOnReservedUris() throws IOException {
        try (Caller operator = router.operator()) {
            operator.result(
                    "bondy.grant.create",
                    Map.of(
                            "roles", "boss",
                            "permissions", List.of("wamp.register", "wamp.publish"),
                            "uri", "",
                            "match", "prefix"));
            for (String uri : List.of("bondy.user.add", "com.bondy.x", "com.leapsight.bondy.x")) {
                assertThat(operator.registerError(uri)).isEqualTo("wamp.error.invalid_uri");
                assertThat(operator.publishError(uri)).isEqualTo("wamp.error.invalid_uri");
            }
        }
    }
}
