package io.patchbay.security.operation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.patchbay.api.permission.Action;
import io.patchbay.api.permission.SessionPermissions;
import io.patchbay.api.session.Identity;
import io.patchbay.api.session.WampException;
import io.patchbay.api.transport.ConnectionInfo;
import io.patchbay.security.RealmFixture;
import io.patchbay.security.record.RealmRecord;
import io.patchbay.security.record.RecordId;
import io.patchbay.spi.realm.HistoryRule;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Uri;

import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;

class OperationExecutorTest {
    private static final Uri REALM = Uri.of("com.realm");
    private static final String REALMS =
            """
            [{"uri": "com.realm", "sso_realm_uri": "com.sso", "groups": [{"name": "ops"}],
              "users": [{"username": "joe", "groups": ["ops"], "password": "correct horse"}],
              "grants": [{"roles": "ops", "permissions": ["wamp.call"], "uri": "com.a"}]},
             {"uri": "com.sso", "is_sso_realm": true}]
            """;
    private static final AsyncPasswordHasher HASHER =
            new AsyncPasswordHasher() {
                @Override
                public CompletionStage<Map<String, Object>> hash(
                        String password, RealmRecord realm) {
                    return CompletableFuture.completedStage(Map.of("kept", password));
                }

                @Override
                public CompletionStage<Boolean> verify(
                        Uri realm, Map<String, Object> passwordHash, String password) {
                    return CompletableFuture.completedStage(
                            password.equals(passwordHash.get("kept")));
                }
            };

    private final RealmFixture fixture = new RealmFixture(REALMS);
    private final OperationExecutor executor = new OperationExecutor(fixture.repository());
    private final RealmOperations realms = new RealmOperations(executor, HASHER);
    private final UserOperations users = new UserOperations(executor, HASHER);
    private final GroupOperations groups = new GroupOperations(executor);
    private final SourceOperations sources = new SourceOperations(executor);
    private final GrantOperations grants = new GrantOperations(executor);
    private final List<String> events = new CopyOnWriteArrayList<>();

    OperationExecutorTest() {
        executor.addListener(
                event -> events.add(event.realm() + " " + event.topic() + " " + event.arguments()));
    }

    @AfterEach
    void stop() {
        executor.close();
    }

    private static <T> T join(CompletionStage<T> stage) {
        return stage.toCompletableFuture().join();
    }

    private static void assertRejected(ThrowingCallable call, String error, String message) {
        assertThatThrownBy(call)
                .satisfies(
                        thrown -> {
                            Throwable rejection =
                                    thrown instanceof CompletionException
                                            ? thrown.getCause()
                                            : thrown;
                            assertThat(rejection).isInstanceOf(WampException.class);
                            var wampError = (WampException) rejection;
                            assertThat(wampError.payload().args().getFirst())
                                    .asString()
                                    .contains(message);
                            assertThat(wampError.error()).hasToString("bondy.error." + error);
                        });
    }

    private SessionPermissions permissions(String username) {
        return fixture.security("com.realm")
                .permissions(
                        new Identity(username, "default", "test", Identity.REALM_USER, Dict.EMPTY));
    }

    private boolean mayCall(String username, String uri) {
        return permissions(username).isAllowed(Action.CALL, Uri.of(uri), MatchPolicy.EXACT);
    }

    @Test
    void failsQueuedAndLaterOperationsWhenClosed() {
        var queued =
                join(
                        executor.submit(
                                (transaction, changes) -> {
                                    var waiting = executor.execute((next, more) -> {});
                                    executor.close();
                                    return waiting;
                                }));

        assertThat(queued).isCompletedExceptionally();
        assertThat(executor.execute((transaction, changes) -> {})).isCompletedExceptionally();
    }

    @Test
    void realmUpdateAddsContentsAndKeepsOmittedFields() {
        join(groups.update(REALM, "ops", Map.of("meta", Map.of("floor", 1))));
        var jim = Map.of("username", "jim", "password", "very secret", "groups", List.of("dev"));
        var grant = Map.of("roles", "dev", "permissions", List.of("wamp.call"), "uri", "com.b");

        join(
                realms.update(
                        REALM,
                        Map.of(
                                "groups", List.of(Map.of("name", "ops"), Map.of("name", "dev")),
                                "users",
                                        List.of(
                                                jim,
                                                Map.of(
                                                        "username",
                                                        "Joe",
                                                        "meta",
                                                        Map.of("a", "b"))),
                                "sources",
                                        List.of(
                                                Map.of(
                                                        "username",
                                                        "jim",
                                                        "authmethod",
                                                        "password",
                                                        "cidr",
                                                        "::1/128")),
                                "grants", List.of(grant))));

        assertThat(mayCall("jim", "com.b")).isTrue();
        assertThat(mayCall("joe", "com.a")).isTrue();
        assertThat(events)
                .contains(
                        "com.realm bondy.group.added [com.realm, dev]",
                        "com.realm bondy.source.added [com.realm, jim]",
                        "com.realm bondy.grant.added [com.realm, group/dev]");
        assertThat(users.get(REALM, "jim")).containsEntry("has_password", true);
        assertThat(users.get(REALM, "joe"))
                .containsEntry("has_password", true)
                .containsEntry("meta", Map.of("a", "b"));
        assertThat(groups.get(REALM, "ops"))
                .containsEntry("type", "group")
                .containsEntry("meta", Map.of("floor", 1));
        assertThat(sources.match(REALM, "jim", null))
                .anySatisfy(source -> assertThat(source).containsEntry("username", "jim"));
    }

    private boolean acceptsAnonymous(String realm, String address) {
        var remote = new InetSocketAddress(address, 1);
        var connection = new ConnectionInfo("test", "test", remote, false, List.of());
        return fixture.security(realm)
                .policy()
                .sources(connection)
                .allows("anonymous", "anonymous");
    }

    @Test
    void disablingSecurityOpensRealmWithoutSourcesUntilItIsEnabled() {
        join(realms.setSecurityEnabled(REALM, false));

        assertThat(acceptsAnonymous("com.realm", "192.0.2.1")).isTrue();
        assertThat(acceptsAnonymous("com.realm", "2001:db8::1")).isTrue();

        var own =
                Map.<String, Object>of(
                        "username", "all", "authmethod", "ticket", "cidr", "0.0.0.0/0");
        join(sources.add(REALM, own));
        join(realms.setSecurityEnabled(REALM, true));

        assertThat(acceptsAnonymous("com.realm", "192.0.2.1")).isFalse();
        assertThat(sources.list(REALM))
                .singleElement()
                .satisfies(each -> assertThat(each).containsAllEntriesOf(own));
    }

    @Test
    void disablingSecurityKeepsAddressRestrictions() {
        join(realms.setSecurityEnabled(REALM, false));
        String lan = "10.0.0.0/8";
        join(
                sources.add(
                        REALM,
                        Map.of("username", "anonymous", "authmethod", "anonymous", "cidr", lan)));

        join(realms.setSecurityEnabled(REALM, false));
        assertThat(acceptsAnonymous("com.realm", "192.0.2.1")).isFalse();

        join(sources.remove(REALM, List.of("anonymous"), lan));
        join(realms.update(REALM, Map.of("description", "has no sources")));
        assertThat(acceptsAnonymous("com.realm", "10.0.0.1")).isFalse();
    }

    @Test
    void createsUnsecuredRealmOpenUnlessSourcesAreGiven() {
        join(realms.create(Map.of("uri", "open", "security_enabled", false)));
        join(
                realms.create(
                        Map.of("uri", "closed", "security_enabled", false, "sources", List.of())));

        assertThat(acceptsAnonymous("open", "192.0.2.1")).isTrue();
        assertThat(acceptsAnonymous("closed", "192.0.2.1")).isFalse();
    }

    @Test
    void limitsMembershipsOfAllGroupsOfRealm() {
        List<String> parents = IntStream.range(0, 100).mapToObj(i -> "parent" + i).toList();
        var declared = new ArrayList<Object>();
        for (String parent : parents) {
            declared.add(Map.of("name", parent));
            declared.add(Map.of("name", "child_of_" + parent, "groups", parents));
        }
        Uri nested = Uri.of("nested");
        join(realms.create(Map.of("uri", "nested", "groups", declared)));

        assertRejected(
                () -> join(groups.addGroups(nested, "parent0", List.of("parent1"))),
                "invalid_data",
                "10000 memberships");
        join(groups.removeGroups(nested, "child_of_parent0", List.of("parent0")));
        join(groups.addGroups(nested, "parent0", List.of("parent1")));
    }

    @Test
    void lowersHistoryLimitOnlyIfForced() {
        for (String limit : List.of("events_max", "bytes_max", "age_max_s")) {
            join(realms.update(REALM, historyRule(limit, 20_000)));
            Map<String, Object> raised = join(realms.update(REALM, historyRule(limit, 30_000)));
            Map<String, Object> lower = historyRule(limit, 3_000);

            assertRejected(() -> join(realms.update(REALM, lower)), "invalid_value", "force");
            assertThat(realms.get(REALM)).isEqualTo(raised);
            assertThat(join(realms.update(REALM, lower, true))).isNotEqualTo(raised);
        }
    }

    @Test
    void confirmsHistoryLimitsOnlyByAdditionOrWithForce() {
        join(realms.update(REALM, historyRule("events_max", 10)));
        HistoryRule added = storedRule();
        assertThat(added.confirmedRevision()).isEqualTo(added.revision()).isGreaterThan(1);

        join(realms.update(REALM, Map.of("description", "x"), true));
        assertThat(storedRule()).isEqualTo(added);

        join(realms.update(REALM, historyRule("events_max", 20)));
        assertThat(storedRule().revision()).isGreaterThan(added.revision());
        assertThat(storedRule().confirmedRevision()).isEqualTo(added.revision());

        for (Map<String, Object> forced :
                List.of(
                        Map.<String, Object>of(),
                        historyRule("events_max", 5),
                        historyRule("events_max", 6))) {
            long previous = storedRule().revision();
            join(realms.update(REALM, forced, true));
            assertThat(storedRule().confirmedRevision())
                    .isEqualTo(storedRule().revision())
                    .isGreaterThan(previous);
        }
    }

    private HistoryRule storedRule() {
        return fixture.directory().find(REALM).orElseThrow().rules().history().getFirst();
    }

    @Test
    void repeatedHistoryRuleDoesNotBlockOtherUpdates() {
        var rules =
                List.of(Map.of("uri", "a", "events_max", 1), Map.of("uri", "a", "events_max", 2));
        join(realms.update(REALM, Map.of("history", rules)));

        assertThat(join(realms.update(REALM, Map.of("description", "x"))))
                .containsEntry("description", "x");
    }

    private static Map<String, Object> historyRule(String limit, int value) {
        return Map.of("history", List.of(Map.of("uri", limit, limit, value)));
    }

    @Test
    void realmViewShowsDefaultPasswordOptionsWithoutStoringThem() {
        Map<String, Object> view = realms.get(REALM);
        join(realms.update(REALM, Map.of("password_opts", view.get("password_opts"))));

        assertThat(Dict.of(view).dict("password_opts").dict("params").string("kdf"))
                .isEqualTo("argon2id13");
        assertThat(fixture.repository().realm(REALM).orElseThrow().passwordOpts()).isEmpty();
        assertThat(join(realms.update(REALM, Map.of("password_opts", Map.of("protocol", "cra")))))
                .containsEntry(
                        "password_opts",
                        Map.of(
                                "protocol",
                                "cra",
                                "params",
                                Map.of("kdf", "pbkdf2", "iterations", 10_000L)));
    }

    @Test
    void anonymousUserIsBuiltInAndReadOnly() {
        assertThat(users.get(REALM, "Anonymous"))
                .containsEntry("type", "user")
                .containsEntry("username", "anonymous")
                .containsEntry("groups", List.of("anonymous"))
                .containsEntry("meta", Map.of())
                .containsEntry("authorized_keys", List.of())
                .containsEntry("has_password", false)
                .containsEntry("has_authorized_keys", false);
        assertThat(users.isEnabled(REALM, "anonymous")).isTrue();
        assertThat(users.list(REALM, "", 100, user -> true))
                .noneMatch(user -> user.containsValue("anonymous"));
        assertRejected(
                () -> users.get(Uri.of("com.missing"), "anonymous"), "not_found", "com.missing");
        assertRejected(() -> join(users.disable(REALM, "anonymous")), "not_found", "anonymous");
        assertRejected(() -> join(users.remove(REALM, "anonymous")), "not_found", "anonymous");
    }

    @Test
    void sendingBackUserViewDoesNotChangeCredentials() {
        List<String> keys = List.of("ab".repeat(32));
        Map<String, Object> view =
                join(users.update(REALM, "joe", Map.of("authorized_keys", keys)));
        assertThat(view)
                .containsEntry("authorized_keys", List.of("AB".repeat(32)))
                .containsEntry("type", "user")
                .containsEntry("sso_realm_uri", null);
        events.clear();

        assertThat(join(users.update(REALM, "joe", view))).isEqualTo(view);

        assertThat(events).noneMatch(event -> event.contains("credentials_changed"));
    }

    @Test
    void addsUser() {
        Map<String, Object> jim =
                join(
                        users.add(
                                REALM,
                                Map.of(
                                        "username",
                                        "Jim",
                                        "password",
                                        "very secret",
                                        "groups",
                                        List.of("OPS"),
                                        "aliases",
                                        List.of("jimmy"))));

        assertThat(jim)
                .containsEntry("username", "jim")
                .containsEntry("has_password", true)
                .containsEntry("groups", List.of("ops"));
        assertThat(jim.toString()).doesNotContain("very secret");
        assertThat(users.get(REALM, "JIMMY")).isEqualTo(jim);
        assertThat(mayCall("jim", "com.a")).isTrue();
        assertThat(fixture.repository().findUser(REALM, "jim").orElseThrow().passwordHash())
                .isEqualTo(Map.of("kept", "very secret"));
        assertThat(events).containsExactly("com.realm bondy.user.added [jim]");
    }

    @Test
    void rejectsInvalidUserWithSpecificError() {
        assertRejected(() -> join(add("joe")), "already_exists", "'joe'");
        assertRejected(() -> join(add("jo")), "invalid_data", "/username is \"jo\"");
        assertRejected(() -> join(add("all")), "invalid_data", "reserved");
        assertRejected(
                () -> join(users.add(REALM, Map.of())), "missing_required_value", "/username");
        assertRejected(
                () -> join(users.add(Uri.of("com.none"), Map.of("username", "jim"))),
                "not_found",
                "'com.none'");
        assertRejected(
                () -> join(users.add(REALM, Map.of("username", "jim", "groups", List.of("x")))),
                "no_such_groups",
                "/groups/0 is \"x\"");
        assertRejected(
                () -> join(users.add(REALM, Map.of("username", "jim", "password", "short"))),
                "invalid_data",
                "/password is invalid");
        assertRejected(
                () -> join(users.add(REALM, Map.of("username", "jim", "nick", "x"))),
                "invalid_data",
                "/nick is an unknown key");
        assertThat(fixture.repository().hasUser(REALM, "jim")).isFalse();
    }

    private CompletionStage<Map<String, Object>> add(String username) {
        return users.add(REALM, Map.of("username", username));
    }

    @Test
    void removesAllKeysOfSsoUser() {
        UserOperations master = users.forCaller(1, RealmRecord.MASTER);
        join(
                master.add(
                        REALM,
                        Map.of(
                                "username",
                                "jane",
                                "sso_realm_uri",
                                "com.sso",
                                "password",
                                "battery staple",
                                "authorized_keys",
                                List.of("ab".repeat(32)))));

        assertThat(join(master.update(REALM, "jane", Map.of("authorized_keys", List.of()))))
                .containsEntry("has_authorized_keys", false)
                .containsEntry("has_password", true);
    }

    @Test
    void createsSsoUserInSsoRealm() {
        var data =
                Map.<String, Object>of(
                        "username", "jane",
                        "sso_realm_uri", "com.sso",
                        "password", "battery staple");

        Map<String, Object> jane = join(users.add(REALM, data));

        assertThat(jane).containsEntry("has_password", true);
        assertThat(fixture.repository().findUser(REALM, "jane").orElseThrow().passwordHash())
                .isEmpty();
        assertThat(
                        fixture.repository()
                                .findUser(Uri.of("com.sso"), "jane")
                                .orElseThrow()
                                .passwordHash())
                .containsEntry("kept", "battery staple");

        join(
                users.forCaller(1, RealmRecord.MASTER)
                        .update(
                                REALM,
                                "jane",
                                Map.of("password", "other secret", "meta", Map.of())));
        assertThat(
                        fixture.repository()
                                .findUser(Uri.of("com.sso"), "jane")
                                .orElseThrow()
                                .passwordHash())
                .containsEntry("kept", "other secret");
    }

    @Test
    void updatePreservesOmittedFields() {
        Map<String, Object> joe = join(users.update(REALM, "joe", Map.of("meta", Map.of("a", 1))));

        assertThat(joe)
                .containsEntry("groups", List.of("ops"))
                .containsEntry("has_password", true)
                .containsEntry("meta", Map.of("a", 1));
        assertRejected(
                () -> join(users.update(REALM, "joe", Map.of("username", "jim"))),
                "invalid_data",
                "/username is \"jim\", expected \"joe\"");
        assertRejected(
                () -> join(users.update(REALM, "nobody", Map.of())), "not_found", "'nobody'");
    }

    @Test
    void disabledUserHasNoPermissionsUntilEnabled() {
        SessionPermissions before = permissions("joe");

        join(users.disable(REALM, "joe"));

        assertThat(before.isCurrent()).isFalse();
        assertThat(mayCall("joe", "com.a")).isFalse();
        assertThat(users.isEnabled(REALM, "joe")).isFalse();
        join(users.enable(REALM, "joe"));
        assertThat(mayCall("joe", "com.a")).isTrue();
    }

    @Test
    void changePasswordVerifiesOldPassword() {
        assertRejected(
                () -> join(users.changePassword(REALM, "joe", "new secret", "wrong")),
                "bad_signature",
                "old password");

        join(users.changePassword(REALM, "joe", "new secret", "correct horse"));

        assertThat(fixture.repository().findUser(REALM, "joe").orElseThrow().passwordHash())
                .containsEntry("kept", "new secret");
    }

    @Test
    void addsAndRemovesAliases() {
        join(users.addAlias(REALM, "joe", "josef"));
        assertThat(fixture.security("com.realm").account("Josef")).isPresent();
        assertRejected(
                () -> join(users.add(REALM, Map.of("username", "josef"))),
                "already_exists",
                "alias");

        join(users.removeAlias(REALM, "joe", "josef"));
        assertThat(fixture.security("com.realm").account("josef")).isEmpty();
        join(add("josef"));
        assertRejected(
                () -> join(users.addAlias(REALM, "joe", "josef")), "already_exists", "josef");
    }

    @Test
    void addsAndRemovesGroupMemberships() {
        join(users.removeGroups(REALM, "joe", List.of("ops")));
        assertThat(mayCall("joe", "com.a")).isFalse();

        join(users.addGroups(REALM, "joe", List.of("ops")));
        assertThat(mayCall("joe", "com.a")).isTrue();
        assertRejected(
                () -> join(users.addGroups(REALM, "joe", List.of("none"))),
                "no_such_groups",
                "none");
    }

    @Test
    void deletingUserRemovesAliasesGrantsAndSources() {
        join(users.addAlias(REALM, "joe", "josef"));
        join(
                grants.create(
                        REALM,
                        Map.of("roles", "joe", "permissions", List.of("wamp.call"), "uri", "b")));
        join(
                sources.add(
                        REALM,
                        Map.of("usernames", "joe", "authmethod", "trust", "cidr", "10.0.0.0/8")));

        join(users.remove(REALM, "josef"));

        assertThat(users.list(REALM, "", 1, user -> true)).isEmpty();
        assertThat(grants.list(REALM, "user/joe")).isEmpty();
        assertThat(sources.list(REALM)).isEmpty();
        assertThat(fixture.store().map(RecordId.ALIASES).size()).isZero();
    }

    @Test
    void supportsNestedGroups() {
        join(groups.add(REALM, Map.of("name", "staff")));
        join(
                grants.create(
                        REALM,
                        Map.of(
                                "roles",
                                List.of("staff"),
                                "permissions",
                                List.of("wamp.call"),
                                "uri",
                                "com.b")));
        assertThat(mayCall("joe", "com.b")).isFalse();

        join(groups.addGroups(REALM, "ops", List.of("staff")));

        assertThat(mayCall("joe", "com.b")).isTrue();
        assertRejected(
                () -> join(groups.addGroups(REALM, "staff", List.of("ops"))),
                "invalid_data",
                "/groups");
        assertRejected(
                () -> join(groups.add(REALM, Map.of("name", "staff"))), "already_exists", "staff");
        join(groups.update(REALM, "staff", Map.of("meta", Map.of("a", 1))));
        assertThat(groups.get(REALM, "STAFF")).containsEntry("meta", Map.of("a", 1));

        join(groups.remove(REALM, "staff"));

        assertThat(mayCall("joe", "com.b")).isFalse();
        assertThat(groups.get(REALM, "ops")).containsEntry("groups", List.of());
        assertThat(groups.list(REALM))
                .extracting(group -> group.get("name"))
                .containsExactly("ops", "anonymous");
        assertThat(groups.get(REALM, "Anonymous")).isEqualTo(groups.list(REALM).getLast());
        assertRejected(() -> join(groups.remove(REALM, "anonymous")), "not_found", "anonymous");
        assertRejected(() -> groups.get(REALM, "staff"), "not_found", "staff");
        assertThat(events)
                .contains(
                        "com.realm bondy.group.added [com.realm, staff]",
                        "com.realm bondy.group.updated [com.realm, ops]",
                        "com.realm bondy.group.deleted [com.realm, staff]");
    }

    @Test
    void accumulatesGrantsAndRevokesPermissionsIndividually() {
        var data =
                Map.<String, Object>of(
                        "roles", "ops",
                        "permissions", List.of("wamp.call", "wamp.publish"),
                        "uri", "com.a");
        join(grants.create(REALM, data));

        join(
                grants.revoke(
                        REALM,
                        Map.of(
                                "roles",
                                "ops",
                                "permissions",
                                List.of("wamp.call"),
                                "uri",
                                "com.a")));

        assertThat(mayCall("joe", "com.a")).isFalse();
        assertThat(permissions("joe").isAllowed(Action.PUBLISH, Uri.of("com.a"), MatchPolicy.EXACT))
                .isTrue();
        join(grants.revoke(REALM, data));
        assertThat(grants.list(REALM)).isEmpty();
        join(grants.revoke(REALM, data));
        assertRejected(
                () ->
                        join(
                                grants.create(
                                        REALM,
                                        Map.of(
                                                "roles",
                                                "none",
                                                "permissions",
                                                List.of(),
                                                "uri",
                                                ""))),
                "unknown_roles",
                "/roles is \"none\"");
    }

    @Test
    void denyGrantOverridesAllowUntilRevoked() {
        var deny =
                Map.<String, Object>of(
                        "roles", "joe",
                        "permissions", List.of("wamp.call"),
                        "uri", "com.a",
                        "effect", "deny");
        join(grants.create(REALM, deny));
        assertThat(mayCall("joe", "com.a")).isFalse();

        join(grants.revoke(REALM, deny));

        assertThat(mayCall("joe", "com.a")).isTrue();
    }

    @Test
    void matchesMostSpecificSourceFirst() throws Exception {
        for (String cidr : List.of("0.0.0.0/0", "10.0.0.0/8", "10.1.0.0/16", "::/0")) {
            join(
                    sources.add(
                            REALM,
                            Map.of("usernames", "all", "authmethod", "trust", "cidr", cidr)));
        }

        assertThat(sources.match(REALM, "joe", InetAddress.getByName("10.1.2.3")))
                .extracting(source -> source.get("cidr"))
                .containsExactly("10.1.0.0/16", "10.0.0.0/8", "0.0.0.0/0");
        join(sources.remove(REALM, List.of("all"), "10.9.9.9/8"));
        assertThat(sources.list(REALM)).hasSize(3);
        assertThat(sources.match(REALM, "anonymous", null)).isEmpty();
        assertRejected(
                () -> join(sources.remove(REALM, List.of("all"), "10.0.0.0/8")),
                "not_found",
                "10.0.0.0/8");
        assertRejected(
                () -> join(sources.remove(REALM, List.of("all"), "x")), "invalid_value", "cidr");
        assertRejected(
                () ->
                        join(
                                sources.add(
                                        REALM,
                                        Map.of(
                                                "usernames",
                                                List.of("all", "tom"),
                                                "authmethod",
                                                "x",
                                                "cidr",
                                                "::1"))),
                "no_such_users",
                "/usernames/1 is \"tom\"");
    }

    @Test
    void updateWithUnchangedViewIsNoOp() {
        Uri uri = Uri.of("com.round");
        Map<String, Object> provider =
                Map.of(
                        "client_id",
                        "a",
                        "client_secret",
                        "very secret",
                        "headers",
                        Map.of("x-api-key", "very secret"),
                        "proxy",
                        "http://a:very secret@proxy:3128");
        join(realms.create(Map.of("uri", "com.round", "info", Map.of("acme", provider))));
        Uri sso = Uri.of("com.sso");
        join(
                users.add(
                        REALM,
                        Map.of(
                                "username", "jane",
                                "password", "very secret",
                                "sso_realm_uri", "com.sso")));
        join(users.disable(sso, "jane"));
        byte[] realm = stored(RecordId.realm(uri));
        byte[] ssoUser = stored(RecordId.user(sso, "jane"));
        byte[] jane = stored(RecordId.user(REALM, "jane"));

        assertThat(join(realms.update(uri, realms.get(uri)))).isEqualTo(realms.get(uri));
        join(users.update(REALM, "jane", users.get(REALM, "jane")));

        assertThat(stored(RecordId.realm(uri))).isEqualTo(realm);
        assertThat(stored(RecordId.user(REALM, "jane"))).isEqualTo(jane);
        assertThat(stored(RecordId.user(sso, "jane"))).isEqualTo(ssoUser);
        assertThat(users.get(REALM, "jane"))
                .containsEntry("enabled", true)
                .containsEntry("sso_enabled", false);
        assertThat(realms.get(uri).toString()).doesNotContain("very secret");
    }

    private byte[] stored(RecordId id) {
        return fixture.repository().bytes(id).orElseThrow();
    }

    @Test
    void rejectsInvalidOpenIdProvider() {
        Map<String, Object> provider = Map.of("issuer", "http://id.example", "client_id", "a");
        Map<String, Object> info = Map.of("oidc_providers", Map.of("work", provider));
        join(realms.create(Map.of("uri", "com.round")));

        assertRejected(
                () -> join(realms.create(Map.of("uri", "com.other", "info", info))),
                "invalid_data",
                "/info/oidc_providers/work/issuer");
        assertRejected(
                () -> join(realms.update(Uri.of("com.round"), Map.of("info", info))),
                "invalid_data",
                "/info/oidc_providers/work/issuer");
    }

    @Test
    void preservesSecretUntilReplacedOrParentIsRemoved() {
        Uri uri = Uri.of("com.round");
        Map<String, Object> provider = Map.of("client_id", "a", "client_secret", "first secret");
        join(realms.create(Map.of("uri", "com.round", "info", Map.of("acme", provider))));

        join(realms.update(uri, Map.of("info", Map.of("acme", Map.of("client_id", "b")))));
        assertThat(storedJson(uri)).contains("first secret", "\"b\"");

        Map<String, Object> other = Map.of("client_id", "b", "client_secret", "second secret");
        join(realms.update(uri, Map.of("info", Map.of("acme", other))));
        assertThat(storedJson(uri)).contains("second secret").doesNotContain("first secret");

        join(realms.update(uri, Map.of("info", Map.of())));
        assertThat(storedJson(uri)).doesNotContain("second secret");
    }

    private String storedJson(Uri realm) {
        return new String(stored(RecordId.realm(realm)), StandardCharsets.UTF_8);
    }

    @Test
    void rejectsChangesToDerivedFields() {
        Uri uri = Uri.of("com.round");
        join(realms.create(Map.of("uri", "com.round", "security_status", "enabled")));

        assertRejected(
                () -> join(realms.update(uri, Map.of("security_status", "disabled"))),
                "invalid_data",
                "/security_status");
        assertRejected(
                () -> join(realms.create(Map.of("uri", "com.two", "public_keys", List.of()))),
                "invalid_data",
                "/public_keys");
        assertRejected(
                () -> join(users.add(REALM, Map.of("username", "ann", "has_password", true))),
                "invalid_data",
                "/has_password");
        assertThat(
                        join(
                                users.add(
                                        REALM,
                                        Map.of(
                                                "username", "ann",
                                                "password", "secret",
                                                "has_password", true))))
                .containsEntry("has_password", true);
    }

    @Test
    void createsUpdatesAndDeletesRealmAtRuntime() {
        Uri uri = Uri.of("com.new");
        Map<String, Object> created =
                join(
                        realms.create(
                                Map.of(
                                        "uri",
                                        "COM.New",
                                        "users",
                                        List.of(Map.of("username", "tom", "password", "secret")))));
        assertThat(created)
                .containsEntry("uri", "com.new")
                .containsEntry("security_status", "enabled")
                .doesNotContainKey("private_keys");
        assertThat(fixture.directory().find(uri)).isPresent();
        assertThat(realms.list()).hasSize(3);
        assertRejected(
                () -> join(realms.create(Map.of("uri", "com.new"))), "already_exists", "com.new");

        join(realms.update(uri, Map.of("description", "x", "uri_rule", "strict")));
        join(realms.setSecurityEnabled(uri, false));
        assertThat(realms.get(uri))
                .containsEntry("description", "x")
                .containsEntry("uri_rule", "strict")
                .containsEntry("security_status", "disabled");
        assertRejected(
                () -> join(realms.update(uri, Map.of("users", "joe"))), "invalid_data", "/users");
        assertRejected(() -> join(realms.delete(uri, false)), "active_users", "com.new");

        join(realms.delete(uri, true));

        assertThat(fixture.directory().find(uri)).isEmpty();
        assertThat(fixture.repository().hasUser(uri, "tom")).isFalse();
        assertRejected(() -> join(realms.delete(uri, true)), "not_found", "com.new");
        assertThat(events)
                .contains(
                        "com.leapsight.bondy bondy.realm.created [com.new]",
                        "com.leapsight.bondy bondy.realm.updated [com.new]",
                        "com.leapsight.bondy bondy.realm.deleted [com.new]");
    }

    @Test
    void rejectsDeletionOfReferencedRealm() {
        assertRejected(
                () -> join(realms.delete(Uri.of("com.sso"), true)),
                "inconsistency_error",
                "com.realm");
    }

    @Test
    void rejectsClearingSsoFlag() {
        assertRejected(
                () -> join(realms.update(Uri.of("com.sso"), Map.of("is_sso_realm", false))),
                "invalid_data",
                "/is_sso_realm is false, expected true");
    }

    @Test
    @Tag("slow")
    void losesNoConcurrentUpdates() {
        var stages = new ArrayList<CompletionStage<?>>();
        IntStream.range(0, 100)
                .forEach(
                        i -> {
                            stages.add(groups.add(REALM, Map.of("name", "g" + i)));
                            stages.add(users.addGroups(REALM, "joe", List.of("g" + i)));
                        });
        stages.forEach(OperationExecutorTest::join);

        assertThat(fixture.repository().findUser(REALM, "joe").orElseThrow().groups()).hasSize(101);
    }

    /** The SSO user may be shared with other realms. */
    @Test
    void rejectsSsoCredentialChangeFromMemberRealm() {
        Uri sso = Uri.of("com.sso");
        join(users.add(sso, Map.of("username", "jane", "password", "correct horse")));
        byte[] ssoUser = stored(RecordId.user(sso, "jane"));
        UserOperations memberRealmUsers = users.forCaller(1, REALM);
        Map<String, Object> jane = Map.of("username", "jane", "sso_realm_uri", "com.sso");
        var withPassword = new HashMap<>(jane);
        withPassword.put("password", "battery staple");

        assertRejected(
                () -> join(memberRealmUsers.add(REALM, withPassword)), "not_authorized", "com.sso");
        join(memberRealmUsers.add(REALM, jane));
        assertRejected(
                () -> join(memberRealmUsers.changePassword(REALM, "jane", "battery staple", null)),
                "not_authorized",
                "com.sso");
        assertThat(stored(RecordId.user(sso, "jane"))).isEqualTo(ssoUser);

        join(memberRealmUsers.changePassword(REALM, "jane", "battery staple", "correct horse"));
        join(users.forCaller(1, sso).changePassword(REALM, "jane", "another one", null));
        assertThat(stored(RecordId.user(sso, "jane"))).isNotEqualTo(ssoUser);
    }

    @Test
    void oauthAccountsCannotOverwriteSsoCredentials() {
        Uri sso = Uri.of("com.sso");
        join(users.add(sso, Map.of("username", "jane", "password", "correct horse")));
        byte[] ssoUser = stored(RecordId.user(sso, "jane"));
        var clients = OAuthAccountOperations.clients(users, groups);
        var owners = OAuthAccountOperations.owners(users, groups);
        Map<String, Object> password = Map.of("password", "battery staple");

        assertRejected(
                () ->
                        join(
                                clients.add(
                                        REALM,
                                        Map.of("client_id", "jane", "sso_realm_uri", "com.sso"))),
                "not_authorized",
                "com.sso");
        join(owners.add(REALM, Map.of("username", "jane", "sso_realm_uri", "com.sso")));
        assertRejected(
                () -> join(owners.update(REALM, "jane", password)), "not_authorized", "com.sso");
        Map<String, Object> keys = Map.of("authorized_keys", List.of("17".repeat(32)));
        assertRejected(() -> join(owners.update(REALM, "jane", keys)), "not_authorized", "com.sso");
        assertThat(stored(RecordId.user(sso, "jane"))).isEqualTo(ssoUser);

        join(owners.forCaller(1, RealmRecord.MASTER).update(REALM, "jane", password));
        assertThat(stored(RecordId.user(sso, "jane"))).isNotEqualTo(ssoUser);
    }

    @Test
    void addingWithCredentialsNeverLinksAnExistingSsoUser() {
        join(
                users.add(
                        Uri.of("com.sso"),
                        Map.of("username", "jane", "authorized_keys", List.of("17".repeat(32)))));
        Map<String, Object> jane =
                Map.of("username", "jane", "sso_realm_uri", "com.sso", "password", "very secret");
        Map<String, Object> realm =
                Map.of("uri", "com.b", "sso_realm_uri", "com.sso", "users", List.of(jane));

        assertRejected(
                () -> join(users.forCaller(1, RealmRecord.MASTER).add(REALM, jane)),
                "already_exists",
                "com.sso");
        assertRejected(() -> join(realms.create(realm)), "already_exists", "com.sso");
    }

    @Test
    void tenantCannotReviveAnSsoUserOrShadowAnSsoAlias() {
        Uri sso = Uri.of("com.sso");
        Map<String, Object> jane = Map.of("username", "jane", "sso_realm_uri", "com.sso");
        join(
                realms.create(
                        Map.of(
                                "uri",
                                "com.b",
                                "sso_realm_uri",
                                "com.sso",
                                "users",
                                List.of(jane))));
        join(users.remove(sso, "jane"));
        join(users.add(sso, Map.of("username", "fred", "aliases", List.of("freddy"))));
        UserOperations tenant = users.forCaller(1, REALM);

        join(tenant.add(REALM, jane));
        join(tenant.enable(REALM, "jane"));
        join(tenant.add(REALM, Map.of("username", "freddy", "sso_realm_uri", "com.sso")));

        assertThat(fixture.repository().hasUser(sso, "jane")).isFalse();
        assertThat(fixture.repository().hasUser(sso, "freddy")).isFalse();
    }
}
