package io.patchbay.bench.micro;

import io.patchbay.api.access.Authorizer;
import io.patchbay.api.auth.AuthMethod;
import io.patchbay.api.auth.AuthOutcome;
import io.patchbay.api.serializer.Serializer;
import io.patchbay.api.session.Identity;
import io.patchbay.core.broker.EventLogBinding;
import io.patchbay.core.cluster.PeerNodes;
import io.patchbay.core.connection.HandshakeService;
import io.patchbay.core.connection.WampConnectionHandler;
import io.patchbay.core.meta.MetaApi;
import io.patchbay.core.meta.MetaEvents;
import io.patchbay.core.realm.RealmRegistry;
import io.patchbay.core.runtime.LoopState;
import io.patchbay.core.runtime.RouterCounters;
import io.patchbay.core.runtime.SessionLimits;
import io.patchbay.core.session.SessionContext;
import io.patchbay.security.authentication.LoginService;
import io.patchbay.security.authentication.RealmPasswordHasher;
import io.patchbay.security.dynamic.AuthProcedureClient;
import io.patchbay.security.dynamic.DynamicAuthenticator;
import io.patchbay.security.dynamic.DynamicAuthorizer;
import io.patchbay.security.file.RealmFileWatcher;
import io.patchbay.security.password.DummyPasswordRecords;
import io.patchbay.security.password.PasswordHashExecutor;
import io.patchbay.security.realm.StoredRealmDirectory;
import io.patchbay.security.repository.SecurityRepository;
import io.patchbay.support.concurrent.HybridLogicalClock;
import io.patchbay.testsupport.MemoryStore;
import io.patchbay.wamp.Dict;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Collection;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * The router core without transports. It has one realm and runs all sessions on the calling thread.
 */
final class MemoryRouter implements SessionContext {
    static final String REALM = "realm1";

    /** A realm definition with authorization disabled. */
    private static final String UNSECURED_REALM =
            """
            [{"uri": "realm1", "authmethods": ["anonymous"], "security_enabled": false,
              "sources": [
                {"usernames": "anonymous", "authmethod": "anonymous", "cidr": "127.0.0.0/8"}]}]
            """;

    private final SessionLimits limits =
            new SessionLimits(
                    Duration.ofSeconds(10),
                    Duration.ofSeconds(2),
                    4 << 20,
                    Duration.ofSeconds(10),
                    100_000,
                    Duration.ZERO,
                    Duration.ZERO,
                    100_000,
                    100_000,
                    100_000,
                    SessionLimits.RequestIds.STRICT);
    private final Identity identity =
            new Identity("anybody", "anonymous", "anonymous", "static", Dict.EMPTY);
    private final RouterCounters counters = new RouterCounters();
    private final HybridLogicalClock clock = HybridLogicalClock.ofMicros(InstantSource.system());
    private final RealmRegistry realms =
            new RealmRegistry(
                    memory(),
                    new EventLogBinding(name -> null),
                    new PeerNodes(this::realms),
                    MetaEvents::new,
                    MetaApi::new);
    private final HandshakeService handshakeService = new HandshakeService(realms, "bench");
    private final InlineEventLoop loop = new InlineEventLoop();
    private final LoopState state = new LoopState(loop);
    private final Map<SerializerKind, Serializer> serializers = new EnumMap<>(SerializerKind.class);

    /** Creates a router with anonymous access and no authorization. */
    MemoryRouter() throws IOException {
        handshakeService.add(identity.authmethod(), acceptAll());
        var repository = new SecurityRepository(new MemoryStore());
        var procedureClient = new AuthProcedureClient(AuthProcedureClient.Limits.DEFAULT);
        Path file = Files.createTempFile("realms", ".json");
        try {
            Files.writeString(file, UNSECURED_REALM);
            var hashExecutor = new PasswordHashExecutor(new PasswordHashExecutor.Limits(1, 64));
            var loginService =
                    new LoginService(
                            hashExecutor,
                            new DynamicAuthenticator(procedureClient),
                            (realm, kind, token) ->
                                    CompletableFuture.completedStage(Optional.empty()),
                            new DummyPasswordRecords(new byte[] {1}),
                            (realm, credentialOwner, password) -> {},
                            (realm, username) -> {},
                            LoginService.ThrottleSettings.DEFAULT,
                            System::nanoTime);
            new RealmFileWatcher(file, false, repository, new RealmPasswordHasher(hashExecutor))
                    .reloadIfChanged();
            var directory =
                    new StoredRealmDirectory(
                            repository,
                            loginService,
                            new DynamicAuthorizer(
                                    procedureClient,
                                    DynamicAuthorizer.CacheSettings.DEFAULT,
                                    System::nanoTime));
            directory.watch(realms);
        } finally {
            Files.delete(file);
        }
    }

    @Override
    public Collection<Serializer> serializers() {
        return serializers.values();
    }

    /** Connects a new client without joining the realm. */
    private MemoryClient connect(SerializerKind wire) {
        MemoryClient client = new MemoryClient(loop, wire.format());
        Serializer serializer = serializers.computeIfAbsent(wire, SerializerKind::serializer);
        client.attach(
                new WampConnectionHandler(
                        client,
                        serializer,
                        state,
                        this,
                        handshakeService,
                        () -> false,
                        handler -> {}));
        return client;
    }

    private AuthMethod acceptAll() {
        return request ->
                () -> CompletableFuture.completedStage(new AuthOutcome.Accepted(identity));
    }

    /** Connects a new client and joins the realm. */
    MemoryClient join(SerializerKind wire) {
        MemoryClient client = connect(wire);
        client.join(identity);
        return client;
    }

    @Override
    public SessionLimits limits() {
        return limits;
    }

    @Override
    public HybridLogicalClock clock() {
        return clock;
    }

    @Override
    public RouterCounters counters() {
        return counters;
    }

    @Override
    public List<Authorizer> authorizers() {
        return List.of();
    }

    @Override
    public boolean isDraining() {
        return false;
    }

    private RealmRegistry realms() {
        return realms;
    }
}
