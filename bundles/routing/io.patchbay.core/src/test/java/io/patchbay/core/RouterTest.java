package io.patchbay.core;

import static io.patchbay.testsupport.Timeouts.await;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.patchbay.api.access.Authorizer;
import io.patchbay.api.access.Decision;
import io.patchbay.api.auth.AuthMethod;
import io.patchbay.api.listener.ListenerRegistration;
import io.patchbay.api.metrics.MetricSource;
import io.patchbay.api.serializer.Serializer;
import io.patchbay.api.session.Identity;
import io.patchbay.api.session.LocalSession;
import io.patchbay.api.session.WampException;
import io.patchbay.api.transport.CloseReason;
import io.patchbay.core.runtime.LoopState;
import io.patchbay.core.runtime.SessionLimits;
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
import io.patchbay.serializer.msgpack.MsgPackSerializer;
import io.patchbay.spi.cluster.Cluster;
import io.patchbay.spi.cluster.DataHolder;
import io.patchbay.spi.cluster.Node;
import io.patchbay.spi.deploy.Deployment;
import io.patchbay.spi.deploy.RequiredPlugin;
import io.patchbay.spi.realm.RealmDirectory;
import io.patchbay.support.concurrent.IncrementalTaskQueue;
import io.patchbay.testkit.InMemoryConnection;
import io.patchbay.testkit.ManualLoop;
import io.patchbay.testkit.TestClient;
import io.patchbay.testsupport.MemoryStore;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Message;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.WampError;
import io.patchbay.wamp.format.ValueReader;
import io.patchbay.wamp.format.ValueWriter;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.Version;

import java.lang.ref.WeakReference;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

class RouterTest {
    @TempDir Path tempDir;

    private final ManualLoop loop = ManualLoop.group(1).get(0);
    private StoredRealmDirectory directory;
    private Router router;

    /** A router whose realms are not loaded yet. */
    private Router unloadedRouter;

    @BeforeEach
    void start() throws Exception {
        Path file = Files.writeString(tempDir.resolve("realms.json"), RouterKit.OPEN_REALM);
        var hashExecutor = new PasswordHashExecutor(new PasswordHashExecutor.Limits(1, 64));
        var loginService =
                new LoginService(
                        hashExecutor,
                        new DynamicAuthenticator(
                                new AuthProcedureClient(AuthProcedureClient.Limits.DEFAULT)),
                        (realm, kind, token) -> CompletableFuture.completedStage(Optional.empty()),
                        new DummyPasswordRecords(new byte[] {1}),
                        (realm, credentialOwner, password) -> {},
                        (realm, username) -> {},
                        LoginService.ThrottleSettings.DEFAULT,
                        System::nanoTime);
        var repository = new SecurityRepository(new MemoryStore());
        new RealmFileWatcher(file, false, repository, new RealmPasswordHasher(hashExecutor))
                .reloadIfChanged();
        directory =
                new StoredRealmDirectory(
                        repository,
                        loginService,
                        new DynamicAuthorizer(
                                new AuthProcedureClient(AuthProcedureClient.Limits.DEFAULT),
                                DynamicAuthorizer.CacheSettings.DEFAULT,
                                System::nanoTime));
        router = router();
        router.addDirectory(directory);
        unloadedRouter = router();
    }

    private Router router() {
        var created = new Router(context(), Map.of());
        created.realms().taps().markBridgeAbsent();
        created.addSerializer(RouterKit.JSON, Map.of());
        created.addAuthMethod(
                ScriptedAuth.accepting("anonymous"), Map.of(AuthMethod.NAME, "anonymous"));
        return created;
    }

    @AfterEach
    void stop() {
        runWhileAdvancingLoop(router::deactivate);
        runWhileAdvancingLoop(unloadedRouter::deactivate);
    }

    @Test
    void defersWelcomeUntilRealmsAreLoaded() {
        TestClient client = hello(unloadedRouter, loop, RouterKit.REALM);
        assertThat(client.received()).isEmpty();
        assertThat(unloadedRouter.unmetCondition()).contains("the realms are not loaded yet");

        unloadedRouter.addDirectory(directory);
        loop.runUntilIdle();

        client.next(Message.Welcome.class);
        assertThat(client.subscribe("com.example.topic")).isPositive();
    }

    @Test
    void defersNoSuchRealmUntilRealmsAreLoaded() {
        TestClient client = hello(unloadedRouter, loop, "com.example.unheard-of");
        assertThat(client.received()).isEmpty();

        unloadedRouter.addDirectory(directory);
        loop.runUntilIdle();

        assertThat(client.next(Message.Abort.class).reason()).isEqualTo(WampError.NO_SUCH_REALM);
        assertThat(client.connection().isClosed()).isTrue();
    }

    @Test
    void opensNoRealmBeforeTheBridgeHasAttached() {
        var waiting = new Router(context(), Map.of());
        try {
            waiting.addDirectory(directory);
            assertThat(waiting.realms().all()).isEmpty();
            assertThat(waiting.unmetCondition().orElseThrow()).contains("bridge");

            waiting.realms()
                    .taps()
                    .markAttached(
                            new Identity(
                                    "bridge", Identity.TRUSTED, "local", "patchbay", Dict.EMPTY));

            assertThat(waiting.realms().find(Uri.of(RouterKit.REALM))).isPresent();
        } finally {
            waiting.deactivate();
        }
    }

    @Test
    void defersRequestsAndHandshakesWithoutDirectory() {
        TestClient joined = hello(router, loop, RouterKit.REALM);
        joined.next(Message.Welcome.class);
        router.removeDirectory(directory);
        loop.runUntilIdle();

        joined.send(new Message.Subscribe(1, Dict.EMPTY, Uri.of("com.example.topic")));
        TestClient joining = hello(router, loop, RouterKit.REALM);
        loop.runUntilIdle();
        assertThat(joined.received()).isEmpty();
        assertThat(joining.received()).isEmpty();
        assertThat(router.unmetCondition()).contains("the realms are not loaded yet");

        router.addDirectory(directory);
        loop.runUntilIdle();
        joined.next(Message.Subscribed.class);
        joining.next(Message.Welcome.class);
    }

    @Test
    void closesSessionsIfNoDirectoryReturns() {
        TestClient client = hello(router, loop, RouterKit.REALM);
        client.next(Message.Welcome.class);
        router.modified(Map.of("hello.timeout", "1ms"));

        router.removeDirectory(directory);

        runLoopUntil(client.connection()::isClosed);
        client.expectDisconnect(CloseReason.TRY_AGAIN_LATER);
    }

    @Test
    void letsClientsReconnectWhenStoreIsDiscarded() {
        TestClient client = hello(router, loop, RouterKit.REALM);
        client.next(Message.Welcome.class);

        router.directory().discard();
        loop.runUntilIdle();

        client.expectDisconnect(CloseReason.TRY_AGAIN_LATER);
    }

    @Test
    void letsClientsRetryWhileTheirMethodIsBeingDeployed() {
        Deployment deployment = () -> "io.patchbay.auth.ticket";
        Dict details = TestClient.ALL_ROLES.with("authmethods", List.of("ticket"));

        router.addDeployment(deployment);
        hello(details).expectDisconnect(CloseReason.TRY_AGAIN_LATER);
        hello(TestClient.ALL_ROLES).next(Message.Welcome.class);

        router.removeDeployment(deployment);
        assertThat(hello(details).next(Message.Abort.class).reason())
                .isEqualTo(WampError.NO_MATCHING_AUTH_METHOD);
    }

    @Test
    void sendsTemporaryReasonToClientsThatNeedIt() {
        var cluster = new FakeCluster();
        router.addCluster(cluster);
        Dict asking = TestClient.ALL_ROLES.with("x_close_reason", true);
        var features = Map.of("features", Map.of("payload_encryption_cryptobox", true));
        Dict autobahnPython = Dict.of("roles", Map.of("caller", features));
        TestClient client = hello(asking);
        client.next(Message.Welcome.class);

        cluster.change(true);

        assertThat(client.next(Message.Goodbye.class).reason()).isEqualTo(WampError.UNAVAILABLE);
        for (Dict details : List.of(asking, autobahnPython)) {
            assertThat(hello(details).next(Message.Abort.class).reason())
                    .isEqualTo(WampError.UNAVAILABLE);
        }
    }

    @Test
    void stopsServingOnShutdown() {
        assertThat(router.newLocalSessions().isServing(Uri.of(RouterKit.REALM))).isTrue();

        runWhileAdvancingLoop(() -> router.drain(Duration.ofMinutes(1)));

        assertThat(router.newLocalSessions().isServing(Uri.of(RouterKit.REALM))).isFalse();
    }

    @Test
    void sendsGoodbyeOnShutdownIfConfigured() {
        router.modified(Map.of("shutdown.goodbye", "true"));
        TestClient client = hello(TestClient.ALL_ROLES);
        client.next(Message.Welcome.class);

        runWhileAdvancingLoop(() -> router.drain(Duration.ofMinutes(1)));

        assertThat(client.next(Message.Goodbye.class).reason())
                .isEqualTo(WampError.SYSTEM_SHUTDOWN);
    }

    private TestClient hello(Dict details) {
        TestClient client = TestClient.connect(router.connections(), loop, RouterKit.JSON);
        client.send(new Message.Hello(Uri.of(RouterKit.REALM), details));
        return client;
    }

    private void runLoopUntil(BooleanSupplier condition) {
        await().until(
                        () -> {
                            loop.runUntilIdle();
                            return condition.getAsBoolean();
                        });
    }

    @Test
    void keepsSessionsWhileNewClusterBundleRejoins() {
        TestClient client = hello(router, loop, RouterKit.REALM);
        client.next(Message.Welcome.class);
        var cluster = new FakeCluster();
        cluster.change(true);

        router.addCluster(cluster);
        cluster.change(true);
        cluster.change(false, "n2");

        loop.runUntilIdle();
        assertThat(client.received()).isEmpty();
    }

    /** A cluster whose membership the test controls. */
    private static final class FakeCluster implements Cluster {
        private final Node self = new Node("n1", 1);
        private Set<Node> reachable = Set.of(self);
        private boolean isIsolated;
        private boolean isLeaving;
        private Listener listener = nodes -> {};

        void change(boolean isolated, String... peerNames) {
            isIsolated = isolated;
            reachable =
                    Stream.concat(
                                    Stream.of(self),
                                    Stream.of(peerNames).map(name -> new Node(name, 1)))
                            .collect(Collectors.toSet());
            listener.changed(reachable);
        }

        @Override
        public Node self() {
            return self;
        }

        @Override
        public Set<Node> reachableNodes() {
            return reachable;
        }

        @Override
        public boolean isDiscovering() {
            return false;
        }

        @Override
        public void shutdownNode(String reason) {
            throw new AssertionError(reason);
        }

        @Override
        public boolean isLeaving(String node) {
            return isLeaving;
        }

        @Override
        public boolean isIsolated() {
            return isIsolated;
        }

        @Override
        public ListenerRegistration watch(Listener newListener) {
            listener = newListener;
            return () -> {};
        }
    }

    @Test
    void closesAndRejectsSessionsWhileIsolated() {
        var cluster = new FakeCluster();
        router.addCluster(cluster);
        TestClient client = hello(router, loop, RouterKit.REALM);
        client.next(Message.Welcome.class);

        cluster.change(true);
        loop.runUntilIdle();

        client.expectDisconnect(CloseReason.TRY_AGAIN_LATER);
        hello(router, loop, RouterKit.REALM).expectDisconnect(CloseReason.TRY_AGAIN_LATER);
        cluster.change(false);
        hello(router, loop, RouterKit.REALM).next(Message.Welcome.class);
    }

    @Test
    void closesSessionsGraduallyWhileLeavingAndServesAfterCancellation() {
        var cluster = new FakeCluster();
        router.addCluster(cluster);
        List<TestClient> clients =
                Stream.generate(() -> hello(TestClient.ALL_ROLES)).limit(15).toList();
        clients.forEach(client -> client.next(Message.Welcome.class));
        clients.getFirst().publish("com.example.state", Dict.of("retain", true), Payload.EMPTY);
        cluster.isLeaving = true;
        cluster.change(false);

        hello(TestClient.ALL_ROLES).expectDisconnect(CloseReason.TRY_AGAIN_LATER);
        assertThat(cluster.isLocalOwner("relay")).isFalse();
        assertThat(handOver(DataHolder.Kind.SESSIONS)).containsExactly("15 sessions are open");
        assertThat(handOver(DataHolder.Kind.SESSIONS)).containsExactly("5 sessions are open");
        assertThat(handOver(DataHolder.Kind.SESSIONS)).isEmpty();
        clients.forEach(client -> client.expectDisconnect(CloseReason.RESTARTING));
        assertThat(handOver(DataHolder.Kind.RETAINED_EVENTS)).hasSize(1);
        assertThat(router.context().isHandingOver()).isTrue();

        cluster.isLeaving = false;
        cluster.change(false);
        hello(TestClient.ALL_ROLES).next(Message.Welcome.class);
        assertThat(router.context().isHandingOver()).isFalse();
    }

    @Test
    void publishesTestamentsDuringHandover() {
        TestClient subscriber = hello(TestClient.ALL_ROLES);
        subscriber.next(Message.Welcome.class);
        subscriber.subscribe("com.example.gone");
        TestClient client = hello(TestClient.ALL_ROLES);
        client.next(Message.Welcome.class);
        client.call("wamp.session.add_testament", "com.example.gone", List.of(), Map.of());
        client.next(Message.Result.class);

        router.context().setHandingOver(true);
        client.disconnect();

        subscriber.next(Message.Event.class);
    }

    @Test
    void acceptsOnlyManagementEventsDuringHandover() {
        var identity = new Identity("management", Identity.TRUSTED, "local", "test", Dict.EMPTY);
        LocalSession session =
                router.newLocalSessions().open(Uri.of(RouterKit.REALM), identity).orElseThrow();
        router.context().setHandingOver(true);

        var management = session.publish(Uri.of("bondy.user.added"), Dict.EMPTY, Payload.EMPTY);
        var other = session.publish(Uri.of("com.example.a"), Dict.EMPTY, Payload.EMPTY);

        assertThat(management.toCompletableFuture().join()).isPositive();
        assertThatThrownBy(other.toCompletableFuture()::join)
                .hasMessageContaining("wamp.error.unavailable");
    }

    private List<String> handOver(DataHolder.Kind kind) {
        loop.runUntilIdle();
        return router.newDataHolders().stream()
                .filter(holder -> holder.kind() == kind)
                .findAny()
                .orElseThrow()
                .handOver(Set.of("n2"))
                .toCompletableFuture()
                .join();
    }

    @Test
    void holdsLoginsAfterIsolationUntilCurrent() {
        var cluster = new FakeCluster();
        router.addCluster(cluster);
        cluster.change(true);

        cluster.change(false, "n2");
        TestClient client = hello(router, loop, RouterKit.REALM);

        loop.runUntilIdle();
        assertThat(client.received()).isEmpty();
        assertThat(router.unmetCondition().orElseThrow()).contains("catching up with n2");
        assertThat(router.newLocalSessions().isServing(Uri.of(RouterKit.REALM))).isFalse();
        assertThat(router.newLocalSessions().isServing(RealmDirectory.MASTER)).isTrue();
        cluster.change(false);
        await().until(() -> client.received().stream().anyMatch(Message.Welcome.class::isInstance));
    }

    @Test
    void isNotReadyBeforeInitialRouteSync() {
        var cluster = new FakeCluster();
        cluster.change(false, "n2");

        router.addCluster(cluster);

        assertThat(router.unmetCondition().orElseThrow()).contains("n2");
        cluster.change(false);
        assertThat(router.unmetCondition().orElseThrow()).doesNotContain("n2");
    }

    @Test
    void appliesHelloTimeoutWhileWaitingForRealms() {
        TestClient client = hello(unloadedRouter, loop, RouterKit.REALM);

        loop.advance(unloadedRouter.context().limits().helloTimeout().plusMillis(1));

        client.expectDisconnect(CloseReason.TRY_AGAIN_LATER);
        unloadedRouter.addDirectory(directory);
        loop.runUntilIdle();
        assertThat(client.received()).isEmpty();
    }

    @Test
    void doesNotLeakClientThatDisconnectsBeforeRealmsLoad() {
        var reference = new WeakReference<>(disconnectBeforeRealmsLoad());

        await().until(
                        () -> {
                            System.gc();
                            return reference.get() == null;
                        });
    }

    /** Returns the client's dedicated event loop. */
    private ManualLoop disconnectBeforeRealmsLoad() {
        ManualLoop dedicatedLoop = ManualLoop.group(1).get(0);
        hello(unloadedRouter, dedicatedLoop, RouterKit.REALM).disconnect();
        return dedicatedLoop;
    }

    private static TestClient hello(Router router, ManualLoop loop, String realm) {
        TestClient client = TestClient.connect(router.connections(), loop, RouterKit.JSON);
        client.send(new Message.Hello(Uri.of(realm), TestClient.ALL_ROLES));
        return client;
    }

    @Test
    void keepsPreviousLimitsOnInvalidUpdate() {
        SessionLimits before = router.context().limits();

        for (Map<String, Object> bad :
                List.<Map<String, Object>>of(
                        Map.of("hello.timeout", "0"),
                        Map.of("goodbye.timeout", -1),
                        Map.of("shutdown.grace", -1, "hello.timeout", "77ms"),
                        Map.of("outbound.limit", "4095B"),
                        Map.of("slow.consumer.timeout", "0"),
                        Map.of("calls.pending.max", 0),
                        Map.of("connections.max", -1),
                        Map.of("request.ids", "lax"))) {
            router.modified(bad);

            assertThat(router.context().limits()).isSameAs(before);
        }
    }

    @Test
    void appliesValidUpdateImmediately() {
        router.modified(Map.of("hello.timeout", "77ms", "request.ids", "strict"));

        assertThat(router.context().limits().helloTimeout()).isEqualTo(Duration.ofMillis(77));
        assertThat(router.context().limits().sequentialIds()).isTrue();
    }

    @Test
    void failsOnlyTheRequestWhenAuthorizerThrows() {
        TestClient client = TestClient.connect(router.connections(), loop, RouterKit.JSON);
        client.join(RouterKit.REALM);
        Authorizer broken =
                (session, action, uri, match) -> {
                    throw new AssertionError("broken");
                };
        router.context().authorizerRegistry().add(broken, "acme");

        client.call("com.example.procedure");
        assertThat(client.next(Message.Error.class).error())
                .isEqualTo(WampError.AUTHORIZATION_FAILED);

        router.removeAuthorizer(broken);
        assertThat(client.subscribe("com.example.topic")).isPositive();
    }

    @Test
    void refusesRequestsUntilAllRequiredAuthorizersAreBound() {
        TestClient client = TestClient.connect(router.connections(), loop, RouterKit.JSON);
        client.join(RouterKit.REALM);
        AuthorizerRegistry registry = router.context().authorizerRegistry();
        var requirement =
                new RequiredPlugin(
                        RequiredPlugin.Kind.AUTHORIZER, "acme", 2, "it does not resolve");
        Authorizer last = (session, action, uri, match) -> Decision.ALLOW;
        router.addRequiredPlugin(requirement);
        router.addRequiredPlugin(requirement); // a repeated bind has only one unbind
        registry.add((session, action, uri, match) -> Decision.ALLOW, "acme");
        registry.add((session, action, uri, match) -> Decision.ALLOW, "other");

        assertThat(router.unmetCondition())
                .contains("the authorizer of bundle acme is missing: it does not resolve");
        for (String procedure :
                List.of("com.example.a", "wamp.session.list", "bondy.bundle.list")) {
            client.call(procedure);
            assertThat(client.next(Message.Error.class).error())
                    .isEqualTo(WampError.AUTHORIZATION_FAILED);
        }

        registry.add(last, "acme");
        assertThat(client.subscribe("com.example.topic")).isPositive();

        router.removeAuthorizer(last);
        client.call("com.example.a");
        assertThat(client.next(Message.Error.class).error())
                .isEqualTo(WampError.AUTHORIZATION_FAILED);

        router.removeRequiredPlugin(requirement);
        assertThat(client.subscribe("com.example.other")).isPositive();
    }

    @Test
    void defersLoginsWhileAuthorizerIsBeingDeployed() {
        router.addRequiredPlugin(new RequiredPlugin(RequiredPlugin.Kind.AUTHORIZER, "acme", 1, ""));
        TestClient client = TestClient.connect(router.connections(), loop, RouterKit.JSON);

        client.send(new Message.Hello(Uri.of(RouterKit.REALM), TestClient.ALL_ROLES));
        assertThat(client.received()).isEmpty();

        router.addAuthorizerOf("acme", (session, action, uri, match) -> Decision.ALLOW);
        client.next(Message.Welcome.class);
        assertThat(client.subscribe("com.example.topic")).isPositive();
    }

    @Test
    void doesNotRefuseCallsOfAuthenticatorsWhileAuthorizerIsMissing() {
        router.addRequiredPlugin(
                new RequiredPlugin(
                        RequiredPlugin.Kind.AUTHORIZER, "acme", 1, "it does not resolve"));

        var error =
                router.newLocalSessions()
                        .open(Uri.of(RouterKit.REALM), RealmDirectory.AUTH_CALLER)
                        .orElseThrow()
                        .call(Uri.of("com.example.authenticate"), Dict.EMPTY, Payload.EMPTY)
                        .handle((id, failure) -> (WampException) WampException.unwrap(failure))
                        .thenApply(WampException::error);

        assertThat(error.toCompletableFuture().join()).isEqualTo(WampError.NO_SUCH_PROCEDURE);
    }

    @Test
    void revokesRoutesThatNewAuthorizerDenies() {
        TestClient client = TestClient.connect(router.connections(), loop, RouterKit.JSON);
        client.join(RouterKit.REALM);
        long allowed = client.subscribe("com.example.public");
        long subscription = client.subscribe("com.example.secret");
        long registration = client.register("com.example.secret");

        router.addAuthorizerOf(
                "acme",
                (session, action, uri, match) ->
                        uri.toString().endsWith("secret") ? Decision.DENY : Decision.ALLOW);

        loop.runUntilIdle();

        client.send(new Message.Unsubscribe(100, subscription));
        assertThat(client.next(Message.Error.class).error())
                .isEqualTo(WampError.NO_SUCH_SUBSCRIPTION);
        client.send(new Message.Unregister(101, registration));
        assertThat(client.next(Message.Error.class).error())
                .isEqualTo(WampError.NO_SUCH_REGISTRATION);
        client.send(new Message.Unsubscribe(102, allowed));
        client.next(Message.Unsubscribed.class);
    }

    @Test
    void refusesMessagesAndDefersRoutesOfComponentsWhileAuthorizerIsMissing() {
        router.addRequiredPlugin(new RequiredPlugin(RequiredPlugin.Kind.AUTHORIZER, "acme", 1, ""));
        var identity = new Identity("bridge", Identity.TRUSTED, "local", "test", Dict.EMPTY);
        LocalSession component =
                router.newLocalSessions().open(Uri.of(RouterKit.REALM), identity).orElseThrow();
        Uri uri = Uri.of("com.example.a");

        var refused =
                component
                        .publish(uri, Dict.EMPTY, Payload.EMPTY)
                        .handle((id, failure) -> (WampException) WampException.unwrap(failure))
                        .thenApply(WampException::error);
        assertThat(refused.toCompletableFuture().join()).isEqualTo(WampError.AUTHORIZATION_FAILED);
        component
                .call(Uri.of("wamp.session.count"), Dict.EMPTY, Payload.EMPTY)
                .toCompletableFuture()
                .join();

        var subscribed =
                component
                        .subscribe(uri, Dict.EMPTY, (id, details, payload) -> {})
                        .toCompletableFuture();
        LocalSession other =
                router.newLocalSessions().open(Uri.of(RouterKit.REALM), identity).orElseThrow();
        other.call(Uri.of("wamp.session.count"), Dict.EMPTY, Payload.EMPTY)
                .toCompletableFuture()
                .join();
        assertThat(subscribed).isNotDone();

        router.context()
                .authorizerRegistry()
                .add((session, action, topic, match) -> Decision.ALLOW, "acme");
        assertThat(subscribed.join().id()).isPositive();
    }

    @Test
    void rejectsClientsUntilFailingAuthMethodIsRemoved() {
        AuthMethod broken =
                request -> {
                    throw new NoClassDefFoundError("broken");
                };
        router.addAuthMethod(broken, Map.of(AuthMethod.NAME, "anonymous"));
        assertThat(hello(router, loop, RouterKit.REALM).next(Message.Abort.class).reason())
                .isEqualTo(WampError.AUTHENTICATION_FAILED);

        router.removeAuthMethod(broken);
        hello(router, loop, RouterKit.REALM).next(Message.Welcome.class);
    }

    @Test
    void closesSubscriberButNotPublisherWhenEncoderThrows() {
        var isBroken = new AtomicBoolean();
        Serializer working = new MsgPackSerializer();
        Serializer fragile =
                new Serializer() {
                    @Override
                    public String name() {
                        return "fragile";
                    }

                    @Override
                    public int rawSocketId() {
                        return 0;
                    }

                    @Override
                    public boolean isText() {
                        return false;
                    }

                    @Override
                    public ValueReader newReader() {
                        return working.newReader();
                    }

                    @Override
                    public ValueWriter newWriter() {
                        ValueWriter writer = working.newWriter();
                        return (ValueWriter)
                                Proxy.newProxyInstance(
                                        ValueWriter.class.getClassLoader(),
                                        new Class<?>[] {ValueWriter.class},
                                        (proxy, method, args) -> {
                                            if (isBroken.get()) {
                                                throw new AssertionError("broken");
                                            }
                                            return method.invoke(writer, args);
                                        });
                    }
                };
        router.addSerializer(fragile, Map.of());
        TestClient subscriber = TestClient.connect(router.connections(), loop, fragile);
        TestClient publisher = TestClient.connect(router.connections(), loop, RouterKit.JSON);
        subscriber.join(RouterKit.REALM);
        publisher.join(RouterKit.REALM);
        subscriber.subscribe("com.example.topic");

        isBroken.set(true);
        publisher.publish("com.example.topic", 1);
        loop.runUntilIdle();

        assertThat(subscriber.connection().isClosed()).isTrue();
        assertThat(publisher.connection().isClosed()).isFalse();
    }

    @Test
    void closesOnlySessionsOfRemovedSerializer() {
        Serializer removed = new MsgPackSerializer();
        router.addSerializer(removed, Map.of());
        TestClient msgPack = TestClient.connect(router.connections(), loop, removed);
        TestClient json = TestClient.connect(router.connections(), loop, RouterKit.JSON);
        msgPack.join(RouterKit.REALM);
        json.join(RouterKit.REALM);

        CompletableFuture<Void> removal =
                CompletableFuture.runAsync(() -> router.removeSerializer(removed));
        runLoopUntil(removal::isDone);
        msgPack.expectDisconnect(CloseReason.RESTARTING);

        assertThat(msgPack.connection().isClosed()).isTrue();
        assertThat(json.subscribe("com.example.topic")).isPositive();
        assertThat(router.connections().serializers()).containsExactly(RouterKit.JSON);
    }

    @Test
    void doesNotLeakRemovedSerializer() {
        var reference = new WeakReference<>(useAndRemoveSerializer());

        await().until(
                        () -> {
                            System.gc();
                            return reference.get() == null;
                        });
    }

    /** Uses the serializer both for a session and for transcoding a payload, then removes it. */
    private Serializer useAndRemoveSerializer() {
        Serializer removed = new MsgPackSerializer();
        router.addSerializer(removed, Map.of());
        TestClient json = TestClient.connect(router.connections(), loop, RouterKit.JSON);
        json.join(RouterKit.REALM);
        json.subscribe("com.example.topic");
        TestClient msgPack = TestClient.connect(router.connections(), loop, removed);
        msgPack.join(RouterKit.REALM);
        msgPack.publish("com.example.topic", "hello");
        json.next(Message.Event.class);
        msgPack.disconnect();
        runWhileAdvancingLoop(() -> router.removeSerializer(removed));
        return removed;
    }

    @Test
    void doesNotLeakUnusedEventLoop() {
        var reference = new WeakReference<>(joinAndLeave());

        await().until(
                        () -> {
                            System.gc();
                            return reference.get() == null;
                        });
    }

    @Test
    void preservesMessageCountsOfReleasedEventLoop() {
        joinAndLeave();
        joinAndLeave();

        assertThat(metricValue("patchbay_messages_received_total", "HELLO")).isEqualTo(2);
        assertThat(metricValue("patchbay_messages_sent_total", "WELCOME")).isEqualTo(2);
    }

    /** Returns the client's dedicated event loop. */
    private ManualLoop joinAndLeave() {
        ManualLoop dedicatedLoop = ManualLoop.group(1).get(0);
        TestClient client = TestClient.connect(router.connections(), dedicatedLoop, RouterKit.JSON);
        client.join(RouterKit.REALM);
        client.disconnect();
        return dedicatedLoop;
    }

    private double metricValue(String metric, String label) {
        var values = new ArrayList<Double>();
        router.newMetrics()
                .collect(
                        new MetricSource.Sink() {
                            @Override
                            public void counter(
                                    String name, String help, double value, String... labels) {
                                if (name.equals(metric) && List.of(labels).contains(label)) {
                                    values.add(value);
                                }
                            }

                            @Override
                            public void gauge(
                                    String name, String help, double value, String... labels) {}
                        });
        return values.stream().mapToDouble(Double::doubleValue).sum();
    }

    @Test
    void rejectsConnectionWithUnregisteredSerializer() {
        assertThat(router.connections().open(connectionOf(RouterKit.JSON), new MsgPackSerializer()))
                .isEmpty();
    }

    @Test
    void closesAndRejectsConnectionsOnShutdown() {
        TestClient client = TestClient.connect(router.connections(), loop, RouterKit.JSON);
        client.join(RouterKit.REALM);

        CompletableFuture<Void> stopping =
                CompletableFuture.runAsync(() -> router.drain(Duration.ofMinutes(1)));
        runLoopUntil(stopping::isDone);
        client.expectDisconnect(CloseReason.RESTARTING);

        assertThat(router.connections().open(connectionOf(RouterKit.JSON), RouterKit.JSON))
                .isEmpty();
        assertThat(router.unmetCondition()).contains("the router is shutting down");
    }

    @Test
    void drainWaitsForQueuedTestaments() {
        TestClient client = hello(TestClient.ALL_ROLES);
        client.next(Message.Welcome.class);
        client.call("wamp.session.add_testament", "com.example.gone", List.of(), Map.of());
        client.next(Message.Result.class);
        // Stands for the channel to another node, which keeps the loop in use.
        LoopState state = router.context().acquireLoop(loop);
        IncrementalTaskQueue turns = state.incrementalTasks();
        Uri realm = Uri.of(RouterKit.REALM);
        turns.runInTurn(realm, () -> loop.spend(Duration.ofSeconds(1)));
        loop.execute(client.connection()::disconnect);
        while (router.connections().count() > 0) {
            assertThat(loop.step()).isTrue();
        }
        assertThat(turns.hasTasks(realm)).isTrue();

        Thread stopping = Thread.ofPlatform().start(() -> router.drain(Duration.ofMinutes(1)));
        await().until(
                        () ->
                                !stopping.isAlive()
                                        || stopping.getState() == Thread.State.TIMED_WAITING);

        assertThat(stopping.isAlive()).isTrue();
        runLoopUntil(() -> !stopping.isAlive());
        router.context().releaseLoop(state);
    }

    @Test
    void killsOnlyMatchingSessions() {
        TestClient client = TestClient.connect(router.connections(), loop, RouterKit.JSON);
        client.join(RouterKit.REALM);
        TestClient other = TestClient.connect(router.connections(), loop, RouterKit.JSON);
        long id = other.join(RouterKit.REALM).session();
        Uri realm = Uri.of(RouterKit.REALM);

        assertThat(
                        router.realms()
                                .terminate(
                                        realm,
                                        session -> session.id() != id,
                                        WampError.KILLED,
                                        "go"))
                .isOne();
        loop.runUntilIdle();

        Message.Goodbye goodbye = client.next(Message.Goodbye.class);
        assertThat(goodbye.reason()).isEqualTo(WampError.KILLED);
        assertThat(goodbye.details().string("message")).isEqualTo("go");
        assertThat(other.received()).isEmpty();
        assertThat(
                        router.realms()
                                .terminate(
                                        Uri.of("com.none"),
                                        session -> true,
                                        WampError.KILLED,
                                        "go"))
                .isZero();
    }

    @Test
    void closesLocalSessionsOnDeactivation() {
        LocalSession local =
                router.newLocalSessions()
                        .open(
                                Uri.of(RouterKit.REALM),
                                new Identity("joe", "anonymous", "local", "test", Dict.EMPTY))
                        .orElseThrow();
        TestClient callee = TestClient.connect(router.connections(), loop, RouterKit.JSON);
        callee.join(RouterKit.REALM);
        callee.register("com.example.procedure");
        var pending =
                local.call(Uri.of("com.example.procedure"), Dict.EMPTY, Payload.EMPTY)
                        .toCompletableFuture();
        await().until(() -> !callee.received().isEmpty());

        runWhileAdvancingLoop(router::deactivate);

        await().until(pending::isCompletedExceptionally);
    }

    private static InMemoryConnection connectionOf(Serializer serializer) {
        try (var kit = new RouterKit()) {
            return kit.connect(0, serializer).connection();
        }
    }

    /** Runs a blocking task while driving the event loop and advancing its clock. */
    private void runWhileAdvancingLoop(Runnable task) {
        CompletableFuture<Void> done = CompletableFuture.runAsync(task);
        await().until(
                        () -> {
                            loop.advance(Duration.ofSeconds(1));
                            return done.isDone();
                        });
        loop.runUntilIdle();
    }

    private BundleContext context() {
        Bundle bundle = stub(Bundle.class, Map.of("getVersion", new Version(1, 2, 3)));
        return stub(BundleContext.class, Map.of("getBundle", bundle));
    }

    private static <T> T stub(Class<T> type, Map<String, Object> returnValues) {
        return type.cast(
                Proxy.newProxyInstance(
                        type.getClassLoader(),
                        new Class<?>[] {type},
                        (proxy, method, arguments) -> returnValues.get(method.getName())));
    }
}
