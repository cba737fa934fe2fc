package io.patchbay.core.local;

import io.patchbay.api.listener.ListenerRegistration;
import io.patchbay.api.session.Identity;
import io.patchbay.api.session.LocalSession;
import io.patchbay.api.session.LocalSessions;
import io.patchbay.api.session.Session;
import io.patchbay.api.transport.ConnectionInfo;
import io.patchbay.api.transport.EventLoopExecutor;
import io.patchbay.core.connection.HandshakeService;
import io.patchbay.core.realm.Realm;
import io.patchbay.core.realm.RealmRegistry;
import io.patchbay.core.session.ClientFeatures;
import io.patchbay.core.session.ClientInfo;
import io.patchbay.core.session.ClientRole;
import io.patchbay.core.session.RouterHost;
import io.patchbay.spi.session.RawSession;
import io.patchbay.spi.session.RawSessionHandler;
import io.patchbay.spi.session.RawSessions;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Message;
import io.patchbay.wamp.Uri;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Opens in-process sessions, on a shared event loop unless another is specified. Thread-safe. */
public final class LocalRealmSessions implements LocalSessions, RawSessions {
    private static final ConnectionInfo CONNECTION =
            new ConnectionInfo(
                    ConnectionInfo.LOCAL,
                    ConnectionInfo.LOCAL,
                    new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                    true,
                    List.of());

    private static final Map<String, Object> ROLES =
            Stream.of(ClientRole.values())
                    .collect(Collectors.toUnmodifiableMap(ClientRole::wireName, role -> Map.of()));

    private final RealmRegistry realms;
    private final HandshakeService handshakeService;
    private final RouterHost host;
    private final EventLoopExecutor loop;

    public LocalRealmSessions(
            RealmRegistry realms,
            HandshakeService handshakeService,
            RouterHost host,
            EventLoopExecutor loop) {
        this.realms = realms;
        this.handshakeService = handshakeService;
        this.host = host;
        this.loop = loop;
    }

    @Override
    public CompletionStage<LocalSession> join(
            Uri realm,
            Dict hello,
            String signature,
            ConnectionInfo connection,
            Optional<EventLoopExecutor> requestedLoop) {
        Dict details = hello.with("roles", ROLES);
        return new LocalHandshakeClient(host, requestedLoop.orElse(loop), connection, signature)
                .join(handshakeService, new Message.Hello(realm, details));
    }

    @Override
    public CompletionStage<Identity> authenticate(
            Uri realm,
            Dict hello,
            String signature,
            ConnectionInfo connection,
            Optional<EventLoopExecutor> requestedLoop) {
        Dict details = hello.with("roles", ROLES);
        return new LocalHandshakeClient(host, requestedLoop.orElse(loop), connection, signature)
                .authenticate(handshakeService, new Message.Hello(realm, details));
    }

    @Override
    public void reportFailedLogin(
            Uri realm, String method, ConnectionInfo connection, String reason) {
        Uri existing = realms.find(realm).isPresent() ? realm : null;
        handshakeService.securityLog().loginFailed(existing, null, method, connection, reason);
    }

    @Override
    public boolean isServing(Uri realm) {
        return !host.isDraining()
                && realms.areLoaded()
                && handshakeService.gate().refusal(realm).isEmpty();
    }

    @Override
    public Optional<Session> find(Uri realm, long id) {
        return realms.find(realm).map(found -> found.session(id));
    }

    @Override
    public ListenerRegistration watch(RealmListener listener) {
        return realms.watch(listener);
    }

    @Override
    public OptionalLong generation(Uri realm) {
        return realms.find(realm)
                .map(found -> OptionalLong.of(found.generation()))
                .orElse(OptionalLong.empty());
    }

    @Override
    public Optional<RawSession> open(
            Uri realm,
            Identity identity,
            Dict roles,
            EventLoopExecutor loop,
            RawSessionHandler client) {
        Realm found = realms.find(realm).orElse(null);
        if (found == null) {
            return Optional.empty();
        }
        ClientInfo info = ClientInfo.of(identity, CONNECTION, ClientFeatures.of(roles));
        var session = new LocalRawSession(host, loop, found, info, client);
        session.member.join();
        return Optional.of(session);
    }

    @Override
    public Optional<LocalSession> open(Uri realm, Identity identity) {
        return realms.find(realm).map(found -> open(found, identity));
    }

    private LocalSession open(Realm realm, Identity identity) {
        ClientInfo info = ClientInfo.of(identity, CONNECTION, ClientFeatures.LOCAL);
        var client = new LocalClient(host, loop, realm, info);
        loop.execute(client.member::join);
        return client;
    }
}
