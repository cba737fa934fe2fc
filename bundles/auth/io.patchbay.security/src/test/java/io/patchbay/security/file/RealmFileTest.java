package io.patchbay.security.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;

import io.patchbay.api.config.ConfigException;
import io.patchbay.api.listener.ListenerRegistration;
import io.patchbay.security.RealmFixture;
import io.patchbay.security.definition.RealmDefinition;
import io.patchbay.security.definition.RealmReader;
import io.patchbay.security.dynamic.AuthProcedureClient;
import io.patchbay.security.dynamic.DynamicAuthorizer;
import io.patchbay.security.realm.LoginAttemptFactory;
import io.patchbay.security.realm.StoredRealmDirectory;
import io.patchbay.security.record.GrantRecord;
import io.patchbay.security.record.RecordId;
import io.patchbay.security.record.RecordJsonCodec;
import io.patchbay.security.record.RecordView;
import io.patchbay.security.repository.SecurityRepository;
import io.patchbay.spi.realm.RealmDirectory;
import io.patchbay.spi.realm.RealmSecurity;
import io.patchbay.support.spec.AuthMethodNames;
import io.patchbay.testsupport.MemoryStore;
import io.patchbay.wamp.Uri;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;

class RealmFileTest {
    @TempDir Path tempDir;

    private static final LoginAttemptFactory NO_LOGINS =
            (security, authid, connection) -> {
                throw new AssertionError();
            };

    private final SecurityRepository repository = new SecurityRepository(new MemoryStore());
    private final StoredRealmDirectory directory =
            new StoredRealmDirectory(
                    repository,
                    NO_LOGINS,
                    new DynamicAuthorizer(
                            new AuthProcedureClient(AuthProcedureClient.Limits.DEFAULT),
                            DynamicAuthorizer.CacheSettings.DEFAULT,
                            System::nanoTime));

    @ParameterizedTest(name = "{1}")
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "{}| the document is an object, expected an array of realms",
                "null| the document is missing, expected an array of realms",
                "[{'uri': 'a', 'users': [{'username': 'joe', 'enabled': null}]}]"
                        + "| /0/users/0/enabled is null",
                "[{'uri': 'a', 'grants': [{'roles': 'all', 'permissions': ['wmap.publish'], 'uri': 'x'}]}]"
                        + "| the closest is \"wamp.publish\"",
                "[{'uri': 'a', 'grants': [{'roles': 'all', 'permissions': ['app.call', 'publish'], 'uri': 'x'}]}]"
                        + "| the closest is \"wamp.publish\"",
                "[1]| /0 is 1, expected an object",
                "[{'uri': 'a', 'grants': [{'roles': 'all', 'permissions': ['wamp.call'], 'uri': 'x', 'efect': 'deny'}]}]"
                        + "| /0/grants/0/efect is an unknown key; the closest valid key is \"effect\"",
                "[{'uri': 'a', 'grants': [{'roles': 'all', 'permissions': ['wamp.call'], 'uri': 'x', 'effect': null}]}]"
                        + "| /0/grants/0/effect is null",
                "[{'uri': 'a', 'grants': [{'roles': 'all', 'permissions': ['wamp.call'], 'resources': [{'uri': 'x'}], 'match': 'prefix'}]}]"
                        + "| /0/grants/0/match is \"prefix\", expected no value",
                "[{'uri': 'a', 'grants': [{'roles': 'all', 'permissions': ['wamp.subscibe'], 'uri': 'x'}]}]"
                        + "| the closest is \"wamp.subscribe\"",
                "[{'uri': 'a', 'grants': [{'roles': 'all', 'permissions': [], 'uri': '*', 'match': 'exact'}]}]"
                        + "| /0/grants/0/match is \"exact\", expected \"prefix\" or no value",
                "[{'uri': 'a', 'grants': [{'roles': 'all', 'permissions': [], 'uri': 'any', 'match': 'exact'}]}]"
                        + "| /0/grants/0/match is \"exact\", expected \"prefix\" or no value",
                "[{'uri': 'a', 'grants': [{'roles': 'all', 'permissions': [], 'resources': [{'uri': '', 'match': 'wildcard'}]}]}]"
                        + "| /0/grants/0/resources/0/match is \"wildcard\", expected \"prefix\"",
                "[{'uri': 'a', 'retention': {'event_max': 1}}]"
                        + "| /0/retention/event_max is an unknown key",
                "[{'uri': 'a', 'history': [{'uri': 'x', 'durable': true}]}]"
                        + "| /0/history/0/durable is an unknown key",
                "[{'uri': 'a', 'password_opts': {'params': {'iteration': 9}}}]"
                        + "| /0/password_opts/params/iteration is an unknown key",
                "[{'uri': 'a', 'odd/key~': 1}]" + "| /0/odd~1key~0 is an unknown key",
                "[{}]| /0/uri is missing, expected a string",
                "[{'uri': 7}]| /0/uri is 7, expected a string",
                "[{'uri': 'a..b'}]| /0/uri is \"a..b\", expected a URI",
                "[{'uri': 'a'}, {'uri': 'a'}]| /1/uri is \"a\", expected a unique realm URI",
                "[{'uri': 'a', 'authmethods': 'x'}]| /0/authmethods is \"x\", expected an array of",
                "[{'uri': 'a', 'authmethods': [1]}]| /0/authmethods/0 is 1, expected a string",
                "[{'uri': 'a', 'allow_connections': 1}]| /0/allow_connections is 1, expected true",
                "[{'uri': 'a', 'security_enabled': 'x'}]| /0/security_enabled is \"x\", expected",
                "[{'uri': 'a', 'dynamic_authorizer': 1}]| /0/dynamic_authorizer is 1, expected a",
                "[{'uri': 'a', 'dynamic_authorizer': ''}]| /0/dynamic_authorizer is \"\", expected",
                "[{'uri': 'a', 'dynamic_authenticators': 'x'}]"
                        + "| /0/dynamic_authenticators is \"x\", expected an object",
                "[{'uri': 'a', 'dynamic_authenticators': {'scram': 'com.example'}}]"
                        + "| /0/dynamic_authenticators/scram is \"com.example\", expected no value",
                "[{'uri': 'a', 'dynamic_authenticators': {'ticket': 'a b'}}]"
                        + "| /0/dynamic_authenticators/ticket is \"a b\", expected the URI of a",
                "[{'uri': 'a', 'dynamic_authenticators': {'ticket': 'wamp.a'}}]"
                        + "| /0/dynamic_authenticators/ticket is \"wamp.a\", expected the URI",
                "[{'uri': 'a', 'uri_rule': 'x'}]| /0/uri_rule is \"x\", expected \"loose\" or",
                "[{'uri': 'a', 'caller_disclosure': 1}]| /0/caller_disclosure is 1, expected a",
                "[{'uri': 'a', 'caller_disclosure': 'x'}]"
                        + "| /0/caller_disclosure is \"x\", expected \"on_request\", \"always\"",
                "[{'uri': 'a', 'publisher_disclosure': 'x'}]"
                        + "| /0/publisher_disclosure is \"x\", expected \"on_request\", \"always\"",
                "[{'uri': 'a', 'retention': 1}]| /0/retention is 1, expected an object",
                "[{'uri': 'a', 'password_opts': 1}]| /0/password_opts is 1, expected an object",
                "[{'uri': 'a', 'password_opts': {'protocol': 'x'}}]"
                        + "| /0/password_opts/protocol is \"x\", expected \"cra\" or \"scram\"",
                "[{'uri': 'a', 'password_opts': {'params': {'kdf': 'bcrypt'}}}]"
                        + "| /0/password_opts/params/kdf is \"bcrypt\", expected \"argon2id13\"",
                "[{'uri': 'a', 'password_opts': {'params': {'memory': 7}}}]"
                        + "| /0/password_opts/params/memory is 7, expected an integer from 8",
                "[{'uri': 'a', 'password_opts': {'params': {'kdf': 'pbkdf2', 'iterations': 1}}}]"
                        + "| /0/password_opts/params/iterations is 1, expected an integer from",
                "[{'uri': 'a', 'password_opts': {'protocol': 'cra',"
                        + " 'params': {'kdf': 'argon2id13'}}}]"
                        + "| /0/password_opts/params/kdf is \"argon2id13\", expected \"pbkdf2\"",
                "[{'uri': 'a', 'password_opts': {'protocol': 'cra', 'params':"
                        + " {'iterations': 1}}}]"
                        + "| /0/password_opts/params/iterations is 1, expected an integer from",
                "[{'uri': 'a', 'retention': {'events_max': -1}}]"
                        + "| /0/retention/events_max is -1, expected an integer from 0",
                "[{'uri': 'a', 'retention': {'bytes_max': 3000000000}}]"
                        + "| /0/retention/bytes_max is 3000000000, expected an integer",
                "[{'uri': 'a', 'retention': {'event_bytes_max': '1k'}}]"
                        + "| /0/retention/event_bytes_max is \"1k\", expected an integer",
                "[{'uri': 'a', 'sources': {}}]| /0/sources is an object, expected an array of sources",
                "[{'uri': 'a', 'sources': [1]}]| /0/sources/0 is 1, expected an object",
                "[{'uri': 'a', 'sources': [{'usernames': 'all', 'authmethod': 'x', 'cidr': 'y'}]}]"
                        + "| /0/sources/0/cidr is \"y\", expected an address range",
                "[{'uri': 'a', 'sources': [{'usernames': 1}]}]| /0/sources/0/usernames is 1",
                "[{'uri': 'a', 'grants': [{'roles': 'all', 'uri': '', 'match': 'x'}]}]"
                        + "| /0/grants/0/permissions is missing, expected an array of permissions",
                "[{'uri': 'a', 'grants': [{'roles': 'all', 'permissions': ['no way'], 'uri': ''}]}]"
                        + "| /0/grants/0/permissions/0 is \"no way\", expected a permission",
                "[{'uri': 'a', 'grants': [{'roles': 'all', 'permissions': [], 'uri': 'a b'}]}]"
                        + "| /0/grants/0/uri is \"a b\", expected a URI or a pattern",
                "[{'uri': 'a', 'grants': [{'roles': 'all', 'permissions': [], 'uri': 'a',"
                        + " 'match': 'y'}]}]| /0/grants/0/match is \"y\", expected \"exact\"",
                "[{'uri': 'a', 'grants': [{'roles': 'all', 'permissions': [], 'resources': [1]}]}]"
                        + "| /0/grants/0/resources/0 is 1, expected an object",
                "[{'uri': 'com.leapsight.bondy', 'security_enabled': false}]|"
                        + " /0/security_enabled"
                        + " is false, expected true (required for the master realm)",
                "[{'uri': 'Master', 'security_enabled': false}]| /0/security_enabled is false, expected true (required for the master realm)",
                "[{'uri': 'com.leapsight.bondy.x'}]| /0/uri is \"com.leapsight.bondy.x\", expected"
                        + " a",
                "[{'uri': 'a', 'is_prototype': 1}]| /0/is_prototype is 1, expected true or false",
                "[{'uri': 'a', 'prototype_uri': 'b'}]"
                        + "| /0/prototype_uri is \"b\", expected a prototype realm",
                "[{'uri': 'a', 'prototype_uri': 'b'}, {'uri': 'b'}]"
                        + "| /0/prototype_uri is \"b\", expected a prototype realm",
                "[{'uri': 'a', 'is_prototype': true, 'prototype_uri': 'a'}]"
                        + "| /0/prototype_uri is \"a\", expected no value (a prototype cannot",
                "[{'uri': 'a', 'sso_realm_uri': 'b'}, {'uri': 'b'}]"
                        + "| /0/sso_realm_uri is \"b\", expected an SSO realm",
                "[{'uri': 'a', 'is_sso_realm': true, 'sso_realm_uri': 'a'}]"
                        + "| /0/sso_realm_uri is \"a\", expected no value (an SSO realm cannot",
                "[{'uri': 's', 'is_sso_realm': true, 'prototype_uri': 'p'},"
                        + " {'uri': 'p', 'is_prototype': true, 'sso_realm_uri': 's'}]"
                        + "| /0/prototype_uri is \"p\", expected a prototype without",
                "[{'uri': 'a', 'private_keys': ['secret']}]| /0/private_keys/0 is invalid",
                "[{'uri': 'a', 'private_keys': ['-----BEGIN PRIVATE KEY-----x']}]|"
                        + " /0/private_keys/0 is invalid, expected a PEM-encoded P-256 private key",
                "[{'uri': 'a', 'groups': [{}]}]| /0/groups/0/name is missing, expected a string",
                "[{'uri': 'a', 'groups': [{'name': 'All'}]}]"
                        + "| /0/groups/0/name is \"All\", expected the name of a group other than",
                "[{'uri': 'a', 'groups': [{'name': 'patchbay.trusted'}]}]"
                        + "| /0/groups/0/name is \"patchbay.trusted\", expected the name of a",
                "[{'uri': 'a', 'groups': [{'name': 'x'}, {'name': 'X'}]}]"
                        + "| /0/groups/1/name is \"X\", expected a unique group name",
                "[{'uri': 'a', 'groups': [{'name': 'x', 'groups': ['y']}]}]"
                        + "| /0/groups/0/groups/0 is \"y\", expected a group of this realm",
                "[{'uri': 'a', 'groups': [{'name': 'x', 'groups': ['y']},"
                        + " {'name': 'y', 'groups': ['x']}]}]"
                        + "| /0/groups/0/groups is [\"y\"], expected groups that do not form a cycle",
                "[{'uri': 'a', 'users': [{'username': 'ab'}]}]"
                        + "| /0/users/0/username is \"ab\", expected a username of 3 to 254 bytes",
                "[{'uri': 'a', 'users': [{'username': 'anonymous'}]}]"
                        + "| /0/users/0/username is \"anonymous\", expected a username other than",
                "[{'uri': 'a', 'users': [{'username': 'group/x'}]}]"
                        + "| /0/users/0/username is \"group/x\", expected a username without",
                "[{'uri': 'a', 'users': [{'username': 'joe'}, {'username': 'JOE'}]}]"
                        + "| /0/users/1/username is \"JOE\", expected a unique username",
                "[{'uri': 'a', 'users': [{'username': 'joe', 'password': 'abc'}]}]"
                        + "| /0/users/0/password is invalid, expected a string of 6 to 254",
                "[{'uri': 'a', 'users': [{'username': 'joe', 'authorized_keys': ['00']}]}]"
                        + "| /0/users/0/authorized_keys/0 is \"00\", expected an Ed25519 public",
                "[{'uri': 'a', 'users': [{'username': 'joe', 'groups': ['x']}]}]"
                        + "| /0/users/0/groups/0 is \"x\", expected a group of this realm",
                "[{'uri': 'a', 'users': [{'username': 'joe', 'meta': 1}]}]"
                        + "| /0/users/0/meta is 1, expected an object",
                "[{'uri': 'a', 'users': [{'username': 'joe', 'sso_realm_uri': 'b'}]}]"
                        + "| /0/users/0/sso_realm_uri is \"b\", expected no value (the realm has",
                "[{'uri': 'a', 'users': [{'username': 'joe',"
                        + " 'aliases': ['aa1', 'aa2', 'aa3', 'aa4', 'aa5', 'aa6']}]}]"
                        + "| expected up to 5 aliases",
                "[{'uri': 'a', 'users': [{'username': 'joe', 'aliases': ['jim']},"
                        + " {'username': 'jim'}]}]"
                        + "| /0/users/0/aliases/0 is \"jim\", expected an alias that is not",
                "[{'uri': 'a', 'users': [{'username': 'joe', 'aliases': ['xxx']},"
                        + " {'username': 'jim', 'aliases': ['XXX']}]}]"
                        + "| /0/users/1/aliases/0 is \"XXX\", expected an alias that is not",
                "[{'uri': 'a', 'sources': [{'usernames': 'joe', 'authmethod': 'x',"
                        + " 'cidr': '10.0.0.0/8'}]}]"
                        + "| /0/sources/0/usernames is \"joe\", expected a user of this realm",
                "[{'uri': 'a', 'grants': [{'roles': ['x'], 'permissions': [], 'uri': ''}]}]"
                        + "| /0/grants/0/roles/0 is \"x\", expected \"all\", \"anonymous\", or a",
                "[{'uri': 'a', 'grants': [{'roles': 'all', 'permissions': [], 'uri': '',"
                        + " 'effect': 'x'}]}]| /0/grants/0/effect is \"x\", expected \"allow\" or",
                "[{'uri': 'a', 'users': [{'username': 'joe'}], 'groups': [{'name': 'joe'}],"
                        + " 'grants': [{'roles': 'joe', 'permissions': [], 'uri': ''}]}]"
                        + "| /0/grants/0/roles is \"joe\", expected \"user/joe\" or \"group/joe\"",
                "[{'uri': 'a', 'uri': 'a'}]|, line 1, column",
                "[{'uri': 'a'}|, line 1, column",
                "[] []| nothing may follow the document",
                "``| the document is empty"
            })
    void reportsInvalidValueAndLeavesRealmsUnchanged(String json, String expectedMessage)
            throws Exception {
        Path file = tempDir.resolve("realms.json");
        Files.writeString(file, "[{\"uri\": \"realm1\"}]");
        var watcher =
                new RealmFileWatcher(
                        file, false, repository, (username, password, realm, options) -> Map.of());
        watcher.reloadIfChanged();
        Files.writeString(file, json.replace('\'', '"'));

        assertThatThrownBy(() -> new RealmFile(file).read(RecordView.EMPTY))
                .isInstanceOf(ConfigException.class)
                .hasMessageStartingWith(file.toString())
                .hasMessageContaining(expectedMessage);

        watcher.reloadIfChanged();
        assertThat(realms()).containsExactly("initial realm1");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"'uri': '*'", "'uri': ''", "'uri': 'any'", "'uri': '*', 'match': 'prefix'"})
    void storesGrantOnEveryUriAsEmptyPrefix(String resource) throws Exception {
        String json = "[{'uri': 'a', 'grants': [{'roles': 'all', 'permissions': [], %s}]}]";
        Path file = tempDir.resolve("realms.json");
        Files.writeString(file, json.formatted(resource).replace('\'', '"'));

        GrantRecord grant =
                new RealmFile(file).read(RecordView.EMPTY).getFirst().grants().getFirst();

        assertThat(grant.toJson()).containsEntry("uri", "").containsEntry("match", "prefix");
    }

    @Test
    void isNotReadyUntilFileIsValid() throws Exception {
        Path file = Files.writeString(tempDir.resolve("realms.json"), "[,]");
        var watcher =
                new RealmFileWatcher(
                        file, false, repository, (username, password, realm, options) -> Map.of());
        watcher.reloadIfChanged();
        assertThat(watcher.unmetCondition().orElseThrow()).contains("realms.json");

        Files.writeString(file, "[]");
        watcher.reloadIfChanged();
        assertThat(watcher.unmetCondition()).isEmpty();
    }

    private Optional<String> startWith(String json) throws Exception {
        Path file = Files.writeString(tempDir.resolve("realms.json"), json.replace('\'', '"'));
        try (var watcher =
                new RealmFileWatcher(
                        file,
                        false,
                        repository,
                        (username, password, realm, options) -> Map.of())) {
            watcher.reloadIfChanged();
            return watcher.unmetCondition();
        }
    }

    @Test
    void startsWithUneditedFileAfterTheManagementApiHasDeletedItsGroup() throws Exception {
        RecordId group = RecordId.group(Uri.of("a"), "ops");
        startWith("[{'uri': 'a'}]");
        repository.commit(List.of(group.put(RecordJsonCodec.write(Map.of("name", "ops")))));
        String json = "[{'uri': 'a', 'users': [{'username': 'joe', 'groups': ['ops']}]}]";
        assertThat(startWith(json)).isEmpty();

        repository.commit(List.of(group.remove()));

        assertThat(startWith(json)).isEmpty();
        assertThat(startWith(json.replace("joe", "jim")).orElseThrow()).contains("a group");
    }

    @Test
    void isNotReadyWithoutRequiredFileAndNamesItOnce() throws Exception {
        Path file = tempDir.resolve("realms.json");
        var watcher =
                new RealmFileWatcher(
                        file, true, repository, (username, password, realm, options) -> Map.of());
        watcher.reloadIfChanged();
        assertThat(watcher.unmetCondition().orElseThrow()).contains("no such file");

        Files.writeString(file, "[,]");
        watcher.reloadIfChanged();
        assertThat(watcher.unmetCondition().orElseThrow()).containsOnlyOnce("realms.json");
    }

    @Test
    void warnsAboutMisspelledAuthMethods() throws Exception {
        String json =
                """
                [{"uri": "a", "authmethods": ["pasword", "ticket", "kerberos"],
                  "sources": [{"usernames": "all", "authmethod": "kerberos", "cidr": "::1/128"}]}]
                """;
        Path file = Files.writeString(tempDir.resolve("realms.json"), json);
        var log = new ListAppender<ILoggingEvent>();
        log.start();
        var logger = (Logger) LoggerFactory.getLogger(AuthMethodNames.class);
        logger.addAppender(log);

        new RealmFile(file).read(RecordView.EMPTY);
        logger.detachAppender(log);

        assertThat(log.list)
                .extracting(event -> event.getArgumentArray()[2])
                .containsExactly("password");
    }

    @Test
    void keepsRealmsWhenFileIsDeleted() throws Exception {
        Path file = tempDir.resolve("realms.json");
        Files.writeString(file, "[{\"uri\": \"realm1\"}]");
        var watcher =
                new RealmFileWatcher(
                        file, false, repository, (username, password, realm, options) -> Map.of());
        watcher.reloadIfChanged();
        Files.delete(file);

        watcher.reloadIfChanged();

        assertThat(realms()).containsExactly("initial realm1");
    }

    @Test
    void notifiesListenerOfSnapshotAndChanges() throws Exception {
        Path file = tempDir.resolve("realms.json");
        var watcher =
                new RealmFileWatcher(
                        file, false, repository, (username, password, realm, options) -> Map.of());
        Files.writeString(file, "[{\"uri\": \"a\"}, {\"uri\": \"b\"}]");
        watcher.reloadIfChanged();
        List<String> events = new ArrayList<>();
        try (ListenerRegistration registration = directory.watch(recordingListener(events))) {
            assertThat(events).containsExactlyInAnyOrder("initial a", "initial b");
            events.clear();

            Files.writeString(
                    file, "[{\"uri\": \"a\", \"uri_rule\": \"strict\"}, {\"uri\": \"new\"}]");
            watcher.reloadIfChanged();
            watcher.ownership().apply(watcher.ownership().plan().orElseThrow().id());
        }
        Files.writeString(file, "[]");
        watcher.reloadIfChanged();

        assertThat(events).containsExactlyInAnyOrder("changed a", "changed new", "removed b");
    }

    private List<String> realms() {
        List<String> events = new ArrayList<>();
        directory.watch(recordingListener(events)).close();
        return events;
    }

    private static RealmDirectory.Listener recordingListener(List<String> events) {
        return new RealmDirectory.Listener() {
            @Override
            public void onSnapshot(Collection<RealmSecurity> realms) {
                realms.forEach(realm -> events.add("initial " + realm.uri()));
            }

            @Override
            public void changed(RealmSecurity realm) {
                events.add("changed " + realm.uri());
            }

            @Override
            public void removed(RealmSecurity realm) {
                events.add("removed " + realm.uri());
            }
        };
    }

    @Test
    void rejectsOverlongNames() throws Exception {
        for (String field : List.of("groups\": [{\"name", "users\": [{\"username")) {
            Path file = tempDir.resolve("realms.json");
            String json = "[{\"uri\": \"a\", \"%s\": \"%s\"}]}]";
            Files.writeString(file, json.formatted(field, "ä".repeat(127)));
            assertThat(new RealmFile(file).read(RecordView.EMPTY)).hasSize(1);

            Files.writeString(file, json.formatted(field, "ä".repeat(127) + "x"));
            assertThatThrownBy(() -> new RealmFile(file).read(RecordView.EMPTY))
                    .isInstanceOf(ConfigException.class)
                    .hasMessageContaining("to 254 bytes");
        }
    }

    /** Fails if storing a record changes it, because that looks like a management change. */
    @Test
    void ownsEveryKindOfRecordThatItHasWritten() {
        var fixture = new RealmFixture(BONDY);

        assertThat(fixture.editRealms("[]").orElseThrow().steps())
                .filteredOn(step -> !step.reason().isEmpty())
                .hasSize(3)
                .allMatch(step -> step.reason().contains("cannot be undone"));
    }

    @Test
    void loadsBondyFileAndWarnsAboutUnusedKeys() throws Exception {
        Path file = tempDir.resolve("realms.json");
        Files.writeString(file, BONDY);
        var log = new ListAppender<ILoggingEvent>();
        log.start();
        var logger = (Logger) LoggerFactory.getLogger(RealmReader.class);
        logger.addAppender(log);

        List<RealmDefinition> trees = new RealmFile(file).read(RecordView.EMPTY);
        logger.detachAppender(log);

        assertThat(trees)
                .extracting(tree -> tree.realm().uri().toString())
                .containsExactly("com.example.sso", "com.example.proto", "com.example.realm");
        RealmDefinition realm = trees.get(2);
        assertThat(realm.groups()).hasSize(1);
        assertThat(realm.users().get(0).user().groups()).containsExactly("ops", "inherited");
        assertThat(realm.sources()).hasSize(3);
        assertThat(realm.grants())
                .extracting(grant -> grant.role() + " " + grant.match() + " " + grant.uri())
                .containsExactly(
                        "group/ops PREFIX bondy.",
                        "group/ops WILDCARD a..b",
                        "user/dev1 PREFIX ",
                        "group/inherited EXACT com.example.one");
        assertThat(realm.grants().get(3).denies()).isTrue();
        assertThat(trees.toString()).doesNotContain("correct horse");
        assertThat(log.list)
                .extracting(ILoggingEvent::getFormattedMessage)
                .containsExactlyInAnyOrder(
                        file + ": /0/public_keys is a Bondy key that has no effect",
                        file + ": /0/users/0/has_password is a Bondy key that has no effect");
    }

    @Test
    void acceptsUnitsInHistoryRules() throws Exception {
        Path file = tempDir.resolve("realms.json");
        String json =
                "[{'uri': 'a', 'history': [{'uri': 'x', 'bytes_max': '2KiB', 'age_max_s': '1h'}]}]";
        Files.writeString(file, json.replace('\'', '"'));

        var rule =
                new RealmFile(file)
                        .read(RecordView.EMPTY)
                        .getFirst()
                        .realm()
                        .rules()
                        .history()
                        .getFirst();

        assertThat(rule.bytes()).isEqualTo(2048);
        assertThat(rule.age()).hasHours(1);
    }

    private static final String BONDY =
            """
            [{"uri": "com.example.realm", "authmethods": ["cryptosign", "anonymous"],
              "security_enabled": true, "is_prototype": false, "prototype_uri": "com.example.proto",
              "sso_realm_uri": "com.example.sso", "password_opts": {"protocol": "scram"},
              "users": [{"username": "Dev1", "groups": ["ops", "inherited"], "has_password": true,
                "authorized_keys":
                  ["1766c9e6ec7d7b354fd7a2e4542753a23cae0b901228305621e5b8713299ccdd"],
                "password": "correct horse", "sso_realm_uri": "com.example.sso",
                "aliases": ["dev.one"], "enabled": true, "meta": {"a": [1, 2.5, null]}}],
              "groups": [{"name": "ops", "groups": [], "meta": {}}],
              "public_keys": [],
              "sources": [{"usernames": "all", "authmethod": "cryptosign",
                "cidr": "0.0.0.0/0", "meta": {}},
                {"usernames": ["anonymous", "DEV1"], "authmethod": "trust", "cidr": "::1/128"}],
              "grants": [{"permissions": ["wamp.call", "bondy.issue"], "roles": ["ops"],
                "resources": [{"uri": "bondy.", "match": "prefix"}, {"uri": "a..b"}]},
                {"permissions": ["wamp.call"], "roles": "user/dev1", "uri": "*"},
                {"permissions": ["wamp.call"], "roles": ["group/inherited"], "effect": "deny",
                  "uri": "com.example.one"}]},
             {"uri": "com.example.sso", "is_sso_realm": true},
             {"uri": "com.example.proto", "is_prototype": true, "groups": [{"name": "inherited"}],
              "info": {"any": "thing"}}]
            """;
}
