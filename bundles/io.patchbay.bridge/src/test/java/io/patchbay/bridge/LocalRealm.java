package io.patchbay.bridge;

import io.patchbay.api.session.EventTaps;
import io.patchbay.api.session.Identity;
import io.patchbay.api.session.LocalSession;
import io.patchbay.api.session.LocalSessions;
import io.patchbay.api.session.MessageClient;
import io.patchbay.api.session.MessageSession;
import io.patchbay.api.session.Session;
import io.patchbay.api.transport.ConnectionInfo;
import io.patchbay.api.transport.Loop;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;

import java.lang.reflect.Proxy;
import java.util.Collection;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;

/** A router with one realm, in which events are kept and published by bridges. Any thread. */
final class LocalRealm implements LocalSessions, EventTaps {
    static final String NAME = "realm1";

    private final Collection<Keeping> keepings = new CopyOnWriteArrayList<>();

    /** What bridges have published, and may wait for. */
    final BlockingQueue<Publication> publications = new LinkedBlockingQueue<>();

    volatile Runnable afterTapClosed = () -> {};

    record Publication(Payload payload, CompletableFuture<Long> answer) {}

    private record Keeping(String topic, boolean isPrefix, LocalSession.EventKeeper by) {
        boolean wants(String published) {
            return isPrefix ? published.startsWith(topic) : published.equals(topic);
        }
    }

    /** Complete once the event is safe with all who keep it. */
    CompletableFuture<Void> publish(String topic, long number) {
        return CompletableFuture.allOf(
                keepings.stream()
                        .filter(keeping -> keeping.wants(topic))
                        .map(
                                keeping ->
                                        keeping.by()
                                                .keep(
                                                        number,
                                                        Dict.of("topic", topic),
                                                        Payload.of(number)))
                        .map(CompletionStage::toCompletableFuture)
                        .toArray(CompletableFuture[]::new));
    }

    @Override
    public Optional<LocalSession> open(Uri realm, Identity identity) {
        return Optional.of(
                (LocalSession)
                        Proxy.newProxyInstance(
                                LocalSession.class.getClassLoader(),
                                new Class<?>[] {LocalSession.class},
                                (session, method, arguments) ->
                                        switch (method.getName()) {
                                            case "close" -> null;
                                            case "publish" -> publish((Payload) arguments[2]);
                                            default -> throw new UnsupportedOperationException();
                                        }));
    }

    @Override
    public Tap openTap(
            Identity owner,
            Uri realm,
            MatchPolicy match,
            Uri topic,
            LocalSession.EventKeeper sink) {
        var keeping = new Keeping(topic.toString(), match == MatchPolicy.PREFIX, sink);
        keepings.add(keeping);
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
                if (keepings.remove(keeping)) {
                    afterTapClosed.run();
                }
            }
        };
    }

    @Override
    public void closeSuspendedTaps(Identity owner) {}

    private CompletionStage<Long> publish(Payload payload) {
        var publication = new Publication(payload, new CompletableFuture<>());
        publications.add(publication);
        return publication.answer();
    }

    @Override
    public Watch watch(RealmListener listener) {
        listener.opened(Uri.of(NAME));
        return () -> {};
    }

    @Override
    public Optional<MessageSession> open(
            Uri realm, Identity identity, Dict roles, Loop loop, MessageClient client) {
        throw new UnsupportedOperationException();
    }

    @Override
    public CompletionStage<LocalSession> join(
            Uri realm, Dict hello, String answer, ConnectionInfo connection, Optional<Loop> loop) {
        throw new UnsupportedOperationException();
    }

    @Override
    public Optional<Session> find(Uri realm, long id) {
        return Optional.empty();
    }
}
