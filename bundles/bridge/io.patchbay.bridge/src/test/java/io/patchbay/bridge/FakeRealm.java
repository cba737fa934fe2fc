package io.patchbay.bridge;

import io.patchbay.api.listener.ListenerRegistration;
import io.patchbay.api.session.Identity;
import io.patchbay.api.session.LocalSession;
import io.patchbay.api.session.LocalSessions;
import io.patchbay.api.session.Session;
import io.patchbay.api.transport.ConnectionInfo;
import io.patchbay.api.transport.EventLoopExecutor;
import io.patchbay.spi.session.EventTaps;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;

import java.lang.reflect.Proxy;
import java.util.Collection;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.BooleanSupplier;

/**
 * A fake router with one realm that supports publish taps and records the bridge's publications.
 * Thread-safe.
 */
public final class FakeRealm implements LocalSessions, EventTaps {
    public static final String NAME = "realm1";

    private final Collection<InstalledTap> taps = new CopyOnWriteArrayList<>();

    /** The bridge's publications. The test completes their results. */
    public final BlockingQueue<Publication> publications = new LinkedBlockingQueue<>();

    /** Set by a test to end the current session. */
    public volatile boolean isSessionKilled;

    volatile long generation;
    volatile Runnable afterTapClosed = () -> {};

    /** A publication or call. A test checks the condition when it routes the request. */
    public record Publication(
            Payload payload, BooleanSupplier condition, CompletableFuture<Long> result) {}

    private record InstalledTap(String topic, boolean isPrefix, EventTaps.TapHandler handler) {
        boolean matches(String published) {
            return isPrefix ? published.startsWith(topic) : published.equals(topic);
        }
    }

    /** Publishes an event. The future completes when all matching taps have stored it. */
    CompletableFuture<Void> publish(String topic, long number) {
        return publish(topic, number, Payload.of(number));
    }

    CompletableFuture<Void> publish(String topic, long number, Payload payload) {
        return CompletableFuture.allOf(
                taps.stream()
                        .filter(tap -> tap.matches(topic))
                        .map(
                                tap ->
                                        tap.handler()
                                                .onPublish(
                                                        number, Dict.of("topic", topic), payload))
                        .map(CompletionStage::toCompletableFuture)
                        .toArray(CompletableFuture[]::new));
    }

    @Override
    public Optional<LocalSession> open(Uri realm, Identity identity) {
        isSessionKilled = false;
        return Optional.of(
                (LocalSession)
                        Proxy.newProxyInstance(
                                LocalSession.class.getClassLoader(),
                                new Class<?>[] {LocalSession.class},
                                (session, method, arguments) ->
                                        switch (method.getName()) {
                                            case "close", "countLostEvents" -> null;
                                            case "isOpen" -> !isSessionKilled;
                                            case "startCall" -> startCall((Payload) arguments[2]);
                                            case "publishIf" ->
                                                    publishIf(
                                                            (BooleanSupplier) arguments[0],
                                                            (Payload) arguments[3]);
                                            default -> throw new UnsupportedOperationException();
                                        }));
    }

    @Override
    public Tap openTap(
            Identity owner, Uri realm, MatchPolicy match, Uri topic, EventTaps.TapHandler sink) {
        var tap = new InstalledTap(topic.toString(), match == MatchPolicy.PREFIX, sink);
        taps.add(tap);
        return new Tap() {
            @Override
            public Optional<String> error() {
                return Optional.empty();
            }

            @Override
            public void suspend() {
                close();
            }

            @Override
            public void close() {
                if (taps.remove(tap)) {
                    afterTapClosed.run();
                }
            }
        };
    }

    @Override
    public void markAttached(Identity owner) {}

    private LocalSession.Call startCall(Payload payload) {
        CompletableFuture<Long> response = publishIf(() -> true, payload).toCompletableFuture();
        return new LocalSession.Call() {
            @Override
            public CompletionStage<LocalSession.Result> result() {
                return response.thenApply(
                        ignored -> new LocalSession.Result(Dict.EMPTY, Payload.EMPTY));
            }

            @Override
            public void cancel() {
                response.cancel(false);
            }
        };
    }

    private CompletionStage<Long> publishIf(BooleanSupplier condition, Payload payload) {
        var publication = new Publication(payload, condition, new CompletableFuture<>());
        publications.add(publication);
        return publication.result();
    }

    @Override
    public ListenerRegistration watch(RealmListener listener) {
        listener.opened(Uri.of(NAME));
        return () -> {};
    }

    @Override
    public CompletionStage<LocalSession> join(
            Uri realm,
            Dict hello,
            String secret,
            ConnectionInfo connection,
            Optional<EventLoopExecutor> loop) {
        throw new UnsupportedOperationException();
    }

    @Override
    public Optional<Session> find(Uri realm, long id) {
        return Optional.empty();
    }

    @Override
    public OptionalLong generation(Uri realm) {
        return OptionalLong.of(generation);
    }

    @Override
    public void reportFailedLogin(
            Uri realm, String method, ConnectionInfo connection, String reason) {}

    @Override
    public boolean isServing(Uri realm) {
        return true;
    }
}
