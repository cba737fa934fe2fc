package io.patchbay.itests.merge;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.patchbay.api.permission.Action;
import io.patchbay.api.session.Identity;
import io.patchbay.json.Json;
import io.patchbay.security.realm.StoredRealmSecurity;
import io.patchbay.security.record.RecordId;
import io.patchbay.security.record.UserRecord;
import io.patchbay.spi.store.Change;
import io.patchbay.spi.store.Store;
import io.patchbay.spi.store.WriteOrigin;
import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Uri;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** Tests the outcome of conflicting security operations on the two sides of a partition. */
class PartitionMergeIT {

    private static final Uri REALM = Uri.of("shop");
    private static final Uri OTHER = Uri.of("other");
    private static final long DAY_MS = 86_400_000;
    private static final String UNKNOWN_FIELD = "\"newer\":{\"a\":[1]}";

    private final SimulatedCluster cluster =
            new SimulatedCluster(1, 2, SimulatedCluster.SECURITY_RULES, 600);
    private final SimulatedNode a = cluster.nodes().getFirst();

    /** Its clock is ahead, so its changes always appear to be the latest. */
    private final SimulatedNode b = cluster.nodes().getLast();

    @BeforeEach
    void createRealmAndPartition() {
        b.skew = DAY_MS;
        a.await(
                a.realms.create(
                        Map.of(
                                "uri",
                                "shop",
                                "groups",
                                List.of(Map.of("name", "ops"), Map.of("name", "dev")))));
        addUser(
                a,
                "alice",
                Map.of(
                        "password",
                        "old-secret",
                        "groups",
                        List.of("ops"),
                        "authorized_keys",
                        List.of(key(1))));
        synchronizeAndPartition();
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    private void synchronizeAndPartition() {
        cluster.heal();
        cluster.isolate(a);
    }

    private void heal() {
        cluster.heal();
        assertThat(b.storedRecords()).isEqualTo(a.storedRecords());
    }

    private void removeOrphans() {
        a.records.removeOrphans();
        b.records.removeOrphans();
        heal();
    }

    private static String key(int number) {
        return "%064x".formatted(number);
    }

    private static void addUser(SimulatedNode node, String username, Map<String, Object> fields) {
        var data = new HashMap<>(fields);
        data.put("username", username);
        node.await(node.users.add(REALM, data));
    }

    private static void updateAlice(SimulatedNode node, Map<String, Object> data) {
        node.await(node.users.update(REALM, "alice", data));
    }

    private static void updateRealm(SimulatedNode node, Map<String, Object> data) {
        node.await(node.realms.update(REALM, data));
    }

    private static void grant(SimulatedNode node, String role, String effect) {
        node.await(
                node.grants.create(
                        REALM,
                        Map.of(
                                "roles",
                                role,
                                "effect",
                                effect,
                                "permissions",
                                List.of("wamp.call"),
                                "uri",
                                "secret")));
    }

    private static String issueTicket(SimulatedNode node) {
        return node.await(node.browserLogin(REALM, "alice")).token();
    }

    private static Change declaration(RecordId id, Map<String, Object> json) {
        return id.put(Json.canonical(json));
    }

    /** Adds a field to a stored record, as a newer release would when it creates the record. */
    private static void addUnknownField(SimulatedNode node, RecordId id, String before) {
        Store store = node.records.store();
        var stored = new String(store.map(id.map()).get(id.key()).orElseThrow(), UTF_8);
        int position = stored.indexOf(before, stored.indexOf('\n'));
        String extended =
                new StringBuilder(stored).insert(position, UNKNOWN_FIELD + ",").toString();
        node.await(store.commit(List.of(id.put(extended.getBytes(UTF_8)))));
    }

    private String stored(RecordId id) {
        return a.storedRecords().get(id.toString());
    }

    @Test
    void preservesFieldsOfNewerReleaseThroughEditsAndMerges() {
        Map<String, Object> source =
                Map.of("usernames", "alice", "authmethod", "trust", "cidr", "0.0.0.0/0");
        a.await(a.sources.add(REALM, source));
        grant(a, "alice", "allow");
        updateRealm(
                a,
                Map.of(
                        "quotas", Map.of("sessions_max", 5),
                        "history", List.of(Map.of("uri", "news")),
                        "dynamic_authenticators",
                                Map.of(
                                        "ticket",
                                        Map.of("procedure", "login", "default_role", "dev"))));
        RecordId realm = RecordId.realm(REALM);
        RecordId user = RecordId.user(REALM, "alice");
        RecordId group = RecordId.group(REALM, "ops");
        RecordId sourceId = a.records.ids(RecordId.SOURCES, RecordId.prefix(REALM)).getFirst();
        RecordId grantId = a.records.ids(RecordId.GRANTS, RecordId.prefix(REALM)).getFirst();
        List<String> placesInRealm =
                List.of(
                        "\"description\"",
                        "\"sessions_max\"",
                        "\"event_bytes_max\"",
                        "\"age_max_s\"",
                        "\"default_role\"");
        placesInRealm.forEach(place -> addUnknownField(a, realm, place));
        addUnknownField(a, user, "\"username\"");
        addUnknownField(a, group, "\"name\"");
        addUnknownField(a, sourceId, "\"cidr\"");
        addUnknownField(a, grantId, "\"effect\"");
        synchronizeAndPartition();

        updateRealm(a, Map.of("description", "edited", "quotas", Map.of("sessions_max", 6)));
        updateRealm(b, Map.of("retention", Map.of("events_max", 7)));
        updateAlice(a, Map.of("password", "new-secret"));
        updateAlice(b, Map.of("groups", List.of("dev")));
        a.await(a.groups.update(REALM, "ops", Map.of("meta", Map.of("floor", 1))));
        b.await(b.groups.update(REALM, "ops", Map.of("groups", List.of("dev"))));
        b.await(b.sources.add(REALM, source));
        grant(b, "alice", "allow");
        heal();

        assertThat(stored(realm)).contains("edited", "\"sessions_max\":6", "\"events_max\":7");
        assertThat(stored(realm).split(Pattern.quote(UNKNOWN_FIELD), -1))
                .hasSize(placesInRealm.size() + 1);
        assertThat(List.of(user, group, sourceId, grantId))
                .allSatisfy(id -> assertThat(stored(id)).contains(UNKNOWN_FIELD));
        assertThat(alice().groups()).containsExactly("dev");
        assertThat(aliceMayCall()).isTrue();
    }

    private UserRecord alice() {
        return a.records.findUser(REALM, "alice").orElseThrow();
    }

    private boolean aliceMayCall() {
        return b.directory
                .find(REALM)
                .orElseThrow()
                .permissions(Identity.ofUser("alice", "password"))
                .isAllowed(Action.CALL, Uri.of("secret"), MatchPolicy.EXACT);
    }

    @Test
    void mergesIndependentFactsOfUser() {
        a.await(a.users.removeGroups(REALM, "alice", List.of("ops")));
        updateAlice(
                a,
                Map.of(
                        "password",
                        "new-secret",
                        "authorized_keys",
                        List.of(key(2)),
                        "meta",
                        Map.of("a", "1")));
        b.await(b.users.addGroups(REALM, "alice", List.of("dev")));
        updateAlice(b, Map.of("aliases", List.of("ally")));
        heal();

        assertThat(alice().passwordHash()).containsValue("new-secret");
        assertThat(alice().groups()).containsExactly("dev");
        assertThat(alice().authorizedKeys()).containsExactly(key(2));
        assertThat(alice().aliases()).containsExactly("ally");
        assertThat(alice().meta()).containsOnlyKeys("a");
    }

    @Test
    void mergesIndependentSettingsOfRealm() {
        updateRealm(
                a,
                Map.of("allow_connections", false, "authmethods", List.of("password", "ticket")));
        updateRealm(
                b, Map.of("description", "text", "authmethods", List.of("password", "anonymous")));
        heal();

        assertThat(a.realms.get(REALM))
                .containsEntry("allow_connections", false)
                .containsEntry("description", "text")
                .containsEntry("authmethods", List.of("password"));
    }

    @Test
    void keepsEnablingWhenOtherNodeEditsDisabledUser() {
        updateAlice(a, Map.of("enabled", false));
        synchronizeAndPartition();
        updateAlice(a, Map.of("enabled", true));
        updateAlice(b, Map.of("meta", Map.of("b", "2")));
        heal();

        assertThat(alice().isEnabled()).isTrue();
    }

    @Test
    void prefersRepeatedRevocationOverConcurrentGrant() {
        updateAlice(a, Map.of("enabled", false));
        synchronizeAndPartition();
        a.await(a.users.disable(REALM, "alice"));
        a.await(a.users.removeGroups(REALM, "alice", List.of("dev")));
        updateAlice(b, Map.of("enabled", true, "groups", List.of("ops", "dev")));
        heal();

        assertThat(alice().isEnabled()).isFalse();
        assertThat(alice().groups()).containsExactly("ops");
    }

    @Test
    void prefersPasswordResetOverSelfServiceChange() {
        a.await(a.users.changePassword(REALM, "alice", "reset-secret", null));
        b.await(b.users.changePassword(REALM, "alice", "stolen-secret", "old-secret"));
        heal();

        assertThat(alice().passwordHash()).containsValue("reset-secret");
    }

    @Test
    void prefersPasswordChangeOverRehash() {
        a.await(a.users.changePassword(REALM, "alice", "new-secret", "old-secret"));
        b.await(
                b.users.replacePasswordHash(
                        REALM,
                        "alice",
                        Map.of("clear", "old-secret"),
                        Map.of("clear", "old-secret", "cost", "2")));
        String ticket = issueTicket(b);
        heal();

        assertThat(alice().passwordHash()).containsValue("new-secret");
        assertThat(b.tickets.verify(REALM, ticket)).isEmpty();
    }

    @Test
    void keepsRevocationAfterItsHistoryWasPruned() {
        updateAlice(a, Map.of("authorized_keys", List.of(key(2))));
        synchronizeAndPartition();
        for (int i = 3; i < 300; i++) {
            updateAlice(a, Map.of("authorized_keys", List.of(key(i))));
        }
        int size = a.storedRecords().get("security.users shop alice").length();
        updateAlice(a, Map.of("authorized_keys", List.of(key(300))));
        updateAlice(b, Map.of("meta", Map.of("b", "2")));

        assertThat(a.storedRecords().get("security.users shop alice")).hasSize(size);
        heal();
        assertThat(alice().authorizedKeys()).containsExactly(key(300));
    }

    @Test
    void keepsRevocationThatArrivesDuringAnOperation() {
        cluster.heal();
        updateAlice(a, Map.of("groups", List.of()));
        b.beforeNextCommit = cluster::deliverDuringOperation;
        updateAlice(b, Map.of("meta", Map.of("b", "2")));
        heal();

        assertThat(alice().groups()).isEmpty();
        assertThat(alice().meta()).containsKey("b");
    }

    @Test
    void startsNewRealmEmptyAndEndsSessionsOfOldRealm() {
        StoredRealmSecurity oldRealm = b.directory.find(REALM).orElseThrow();
        a.await(a.realms.delete(REALM, true));
        a.await(a.realms.create(Map.of("uri", "shop")));
        addUser(b, "ghost", Map.of("aliases", List.of("spirit")));
        grant(b, "all", "deny");
        updateRealm(b, Map.of("security_enabled", false));
        issueTicket(b);
        heal();

        assertThat(b.users.list(REALM, "", 10, user -> true)).isEmpty();
        assertThat(b.grants.list(REALM)).isEmpty();
        assertThat(b.realms.isSecured(REALM)).isTrue();
        assertThat(b.directory.find(REALM).orElseThrow()).isNotSameAs(oldRealm);
        removeOrphans();
        assertThat(a.storedRecords()).containsOnlyKeys("security.realms shop");
    }

    @Test
    void startsNewUserEmpty() {
        a.await(a.users.remove(REALM, "alice"));
        addUser(a, "alice", Map.of());
        updateAlice(b, Map.of("aliases", List.of("ally")));
        grant(b, "alice", "allow");
        b.await(
                b.sources.add(
                        REALM,
                        Map.of("usernames", "alice", "authmethod", "trust", "cidr", "0.0.0.0/0")));
        String ticket = issueTicket(b);
        heal();

        assertThat(alice().passwordHash()).isEmpty();
        assertThat(aliceMayCall()).isFalse();
        assertThat(a.sources.list(REALM)).isEmpty();
        assertThat(a.records.findUserOrAlias(REALM, "ally")).isEmpty();
        assertThat(a.tickets.verify(REALM, ticket)).isEmpty();
        removeOrphans();
        assertThat(a.storedRecords().keySet())
                .allMatch(id -> id.matches("security.(realms|groups|users) .*"));
    }

    @Test
    void startsNewGroupEmpty() {
        a.await(a.groups.remove(REALM, "ops"));
        addUser(b, "member", Map.of("groups", List.of("ops")));
        b.await(b.groups.addGroups(REALM, "dev", List.of("ops")));
        grant(b, "ops", "allow");
        heal();
        a.await(a.users.disable(REALM, "member"));
        a.await(a.groups.add(REALM, Map.of("name", "ops")));

        assertThat(a.users.list(REALM, "", 10, user -> true))
                .hasSize(2)
                .allMatch(user -> List.of().equals(user.get("groups")));
        assertThat(a.groups.get(REALM, "dev")).containsEntry("groups", List.of());
        assertThat(a.grants.list(REALM)).isEmpty();
    }

    @Test
    void keepsNewRecordWhenOtherNodeRemovesOrphanWithSameKey() {
        a.await(a.users.remove(REALM, "alice"));
        grant(b, "alice", "allow");
        synchronizeAndPartition();
        b.records.removeOrphans();
        addUser(a, "alice", Map.of());
        grant(a, "alice", "allow");
        heal();

        assertThat(aliceMayCall()).isTrue();
    }

    @Test
    void keepsChildrenOfRealmThatBothNodesImportFromFile() {
        a.await(a.realms.delete(REALM, true));
        synchronizeAndPartition();
        var tickets = new ArrayList<String>();
        for (SimulatedNode node : cluster.nodes()) {
            List<Change> file =
                    List.of(
                            declaration(
                                    RecordId.user(REALM, "alice"),
                                    Map.of("username", "alice", "groups", List.of("ops"))),
                            declaration(RecordId.group(REALM, "ops"), Map.of("name", "ops")),
                            declaration(RecordId.realm(REALM), Map.of("uri", "shop")));
            node.await(node.records.commit(file, WriteOrigin.FILE));
            addUser(node, "user-" + node.name, Map.of("groups", List.of("ops")));
            grant(node, node == a ? "alice" : "ops", "allow");
            tickets.add(issueTicket(node));
        }
        heal();
        removeOrphans();

        assertThat(a.users.list(REALM, "", 10, user -> true))
                .hasSize(3)
                .allMatch(user -> List.of("ops").equals(user.get("groups")));
        assertThat(a.grants.list(REALM)).hasSize(2);
        assertThat(tickets).allMatch(ticket -> b.tickets.verify(REALM, ticket).isPresent());
    }

    @Test
    void keepsMembershipsThatAreDeclaredBeforeTheirGroup() {
        List<?> groups =
                List.of(Map.of("name", "ops", "groups", List.of("staff")), Map.of("name", "staff"));
        List<?> users = List.of(Map.of("username", "bob", "groups", List.of("ops")));
        a.await(a.realms.create(Map.of("uri", "other", "groups", groups, "users", users)));
        heal();

        assertThat(b.users.get(OTHER, "bob")).containsEntry("groups", List.of("ops"));
        assertThat(b.groups.get(OTHER, "ops")).containsEntry("groups", List.of("staff"));
    }

    @Test
    void keepsChildrenThatArriveWhileTheirRealmIsCreatedAgain() {
        List<?> groups = IntStream.range(0, 30).mapToObj(i -> Map.of("name", "g" + i)).toList();
        a.await(a.realms.create(Map.of("uri", "other", "groups", groups)));
        a.await(a.realms.update(OTHER, Map.of("description", "transferred last")));
        cluster.connect(a, b);
        while (b.disk.map(RecordId.GROUPS).size() < 5) {
            assertThat(cluster.deliverOne()).isTrue();
        }
        b.await(b.realms.create(Map.of("uri", "other")));
        heal();

        assertThat(a.groups.list(OTHER)).hasSize(31); // includes anonymous
    }

    @Test
    void keepsMembersOfGroupThatBothNodesAdd() {
        for (SimulatedNode node : cluster.nodes()) {
            node.await(node.groups.add(REALM, Map.of("name", "new")));
            addUser(node, "user-" + node.name, Map.of("groups", List.of("new")));
        }
        heal();

        assertThat(a.users.list(REALM, "", 10, user -> user.groups().contains("new"))).hasSize(2);
    }

    @Test
    void doesNotCombineUsersThatBothNodesAdd() {
        addUser(a, "bob", Map.of("password", "first-secret", "groups", List.of("ops")));
        grant(a, "bob", "allow");
        addUser(b, "bob", Map.of("password", "second-secret"));
        heal();

        UserRecord bob = a.records.findUser(REALM, "bob").orElseThrow();
        assertThat(bob.passwordHash()).containsValue("second-secret");
        assertThat(bob.groups()).isEmpty();
        assertThat(a.grants.list(REALM)).isEmpty();
    }

    @Test
    void assignsDuplicateAliasToOneUser() {
        updateAlice(a, Map.of("aliases", List.of("boss", "carol")));
        addUser(b, "bob", Map.of("aliases", List.of("boss")));
        addUser(b, "carol", Map.of());
        heal();

        assertThat(alice().aliases()).isEmpty();
        assertThat(a.users.get(REALM, "boss")).containsEntry("username", "bob");
        List.of("bob", "carol").forEach(name -> a.await(a.users.remove(REALM, name)));
        assertThat(alice().aliases()).isEmpty();
    }

    @Test
    void passesOnlyDenialsThroughGroupCycle() {
        a.await(a.groups.addGroups(REALM, "ops", List.of("dev")));
        b.await(b.groups.addGroups(REALM, "dev", List.of("ops")));
        grant(b, "dev", "allow");
        heal();
        assertThat(aliceMayCall()).isFalse();

        b.await(b.groups.removeGroups(REALM, "dev", List.of("ops")));
        assertThat(aliceMayCall()).isTrue();
    }

    @Test
    void locksRealmWhosePrototypeWasReplaced() {
        a.await(a.realms.create(Map.of("uri", "other", "is_prototype", true)));
        synchronizeAndPartition();
        a.await(a.realms.delete(OTHER, true));
        a.await(
                a.realms.create(
                        Map.of("uri", "other", "is_prototype", true, "security_enabled", false)));
        updateRealm(b, Map.of("prototype_uri", "other"));
        heal();
        updateRealm(a, Map.of("description", "text"));

        assertThat(b.directory.find(REALM).orElseThrow().policy().acceptsMethod("password"))
                .isFalse();
        assertThat(a.realms.get(REALM))
                .doesNotContainKey("prototype_uri")
                .containsEntry("allow_connections", false);
        updateRealm(b, Map.of("prototype_uri", "other", "allow_connections", true));
        assertThat(b.directory.find(REALM).orElseThrow().policy().acceptsMethod("anonymous"))
                .isTrue();
    }

    @Test
    void disablesUserWhoseSsoRealmWasReplaced() {
        a.await(a.realms.create(Map.of("uri", "other", "is_sso_realm", true)));
        synchronizeAndPartition();
        a.await(a.realms.delete(OTHER, true));
        a.await(
                a.realms.create(
                        Map.of(
                                "uri",
                                "other",
                                "is_sso_realm",
                                true,
                                "users",
                                List.of(Map.of("username", "bob", "password", "stranger")))));
        updateRealm(b, Map.of("sso_realm_uri", "other"));
        addUser(b, "bob", Map.of("sso_realm_uri", "other", "password", "bob-secret"));
        heal();
        b.await(b.users.update(REALM, "bob", Map.of("meta", Map.of("a", "1"))));

        assertThat(b.directory.account(REALM, "bob").filter(account -> account.isEnabled()))
                .isEmpty();
        assertThat(b.users.get(REALM, "bob"))
                .containsEntry("sso_realm_uri", null)
                .containsEntry("has_password", false);
    }

    @Test
    void keepsRealmReadableWhenSettingsExcludeEachOther() {
        a.await(a.realms.create(Map.of("uri", "other", "is_sso_realm", true)));
        synchronizeAndPartition();
        updateRealm(a, Map.of("is_sso_realm", true));
        updateRealm(b, Map.of("sso_realm_uri", "other"));
        addUser(b, "bob", Map.of("sso_realm_uri", "other"));
        heal();

        assertThat(a.realms.get(REALM))
                .containsEntry("is_sso_realm", true)
                .doesNotContainKey("sso_realm_uri");
        assertThat(a.await(a.users.disable(REALM, "bob")).isChanged()).isTrue();
    }

    @Test
    void keepsRestoredChildrenThatArriveBeforeTheirRealm() {
        IntStream.range(0, 30).forEach(i -> addUser(a, "user" + i, Map.of()));
        var backup = new ArrayList<Change>();
        for (String map : List.of(RecordId.USERS, RecordId.GROUPS, RecordId.REALMS)) {
            a.disk.map(map).forEach("", (key, value) -> backup.add(Change.put(map, key, value)));
        }
        a.await(a.realms.delete(REALM, true));
        synchronizeAndPartition();
        a.records.store().commit(backup);
        cluster.connect(a, b);
        while (cluster.deliverOne()) {
            b.records.removeOrphans();
        }
        heal();

        assertThat(a.users.list(REALM, "", 100, user -> true)).hasSize(31);
    }

    @Test
    void dropsAuthenticatorWhoseRealmWasReplaced() {
        a.await(a.realms.create(Map.of("uri", "other")));
        synchronizeAndPartition();
        a.await(a.realms.delete(OTHER, true));
        a.await(a.realms.create(Map.of("uri", "other")));
        updateRealm(
                b,
                Map.of(
                        "dynamic_authenticators",
                        Map.of(
                                "ticket",
                                Map.of("procedure", "app.login", "realm", "other"),
                                "password",
                                "app.login")));
        heal();

        assertThat(b.directory.find(REALM).orElseThrow().policy().dynamicAuth().authenticators())
                .containsOnlyKeys("password");
    }

    @Test
    void keepsUserDeletedAfterItsMarkerHasExpired() {
        a.await(a.users.remove(REALM, "alice"));
        updateAlice(b, Map.of("meta", Map.of("b", "2")));
        cluster.now += 31 * DAY_MS;
        a.records.removeOrphans();
        heal();

        assertThat(b.storedRecords()).doesNotContainKey("security.users shop alice");
    }
}
