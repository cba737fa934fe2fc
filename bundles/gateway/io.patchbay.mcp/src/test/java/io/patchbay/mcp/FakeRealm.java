package io.patchbay.mcp;

import io.patchbay.api.listener.ListenerRegistration;
import io.patchbay.api.permission.Action;
import io.patchbay.api.permission.AuthorizationRequest;
import io.patchbay.api.permission.SessionPermissions;
import io.patchbay.api.session.Identity;
import io.patchbay.api.session.LocalSession;
import io.patchbay.api.session.LocalSessions;
import io.patchbay.api.session.Session;
import io.patchbay.api.session.WampException;
import io.patchbay.api.transport.ConnectionInfo;
import io.patchbay.api.transport.EventLoopExecutor;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.WampError;
import io.patchbay.wamp.format.DecodeBudget;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.LongAdder;

/**
 * A realm in which the signature of a token is the name of its user. It denies the URIs with the
 * component {@code secret}, and those below {@code user} that have another user's name.
 */
final class FakeRealm implements LocalSessions {
    final List<String> failedLogins = new CopyOnWriteArrayList<>();
    final List<FakeSession> sessions = new ArrayList<>();
    final List<FakeCall> calls = new ArrayList<>();
    final Map<Uri, Payload> retained = new HashMap<>();
    @Nullable Uri joinError;
    @Nullable Uri subscribeError;
    int remainingRequests = Integer.MAX_VALUE;
    boolean hasMemory = true;
    boolean hasDecodeMemory = true;
    boolean hasDynamicAuthorizer;

    private final Set<String> revoked = new HashSet<>();
    private final EventLoopExecutor loop;

    FakeRealm(EventLoopExecutor loop) {
        this.loop = loop;
    }

    record FakeCall(
            Uri procedure,
            Dict options,
            Payload payload,
            LocalSession.ProgressHandler progress,
            CompletableFuture<LocalSession.Result> result)
            implements LocalSession.Call {
        void complete(Payload value) {
            result.complete(new LocalSession.Result(Dict.EMPTY, value));
        }

        @Override
        public void cancel() {
            result.cancel(false);
        }
    }

    List<FakeSession> openSessions() {
        return sessions.stream().filter(FakeSession::isOpen).toList();
    }

    void revoke(String token) {
        revoked.add(token);
        sessions.stream().filter(open -> open.token.equals(token)).forEach(FakeSession::close);
    }

    void publish(String topic, Payload payload) {
        openSessions().stream()
                .flatMap(session -> session.listeners.stream())
                .filter(listener -> listener.topic.equals(Uri.of(topic)))
                .forEach(listener -> listener.handler.onEvent(1, Dict.EMPTY, payload));
    }

    void revokeSubscriptions() {
        for (FakeSession session : openSessions()) {
            session.listeners.forEach(listener -> listener.handler.onRevoked());
            session.listeners.clear();
        }
    }

    private <T> CompletionStage<T> fail(Uri error) {
        return CompletableFuture.supplyAsync(
                () -> {
                    throw new WampException(error, Payload.EMPTY);
                },
                loop);
    }

    @Override
    public void reportFailedLogin(
            Uri realm, String method, ConnectionInfo connection, String reason) {
        failedLogins.add(reason);
    }

    @Override
    public CompletionStage<Identity> authenticate(
            Uri realm,
            Dict hello,
            String token,
            ConnectionInfo connection,
            Optional<EventLoopExecutor> requested) {
        return revoked.contains(token)
                ? fail(WampError.AUTHENTICATION_FAILED)
                : CompletableFuture.supplyAsync(() -> identityOf(token), loop);
    }

    private static Identity identityOf(String token) {
        return Identity.ofUser(token.substring(token.lastIndexOf('.') + 1), "jwt");
    }

    @Override
    public CompletionStage<LocalSession> join(
            Uri realm,
            Dict hello,
            String token,
            ConnectionInfo connection,
            Optional<EventLoopExecutor> requested) {
        if (joinError != null) {
            return fail(joinError);
        }
        var session = new FakeSession(realm, token, connection);
        sessions.add(session);
        return CompletableFuture.supplyAsync(() -> session, loop);
    }

    @Override
    public Optional<LocalSession> open(Uri realm, Identity identity) {
        throw new AssertionError("a session without a login");
    }

    @Override
    public Optional<Session> find(Uri realm, long id) {
        throw new UnsupportedOperationException();
    }

    @Override
    public ListenerRegistration watch(RealmListener listener) {
        throw new UnsupportedOperationException();
    }

    final class FakeSession implements LocalSession, SessionPermissions {
        final List<Listener> listeners = new ArrayList<>();
        long reservedBytes;

        private final Uri realm;
        private final String token;
        private final ConnectionInfo connection;
        private final CompletableFuture<Void> closed = new CompletableFuture<>();

        FakeSession(Uri realm, String token, ConnectionInfo connection) {
            this.realm = realm;
            this.token = token;
            this.connection = connection;
        }

        final class Listener implements Handle {
            private final Uri topic;
            private final EventHandler handler;

            Listener(Uri topic, EventHandler handler) {
                this.topic = topic;
                this.handler = handler;
            }

            @Override
            public long id() {
                return 1;
            }

            @Override
            public CompletionStage<Void> release() {
                return CompletableFuture.runAsync(() -> listeners.remove(this), loop);
            }
        }

        private boolean permits(Uri uri) {
            String text = uri.toString();
            String name = Uri.toComponent(identity().authid());
            return !text.contains("secret")
                    && (!text.startsWith("user.") || text.startsWith("user." + name + "."));
        }

        @Override
        public boolean isAllowed(Action action, Uri uri, MatchPolicy match) {
            return !hasDynamicAuthorizer && permits(uri);
        }

        @Override
        public boolean requiresAsyncCheck() {
            return hasDynamicAuthorizer;
        }

        @Override
        public CompletionStage<Boolean> check(AuthorizationRequest request) {
            return CompletableFuture.supplyAsync(() -> permits(request.uri()), loop);
        }

        @Override
        public boolean isCurrent() {
            return true;
        }

        @Override
        public Call startCall(
                Uri procedure, Dict options, Payload payload, ProgressHandler progress) {
            Uri error = refusal(procedure);
            CompletionStage<Result> result =
                    error == null ? new CompletableFuture<>() : fail(error);
            calls.add(
                    new FakeCall(
                            procedure, options, payload, progress, result.toCompletableFuture()));
            return calls.getLast();
        }

        /** Like the broker, confirms the subscription before it sends the retained event. */
        @Override
        public CompletionStage<Handle> subscribe(Uri topic, Dict options, EventHandler handler) {
            Uri error = subscribeError == null ? refusal(topic) : subscribeError;
            if (error != null) {
                return fail(error);
            }
            var subscribed = new CompletableFuture<Handle>();
            loop.execute(
                    () -> {
                        listeners.add(new Listener(topic, handler));
                        subscribed.complete(listeners.getLast());
                        if (retained.containsKey(topic)) {
                            handler.onEvent(1, Dict.of("retained", true), retained.get(topic));
                        }
                    });
            return subscribed;
        }

        private @Nullable Uri refusal(Uri uri) {
            if (remainingRequests-- <= 0) {
                return WampException.QUOTA_EXCEEDED;
            }
            return permits(uri) ? null : WampError.NOT_AUTHORIZED;
        }

        @Override
        public void countLostEvents(LongAdder counter) {}

        @Override
        public void execute(Runnable task) {
            task.run();
        }

        @Override
        public void chargeRequest() {
            if (remainingRequests-- <= 0) {
                throw new WampException(WampException.QUOTA_EXCEEDED, Payload.EMPTY);
            }
        }

        @Override
        public DecodeBudget openDecodeBudget(long limit) {
            return new DecodeBudget(limit, bytes -> hasDecodeMemory);
        }

        @Override
        public boolean reserveMemory(long bytes) {
            reservedBytes += hasMemory ? bytes : 0;
            return hasMemory;
        }

        @Override
        public void releaseMemory(long bytes) {
            reservedBytes -= bytes;
        }

        @Override
        public boolean isOpen() {
            return !closed.isDone();
        }

        @Override
        public CompletionStage<Void> whenClosed() {
            return closed;
        }

        @Override
        public void close() {
            loop.execute(() -> closed.complete(null));
        }

        @Override
        public long id() {
            return 1;
        }

        @Override
        public Uri realm() {
            return realm;
        }

        @Override
        public Identity identity() {
            return identityOf(token);
        }

        @Override
        public ConnectionInfo connection() {
            return connection;
        }

        @Override
        public SessionPermissions permissions() {
            return this;
        }

        @Override
        public CompletionStage<Payload> call(Uri procedure, Dict options, Payload payload) {
            throw new UnsupportedOperationException();
        }

        @Override
        public CompletionStage<Long> publish(Uri topic, Dict options, Payload payload) {
            throw new UnsupportedOperationException();
        }

        @Override
        public CompletionStage<Handle> register(Uri procedure, Dict options, CallHandler handler) {
            throw new UnsupportedOperationException();
        }
    }

    @Override
    public boolean isServing(Uri realm) {
        return true;
    }

    @Override
    public OptionalLong generation(Uri realm) {
        return OptionalLong.of(0);
    }
}
