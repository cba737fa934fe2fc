package io.patchbay.itests.merge;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.security.key.SigningKey;
import io.patchbay.security.record.GroupRecord;
import io.patchbay.security.record.RealmRecord;
import io.patchbay.security.record.UserRecord;
import io.patchbay.wamp.Uri;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Tests that an update assigns each field that it names, also if its node had that value. */
class FieldAssignmentIT {
    private static final Uri REALM = Uri.of("shop");
    private static final long HOUR_MS = 3_600_000;

    private final SimulatedCluster cluster =
            new SimulatedCluster(1, 2, SimulatedCluster.SECURITY_RULES, 600);
    private final SimulatedNode other = cluster.nodes().getFirst();
    private final SimulatedNode lagging = cluster.nodes().getLast();

    private enum Target {
        REALM,
        USER,
        GROUP,
        USER_OF_REALM,
        GROUP_OF_REALM
    }

    /**
     * @param isRanked whether the first value is more restrictive than the second
     */
    private record Field(
            Target target, String name, Object first, Object second, boolean isRanked) {
        @Override
        public String toString() {
            return target + " " + name;
        }
    }

    private static Field ranked(String name, Object restrictive, Object permissive) {
        return new Field(Target.REALM, name, restrictive, permissive, true);
    }

    private static Field unranked(String name, Object first, Object second) {
        return new Field(Target.REALM, name, first, second, false);
    }

    static Stream<Field> fields() {
        return Stream.of(
                        realmFields(),
                        userFields(Target.USER),
                        userFields(Target.USER_OF_REALM),
                        groupFields(Target.GROUP),
                        groupFields(Target.GROUP_OF_REALM))
                .flatMap(fields -> fields);
    }

    private static Stream<Field> realmFields() {
        String key = SigningKey.generate();
        List<String> keys = List.of(key, SigningKey.generate());
        Map<String, Object> provider = Map.of("issuer", "https://id.test", "client_id", "shop");
        Map<String, Object> providers =
                Map.of("oidc_providers", Map.of("work", provider, "home", provider));
        return Stream.of(
                ranked("sso_realm_uri", "sso", null),
                ranked("allow_connections", false, true),
                ranked("authmethods", List.of("ticket"), List.of("ticket", "trust")),
                ranked("security_enabled", true, false),
                ranked("close_on_token_expiry", true, false),
                ranked("static_tickets", false, true),
                ranked("private_keys", List.of(key), keys),
                ranked("encryption_keys", List.of(key), keys),
                ranked("info", Map.of(), providers),
                ranked("info", Map.of("oidc_providers", Map.of("work", provider)), providers),
                ranked("dynamic_authenticators", Map.of(), Map.of("ticket", "app.login")),
                ranked("shared_authenticators", Map.of(), Map.of("app.login", List.of("sso"))),
                ranked("dynamic_authorizer", "app.check", null),
                ranked("role_authorizers", Map.of("ops", "app.check"), Map.of()),
                ranked("disabled_features", List.of("call_canceling"), List.of()),
                ranked("quotas", Map.of("sessions_max", 5), Map.of()),
                ranked("quotas", Map.of("sessions_max", 5), Map.of("sessions_max", 6)),
                ranked("quotas", Map.of(), Map.of("sessions_max", "unlimited")),
                unranked("description", "first", "second"),
                unranked("info", Map.of("a", "1"), Map.of("b", "2")),
                unranked("dynamic_authorizer", "app.first", "app.second"),
                unranked("password_opts", Map.of(), Map.of("params", Map.of("iterations", 7))),
                unranked("conventions", null, "crossbar"),
                unranked("uri_rule", "strict", "loose"),
                unranked("caller_disclosure", "never", "always"),
                unranked("publisher_disclosure", "never", "always"),
                unranked("retention", Map.of("events_max", 1), Map.of("bytes_max", 1)));
    }

    private static Stream<Field> userFields(Target target) {
        Map<String, Object> first = Map.of("redirect_uris", List.of("https://a.test/"));
        Map<String, Object> second =
                Map.of(
                        "redirect_uris",
                        List.of("https://a.test/", "https://b.test/"),
                        "token_endpoint_auth_method",
                        "none");
        return Stream.concat(
                groupFields(target),
                Stream.of(
                        new Field(target, "enabled", false, true, true),
                        new Field(target, "aliases", List.of(), List.of("boss"), true),
                        new Field(target, "authorized_keys", List.of(), List.of(key(1)), true),
                        new Field(target, "meta", first, second, true)));
    }

    private static Stream<Field> groupFields(Target target) {
        return Stream.of(
                new Field(target, "groups", List.of(), List.of("ops"), true),
                new Field(target, "meta", Map.of("a", "1"), Map.of("b", "2"), false));
    }

    private static String key(int number) {
        return "%064x".formatted(number);
    }

    @BeforeEach
    void createRealms() {
        other.await(other.realms.create(Map.of("uri", "sso", "is_sso_realm", true)));
        other.await(
                other.realms.create(
                        Map.of(
                                "uri", "shop",
                                "groups", List.of(Map.of("name", "ops"), Map.of("name", "dev")),
                                "users", List.of(Map.of("username", "alice")))));
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    private static void assign(SimulatedNode node, Field field, Object value) {
        Map<String, Object> data = Collections.singletonMap(field.name, value);
        node.await(
                switch (field.target) {
                    case REALM -> node.realms.update(REALM, data, true);
                    case USER -> node.users.update(REALM, "alice", data);
                    case GROUP -> node.groups.update(REALM, "dev", data);
                    case USER_OF_REALM ->
                            node.realms.update(REALM, listing("users", "username", "alice", data));
                    case GROUP_OF_REALM ->
                            node.realms.update(REALM, listing("groups", "name", "dev", data));
                });
    }

    private static Map<String, Object> listing(
            String list, String nameField, String name, Map<String, Object> data) {
        var item = new HashMap<>(data);
        item.put(nameField, name);
        return Map.of(list, List.of(item));
    }

    private static Object read(SimulatedNode node, Field field) {
        Map<String, Object> json =
                switch (field.target) {
                    case REALM -> node.records.realm(REALM).orElseThrow().toJson();
                    case USER, USER_OF_REALM ->
                            node.records.findUser(REALM, "alice").orElseThrow().toJson();
                    case GROUP, GROUP_OF_REALM -> node.records.groups(REALM).get("dev").toJson();
                };
        return json.get(field.name);
    }

    /** Repeats a value on one node while the other changes it, and checks which one remains. */
    private void assertWinner(SimulatedNode winner, Field field, Object repeated, Object changed) {
        assign(other, field, repeated);
        cluster.heal();
        cluster.isolate(lagging);
        assign(other, field, changed);
        cluster.now += 1000;
        assign(lagging, field, repeated);
        assertThat(read(lagging, field)).isNotEqualTo(read(other, field));
        Object expected = read(winner, field);
        cluster.heal();

        assertThat(cluster.nodes())
                .allSatisfy(node -> assertThat(read(node, field)).isEqualTo(expected));
    }

    @Test
    void coversEveryMutableField() {
        Map<Target, List<String>> covered =
                fields().collect(
                                Collectors.groupingBy(
                                        Field::target,
                                        Collectors.mapping(Field::name, Collectors.toList())));

        // These cannot be changed once they are set, and history rules merge one by one.
        assertThat(RealmRecord.FIELDS)
                .filteredOn(name -> !covered.get(Target.REALM).contains(name))
                .containsOnly("uri", "is_prototype", "prototype_uri", "is_sso_realm", "history");
        // A password always changes, because it gets a new salt.
        assertThat(UserRecord.FIELDS)
                .filteredOn(name -> !covered.get(Target.USER).contains(name))
                .containsOnly("username", "sso_realm_uri", "password");
        assertThat(GroupRecord.FIELDS)
                .filteredOn(name -> !covered.get(Target.GROUP).contains(name))
                .containsOnly("name");
    }

    @ParameterizedTest
    @MethodSource("fields")
    void restrictiveValueWinsOrElseTheLatest(Field field) {
        assertWinner(field.isRanked ? other : lagging, field, field.second, field.first);
        other.skew = field.isRanked ? HOUR_MS : 0;
        assertWinner(lagging, field, field.first, field.second);
    }

    @Test
    void listThatAddsAnElementRemovesUnseenOnes() {
        cluster.heal();
        cluster.isolate(lagging);
        other.skew = HOUR_MS;
        other.await(other.users.addGroups(REALM, "alice", List.of("ops")));
        lagging.await(lagging.users.update(REALM, "alice", Map.of("groups", List.of("dev"))));
        cluster.heal();

        assertThat(other.users.get(REALM, "alice")).containsEntry("groups", List.of("dev"));
    }

    @Test
    void listRemovesMembershipWhoseGroupIsInTransit() {
        cluster.heal();
        other.await(other.groups.add(REALM, Map.of("name", "new")));
        cluster.dropMessages();
        other.await(other.users.addGroups(REALM, "alice", List.of("new")));
        cluster.deliverOne();
        cluster.isolate(lagging);
        lagging.await(lagging.users.update(REALM, "alice", Map.of("groups", List.of())));
        cluster.heal();

        assertThat(other.users.get(REALM, "alice")).containsEntry("groups", List.of());
    }

    @Test
    void historyRulesMergeOneByOne() {
        Field history = unranked("history", null, null);
        assign(other, history, List.of(Map.of("uri", "edited"), Map.of("uri", "removed")));
        cluster.heal();
        cluster.isolate(lagging);
        assign(
                lagging,
                history,
                List.of(Map.of("uri", "edited", "events_max", 7), Map.of("uri", "removed")));
        cluster.now += 1000;
        assign(
                other,
                history,
                List.of(Map.of("uri", "edited"), Map.of("uri", "added", "events_max", 8)));

        cluster.heal();

        for (SimulatedNode node : cluster.nodes()) {
            assertThat(node.records.realm(REALM).orElseThrow().rules().history())
                    .map(rule -> rule.uri() + " " + rule.events())
                    .containsExactly("edited 7", "added 8");
        }
    }
}
