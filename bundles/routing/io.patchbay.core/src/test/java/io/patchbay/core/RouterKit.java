package io.patchbay.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.patchbay.api.access.Authorizer;
import io.patchbay.api.auth.AuthMethod;
import io.patchbay.api.serializer.Serializer;
import io.patchbay.api.session.Identity;
import io.patchbay.api.session.LocalSession;
import io.patchbay.api.transport.Connection;
import io.patchbay.api.transport.ConnectionAcceptor;
import io.patchbay.api.transport.ConnectionHandler;
import io.patchbay.api.transport.ConnectionInfo;
import io.patchbay.api.transport.EventLoopExecutor;
import io.patchbay.core.broker.EventLogBinding;
import io.patchbay.core.cluster.PeerNodes;
import io.patchbay.core.cluster.RoutingProtocol;
import io.patchbay.core.connection.HandshakeService;
import io.patchbay.core.connection.WampConnectionHandler;
import io.patchbay.core.intercept.InterceptorRegistry;
import io.patchbay.core.intercept.InterceptorTable;
import io.patchbay.core.local.LocalRealmSessions;
import io.patchbay.core.meta.MetaApi;
import io.patchbay.core.meta.MetaEvents;
import io.patchbay.core.meta.PresenceBinding;
import io.patchbay.core.realm.Realm;
import io.patchbay.core.realm.RealmRegistry;
import io.patchbay.core.runtime.LoopState;
import io.patchbay.core.runtime.RouterCounters;
import io.patchbay.core.runtime.SessionLimits;
import io.patchbay.core.runtime.TimerWheel;
import io.patchbay.core.session.RouterHost;
import io.patchbay.presence.PresenceComponent;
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
import io.patchbay.serializer.cbor.CborSerializer;
import io.patchbay.serializer.json.JsonSerializer;
import io.patchbay.serializer.msgpack.MsgPackSerializer;
import io.patchbay.serializer.ubjson.UbjsonSerializer;
import io.patchbay.spi.cluster.Node;
import io.patchbay.support.concurrent.HybridLogicalClock;
import io.patchbay.support.memory.MemoryPolicy;
import io.patchbay.support.memory.NodeMemory;
import io.patchbay.testkit.InMemoryConnection;
import io.patchbay.testkit.ManualLoop;
import io.patchbay.testkit.TestClient;
import io.patchbay.testsupport.InMemoryChannel;
import io.patchbay.testsupport.MemoryStore;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Uri;

import org.assertj.core.api.InstanceOfAssertFactories;
import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;

/**
 * A test fixture that runs the router core without OSGi, on manually driven event loops. Closing it
 * asserts that no session state has leaked. {@link AcrossNodes} turns it into a cluster, so that
 * single-node tests also run across nodes.
 */
public final class RouterKit implements ConnectionAcceptor, RouterHost, AutoCloseable {

    private final NodeMemory memory = new NodeMemory(1L << 40);

    public static final String REALM = "realm1";
    public static final Serializer JSON = new JsonSerializer();
    public static final Serializer MSGPACK = new MsgPackSerializer();
    private static final List<Serializer> SERIALIZERS =
            List.of(JSON, MSGPACK, new CborSerializer(), new UbjsonSerializer());

    /** A realm that grants all permissions to every client. */
    public static final String OPEN_REALM =
            """
            [{"uri": "realm1", "authmethods": ["anonymous", "ticket", "broken"],
              "sources": [
                {"usernames": "anonymous", "authmethod": "anonymous", "cidr": "0.0.0.0/0"},
                {"usernames": "all", "authmethod": "ticket", "cidr": "127.0.0.0/8"},
                {"usernames": "all", "authmethod": "broken", "cidr": "127.0.0.0/8"}],
              "grants": [{"roles": ["anonymous", "all"], "uri": "", "match": "prefix",
                "permissions": ["wamp.register", "wamp.call",
                  "wamp.subscribe", "wamp.publish", "wamp.disclose_caller",
                  "wamp.force_reregister", "wamp.disclose_publisher",
                  "wamp.disclose_session_info"]}]}]
            """;

    private final EventLogBinding eventLogs = new EventLogBinding(this::serializer);
    private @Nullable PresenceBinding presence;
    private final PeerNodes peerNodes = new PeerNodes(this::realms);
    private final RealmRegistry realms =
            new RealmRegistry(
                    memory,
                    eventLogs,
                    peerNodes,
                    MetaEvents::new,
                    realm -> new MetaApi(realm, this::presence));
    private final HandshakeService handshakeService = new HandshakeService(realms, "Patchbay-test");
    private final RouterCounters counters = new RouterCounters();

    private final HybridLogicalClock clock = HybridLogicalClock.ofMicros(this::now);
    private final List<Authorizer> authorizers = new ArrayList<>();
    private final InterceptorRegistry interceptors = new InterceptorRegistry(() -> true);
    private final List<ManualLoop> loops;
    private final Map<EventLoopExecutor, LoopState> states = new HashMap<>();
    private final Set<WampConnectionHandler> handlers = ConcurrentHashMap.newKeySet();
    private final Set<TestClient> clients = new LinkedHashSet<>();
    private final List<LocalSession> locals = new ArrayList<>();
    private final Path file;
    private final SecurityRepository repository;
    private final StoredRealmDirectory directory;
    private final RealmFileWatcher watcher;
    private final LocalRealmSessions localSessions;
    private final AtomicLong nanos = new AtomicLong();
    private final AuthProcedureClient authProcedures =
            new AuthProcedureClient(AuthProcedureClient.Limits.DEFAULT);
    private SessionLimits limits =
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
                    1000,
                    SessionLimits.RequestIds.STRICT);
    private long burstBytes = 1L << 30;
    private Duration clockSkew = Duration.ZERO;
    private boolean draining;
    private boolean prefersLocalCallees;
    private int channelBytes = 16 << 20;

    private static int clusterSize = 1;

    private final RoutingProtocol routingProtocol = new RoutingProtocol(this, realms, peerNodes);
    private Node node;
    private final List<RouterKit> otherNodes;
    private List<InMemoryChannel> channels = List.of();
    private int nextNodeIndex;

    /** Sets the number of nodes for fixtures created afterwards. */
    static void setClusterSize(int clusterSize) {
        RouterKit.clusterSize = clusterSize;
    }

    /** Skips the current test when a subclass repeats it {@link AcrossNodes}. */
    public static void assumeSingleNode(String reason) {
        assumeTrue(clusterSize == 1, reason);
    }

    public RouterKit() {
        this(1);
    }

    /**
     * @param loops the number of event loops per node
     */
    public RouterKit(int loops) {
        this(ManualLoop.group(clusterSize * loops), loops);
    }

    private RouterKit(List<ManualLoop> allLoops, int loopsPerNode) {
        this(
                allLoops.subList(0, loopsPerNode),
                "n1",
                IntStream.range(1, allLoops.size() / loopsPerNode)
                        .mapToObj(
                                i ->
                                        new RouterKit(
                                                allLoops.subList(
                                                        i * loopsPerNode, (i + 1) * loopsPerNode),
                                                "n" + (i + 1)))
                        .toList());
    }

    /** Creates one node of a cluster whose event loops settle together. */
    public RouterKit(List<ManualLoop> loops, String name) {
        this(loops, name, List.of());
    }

    private RouterKit(List<ManualLoop> loops, String name, List<RouterKit> otherNodes) {
        this.loops = loops;
        this.node = new Node(name, 1);
        this.otherNodes = otherNodes;
        peerNodes.setLocalNodeName(name);
        this.loops.forEach(loop -> states.put(loop, new LoopState(loop)));
        this.localSessions = new LocalRealmSessions(realms, handshakeService, this, loop(0));
        try {
            file = Files.createTempDirectory("patchbay").resolve("realms.json");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        authProcedures.connect(localSessions);
        var hashExecutor = new PasswordHashExecutor(new PasswordHashExecutor.Limits(1, 64));
        var loginService =
                new LoginService(
                        hashExecutor,
                        new DynamicAuthenticator(authProcedures),
                        (realm, kind, token) -> CompletableFuture.completedStage(Optional.empty()),
                        new DummyPasswordRecords(new byte[] {1}),
                        (realm, credentialOwner, password) -> {},
                        (realm, username) -> {},
                        LoginService.ThrottleSettings.DEFAULT,
                        nanos::get);
        repository = new SecurityRepository(new MemoryStore());
        directory =
                new StoredRealmDirectory(
                        repository,
                        loginService,
                        new DynamicAuthorizer(
                                authProcedures,
                                DynamicAuthorizer.CacheSettings.DEFAULT,
                                nanos::get));
        directory.watch(realms);
        watcher =
                new RealmFileWatcher(
                        file, false, repository, new RealmPasswordHasher(hashExecutor));
        handshakeService.add("anonymous", ScriptedAuth.accepting("anonymous"));
        realms(OPEN_REALM);
        for (int i = 0; i < otherNodes.size(); i++) {
            link(otherNodes.get(i));
            otherNodes.subList(0, i).forEach(otherNodes.get(i)::link);
        }
    }

    /** Opens channels to another node. */
    public void link(RouterKit other) {
        linkWithoutSettling(other);
        settle();
    }

    /** Opens channels to another node without running the event loops. */
    public void linkWithoutSettling(RouterKit other) {
        var opened = new ArrayList<>(channels);
        for (int i = 0; i < routingProtocol.channels(); i++) {
            opened.add(
                    InMemoryChannel.open(
                            loops.get(i % loops.size()),
                            routingProtocol,
                            node,
                            other.loops.get(i % other.loops.size()),
                            other.routingProtocol,
                            other.node,
                            i));
        }
        channels = opened;
    }

    /** Chooses a new boot ID, so that the other nodes take this one for a new process. */
    public void changeBootId() {
        node = new Node(node.name(), node.bootId() + 1);
    }

    /** Returns the channels opened by this node. */
    public List<InMemoryChannel> channels() {
        return channels;
    }

    /** Disconnects the channels opened by this node. */
    public void unlink() {
        channels.forEach(InMemoryChannel::disconnect);
        channels = List.of();
        settle();
    }

    /** Returns the node for the next client. */
    private RouterKit nextNode() {
        int node = nextNodeIndex++ % (otherNodes.size() + 1);
        return node == 0 ? this : otherNodes.get(node - 1);
    }

    /** Adds an event loop with its own thread. Must be called before any client connects. */
    public void add(EventLoopExecutor loop) {
        states.put(loop, new LoopState(loop));
    }

    /** Returns the nodes of this fixture, starting with this one. */
    public List<RouterKit> nodes() {
        var nodes = new ArrayList<>(otherNodes);
        nodes.addFirst(this);
        return nodes;
    }

    private @Nullable PresenceBinding presence() {
        return presence;
    }

    /** Starts a new presence service on this node, or stops it. */
    public void setPresenceRunning(boolean isRunning) {
        LoopState last = state(loops.size() - 1);
        presence = isRunning ? new PresenceBinding(new PresenceComponent(), last) : null;
        realms.all().forEach(realm -> realm.meta().onPresenceServiceChanged());
        settle();
    }

    public EventLogBinding eventLogs() {
        return eventLogs;
    }

    /** Replaces and reloads the realm file, and confirms its plan. */
    public void realms(String json) {
        try {
            Path temporary = file.resolveSibling("realms.json.new");
            Files.writeString(temporary, json);
            Files.move(temporary, file, StandardCopyOption.REPLACE_EXISTING);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        watcher.reloadIfChanged();
        watcher.ownership().plan().ifPresent(plan -> watcher.ownership().apply(plan.id()));
        settle();
        otherNodes.forEach(other -> other.realms(json));
    }

    public Path realmFile() {
        return file;
    }

    public SecurityRepository repository() {
        return repository;
    }

    public StoredRealmDirectory directory() {
        return directory;
    }

    public Realm realm() {
        return realms.find(Uri.of(REALM)).orElseThrow();
    }

    public RoutingProtocol routingProtocol() {
        return routingProtocol;
    }

    public PeerNodes peerNodes() {
        return peerNodes;
    }

    public RealmRegistry realms() {
        return realms;
    }

    public HandshakeService handshakeService() {
        return handshakeService;
    }

    public ManualLoop loop(int index) {
        return loops.get(index);
    }

    public LoopState state(int index) {
        return states.get(loop(index));
    }

    public void settle() {
        loop(0).runUntilIdle();
    }

    public void advance(Duration time) {
        loop(0).advance(time);
    }

    /** Connects a client without sending HELLO. */
    public TestClient connect() {
        return connect(0, MSGPACK);
    }

    public TestClient connect(int loop, Serializer serializer) {
        RouterKit target = nextNode();
        return track(TestClient.connect(target, target.loop(loop), serializer));
    }

    public TestClient connect(
            int loop, Serializer serializer, int maxMessageBytes, ConnectionInfo info) {
        RouterKit target = nextNode();
        return track(
                TestClient.connect(target, target.loop(loop), serializer, maxMessageBytes, info));
    }

    private TestClient track(TestClient client) {
        clients.add(client);
        return client;
    }

    /** Connects a client and joins the realm. */
    public TestClient join() {
        return join(0);
    }

    public TestClient join(int loop) {
        return join(loop, MSGPACK);
    }

    public TestClient join(int loop, Serializer serializer) {
        TestClient client = connect(loop, serializer);
        client.join(REALM);
        return client;
    }

    /** Registers an authentication method on all nodes. */
    public void addAuthMethod(String name, AuthMethod method) {
        handshakeService.add(name, method);
        otherNodes.forEach(other -> other.addAuthMethod(name, method));
    }

    /** Joins a client with the given identity. */
    public TestClient joinAs(int loop, String authid, String authrole) {
        return joinAs(loop, authid, authrole, TestClient.ALL_ROLES);
    }

    /** Joins a client with the given identity and {@code HELLO.Details}. */
    public TestClient joinAs(int loop, String authid, String authrole, Dict details) {
        addAuthMethod("ticket", ScriptedAuth.accepting(authid, authrole));
        TestClient client = connect(loop, MSGPACK);
        client.join(REALM, details.with("authmethods", List.of("ticket")));
        return client;
    }

    /** Joins a client that does not support call canceling. */
    public TestClient joinUninterruptible(int loop) {
        TestClient client = connect(loop, MSGPACK);
        client.join(REALM, TestClient.roles(false));
        return client;
    }

    public TestClient joinWithMaxMessageSize(int maxMessageBytes) {
        TestClient client = connect(0, MSGPACK, maxMessageBytes, TestClient.local());
        client.join(REALM);
        return client;
    }

    /** Drops the reference to a disconnected client. */
    public void untrack(TestClient client) {
        clients.remove(client);
    }

    /** Opens an in-process session. */
    public LocalSession local(String role) {
        LocalSession session =
                localSessions
                        .open(Uri.of(REALM), new Identity(role, role, "local", "test", Dict.EMPTY))
                        .orElseThrow();
        locals.add(session);
        return session;
    }

    public void advanceAuthCacheClock(Duration time) {
        nanos.addAndGet(time.toNanos());
    }

    public AuthProcedureClient authProcedures() {
        return authProcedures;
    }

    public LocalRealmSessions localSessions() {
        return localSessions;
    }

    public void limits(SessionLimits newLimits) {
        limits = newLimits;
        otherNodes.forEach(other -> other.limits(newLimits));
    }

    /** Sets how much a session on any node may queue beyond its outbound limit. */
    public void burstBytes(long bytes) {
        burstBytes = bytes;
        otherNodes.forEach(other -> other.burstBytes(bytes));
    }

    @Override
    public long bytesOf(MemoryPolicy share) {
        return share == MemoryPolicy.SESSION_BACKLOG ? burstBytes / 2 : burstBytes;
    }

    @Override
    public NodeMemory memory() {
        return memory;
    }

    public void authorizer(Authorizer authorizer) {
        authorizers.add(authorizer);
    }

    public void drain() {
        draining = true;
        otherNodes.forEach(RouterKit::drain);
    }

    @Override
    public Collection<Serializer> serializers() {
        return SERIALIZERS;
    }

    @Override
    public @Nullable Serializer serializer(String name) {
        return serializers().stream()
                .filter(serializer -> serializer.name().equals(name))
                .findFirst()
                .orElse(null);
    }

    @Override
    public LoopState acquireLoop(EventLoopExecutor loop) {
        return states.get(loop);
    }

    @Override
    public void releaseLoop(LoopState state) {}

    @Override
    public Optional<ConnectionHandler> open(Connection connection, Serializer serializer) {
        LoopState state = states.get(connection.loop());
        var handler =
                new WampConnectionHandler(
                        connection,
                        serializer,
                        state,
                        this,
                        handshakeService,
                        () -> false,
                        handlers::remove);
        handlers.add(handler);
        return Optional.of(handler);
    }

    @Override
    public SessionLimits limits() {
        return limits;
    }

    @Override
    public SessionLimits channelLimits() {
        return limits.withOutboundBytes(channelBytes);
    }

    @Override
    public boolean prefersLocalCallees() {
        return prefersLocalCallees;
    }

    /** Sets how far this node's wall clock is ahead. */
    public void skewClock(Duration skew) {
        clockSkew = skew;
    }

    private Instant now() {
        return Instant.now().plus(clockSkew);
    }

    public void preferLocalCallees() {
        prefersLocalCallees = true;
    }

    /** Sets the outbound limit per peer channel. */
    public void channelBytes(int bytes) {
        channelBytes = bytes;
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
        return authorizers;
    }

    @Override
    public InterceptorTable interceptors() {
        return interceptors.table();
    }

    public InterceptorRegistry interceptorRegistry() {
        return interceptors;
    }

    @Override
    public boolean isDraining() {
        return draining;
    }

    private void checkTimers(ManualLoop loop) {
        TimerWheel deadlines = states.get(loop).deadlines();
        assertThat(deadlines.size()).as("deadlines").isZero();
        assertThat(loop.pendingTimers())
                .as("timers")
                .isEqualTo(deadlines.isWakeUpScheduled() ? 1 : 0);
    }

    @Override
    public void close() {
        try {
            Files.delete(file);
            Files.delete(file.getParent());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        settle();
        for (TestClient client : clients) {
            InMemoryConnection connection = client.connection();
            connection.disconnect();
        }
        locals.forEach(LocalSession::close);
        authProcedures.disconnect();
        setPresenceRunning(false); // its lists outlast their readers by some seconds
        unlink();
        otherNodes.forEach(RouterKit::unlink);
        otherNodes.forEach(RouterKit::close);
        assertThat(counters.internalErrors.sum()).as("internal errors").isZero();
        assertThat(counters.openSessions()).as("open sessions").isZero();
        assertThat(counters.openCalls()).as("open calls").isZero();
        assertThat(handlers).as("peers").isEmpty();
        for (Realm realm : realms.all()) {
            assertThat(realm.sessionCount()).as("sessions of the realm").isZero();
            assertThat(realm.quotas().report().get("usage"))
                    .as("quota usage")
                    .asInstanceOf(InstanceOfAssertFactories.MAP)
                    .containsAllEntriesOf(
                            Map.of(
                                    "sessions",
                                    0L,
                                    "users",
                                    0L,
                                    "subscriptions",
                                    0L,
                                    "registrations",
                                    0L,
                                    "paused_sessions",
                                    0L));
            assertThat(realm.broker().subscriptionCount()).as("subscriptions").isZero();
            assertThat(realm.dealer().registrationCount()).as("registrations").isZero();
            assertThat(realm.dealer().registry().size()).as("cached registrations").isZero();
        }
        assertThat(counters.timeoutsPending.sum()).as("call timeouts").isZero();
        peerNodes.close();
        loops.forEach(this::checkTimers);
        realms.close();
        assertThat(memory.root().used()).as("charged memory").isZero();
    }
}
