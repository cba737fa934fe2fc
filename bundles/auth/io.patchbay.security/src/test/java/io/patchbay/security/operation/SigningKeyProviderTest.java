package io.patchbay.security.operation;

import static io.patchbay.testsupport.Timeouts.await;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.patchbay.api.session.WampException;
import io.patchbay.security.LoginFixture;
import io.patchbay.security.RealmFixture;
import io.patchbay.security.authentication.LoginService;
import io.patchbay.security.authentication.RealmPasswordHasher;
import io.patchbay.security.key.SigningKey;
import io.patchbay.wamp.Uri;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;

class SigningKeyProviderTest {
    private static final Uri REALM = Uri.of("com.realm");
    private static final Uri CHILD = Uri.of("com.like");
    private static final String REALMS =
            """
            [{"uri": "com.like", "prototype_uri": "com.realm"},
             {"uri": "com.realm", "is_prototype": true}]
            """;

    private final RealmFixture fixture = new RealmFixture(REALMS);
    private final OperationExecutor executor = new OperationExecutor(fixture.repository());
    private final SigningKeyProvider keys = new SigningKeyProvider(fixture.directory(), executor);
    private final RealmOperations realms =
            new RealmOperations(
                    executor,
                    new RealmPasswordHasher(
                            new LoginFixture(LoginService.ThrottleSettings.DEFAULT)
                                    .hashExecutor()));

    @AfterEach
    void stop() {
        executor.close();
    }

    private static <T> T join(CompletionStage<T> stage) {
        return stage.toCompletableFuture().join();
    }

    @Test
    void generatesKeyOnceAndPersistsIt() {
        String kid = join(keys.getOrCreate(REALM)).kid();

        assertThat(join(keys.getOrCreate(REALM)).kid()).isEqualTo(kid);
        assertThat(keys.find(REALM, kid)).isPresent();
        fixture.loadRealms(REALMS.replace("true", "true, \"description\": \"x\""));
        assertThat(join(keys.getOrCreate(REALM)).kid()).isEqualTo(kid);
        RealmFixture restarted = new RealmFixture(REALMS, fixture.store());
        assertThat(restarted.security("com.realm").keys().find(kid)).isPresent();
    }

    @Test
    void concurrentRequestsGenerateOneKey() {
        List<CompletionStage<SigningKey>> requests =
                List.of(keys.getOrCreate(REALM), keys.getOrCreate(REALM), keys.getOrCreate(REALM));

        assertThat(
                        requests.stream()
                                .map(SigningKeyProviderTest::join)
                                .map(SigningKey::kid)
                                .distinct())
                .hasSize(1);
    }

    @Test
    void doesNotInheritKeysFromPrototype() {
        SigningKey first = join(keys.getOrCreate(REALM));
        SigningKey other = join(keys.getOrCreate(CHILD));

        assertThat(first.kid()).isNotEqualTo(other.kid());
        assertThat(keys.find(CHILD, first.kid())).isEmpty();
    }

    @Test
    void generatesMissingKeys() {
        keys.generateMissing();

        await().untilAsserted(
                        () -> {
                            assertThat(fixture.security("com.realm").keys().first()).isPresent();
                            assertThat(fixture.security("com.like").keys().first()).isPresent();
                        });
        int commits = fixture.store().commits();
        keys.generateMissing();
        assertThat(fixture.store().commits()).isEqualTo(commits);
    }

    @Test
    void createdRealmExposesOnlyPublicKey() {
        Map<String, Object> created = join(realms.create(Map.of("uri", "com.new")));

        SigningKey key = fixture.security("com.new").keys().first().orElseThrow();
        assertThat(created)
                .containsEntry("public_keys", List.of(key.publicJwk()))
                .doesNotContainKey("private_keys");
        assertThat(realms.get(Uri.of("com.new"))).isEqualTo(created);
    }

    @Test
    void usesConfiguredKeys() throws Exception {
        String pem = SigningKey.generate();

        join(realms.update(REALM, Map.of("private_keys", List.of(pem))));

        assertThat(join(keys.getOrCreate(REALM)).kid()).isEqualTo(SigningKey.of(pem).kid());
        assertThatThrownBy(
                        () -> join(realms.update(REALM, Map.of("private_keys", List.of("secret")))))
                .rootCause()
                .isInstanceOfSatisfying(
                        WampException.class,
                        rejection ->
                                assertThat(rejection.payload().kwargs().toString())
                                        .contains("/private_keys/0 is invalid")
                                        .doesNotContain("secret"));
    }

    @Test
    void hasNoKeyForUnknownRealm() {
        assertThat(keys.find(Uri.of("com.none"), "x")).isEmpty();
        assertThatThrownBy(() -> join(keys.getOrCreate(Uri.of("com.none"))))
                .hasRootCauseInstanceOf(WampException.class);
    }
}
