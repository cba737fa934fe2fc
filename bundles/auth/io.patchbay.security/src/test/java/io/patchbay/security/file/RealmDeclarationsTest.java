package io.patchbay.security.file;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.api.permission.Action;
import io.patchbay.api.session.Identity;
import io.patchbay.security.RealmFixture;
import io.patchbay.security.dynamic.AuthProcedureClient;
import io.patchbay.security.dynamic.DynamicAuthorizer;
import io.patchbay.security.key.SigningKey;
import io.patchbay.security.realm.StoredRealmDirectory;
import io.patchbay.security.record.GroupRecord;
import io.patchbay.security.record.RealmRecord;
import io.patchbay.security.record.RecordId;
import io.patchbay.security.record.RecordJsonCodec;
import io.patchbay.security.record.UserRecord;
import io.patchbay.security.record.UserRevision;
import io.patchbay.security.repository.SecurityRepository;
import io.patchbay.spi.store.Change;
import io.patchbay.support.reload.FilePlan;
import io.patchbay.testsupport.MemoryStore;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Uri;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

class RealmDeclarationsTest {
    private static final Uri REALM = Uri.of("com.realm");
    private static final Uri SSO = Uri.of("com.sso");
    private static final String REALMS =
            """
            [{"uri": "com.realm", "sso_realm_uri": "com.sso",
              "groups": [{"name": "ops"}],
              "users": [{"username": "joe", "password": "correct horse", "groups": ["ops"],
                  "aliases": ["josef"]},
                {"username": "jane", "password": "battery staple", "sso_realm_uri": "com.sso"}],
              "sources": [{"usernames": "all", "authmethod": "ticket", "cidr": "10.0.0.0/8"}],
              "grants": [{"roles": "ops", "permissions": ["wamp.call"], "uri": "com.a"}]},
             {"uri": "com.sso", "is_sso_realm": true}]
            """;

    private final RealmFixture fixture = new RealmFixture(REALMS);

    private boolean mayCall(String username, String uri) {
        var identity = new Identity(username, "default", "test", Identity.REALM_USER, Dict.EMPTY);
        return fixture.security("com.realm")
                .permissions(identity)
                .isAllowed(Action.CALL, Uri.of(uri), MatchPolicy.EXACT);
    }

    private UserRecord user(Uri realm, String username) {
        return fixture.repository().findUser(realm, username).orElseThrow();
    }

    @Test
    void doesNotRewriteUnchangedRecords() {
        int commits = fixture.store().commits();

        fixture.loadRealms(REALMS);
        new RealmFixture(REALMS, fixture.store());

        assertThat(fixture.store().commits()).isEqualTo(commits);
    }

    @Test
    void storesPasswordInCredentialRealm() {
        assertThat(user(REALM, "joe").passwordHash()).containsEntry("kept", "correct horse");
        assertThat(user(REALM, "jane").passwordHash()).isEmpty();
        assertThat(user(SSO, "jane").passwordHash()).containsEntry("kept", "battery staple");
        assertThat(fixture.security("com.realm").account("JANE").orElseThrow().credentialOwner())
                .isEqualTo(user(SSO, "jane"));
    }

    @Test
    void keepsPasswordOmittedFromFile() {
        fixture.loadRealms(REALMS.replace("\"password\": \"correct horse\", ", ""));

        assertThat(user(REALM, "joe").passwordHash()).containsEntry("kept", "correct horse");
    }

    private void store(RecordId id, Map<String, Object> json) {
        fixture.repository().commit(List.of(id.put(RecordJsonCodec.write(json))));
    }

    @Test
    void editOfDisabledUserWaitsAndShowsThatItWouldEnableIt() {
        Map<String, Object> disabled = user(REALM, "joe").toJson();
        disabled.put("enabled", false);
        store(RecordId.user(REALM, "joe"), disabled);

        assertThat(fixture.editRealms(REALMS.replace("correct horse", "edited in file"))).isEmpty();
        assertThat(user(REALM, "joe").passwordHash()).containsEntry("kept", "edited in file");
        String edited = REALMS.replace("[\"ops\"],", "[],");
        FilePlan.Step step = fixture.editRealms(edited).orElseThrow().steps().getFirst();

        assertThat(step.fields()).containsExactly("enabled", "groups");
        assertThat(user(REALM, "joe").isEnabled()).isFalse();
    }

    @Test
    void changedPasswordSurvivesEditOfUserAndDoesNotDelayItsRemoval() {
        store(
                RecordId.user(REALM, "joe"),
                user(REALM, "joe").withPassword(Map.of("kept", "changed by API")).toJson());

        assertThat(fixture.editRealms(REALMS.replace("[\"ops\"],", "[],"))).isEmpty();
        assertThat(user(REALM, "joe").groups()).isEmpty();
        assertThat(user(REALM, "joe").passwordHash()).containsEntry("kept", "changed by API");

        assertThat(fixture.editRealms(REALMS.replace("\"joe\"", "\"jim\""))).isEmpty();
        assertThat(fixture.repository().hasUser(REALM, "joe")).isFalse();
    }

    @Test
    void generatedKeysSurviveEditOfRealm() {
        var keys = new RealmRecord.Keys(List.of(SigningKey.generate()), List.of());
        RealmRecord realm = fixture.repository().realm(REALM).orElseThrow();
        store(RecordId.realm(REALM), realm.withKeys(keys).toJson());

        String edited = REALMS.replace("\"com.realm\",", "\"com.realm\", \"description\": \"x\",");

        assertThat(fixture.editRealms(edited)).isEmpty();
        assertThat(fixture.repository().realm(REALM).orElseThrow().keys()).isEqualTo(keys);
    }

    @Test
    void generatedKeysOfRemovedRealmAreNotReportedAsApiChange() {
        var keys = new RealmRecord.Keys(List.of(SigningKey.generate()), List.of());
        RealmRecord realm = fixture.repository().realm(REALM).orElseThrow();
        store(RecordId.realm(REALM), realm.withKeys(keys).toJson());

        assertThat(fixture.editRealms("[]").orElseThrow().steps())
                .map(Object::toString)
                .contains("delete realm com.realm (this ends its sessions and cannot be undone)");
    }

    @Test
    void mistypedRealmChangesNothingEvenAtRestart() {
        store(RecordId.group(REALM, "more"), new GroupRecord("more", List.of(), Map.of()).toJson());
        String mistyped = REALMS.replace("com.realm", "com.relm");

        assertThat(fixture.editRealms(mistyped).orElseThrow().steps())
                .map(Object::toString)
                .contains(
                        "delete group more in realm com.realm (the file did not declare it)",
                        "create realm com.relm");
        new RealmFixture(mistyped, fixture.store());

        assertThat(fixture.directory().find(Uri.of("com.relm"))).isEmpty();
        assertThat(fixture.editRealms(REALMS)).isEmpty();
        assertThat(fixture.repository().groups(REALM)).containsOnlyKeys("ops", "more");
    }

    @Test
    void removalOfUserWaitsIfItWouldDeleteUndeclaredGrant() {
        var json = Map.of("roles", "user/joe", "permissions", List.of("wamp.call"), "uri", "x");
        String grant = new String(RecordJsonCodec.write(json));
        var other =
                new RealmFixture(REALMS.replace("\"grants\": [", "\"grants\": [" + grant + ","));
        other.repository()
                .grants(REALM)
                .forEach(each -> store(RecordId.grant(REALM, each), each.toJson()));

        FilePlan plan = fixture.editRealms(REALMS.replace("\"joe\"", "\"jim\"")).orElseThrow();

        assertThat(plan.steps().getFirst().record()).startsWith("grant user/joe");
        assertThat(fixture.repository().hasUser(REALM, "joe")).isTrue();
    }

    @Test
    void removalOfGroupWaitsOnlyIfItHasUndeclaredMembers() {
        String renamed = REALMS.replace("\"ops\"", "\"opps\"");
        assertThat(fixture.editRealms(renamed)).isEmpty();
        assertThat(fixture.editRealms(REALMS)).isEmpty();
        store(RecordId.user(REALM, "ann"), Map.of("username", "ann", "groups", List.of("ops")));

        Optional<FilePlan> plan = fixture.editRealms(renamed);
        assertThat(fixture.editRealms(REALMS)).isEmpty();

        assertThat(user(REALM, "ann").groups()).containsExactly("ops");
        assertThat(plan.orElseThrow().steps().getFirst().record()).startsWith("group ops");
    }

    @Test
    void editRestoresDeletedRealmOnlyAfterConfirmation() {
        fixture.repository().commit(List.of(RecordId.realm(REALM).remove()));
        String edited = REALMS.replace("[{\"name\"", "[{\"name\": \"staff\"}, {\"name\"");

        assertThat(fixture.editRealms(edited)).isPresent();
        assertThat(fixture.directory().find(REALM)).isEmpty();

        fixture.loadRealms(edited);
        assertThat(mayCall("joe", "com.a")).isTrue();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "\"authmethods\": [\"password\"]",
                "\"password_opts\": {\"params\": {\"iterations\": 3}}"
            })
    void newPasswordOptionsRehashOnlyThePasswordsThatTheFileOwns(String setting) {
        String realms =
                """
                [{"uri": "com.realm", "users": [{"username": "joe", "password": "declared"},
                  {"username": "jim", "password": "declared"},
                  {"username": "jack", "password": "declared"}]}]
                """;
        var node = new RealmFixture(realms);
        SecurityRepository records = node.repository();
        UserRecord joe = records.findUser(REALM, "joe").orElseThrow();
        UserRecord jim = UserRecord.empty("jim").withPassword(Map.of("kept", "chosen by jim"));
        records.commit(
                List.of(
                        RecordId.user(REALM, "jim").put(RecordJsonCodec.write(jim.toJson())),
                        RecordId.user(REALM, "jack").remove()));
        String edited = realms.replace("\"users\"", setting + ", \"users\"");

        assertThat(node.editRealms(edited)).isEmpty();
        assertThat(new RealmFixture(edited, node.store()).editRealms(edited)).isEmpty();

        assertThat(records.findUser(REALM, "joe").orElseThrow().passwordHash())
                .containsEntry("kept", "declared")
                .isNotEqualTo(joe.passwordHash());
        assertThat(records.findUser(REALM, "jim").orElseThrow().passwordHash())
                .isEqualTo(jim.passwordHash());
        assertThat(records.hasUser(REALM, "jack")).isFalse();
        assertThat(node.editRealms(edited.replace("declared", "reset it"))).isPresent();
    }

    @Test
    void deletesRecordsRemovedFromFile() {
        assertThat(mayCall("joe", "com.a")).isTrue();

        fixture.loadRealms(REALMS.replaceFirst("\\{\"roles\": \"ops\".*\\}\\]\\},", "]},"));

        assertThat(mayCall("joe", "com.a")).isFalse();
        assertThat(fixture.security("com.realm").account("josef")).isPresent();
        fixture.loadRealms(
                REALMS.replace(", \n      \"aliases\": [\"josef\"]", "").replace("josef", "josy"));
        assertThat(fixture.security("com.realm").account("josef")).isEmpty();
        assertThat(fixture.security("com.realm").account("josy")).isPresent();
    }

    @Test
    void keepsNonFileRecordsAcrossReloadAndRestart() {
        Uri other = Uri.of("com.other");
        var jim =
                new UserRecord(
                        "jim",
                        true,
                        List.of(),
                        List.of(),
                        List.of(),
                        Map.of(),
                        null,
                        Map.of(),
                        UserRevision.of(""));
        fixture.repository()
                .commit(
                        List.of(
                                RecordId.realm(other)
                                        .put(RecordJsonCodec.write(Map.of("uri", "com.other"))),
                                RecordId.user(REALM, "jim")
                                        .put(RecordJsonCodec.write(jim.toJson()))));

        fixture.loadRealms(REALMS.replace("com.a", "com.b"));
        var restarted = new RealmFixture(REALMS.replace("com.a", "com.c"), fixture.store());

        assertThat(restarted.directory().find(other)).isPresent();
        assertThat(restarted.security("com.realm").account("jim")).isPresent();
        assertThat(mayCall("joe", "com.c")).isTrue();
        assertThat(mayCall("joe", "com.b")).isFalse();
    }

    @Test
    void deletesRealmAndContentsWhenRemovedFromFile() {
        fixture.repository()
                .commit(
                        List.of(
                                RecordId.group(REALM, "more")
                                        .put(
                                                RecordJsonCodec.write(
                                                        new GroupRecord("more", List.of(), Map.of())
                                                                .toJson()))));

        fixture.loadRealms("[]");

        assertThat(fixture.directory().realms()).isEmpty();
        assertThat(fixture.repository().groups(REALM)).isEmpty();
        for (String map : List.of(RecordId.USERS, RecordId.ALIASES, RecordId.GRANTS)) {
            assertThat(fixture.store().map(map).size()).isZero();
        }
    }

    @Test
    void rejectsReferenceToUnknownOrRemovedGroup() {
        String grant = "{\"roles\": \"more\", \"permissions\": [], \"uri\": \"x\"}";
        String referring = REALMS.replace("\"grants\": [", "\"grants\": [" + grant + ", ");
        fixture.loadRealms(referring);
        assertThat(fixture.store().map(RecordId.GRANTS).size()).isOne();

        fixture.loadRealms(
                referring.replace(
                        "{\"name\": \"ops\"}", "{\"name\": \"ops\"}, {\"name\": \"more\"}"));
        assertThat(fixture.store().map(RecordId.GRANTS).size()).isEqualTo(2);

        fixture.loadRealms(referring);
        assertThat(fixture.store().map(RecordId.GRANTS).size()).isEqualTo(2);
        assertThat(fixture.repository().groups(REALM)).containsKey("more");
    }

    @Test
    void closesRealmWhileRecordIsUnreadable() {
        RecordId id = RecordId.group(REALM, "ops");
        byte[] intact = fixture.repository().bytes(id).orElseThrow();

        fixture.repository().commit(List.of(id.put(new byte[] {'?'})));
        assertThat(fixture.directory().find(REALM)).isEmpty();
        assertThat(
                        new StoredRealmDirectory(
                                        fixture.repository(),
                                        (security, authid, connection) -> {
                                            throw new AssertionError();
                                        },
                                        new DynamicAuthorizer(
                                                new AuthProcedureClient(
                                                        AuthProcedureClient.Limits.DEFAULT),
                                                DynamicAuthorizer.CacheSettings.DEFAULT,
                                                System::nanoTime))
                                .find(REALM))
                .isEmpty();

        fixture.repository().commit(List.of(id.put(intact)));
        assertThat(fixture.directory().find(REALM)).isPresent();
    }

    /** Returns the store of an empty node after it has copied the cluster's records. */
    private MemoryStore joinedStore() {
        var copy = new ArrayList<Change>(List.of(RecordId.MASTER_CREATED.put(new byte[] {'1'})));
        var maps = new ArrayList<>(RecordId.REALM_CONTENT_MAPS);
        maps.add(RecordId.REALMS);
        fixture.store()
                .map("files.realms")
                .forEach("", (key, value) -> copy.add(Change.put("files.realms", key, value)));
        for (String map : maps) {
            fixture.repository().forEach(map, "", (id, value) -> copy.add(id.put(value)));
        }
        var store = new MemoryStore();
        store.commit(copy);
        return store;
    }

    @Test
    void joiningAndRestartingApplyOnlyLaterEdits() {
        UserRecord jane = user(SSO, "jane").withPassword(Map.of("kept", "changed by API"));
        fixture.repository()
                .commit(
                        List.of(
                                RecordId.user(REALM, "joe").remove(),
                                RecordId.user(SSO, "jane")
                                        .put(RecordJsonCodec.write(jane.toJson()))));

        for (MemoryStore store : List.of(joinedStore(), fixture.store())) {
            new RealmFixture(REALMS, store);
            var restarted = new RealmFixture(REALMS, store);
            restarted.loadRealms(REALMS.replace("[{\"name\"", "[{\"name\": \"staff\"}, {\"name\""));

            assertThat(restarted.repository().groups(REALM)).containsKey("staff");
            assertThat(restarted.repository().hasUser(REALM, "joe")).isFalse();
            assertThat(restarted.repository().findUser(SSO, "jane")).contains(jane);

            restarted.loadRealms(REALMS.replace("battery staple", "edited in file"));
            assertThat(restarted.repository().findUser(SSO, "jane").orElseThrow().passwordHash())
                    .containsEntry("kept", "edited in file");
        }
    }

    @Test
    void joiningReportsRemovalsOnlyInTheRealmsOfTheFile() {
        String revoked = REALMS.replaceFirst("\"grants\": \\[.*]", "\"grants\": []");
        var joined = new RealmFixture(revoked, joinedStore());
        assertThat(joined.editRealms(revoked).orElseThrow().steps())
                .singleElement()
                .asString()
                .startsWith("delete grant");

        String other = "[{\"uri\": \"realm1\"}]";
        assertThat(new RealmFixture(other, joinedStore()).editRealms(other).orElseThrow().steps())
                .noneMatch(step -> step.action() == FilePlan.Action.DELETE);
    }

    @Test
    void joiningAddsNoRealmUntilItIsConfirmed() {
        var joined = new RealmFixture("[{\"uri\": \"realm1\"}]", joinedStore());
        assertThat(joined.directory().find(Uri.of("realm1"))).isEmpty();

        joined.loadRealms("[{\"uri\": \"realm1\", \"groups\": [{\"name\": \"ops\"}]}]");
        assertThat(joined.directory().find(Uri.of("realm1"))).isPresent();
    }

    @Test
    void firstNodeAppliesAFileThatWasEmptyOrInvalidAtFirstStart() {
        for (String initial : List.of("[]", "[")) {
            MemoryStore store = new RealmFixture(initial).store();
            store.commit(List.of(RecordId.MASTER_CREATED.put(new byte[] {'1'})));

            assertThat(new RealmFixture(REALMS, store).directory().find(REALM)).isPresent();
        }
    }

    @Test
    void lowerHistoryLimitWaitsForConfirmation() {
        String file =
                REALMS.replace(
                        "true}", "true, \"history\": [{\"uri\": \"%1$s\", \"%1$s\": %2$d}]}");
        for (String limit : List.of("events_max", "bytes_max", "age_max_s")) {
            assertThat(fixture.editRealms(file.formatted(limit, 1000))).isEmpty();
            assertThat(fixture.editRealms(file.formatted(limit, 100))).isPresent();
            assertThat(fixture.editRealms(file.formatted(limit, 2000))).isEmpty();
        }
    }
}
