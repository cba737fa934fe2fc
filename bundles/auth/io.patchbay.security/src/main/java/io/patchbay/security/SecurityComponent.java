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
import io.patchbay.security.authentication.RealmAutoCreateLimiter;
import io.patchbay.security.dynamic.AuthProcedureClient;
import io.patchbay.security.file.RealmFileWatcher;
import io.patchbay.security.key.SigningKey;
import io.patchbay.security.merge.SecurityMergeRule;
import io.patchbay.security.operation.MasterRealmCreator;
import io.patchbay.security.operation.OperationExecutor;
import io.patchbay.security.operation.RealmAutoCreator;
import io.patchbay.security.operation.SecurityEvent;
import io.patchbay.security.operation.SigningKeyProvider;
import io.patchbay.security.procedure.SecurityProcedures;
import io.patchbay.security.realm.StoredRealmDirectory;
import io.patchbay.security.repository.SecurityRepository;
import io.patchbay.security.token.StoredTokenAuthority;
import io.patchbay.spi.realm.AuthorizerPlugins;
import io.patchbay.spi.realm.RealmDirectory;
import io.patchbay.spi.store.MergeRule;
import io.patchbay.spi.store.Store;
import io.patchbay.spi.token.TokenAuthority;
import io.patchbay.spi.token.TokenSubject;
import io.patchbay.spi.token.TokenVerifier;
import io.patchbay.support.concurrent.Threads;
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
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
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
    private static final AuthorizerPlugins NO_CORE =
            (session, action, uri, match) ->
                    new AuthorizerPlugins.Veto(
                            true, "the plug-ins cannot be asked while the core starts");
    static final String PID = "io.patchbay.security";
    private static final int POLL_INTERVAL_S = 1;
    private static final int CLEANUP_INTERVAL_S = 10;

    /**
     * Delays key generation until after startup, as most realms never use a key. Keys needed
     * earlier are generated on demand.
     */
    private static final int KEY_GENERATION_INTERVAL_S = 10;

    private final Store store;
    private final SecurityRepository repository;
    private final Path baseDir;
    private final ScheduledExecutorService worker =
            Executors.newSingleThreadScheduledExecutor(Threads.factory("patchbay-security"));

    private final LiveSettings<SecuritySettings> liveSettings;
    private final AuthenticationServices authentication;
    private final StoredRealmDirectory directory;
    private final OperationExecutor executor;
    private final RealmAutoCreateLimiter autoCreateLimiter;
    private final List<ManagementProcedure> procedures;
    private final SessionRevoker revoker;
    private final AdminBootstrap adminBootstrap;
    private final TokenAuthority tokenAuthority;
    private volatile RealmFileWatcher watcher;

    private volatile AuthorizerPlugins plugins = NO_CORE;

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
        this.executor = new OperationExecutor(repository);
        this.authentication =
                new AuthenticationServices(
                        settings,
                        repository,
                        executor,
                        this::resolveToken,
                        (realm, username) ->
                                publish(SecurityEvent.of(realm, "user.logged_in", username)));
        this.watcher = createWatcher(settings);
        watcher.reloadIfChanged();
        this.directory =
                new StoredRealmDirectory(repository, authentication, authentication.authorizer);
        var signingKeys = new SigningKeyProvider(directory, executor);
        this.autoCreateLimiter =
                new RealmAutoCreateLimiter(new RealmAutoCreator(executor), System::nanoTime);
        autoCreateLimiter.setLimits(settings.realmAutoCreate());
        this.tokenAuthority = new StoredTokenAuthority(directory, executor, InstantSource.system());
        this.procedures =
                SecurityProcedures.all(
                        executor,
                        authentication.passwordHasher,
                        authentication::throttle,
                        directory,
                        () -> plugins);
        executor.addListener(this::publish);
        this.revoker = new SessionRevoker(directory, repository, executor);
        this.adminBootstrap =
                new AdminBootstrap(
                        new MasterRealmCreator(executor),
                        baseDir.resolve("data/admin-password"),
                        System::getenv);
        worker.scheduleWithFixedDelay(this::poll, 0, POLL_INTERVAL_S, TimeUnit.SECONDS);
        worker.execute(SigningKey::warmUp);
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
        authentication.setSettings(newSettings);
        if (!newSettings.realmsFile().equals(previous.realmsFile())) {
            RealmFileWatcher next = createWatcher(newSettings);
            watcher.close();
            watcher = next;
        }
    }

    private CompletionStage<Optional<TokenSubject>> resolveToken(
            Uri realm, TokenKind kind, String token) {
        for (TokenVerifier verifier : tokenVerifiers) {
            if (verifier.kind() == kind) {
                return verifier.verify(tokenAuthority, realm, token);
            }
        }
        // Not a rejection, which would make the client discard a valid token.
        return CompletableFuture.failedStage(
                new WampException(
                        WampError.UNAVAILABLE, Payload.of("no bundle verifies this token")));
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
                    liveSettings.get().adminPasswordFile(), authentication.hashExecutor());
            if (adminBootstrap.unmetCondition().isEmpty()) {
                store.completeBootstrap(); // a failure is retried by the next check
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
                authentication.passwordHasher);
    }

    @Deactivate
    void deactivate() {
        liveSettings.close();
        worker.shutdown();
        watcher.close();
        revoker.close();
        authentication.close();
        executor.close();
        directory.close();
    }

    @Override
    public Optional<String> unmetCondition() {
        return watcher.unmetCondition().or(adminBootstrap::unmetCondition);
    }

    /** Sets the core's access to the plug-ins, or {@code null} when the core stops. */
    void setPlugins(@Nullable AuthorizerPlugins bound) {
        plugins = Objects.requireNonNullElse(bound, NO_CORE);
    }

    SessionRevoker revoker() {
        return revoker;
    }

    /** Returns the client that calls dynamic authenticators and authorizers. */
    AuthProcedureClient procedureClient() {
        return authentication.procedureClient;
    }

    @Override
    public Collection<ManagementProcedure> procedures() {
        return procedures;
    }

    @Override
    public Optional<Boolean> isDeleted(Uri realm, long generation) {
        return directory.isDeleted(realm, generation);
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

    SecurityRepository repository() {
        return repository;
    }

    OperationExecutor executor() {
        return executor;
    }

    @Override
    public void collect(Sink sink) {
        authentication.collect(sink);
        revoker.collect(sink);
    }
}
