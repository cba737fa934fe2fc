package io.patchbay.security;

import io.patchbay.api.auth.TokenKind;
import io.patchbay.api.bridge.Sink;
import io.patchbay.api.health.ReadyCheck;
import io.patchbay.api.listener.ListenerRegistration;
import io.patchbay.api.management.ManagementEvents;
import io.patchbay.api.management.ManagementProcedure;
import io.patchbay.api.management.ManagementProcedures;
import io.patchbay.api.metrics.MetricSource;
import io.patchbay.api.session.WampException;
import io.patchbay.api.transport.ConnectionInfo;
import io.patchbay.security.authentication.LoginService;
import io.patchbay.security.authentication.PasswordRehasher;
import io.patchbay.security.authentication.RealmAutoCreateLimiter;
import io.patchbay.security.authentication.RealmPasswordHasher;
import io.patchbay.security.dynamic.AuthProcedureClient;
import io.patchbay.security.dynamic.DynamicAuthenticator;
import io.patchbay.security.dynamic.DynamicAuthorizer;
import io.patchbay.security.file.RealmFileWatcher;
import io.patchbay.security.merge.SecurityMergeRule;
import io.patchbay.security.operation.MasterRealmCreator;
import io.patchbay.security.operation.OperationExecutor;
import io.patchbay.security.operation.RealmAutoCreator;
import io.patchbay.security.operation.SecurityEvent;
import io.patchbay.security.operation.SessionCloser;
import io.patchbay.security.operation.SigningKeyProvider;
import io.patchbay.security.operation.UserOperations;
import io.patchbay.security.password.DummyPasswordRecords;
import io.patchbay.security.password.PasswordHashExecutor;
import io.patchbay.security.password.VerifiedPasswordCache;
import io.patchbay.security.procedure.SecurityProcedures;
import io.patchbay.security.realm.StoredRealmDirectory;
import io.patchbay.security.realm.StoredRealmSecurity;
import io.patchbay.security.realm.TokenSessionCloser;
import io.patchbay.security.record.RecordId;
import io.patchbay.security.repository.SecurityRepository;
import io.patchbay.security.token.StoredTokenAuthority;
import io.patchbay.security.token.TokenRevoker;
import io.patchbay.spi.realm.LoginAttempt;
import io.patchbay.spi.realm.RealmDirectory;
import io.patchbay.spi.store.Change;
import io.patchbay.spi.store.MergeRule;
import io.patchbay.spi.store.Store;
import io.patchbay.spi.store.WriteOrigin;
import io.patchbay.spi.token.TokenAuthority;
import io.patchbay.spi.token.TokenSubject;
import io.patchbay.spi.token.TokenVerifier;
import io.patchbay.support.crypto.RandomSecrets;
import io.patchbay.support.reload.FileReloader;
import io.patchbay.support.reload.LiveSettings;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.WampError;

import org.jspecify.annotations.Nullable;
import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Modified;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.osgi.service.component.annotations.ReferencePolicyOption;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.nio.file.Path;
import java.time.InstantSource;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * The Declarative Services component that provides the realms defined in the store and the static
 * realm file.
 */
@Component(
        name = SecurityComponent.PID,
        immediate = true,
        // Without the rule, conflicts are resolved by timestamp, and a write would make that
        // permanent.
        reference =
                @Reference(
                        name = "mergeRule",
                        service = MergeRule.class,
                        target = "(component.name=" + SecurityMergeRule.NAME + ")"),
        service = {
            RealmDirectory.class,
            ManagementProcedures.class,
            MetricSource.class,
            ReadyCheck.class,
            SecurityComponent.class
        })
public final class SecurityComponent
        implements RealmDirectory, ManagementProcedures, MetricSource, ReadyCheck {
    private static final Logger LOG = LoggerFactory.getLogger(SecurityComponent.class);
    static final String PID = "io.patchbay.security";
    private static final int POLL_INTERVAL_S = 1;
    private static final int CLEANUP_INTERVAL_S = 10;

    /**
     * Delays key generation until after startup, as most realms never use a key. Keys needed
     * earlier are generated on demand.
     */
    private static final int KEY_GENERATION_INTERVAL_S = 10;

    private static final RecordId DUMMY_KEY_ID = RecordId.internal("decoys");
    private static final int DUMMY_KEY_BYTES = 32;

    private final Store store;
    private final SecurityRepository repository;
    private final Path baseDir;
    private final DummyPasswordRecords dummyRecords;
    private final AuthProcedureClient procedureClient;
    private final DynamicAuthenticator authenticator;
    private final DynamicAuthorizer authorizer;
    private final ScheduledExecutorService worker =
            Executors.newSingleThreadScheduledExecutor(
                    task -> Thread.ofPlatform().name("patchbay-security").daemon().unstarted(task));

    /** Separate from the worker, which hashes passwords while it loads the realm file. */
    private final ScheduledExecutorService tokenSweeper =
            Executors.newSingleThreadScheduledExecutor(
                    Thread.ofPlatform().name("patchbay-security-tokens").daemon().factory());

    private final LiveSettings<SecuritySettings> liveSettings;
    private volatile LoginService loginService;
    private final RealmPasswordHasher passwordHasher =
            new RealmPasswordHasher(() -> loginService.hashExecutor());
    private final StoredRealmDirectory directory;
    private final OperationExecutor executor;
    private final SigningKeyProvider signingKeys;
    private final RealmAutoCreateLimiter autoCreateLimiter;
    private final List<ManagementProcedure> procedures;
    private final SessionCloser sessionCloser;
    private final TokenSessionCloser tokenSessionCloser;
    private final ListenerRegistration storeRegistration;
    private final AdminBootstrap adminBootstrap;
    private final TokenAuthority tokenAuthority;
    private final TokenRevoker tokenRevoker;
    private volatile RealmFileWatcher watcher;

    @Reference(
            cardinality = ReferenceCardinality.OPTIONAL,
            policy = ReferencePolicy.DYNAMIC,
            policyOption = ReferencePolicyOption.GREEDY)
    private volatile @Nullable ManagementEvents events;

    @Reference(policy = ReferencePolicy.DYNAMIC)
    private volatile List<TokenVerifier> tokenVerifiers = List.of();

    /** Activates the component. Fails if the configuration is invalid. */
    @Activate
    public SecurityComponent(
            BundleContext bundle, Map<String, Object> properties, @Reference Store store) {
        this.baseDir = LiveSettings.baseDirectory(bundle);
        this.liveSettings = new LiveSettings<>(SecuritySettings.class, baseDir);
        SecuritySettings settings = liveSettings.load(properties);
        this.store = store;
        this.repository = new SecurityRepository(store);
        this.dummyRecords = new DummyPasswordRecords(loadOrCreateDummyKey());
        this.executor = new OperationExecutor(repository);

        this.procedureClient = new AuthProcedureClient(settings.dynamicAuth());
        this.authenticator = new DynamicAuthenticator(procedureClient);
        this.authorizer =
                new DynamicAuthorizer(
                        procedureClient, settings.authorizerCache(), System::nanoTime);
        this.loginService = createLoginService(settings);
        this.watcher = createWatcher(settings);
        watcher.reloadIfChanged();
        this.directory = new StoredRealmDirectory(repository, this::beginLogin, authorizer);
        this.signingKeys = new SigningKeyProvider(directory, executor);
        this.autoCreateLimiter =
                new RealmAutoCreateLimiter(new RealmAutoCreator(executor), System::nanoTime);
        autoCreateLimiter.setLimits(settings.realmAutoCreate());
        InstantSource clock = InstantSource.system();
        this.tokenAuthority = new StoredTokenAuthority(directory, executor, clock);
        this.tokenRevoker = new TokenRevoker(directory, repository, executor);
        this.procedures =
                SecurityProcedures.all(
                        executor, passwordHasher, () -> loginService.throttle(), directory);
        executor.addListener(this::publish);
        this.sessionCloser = new SessionCloser(directory, repository);
        executor.addListener(sessionCloser);
        watcher.setCredentialsListener(sessionCloser::credentialsChanged);
        this.tokenSessionCloser = new TokenSessionCloser(directory, repository, clock);
        this.storeRegistration = repository.listen(this::onCommit);
        this.adminBootstrap =
                new AdminBootstrap(
                        new MasterRealmCreator(executor),
                        baseDir.resolve("data/admin-password"),
                        System::getenv);
        tokenSweeper.scheduleWithFixedDelay(
                this::closeRevokedSessions,
                0,
                TokenSessionCloser.INTERVAL.toMillis(),
                TimeUnit.MILLISECONDS);
        worker.scheduleWithFixedDelay(this::poll, 0, POLL_INTERVAL_S, TimeUnit.SECONDS);
        worker.scheduleWithFixedDelay(
                repository::removeOrphans,
                CLEANUP_INTERVAL_S,
                CLEANUP_INTERVAL_S,
                TimeUnit.SECONDS);
        worker.scheduleWithFixedDelay(
                signingKeys::generateMissing,
                KEY_GENERATION_INTERVAL_S,
                KEY_GENERATION_INTERVAL_S,
                TimeUnit.SECONDS);
    }

    /** Applies a configuration change without closing sessions. */
    @Modified
    void modified(Map<String, Object> properties) {
        liveSettings.update(properties, this::applySettings);
    }

    private void applySettings(SecuritySettings newSettings) {
        SecuritySettings previous = liveSettings.get();
        if (newSettings.isRealmsFileRequired(baseDir)
                && !newSettings.realmsFile().equals(previous.realmsFile())) {
            FileReloader.requireExists(newSettings.realmsFile(), "realms.file");
        }
        if (newSettings.equals(previous)) {
            return;
        }
        autoCreateLimiter.setLimits(newSettings.realmAutoCreate());
        procedureClient.setLimits(newSettings.dynamicAuth());
        authorizer.setCacheSettings(newSettings.authorizerCache());
        LoginService previousService = loginService;
        loginService = createLoginService(newSettings);
        previousService.hashExecutor().close();
        if (!newSettings.realmsFile().equals(previous.realmsFile())) {
            RealmFileWatcher next = createWatcher(newSettings);
            next.setCredentialsListener(sessionCloser::credentialsChanged);
            watcher = next;
        }
    }

    private void closeRevokedSessions() {
        tokenSessionCloser.sweep();
        sessionCloser.sweep();
    }

    private void onCommit(List<Change> changes) {
        tokenSessionCloser.onCommit(changes);
        executor.remoteCredentialChanges(changes)
                .forEach(user -> sessionCloser.credentialsChanged(user.realm(), user.name()));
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

    private LoginService createLoginService(SecuritySettings newSettings) {
        var cache = new VerifiedPasswordCache(newSettings.passwordCache(), System::nanoTime);
        var hashExecutor = new PasswordHashExecutor(newSettings.passwordHashing(), cache);
        var hasher = new RealmPasswordHasher(hashExecutor);
        return new LoginService(
                hashExecutor,
                authenticator,
                this::resolveToken,
                dummyRecords,
                new PasswordRehasher(repository, hasher, new UserOperations(executor, hasher)),
                (realm, username) -> publish(UserOperations.loggedInEvent(realm, username)),
                newSettings.loginThrottle(),
                System::nanoTime);
    }

    private Optional<TokenSubject> resolveToken(Uri realm, TokenKind kind, String token) {
        for (TokenVerifier verifier : tokenVerifiers) {
            if (verifier.kind() == kind) {
                return verifier.verify(tokenAuthority, realm, token);
            }
        }
        // Not a rejection, which would make the client discard a valid token.
        throw new WampException(WampError.UNAVAILABLE, Payload.of("no bundle verifies this token"));
    }

    private LoginAttempt beginLogin(
            StoredRealmSecurity security, @Nullable String authid, ConnectionInfo connection) {
        return loginService.begin(security, authid, connection);
    }

    private void publish(SecurityEvent event) {
        ManagementEvents publisher = events;
        if (publisher != null) {
            publisher.publish(
                    event.realm(),
                    Uri.of(event.topic()),
                    Payload.of(List.<Object>copyOf(event.arguments()), Map.of()));
        }
    }

    /**
     * Polls the realm file and the administrator bootstrap. Catches exceptions, which would
     * otherwise silently cancel the periodic task.
     */
    private void poll() {
        try {
            watcher.reloadIfChanged();
        } catch (RuntimeException e) {
            LOG.error("Failed to compare the realm file with the cluster; will retry", e);
        }
        try {
            adminBootstrap.runIfNeeded(
                    liveSettings.get().adminPasswordFile(), loginService.hashExecutor());
            if (adminBootstrap.unmetCondition().isEmpty()) {
                store.completeBootstrap(); // a failure is retried by the next check
                repository.publishQuota();
            }
        } catch (RuntimeException e) {
            LOG.error("Failed to create the initial administrator; will retry", e);
        }
    }

    private RealmFileWatcher createWatcher(SecuritySettings newSettings) {
        return new RealmFileWatcher(
                newSettings.realmsFile(),
                newSettings.isRealmsFileRequired(baseDir),
                repository,
                passwordHasher);
    }

    @Deactivate
    void deactivate() {
        liveSettings.close();
        worker.shutdown();
        tokenSweeper.shutdown();
        storeRegistration.close();
        loginService.hashExecutor().close();
        tokenRevoker.close();
        executor.close();
        directory.close();
    }

    @Override
    public Optional<String> unmetCondition() {
        return watcher.unmetCondition().or(adminBootstrap::unmetCondition);
    }

    TokenSessionCloser tokenSessionCloser() {
        return tokenSessionCloser;
    }

    SessionCloser sessionCloser() {
        return sessionCloser;
    }

    /** Returns the client that calls dynamic authenticators and authorizers. */
    AuthProcedureClient procedureClient() {
        return procedureClient;
    }

    @Override
    public Collection<ManagementProcedure> procedures() {
        return procedures;
    }

    @Override
    public ListenerRegistration watch(Listener listener) {
        return directory.watch(listener);
    }

    @Override
    public CompletionStage<Boolean> autoCreate(Uri realm, ConnectionInfo client) {
        return autoCreateLimiter.autoCreate(realm, client);
    }

    StoredRealmDirectory directory() {
        return directory;
    }

    OperationExecutor executor() {
        return executor;
    }

    @Override
    public void collect(Sink sink) {
        watcher.collect(sink);
        loginService.collect(sink);
        procedureClient.collect(sink);
        tokenSessionCloser.collect(sink);
    }
}
