package io.patchbay.security;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;

import io.patchbay.api.permission.Action;
import io.patchbay.api.session.Identity;
import io.patchbay.security.authentication.RealmPasswordHasher;
import io.patchbay.security.operation.MasterRealmCreator;
import io.patchbay.security.operation.OperationExecutor;
import io.patchbay.security.operation.RealmOperations;
import io.patchbay.security.operation.UserOperations;
import io.patchbay.security.password.PasswordHashExecutor;
import io.patchbay.security.password.PasswordRecord;
import io.patchbay.security.realm.StoredRealmSecurity;
import io.patchbay.security.record.RealmRecord;
import io.patchbay.testkit.TestClient;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Uri;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.LoggerFactory;

import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.Optional;

class AdminBootstrapTest {
    private static final String MASTER = "com.leapsight.bondy";

    private final Logger logger = (Logger) LoggerFactory.getLogger(AdminBootstrap.class);
    private final ListAppender<ILoggingEvent> log = new ListAppender<>();
    private final RealmFixture fixture = new RealmFixture("[]");
    private final OperationExecutor executor = new OperationExecutor(fixture.repository());
    private final PasswordHashExecutor hashExecutor =
            new PasswordHashExecutor(new PasswordHashExecutor.Limits(1, 64));

    @TempDir Path tempDir;

    @BeforeEach
    void captureLog() {
        log.start();
        logger.setLevel(Level.INFO);
        logger.addAppender(log);
    }

    @AfterEach
    void stop() {
        logger.detachAppender(log);
        logger.setLevel(null);
        executor.close();
        hashExecutor.close();
    }

    private AdminBootstrap bootstrap(Map<String, String> environment) {
        return new AdminBootstrap(
                new MasterRealmCreator(executor), passwordFile(), environment::get);
    }

    private Path passwordFile() {
        return tempDir.resolve("data/admin-password");
    }

    private StoredRealmSecurity master() {
        return fixture.security(MASTER);
    }

    private boolean isAdminPassword(String password) {
        Map<String, Object> passwordHash =
                master().account("admin").orElseThrow().credentialOwner().passwordHash();
        return hashExecutor.matches(PasswordRecord.of(passwordHash), password);
    }

    private String logOutput() {
        return String.join(
                "\n", log.list.stream().map(ILoggingEvent::getFormattedMessage).toList());
    }

    @Test
    void writesGeneratedPasswordToOwnerOnlyFile() throws Exception {
        AdminBootstrap bootstrap = bootstrap(Map.of());
        assertThat(bootstrap.unmetCondition()).isPresent();

        bootstrap.runIfNeeded(Optional.empty(), hashExecutor);

        assertThat(bootstrap.unmetCondition()).isEmpty();
        String password = Files.readString(passwordFile()).strip();
        assertThat(password).hasSize(24);
        assertThat(Files.getPosixFilePermissions(passwordFile()))
                .isEqualTo(PosixFilePermissions.fromString("rw-------"));
        assertThat(logOutput()).contains(passwordFile().toString()).doesNotContain(password);
        assertThat(isAdminPassword(password)).isTrue();
        assertThat(isAdminPassword("bondy-admin")).isFalse();
    }

    @Test
    void usesEnvironmentPasswordWithoutLoggingIt() throws Exception {
        Path file = Files.writeString(tempDir.resolve("secret"), "of the file");

        bootstrap(Map.of(AdminBootstrap.PASSWORD_ENV_VAR, "of the environment"))
                .runIfNeeded(Optional.of(file), hashExecutor);

        assertThat(isAdminPassword("of the environment")).isTrue();
        assertThat(log.list).isEmpty();
        assertThat(passwordFile()).doesNotExist();
    }

    @Test
    void logsInvalidPasswordFileOnceAndRetries() throws Exception {
        Path file = tempDir.resolve("secret");
        AdminBootstrap bootstrap = bootstrap(Map.of());

        bootstrap.runIfNeeded(Optional.of(file), hashExecutor);
        bootstrap.runIfNeeded(Optional.of(file), hashExecutor);
        assertThat(bootstrap.unmetCondition().orElseThrow())
                .contains("secret cannot be read (NoSuchFile");
        Files.writeString(file, "short");
        bootstrap.runIfNeeded(Optional.of(file), hashExecutor);
        assertThat(bootstrap.unmetCondition().orElseThrow())
                .contains("secret is invalid, expected a password of 6 to 254 characters")
                .doesNotContain("short");
        assertThat(log.list).hasSize(2);
        assertThat(fixture.directory().find(Uri.of(MASTER))).isEmpty();
        Files.writeString(file, "long enough\n");
        bootstrap.runIfNeeded(Optional.of(file), hashExecutor);

        assertThat(bootstrap.unmetCondition()).isEmpty();
        assertThat(isAdminPassword("long enough")).isTrue();
    }

    @Test
    void authorizesAdministratorButNotAnonymousClients() {
        bootstrap(Map.of()).runIfNeeded(Optional.empty(), hashExecutor);
        fixture.loadRealms(
                """
                [{"uri": "com.leapsight.bondy", "authmethods": ["anonymous", "password"],
                  "sources": [
                    {"usernames": "anonymous", "authmethod": "anonymous", "cidr": "0.0.0.0/0"}],
                  "grants": [{"roles": "anonymous", "permissions": ["wamp.call"], "uri": ""}]}]
                """);

        assertThat(mayCall("admin", Identity.REALM_USER, "default")).isTrue();
        assertThat(mayCall("somebody", "test", "anonymous")).isFalse();
        assertThat(master().policy().acceptsMethod("anonymous")).isFalse();
        assertThat(master().policy().acceptsMethod("password")).isTrue();
    }

    private boolean mayCall(String authid, String provider, String role) {
        return master().permissions(new Identity(authid, role, "test", provider, Dict.EMPTY))
                .isAllowed(Action.CALL, Uri.of("bondy.realm.list"), MatchPolicy.EXACT);
    }

    @Test
    void enablesDefaultAuthMethodsInMasterRealm() {
        bootstrap(Map.of()).runIfNeeded(Optional.empty(), hashExecutor);

        for (String method : List.of("password", "wampcra", "wamp-scram", "cryptosign", "ticket")) {
            assertThat(master().policy().acceptsMethod(method)).as(method).isTrue();
        }
        assertThat(master().policy().acceptsMethod("trust")).isFalse();
    }

    @Test
    void preservesChangesToMasterRealmAfterRestart() {
        bootstrap(Map.of()).runIfNeeded(Optional.empty(), hashExecutor);
        var users = new UserOperations(executor, new RealmPasswordHasher(hashExecutor));
        users.add(Uri.of(MASTER), Map.of("username", "boss", "groups", List.of()))
                .toCompletableFuture()
                .join();
        users.remove(Uri.of(MASTER), "admin").toCompletableFuture().join();
        int commits = fixture.store().commits();

        AdminBootstrap second =
                bootstrap(Map.of(AdminBootstrap.PASSWORD_ENV_VAR, "of the environment"));
        second.runIfNeeded(Optional.empty(), hashExecutor);

        assertThat(second.unmetCondition()).isEmpty();
        assertThat(fixture.store().commits()).isEqualTo(commits);
        assertThat(master().account("admin")).isEmpty();
        assertThat(master().account("boss")).isPresent();
    }

    @Test
    void keepsAdministratorPasswordFromRealmFile() {
        fixture.loadRealms(
                """
                [{"uri": "com.leapsight.bondy",
                  "groups": [{"name": "bondy.administrators"}],
                  "users": [{"username": "admin", "password": "correct horse",
                    "groups": ["bondy.administrators"]}]}]
                """);

        bootstrap(Map.of()).runIfNeeded(Optional.empty(), hashExecutor);

        assertThat(log.list).isEmpty();
        assertThat(passwordFile()).doesNotExist();
        assertThat(
                        fixture.repository()
                                .findUser(Uri.of(MASTER), "admin")
                                .orElseThrow()
                                .passwordHash())
                .containsEntry("kept", "correct horse");
        assertThat(mayCall("admin", Identity.REALM_USER, "default")).isTrue();
    }

    @Test
    void keepsMasterRealmSettingsAfterRemovalFromRealmFile() {
        fixture.loadRealms(
                """
                [{"uri": "com.leapsight.bondy", "description": "of the file",
                  "users": [{"username": "boss", "password": "correct horse"}]}]
                """);

        bootstrap(Map.of()).runIfNeeded(Optional.empty(), hashExecutor);
        fixture.loadRealms("[]");

        var realms = new RealmOperations(executor, new RealmPasswordHasher(hashExecutor));
        assertThat(realms.get(RealmRecord.MASTER)).containsEntry("description", "of the file");
        assertThat(master().account("admin")).isPresent();
        assertThat(master().account("boss")).isEmpty();
    }

    @Test
    void createsNoAdministratorUntilPasswordFileCanBeWritten() throws Exception {
        Path obstacle = Files.createFile(tempDir.resolve("data"));
        AdminBootstrap bootstrap = bootstrap(Map.of());

        bootstrap.runIfNeeded(Optional.empty(), hashExecutor);
        assertThat(bootstrap.unmetCondition().orElseThrow()).contains("cannot be written");
        assertThat(fixture.directory().find(Uri.of(MASTER))).isEmpty();

        Files.delete(obstacle);
        bootstrap.runIfNeeded(Optional.empty(), hashExecutor);
        assertThat(isAdminPassword(Files.readString(passwordFile()).strip())).isTrue();
    }

    @ParameterizedTest
    @CsvSource({
        "127.0.0.2, true",
        "::1, true",
        "192.0.2.1, false",
        "2001:db8::1, false",
        "0.0.0.0, false"
    })
    void masterRealmAdmitsOnlyLoopbackClients(String address, boolean isAllowed) throws Exception {
        bootstrap(Map.of()).runIfNeeded(Optional.empty(), hashExecutor);

        var login = master().login("admin", TestClient.from(InetAddress.getByName(address)));
        assertThat(login.allowsMethod("password")).isEqualTo(isAllowed);
    }
}
