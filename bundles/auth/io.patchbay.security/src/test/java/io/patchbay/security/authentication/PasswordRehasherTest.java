package io.patchbay.security.authentication;

import static io.patchbay.testsupport.Timeouts.await;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.api.auth.Principal;
import io.patchbay.security.RealmFixture;
import io.patchbay.security.dynamic.AuthProcedureClient;
import io.patchbay.security.dynamic.DynamicAuthenticator;
import io.patchbay.security.operation.OperationExecutor;
import io.patchbay.security.operation.RealmOperations;
import io.patchbay.security.operation.UserOperations;
import io.patchbay.security.password.DummyPasswordRecords;
import io.patchbay.security.password.PasswordHashExecutor;
import io.patchbay.security.password.PasswordRecord;
import io.patchbay.testkit.TestClient;
import io.patchbay.testsupport.MemoryStore;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Uri;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import java.net.InetAddress;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

class PasswordRehasherTest {
    private static final Uri REALM = Uri.of("com.realm");
    private static final String REALMS =
            """
            [{"uri": "com.realm", "authmethods": ["password"],
              "password_opts": {"params": {"iterations": 1, "memory": 8}},
              "users": [{"username": "joe", "password": "correct horse"}],
              "sources": [{"usernames": "all", "authmethod": "password", "cidr": "0.0.0.0/0"}]}]
            """;

    private final PasswordHashExecutor hashExecutor =
            new PasswordHashExecutor(new PasswordHashExecutor.Limits(1, 64));
    private final RealmFixture fixture =
            new RealmFixture(REALMS, new MemoryStore(), new RealmPasswordHasher(hashExecutor));
    private final OperationExecutor executor = new OperationExecutor(fixture.repository());
    private final RealmPasswordHasher hasher = new RealmPasswordHasher(hashExecutor);
    private final LoginService loginService =
            new LoginService(
                    hashExecutor,
                    new DynamicAuthenticator(
                            new AuthProcedureClient(AuthProcedureClient.Limits.DEFAULT)),
                    (realm, kind, token) -> CompletableFuture.completedStage(Optional.empty()),
                    new DummyPasswordRecords(new byte[] {1}),
                    new PasswordRehasher(
                            fixture.repository(), hasher, new UserOperations(executor, hasher)),
                    (realm, username) -> {},
                    LoginService.ThrottleSettings.DEFAULT,
                    System::nanoTime);

    @AfterEach
    void stop() {
        executor.close();
        hashExecutor.close();
    }

    private boolean verify(String password) {
        Principal joe =
                loginService
                        .begin(
                                fixture.security("com.realm"),
                                "joe",
                                TestClient.from(InetAddress.getLoopbackAddress()))
                        .principal("password", 1, Dict.EMPTY)
                        .toCompletableFuture()
                        .join();
        return joe.verifyPassword(password).toCompletableFuture().join();
    }

    private PasswordRecord record() {
        return PasswordRecord.of(
                fixture.repository().findUser(REALM, "joe").orElseThrow().passwordHash());
    }

    private void setIterations(int iterations) {
        new RealmOperations(executor, hasher)
                .update(
                        REALM,
                        Map.of(
                                "password_opts",
                                Map.of("params", Map.of("iterations", iterations, "memory", 8))))
                .toCompletableFuture()
                .join();
    }

    @Test
    void rehashesAtNextLoginAfterOptionsChange() {
        setIterations(3);
        assertThat(record().scram().iterations()).isEqualTo(1);

        assertThat(verify("correct horse")).isTrue();

        await().until(() -> record().scram().iterations() == 3);
        assertThat(verify("correct horse")).isTrue();
        assertThat(verify("incorrect")).isFalse();
    }

    @Test
    void doesNotRehashWrongOrUpToDatePassword() {
        int commits = fixture.store().commits();

        assertThat(verify("correct horse")).isTrue();
        setIterations(3);
        assertThat(verify("incorrect")).isFalse();
        hashExecutor
                .hash(
                        Uri.of("com.realm"),
                        "something",
                        fixture.security("com.realm").policy().passwordOptions())
                .toCompletableFuture()
                .join(); // waits for earlier hashing tasks
        setIterations(1);

        assertThat(fixture.store().commits()).isEqualTo(commits + 2);
    }

    @Test
    void doesNotOverwriteConcurrentPasswordChange() {
        var before = fixture.repository().findUser(REALM, "joe").orElseThrow().passwordHash();
        var users = new UserOperations(executor, hasher);
        users.changePassword(REALM, "joe", "battery staple", null).toCompletableFuture().join();

        users.replacePasswordHash(REALM, "joe", before, Map.of()).toCompletableFuture().join();

        assertThat(verify("battery staple")).isTrue();
    }
}
