package io.patchbay.security;

import io.patchbay.api.metrics.MetricSource;
import io.patchbay.api.transport.ConnectionInfo;
import io.patchbay.security.authentication.LoginListener;
import io.patchbay.security.authentication.LoginService;
import io.patchbay.security.authentication.LoginThrottle;
import io.patchbay.security.authentication.PasswordRehasher;
import io.patchbay.security.authentication.RealmPasswordHasher;
import io.patchbay.security.authentication.TokenResolver;
import io.patchbay.security.dynamic.AuthProcedureClient;
import io.patchbay.security.dynamic.DynamicAuthenticator;
import io.patchbay.security.dynamic.DynamicAuthorizer;
import io.patchbay.security.operation.OperationExecutor;
import io.patchbay.security.operation.UserOperations;
import io.patchbay.security.password.DummyPasswordRecords;
import io.patchbay.security.password.PasswordHashExecutor;
import io.patchbay.security.password.VerifiedPasswordCache;
import io.patchbay.security.realm.LoginAttemptFactory;
import io.patchbay.security.realm.StoredRealmSecurity;
import io.patchbay.security.record.RecordId;
import io.patchbay.security.repository.SecurityRepository;
import io.patchbay.spi.realm.LoginAttempt;
import io.patchbay.spi.store.WriteOrigin;
import io.patchbay.support.crypto.RandomSecrets;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.List;
import java.util.Optional;

/**
 * Owns what logins need: throttling, password hashing and the clients of dynamic authenticators and
 * authorizers. Thread-safe.
 */
final class AuthenticationServices implements LoginAttemptFactory, AutoCloseable {
    private static final int MAX_CACHED_PASSWORDS = 1000;

    private static final Logger LOG = LoggerFactory.getLogger(AuthenticationServices.class);
    private static final RecordId DUMMY_KEY_ID = RecordId.internal("decoys");
    private static final int DUMMY_KEY_BYTES = 32;

    final AuthProcedureClient procedureClient;
    final DynamicAuthorizer authorizer;
    final RealmPasswordHasher passwordHasher = new RealmPasswordHasher(this::hashExecutor);

    private final SecurityRepository repository;
    private final OperationExecutor executor;
    private final TokenResolver tokenResolver;
    private final LoginListener loginListener;
    private final DynamicAuthenticator authenticator;
    private final DummyPasswordRecords dummyRecords;
    private volatile LoginService loginService;

    AuthenticationServices(
            SecuritySettings settings,
            SecurityRepository repository,
            OperationExecutor executor,
            TokenResolver tokenResolver,
            LoginListener loginListener) {
        this.repository = repository;
        this.executor = executor;
        this.tokenResolver = tokenResolver;
        this.loginListener = loginListener;
        this.procedureClient = new AuthProcedureClient(settings.dynamicAuth());
        this.authenticator = new DynamicAuthenticator(procedureClient);
        this.authorizer =
                new DynamicAuthorizer(
                        procedureClient, settings.authorizerCache(), System::nanoTime);
        this.dummyRecords = new DummyPasswordRecords(loadOrCreateDummyKey());
        this.loginService = createLoginService(settings);
    }

    /**
     * Returns the key for dummy password records. It is persisted because salts that changed on
     * restart would reveal which users do not exist.
     */
    private byte[] loadOrCreateDummyKey() {
        Optional<byte[]> storedKey =
                repository.bytes(DUMMY_KEY_ID).filter(key -> key.length == DUMMY_KEY_BYTES);
        if (storedKey.isPresent()) {
            return storedKey.get();
        }
        byte[] key = RandomSecrets.bytes(DUMMY_KEY_BYTES);
        repository
                .commit(List.of(DUMMY_KEY_ID.put(key)), WriteOrigin.GENERATED)
                .whenComplete(
                        (done, failure) -> {
                            if (failure != null) {
                                LOG.error(
                                        "Failed to store the key for dummy password"
                                                + " records; it will change on restart",
                                        failure);
                            }
                        });
        return key;
    }

    private LoginService createLoginService(SecuritySettings settings) {
        var cache = new VerifiedPasswordCache(MAX_CACHED_PASSWORDS, System::nanoTime);
        var hashExecutor = new PasswordHashExecutor(settings.passwordHashing(), cache);
        var hasher = new RealmPasswordHasher(hashExecutor);
        return new LoginService(
                hashExecutor,
                authenticator,
                tokenResolver,
                dummyRecords,
                new PasswordRehasher(repository, hasher, new UserOperations(executor, hasher)),
                loginListener,
                settings.loginThrottle(),
                System::nanoTime);
    }

    /** Applies changed settings, which resets the login throttle and the password cache. */
    void setSettings(SecuritySettings settings) {
        procedureClient.setLimits(settings.dynamicAuth());
        authorizer.setCacheSettings(settings.authorizerCache());
        LoginService previous = loginService;
        loginService = createLoginService(settings);
        previous.hashExecutor().close();
    }

    @Override
    public LoginAttempt begin(
            StoredRealmSecurity security, @Nullable String authid, ConnectionInfo connection) {
        return loginService.begin(security, authid, connection);
    }

    LoginThrottle throttle() {
        return loginService.throttle();
    }

    PasswordHashExecutor hashExecutor() {
        return loginService.hashExecutor();
    }

    void collect(MetricSource.Sink sink) {
        loginService.collect(sink);
        procedureClient.collect(sink);
    }

    @Override
    public void close() {
        hashExecutor().close();
    }
}
