package io.patchbay.core.local;

import static io.patchbay.testsupport.Timeouts.await;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.patchbay.api.listener.ListenerRegistration;
import io.patchbay.api.serializer.Serializer;
import io.patchbay.api.session.LocalSession;
import io.patchbay.api.session.LocalSessions;
import io.patchbay.api.session.WampException;
import io.patchbay.api.transport.EventLoopExecutor;
import io.patchbay.core.RouterKit;
import io.patchbay.serializer.msgpack.MsgPackSerializer;
import io.patchbay.testkit.TestClient;
import io.patchbay.wamp.DecodedPayload;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Message;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.WampError;
import io.patchbay.wamp.format.DecodeBudget;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

class LocalSessionTest {
    private static final Uri TOPIC = Uri.of("com.example.topic");
    private static final Uri PROCEDURE = Uri.of("com.example.procedure");

    private final RouterKit kit = new RouterKit(2);
    private final LocalSession session = kit.local("joe");
    private final List<Payload> events = new ArrayList<>();

    @AfterEach
    void closeAndCheckForLeaks() {
        kit.close();
    }

    private LocalSession join(boolean isDedicated) {
        Dict hello = Dict.of(LocalSessions.DEDICATED, isDedicated);
        var joining =
                kit.localSessions()
                        .join(session.realm(), hello, "", TestClient.local(), Optional.empty());
        kit.settle();
        return joining.toCompletableFuture().join();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void memoryBudgetShedsOnlyDedicatedSession(boolean isDedicated) {
        try (LocalSession joined = join(isDedicated)) {
            kit.realm().session(joined.id()).memory().account().shed();
            kit.settle();

            assertThat(joined.isOpen()).isNotEqualTo(isDedicated);
        }
    }

    @Test
    void requestsNoProgressInRealmThatDisablesIt() {
        kit.realms(
                RouterKit.OPEN_REALM.replace(
                        "\"grants\"", "\"disabled_features\": [\"call_canceling\"], \"grants\""));
        TestClient callee = kit.join();
        callee.register(PROCEDURE.toString());
        try (LocalSession joined = join(true)) {
            Dict options = Dict.of("receive_progress", true);
            var call = joined.startCall(PROCEDURE, options, Payload.EMPTY, (details, part) -> {});
            kit.settle();
            assertThat(callee.next(Message.Invocation.class).details().has("receive_progress"))
                    .isFalse();

            call.cancel();
            kit.settle();

            assertThat(callee.received()).isEmpty();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void encodesLargeResultOnTheThreadThatProducesIt(boolean isJson) {
        TestClient caller = kit.join(1, isJson ? RouterKit.JSON : RouterKit.MSGPACK);
        var response = new CompletableFuture<Payload>();
        session.register(PROCEDURE, Dict.of("disclose_caller", true), (details, args) -> response);
        kit.settle();
        caller.call(PROCEDURE.toString());
        kit.settle();
        var entries = new ArrayList<>(Collections.nCopies(5_000, "x".repeat(100)));
        List<String> expected = List.copyOf(entries);

        response.complete(Payload.of(List.of(entries), Map.of("more", true)));
        entries.clear(); // an event loop that still had to encode them would find none
        kit.settle();

        DecodedPayload result =
                caller.next(Message.Result.class).payload().decode(new DecodeBudget());
        assertThat(result.args()).containsExactly(expected);
        assertThat(result.kwargs()).isEqualTo(Map.of("more", true));
    }

    @Test
    void opensNoSessionForUnknownRealm() {
        assertThat(kit.localSessions().open(Uri.of("nowhere"), session.identity())).isEmpty();
    }

    @Test
    void findsSessionOnlyWhileJoined() {
        TestClient client = kit.join(1);
        Uri realm = Uri.of(RouterKit.REALM);
        long id = client.session();

        assertThat(kit.localSessions().find(realm, id).orElseThrow().identity().authrole())
                .isEqualTo("anonymous");
        assertThat(kit.localSessions().find(Uri.of("nowhere"), id)).isEmpty();

        client.disconnect();
        kit.settle();
        assertThat(kit.localSessions().find(realm, id)).isEmpty();
    }

    @Test
    void notifiesListenerOfOpenedAndClosedRealms() {
        var received = new ArrayList<String>();
        try (ListenerRegistration watch = kit.localSessions().watch(recordingListener(received))) {
            kit.realms("[{\"uri\": \"realm1\"}, {\"uri\": \"com.second\"}]");
            kit.realms("[{\"uri\": \"realm1\", \"description\": \"other\"}]");
        }
        kit.realms(RouterKit.OPEN_REALM.replace("realm1", "com.third"));

        assertThat(received)
                .containsExactly("opened realm1", "opened com.second", "closed com.second");
    }

    private LocalSessions.RealmListener recordingListener(List<String> received) {
        return new LocalSessions.RealmListener() {
            @Override
            public void opened(Uri realm) {
                assertThat(kit.realms().find(realm)).isPresent();
                received.add("opened " + realm);
            }

            @Override
            public void closed(Uri realm) {
                received.add("closed " + realm);
            }
        };
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void callsRemoteCallee(int loop) {
        TestClient callee = kit.join(loop);
        callee.register(PROCEDURE.toString());

        var result = future(session.call(PROCEDURE, Dict.EMPTY, Payload.of("question")));
        Message.Invocation invocation = callee.next(Message.Invocation.class);
        callee.yield(invocation.request(), "answer");
        kit.settle();

        assertThat(invocation.payload().args()).containsExactly("question");
        assertThat(result.join().args()).containsExactly("answer");
    }

    @Test
    void plainCallIgnoresReceiveProgress() {
        TestClient callee = kit.join(1);
        callee.register(PROCEDURE.toString());

        CompletableFuture<Payload> result =
                session.call(PROCEDURE, Dict.of("receive_progress", true), Payload.EMPTY)
                        .toCompletableFuture();
        Message.Invocation invocation = callee.next(Message.Invocation.class);
        assertThat(invocation.details()).isEqualTo(Dict.EMPTY);
        callee.yieldProgress(invocation.request(), "part");
        callee.yield(invocation.request(), "all");
        kit.settle();

        assertThat(result.join().args()).containsExactly("all");
    }

    @Test
    void receivesProgressiveResultsOnRequest() {
        TestClient callee = kit.join(1);
        callee.register(PROCEDURE.toString());
        var progress = new ArrayList<Object>();

        LocalSession.Call call =
                session.startCall(
                        PROCEDURE,
                        Dict.of("receive_progress", true),
                        Payload.EMPTY,
                        (details, payload) -> progress.addAll(payload.args()));
        CompletableFuture<LocalSession.Result> result = future(call.result());
        long invocation = callee.next(Message.Invocation.class).request();
        callee.yieldProgress(invocation, "one");
        callee.yieldProgress(invocation, "two");
        callee.yield(invocation, "all");
        kit.settle();

        assertThat(progress).containsExactly("one", "two");
        assertThat(result.join().payload().args()).containsExactly("all");
    }

    @Test
    void interruptsCalleeOnCancel() {
        TestClient callee = kit.join(1);
        callee.register(PROCEDURE.toString());

        LocalSession.Call call =
                session.startCall(PROCEDURE, Dict.EMPTY, Payload.EMPTY, (details, payload) -> {});
        CompletableFuture<LocalSession.Result> result = future(call.result());
        long invocation = callee.next(Message.Invocation.class).request();
        call.cancel();
        kit.settle();

        assertThat(callee.next(Message.Interrupt.class).request()).isEqualTo(invocation);
        assertThatThrownBy(result::join)
                .hasCauseInstanceOf(WampException.class)
                .hasMessageContaining("wamp.error.cancel");
    }

    @Test
    void reportsOpenUntilClosed() {
        assertThat(session.isOpen()).isTrue();

        session.close();
        kit.settle();

        assertThat(session.isOpen()).isFalse();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void respondsToRemoteCaller(int loop) {
        settled(
                session.register(
                        PROCEDURE,
                        Dict.EMPTY,
                        (details, payload) -> CompletableFuture.completedStage(payload)));
        TestClient caller = kit.join(loop);

        caller.call(PROCEDURE.toString(), "echo");

        assertThat(caller.next(Message.Result.class).payload().args()).containsExactly("echo");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void cancelsHandlerFutureOnCancelOrDisconnect(int loop) {
        var results = new ArrayList<CompletableFuture<Payload>>();
        settled(
                session.register(
                        PROCEDURE,
                        Dict.EMPTY,
                        (details, payload) -> {
                            results.add(new CompletableFuture<>());
                            return results.getLast();
                        }));
        TestClient caller = kit.join(loop);
        long canceled = caller.call(PROCEDURE.toString());
        caller.call(PROCEDURE.toString());
        kit.settle();

        caller.cancel(canceled, "kill");
        kit.settle();

        assertThat(caller.next(Message.Error.class).error()).isEqualTo(WampError.CANCELED);
        assertThat(results).extracting(CompletableFuture::isCancelled).containsExactly(true, false);

        caller.disconnect();
        kit.settle();

        assertThat(results).allMatch(CompletableFuture::isCancelled);
    }

    @Test
    void limitsDecodedArgumentsOfMetaProcedures() {
        Payload large = Payload.of("x".repeat(100_000));

        var result = future(session.call(Uri.of("wamp.session.count"), Dict.EMPTY, large));
        kit.settle();

        assertThatThrownBy(result::join).hasMessageContaining("payload_size_exceeded");
    }

    @Test
    void convertsHandlerExceptionsToErrors() {
        var failure = new WampException(Uri.of("com.example.full"), Payload.of("no room"));
        settled(
                session.register(
                        Uri.of("com.example.fails"),
                        Dict.EMPTY,
                        (details, payload) -> CompletableFuture.failedStage(failure)));
        settled(
                session.register(
                        Uri.of("com.example.throws"),
                        Dict.EMPTY,
                        (details, payload) -> {
                            throw new IllegalStateException("secret");
                        }));
        TestClient caller = kit.join();

        caller.call("com.example.fails");
        Message.Error received = caller.next(Message.Error.class);
        assertThat(received.error()).isEqualTo(failure.error());
        assertThat(received.payload().args()).containsExactly("no room");

        caller.call("com.example.throws");
        Message.Error masked = caller.next(Message.Error.class);
        assertThat(masked.error()).isEqualTo(Uri.of("wamp.error.runtime_error"));
        assertThat(masked.payload().args()).doesNotContain("secret");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void receivesEventsUntilUnsubscribed(int loop) {
        LocalSession.Handle handle = settled(subscribe());
        TestClient publisher = kit.join(loop);

        publisher.publish(TOPIC.toString(), "one");
        kit.settle();
        settled(handle.release());
        publisher.publish(TOPIC.toString(), "two");
        kit.settle();

        assertThat(events).extracting(Payload::args).containsExactly(List.of("one"));
        assertThat(handle.id()).isPositive();
    }

    @Test
    void reportsRevocationAndForgetsHandler() {
        var revoked = new CompletableFuture<Boolean>();
        var handler =
                new LocalSession.EventHandler() {
                    @Override
                    public void onEvent(long publication, Dict details, Payload payload) {
                        events.add(payload);
                    }

                    @Override
                    public void onRevoked() {
                        revoked.complete(true);
                    }
                };
        kit.join().subscribe(TOPIC.toString()); // keeps the ID of the subscription
        long id = settled(session.subscribe(TOPIC, Dict.EMPTY, handler)).id();

        Uri remove = Uri.of("wamp.subscription.remove_subscriber");
        settled(session.call(remove, Dict.EMPTY, Payload.of(id, session.id())));
        settled(subscribe());
        kit.join().publish(TOPIC.toString(), "one");
        kit.settle();

        assertThat(revoked).isDone();
        assertThat(events).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void releasesHandlersOfSameTopicIndependently(int loop) {
        LocalSession.Handle first = settled(subscribe());
        LocalSession.Handle second = settled(subscribe());
        TestClient publisher = kit.join(loop);

        publisher.publish(TOPIC.toString(), "both");
        kit.settle();
        settled(first.release());
        settled(first.release());
        publisher.publish(TOPIC.toString(), "second");
        kit.settle();
        settled(second.release());
        publisher.publish(TOPIC.toString(), "none");
        kit.settle();

        assertThat(events)
                .extracting(Payload::args)
                .containsExactly(List.of("both"), List.of("both"), List.of("second"));
        assertThat(kit.realm().broker().subscriptionCount()).isZero();
    }

    @Test
    void republishesPayloadWithoutLeakingRemovedSerializer() {
        var reference = new WeakReference<>(republishAfterSerializerRemoval());

        await().until(
                        () -> {
                            System.gc();
                            return reference.get() == null;
                        });
    }

    private Serializer republishAfterSerializerRemoval() {
        settled(subscribe());
        TestClient subscriber = kit.join(0, RouterKit.JSON);
        subscriber.subscribe("com.example.other");
        Serializer removed = new MsgPackSerializer();
        TestClient publisher = kit.join(0, removed);
        publisher.publish(TOPIC.toString(), "text");
        publisher.disconnect();
        kit.state(0).codecs().evict(removed);

        session.publish(Uri.of("com.example.other"), Dict.EMPTY, events.remove(0));

        Message.Event event = subscriber.next(Message.Event.class);
        assertThat(event.payload().args()).containsExactly("text");
        kit.untrack(publisher);
        return removed;
    }

    @Test
    void isolatesEventHandlerExceptions() {
        settled(
                session.subscribe(
                        TOPIC,
                        Dict.EMPTY,
                        (publication, details, payload) -> {
                            throw new IllegalStateException("out of order");
                        }));
        TestClient other = kit.join();
        other.subscribe(TOPIC.toString());

        kit.join().publish(TOPIC.toString());

        assertThat(other.received(Message.Event.class)).hasSize(1);
    }

    @Test
    void publishesToRemoteSubscribers() {
        TestClient subscriber = kit.join(1, RouterKit.JSON);
        subscriber.subscribe(TOPIC.toString());

        settled(session.publish(TOPIC, Dict.EMPTY, Payload.of("hello")));

        assertThat(subscriber.next(Message.Event.class).payload().args()).containsExactly("hello");
    }

    @Test
    void failsStageOnRejectedRequest() {
        assertFails(
                session.call(PROCEDURE, Dict.EMPTY, Payload.EMPTY), WampError.NO_SUCH_PROCEDURE);
        assertFails(
                session.publish(Uri.of("a..b"), Dict.EMPTY, Payload.EMPTY), WampError.INVALID_URI);
        assertFails(
                session.publish(TOPIC, Dict.of("exclude_me", 1L), Payload.EMPTY),
                WampError.INVALID_ARGUMENT);
        assertFails(
                session.subscribe(TOPIC, Dict.of("match", 1L), (id, details, payload) -> {}),
                WampError.INVALID_ARGUMENT);
    }

    @Test
    void failsStageOnInternalError() {
        kit.authorizer(
                (session, action, uri, match) -> {
                    throw new IllegalStateException("out of order");
                });

        assertThat(future(session.publish(TOPIC, Dict.EMPTY, Payload.EMPTY)))
                .isCompletedExceptionally();
        kit.settle();
    }

    @Test
    void installsHandlerBeforeFirstEvent() {
        var loop = new EagerLoop();
        kit.add(loop);
        var sessions = new LocalRealmSessions(kit.realms(), kit.handshakeService(), kit, loop);
        Uri realm = Uri.of(RouterKit.REALM);
        LocalSession subscriber = sessions.open(realm, session.identity()).orElseThrow();
        LocalSession publisher = sessions.open(realm, session.identity()).orElseThrow();

        loop.afterNextTask = () -> publisher.publish(TOPIC, Dict.EMPTY, Payload.of("early"));
        subscriber.subscribe(TOPIC, Dict.EMPTY, (id, details, payload) -> events.add(payload));

        assertThat(events).hasSize(1);
        subscriber.close();
        publisher.close();
    }

    /**
     * Runs tasks inline, as if the event loop always finished before the submitting thread
     * continued.
     */
    private static final class EagerLoop implements EventLoopExecutor {
        Runnable afterNextTask = () -> {};

        @Override
        public void execute(Runnable task) {
            task.run();
            Runnable after = afterNextTask;
            afterNextTask = () -> {};
            after.run();
        }

        @Override
        public boolean inLoop() {
            return true;
        }

        @Override
        public long nanoTime() {
            return 0; // a pause of the JVM must not end the realm's turn, because no timer runs
        }

        @Override
        public Timer schedule(Runnable task, Duration delay) {
            return () -> {};
        }
    }

    @Test
    void releasesSubscriptionsAndCallsOnClose() {
        settled(subscribe());
        TestClient callee = kit.join();
        callee.register(PROCEDURE.toString());
        var pending = future(session.call(PROCEDURE, Dict.EMPTY, Payload.EMPTY));
        callee.next(Message.Invocation.class);

        session.close();
        kit.settle();

        assertThat(pending).isCompletedExceptionally();
        assertThat(callee.next(Message.Interrupt.class).request()).isOne();
        assertThat(kit.realm().broker().subscriptionCount()).isZero();
        assertFails(session.call(PROCEDURE, Dict.EMPTY, Payload.EMPTY), WampError.CANCELED);
    }

    @Test
    void closesWhenRealmIsRemoved() {
        var pending = future(session.call(PROCEDURE, Dict.EMPTY, Payload.EMPTY));
        kit.settle();
        assertThat(pending).isCompletedExceptionally();

        kit.realms("[]");

        assertFails(session.call(PROCEDURE, Dict.EMPTY, Payload.EMPTY), WampError.CANCELED);
    }

    private CompletionStage<LocalSession.Handle> subscribe() {
        return session.subscribe(
                TOPIC, Dict.EMPTY, (publication, details, payload) -> events.add(payload));
    }

    private <T> CompletableFuture<T> future(CompletionStage<T> stage) {
        kit.settle();
        return stage.toCompletableFuture();
    }

    private <T> T settled(CompletionStage<T> stage) {
        return future(stage).getNow(null);
    }

    private void assertFails(CompletionStage<?> stage, Uri error) {
        assertThat(future(stage))
                .failsWithin(Duration.ZERO)
                .withThrowableThat()
                .havingRootCause()
                .isInstanceOfSatisfying(
                        WampException.class,
                        failure -> assertThat(failure.error()).isEqualTo(error));
    }
}
