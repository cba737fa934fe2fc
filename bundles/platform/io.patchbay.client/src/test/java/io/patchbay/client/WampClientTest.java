package io.patchbay.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Message;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.WampError;
import io.patchbay.wamp.codec.ProtocolViolationException;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.LongFunction;

class WampClientTest {
    private static final Uri URI = Uri.of("com.example");
    private static final Message.Hello HELLO = new Message.Hello(URI, Dict.EMPTY);
    private static final Message.Welcome WELCOME = new Message.Welcome(9, Dict.EMPTY);
    private static final Message.Goodbye GOODBYE = new Message.Goodbye(Dict.EMPTY, URI);
    private static final Message.Event EVENT = new Message.Event(5, 1, Dict.EMPTY, Payload.EMPTY);
    private static final Message.Invocation INVOCATION =
            new Message.Invocation(3, 5, Dict.EMPTY, Payload.EMPTY);
    private static final LongFunction<Message.Request> CALL =
            id -> new Message.Call(id, Dict.EMPTY, URI, Payload.EMPTY);
    private static final LongFunction<Message.Request> SUBSCRIBE =
            id -> new Message.Subscribe(id, Dict.EMPTY, URI);
    private static final LongFunction<Message.Request> REGISTER =
            id -> new Message.Register(id, Dict.EMPTY, URI);

    private final List<Message> sent = new ArrayList<>();
    private final List<Object> handled = new ArrayList<>();
    private final List<Runnable> deferred = new ArrayList<>();
    private final Recorder recorder = new Recorder();
    private final WampClient client = new WampClient(deferred::add);

    private final class Recorder
            implements WampClient.SessionHandler,
                    WampClient.ResponseHandler,
                    WampClient.EntryHandler {
        @Override
        public String onChallenge(Message.Challenge challenge) {
            return "signed " + challenge.method();
        }

        @Override
        public void onWelcome(Message.Welcome welcome) {}

        @Override
        public void onAbort(Message.Abort abort) {
            handled.add(abort);
        }

        @Override
        public void onGoodbye(Message.Goodbye goodbye) {
            handled.add(goodbye);
        }

        @Override
        public void onResponse(Message response) {
            handled.add(response);
        }

        @Override
        public void onProgress(Message.Result result) {
            handled.add("progress");
        }

        @Override
        public void onEvent(Message.Event event) {
            handled.add(event);
        }

        @Override
        public void onInvocation(Message.Invocation invocation) {
            handled.add(invocation);
        }

        @Override
        public void onRevoked(Dict details) {
            handled.add("revoked");
        }
    }

    private void join() {
        client.join(HELLO, sent::add, recorder);
        client.receive(WELCOME);
        sent.clear();
    }

    private static Message.Result result(long request) {
        return new Message.Result(request, Dict.EMPTY, Payload.EMPTY);
    }

    private static Message.Error error(int type, long request) {
        return new Message.Error(type, request, Dict.EMPTY, URI, Payload.EMPTY);
    }

    @Test
    void answersChallengeAndSendsNothingElseBeforeWelcome() {
        client.join(HELLO, sent::add, recorder);
        client.request(CALL, null);
        client.receive(new Message.Challenge("ticket", Dict.EMPTY));
        assertThat(client.isOpen()).isFalse();

        client.receive(WELCOME);

        assertThat(sent)
                .containsExactly(HELLO, new Message.Authenticate("signed ticket", Dict.EMPTY));
        assertThat(client.isOpen()).isTrue();
        assertThat(client.sessionId()).isEqualTo(9);
    }

    @Test
    void rejectsOtherMessagesBeforeWelcome() {
        client.join(HELLO, sent::add, recorder);

        assertThatThrownBy(() -> client.receive(EVENT))
                .isInstanceOf(ProtocolViolationException.class);
    }

    @Test
    void ignoresChallengeAfterWelcomeAndEverythingAfterAbort() {
        join();
        var abort = new Message.Abort(Dict.EMPTY, URI, Payload.EMPTY);

        List.of(new Message.Challenge("ticket", Dict.EMPTY), abort, WELCOME, GOODBYE)
                .forEach(client::receive);

        assertThat(sent).isEmpty();
        assertThat(handled).containsExactly(abort);
        assertThat(client.isOpen()).isFalse();
    }

    @Test
    void answersGoodbyeOnlyIfRouterSentItFirst() {
        join();
        client.receive(GOODBYE);
        assertThat(sent)
                .containsExactly(new Message.Goodbye(Dict.EMPTY, WampError.GOODBYE_AND_OUT));

        join();
        client.leave(URI);
        client.receive(GOODBYE);
        assertThat(sent).containsExactly(GOODBYE);
        assertThat(handled).containsExactly(GOODBYE, GOODBYE);
    }

    @Test
    void completesEveryRequestTypeOnceWithItsResponseOrError() {
        Map<LongFunction<Message.Request>, Message> responses =
                Map.of(
                        CALL,
                        result(1),
                        SUBSCRIBE,
                        new Message.Subscribed(1, 5),
                        REGISTER,
                        new Message.Registered(1, 5),
                        id -> new Message.Publish(id, Dict.EMPTY, URI, Payload.EMPTY),
                        new Message.Published(1, 5),
                        id -> new Message.Unsubscribe(id, 5),
                        new Message.Unsubscribed(1, Dict.EMPTY),
                        id -> new Message.Unregister(id, 5),
                        new Message.Unregistered(1, Dict.EMPTY));
        responses.forEach(
                (request, success) -> {
                    for (Message response : List.of(success, error(request.apply(1).type(), 1))) {
                        join();
                        handled.clear();
                        client.request(request, recorder);
                        client.receive(response);
                        client.receive(response);
                        assertThat(handled).containsExactly(response);
                    }
                });
    }

    @Test
    void rejectsResponseOfWrongTypeAndKeepsRequestForClose() {
        join();
        client.request(CALL, recorder);

        assertThatThrownBy(() -> client.receive(new Message.Published(1, 5)))
                .isInstanceOf(ProtocolViolationException.class);
        assertThat(client.close()).containsExactly(recorder);
        assertThat(handled).isEmpty();
    }

    @Test
    void keepsCallPendingDuringProgress() {
        join();
        client.request(CALL, recorder);

        client.receive(new Message.Result(1, Dict.of("progress", true), Payload.EMPTY));
        client.receive(result(1));

        assertThat(handled).containsExactly("progress", result(1));
    }

    @Test
    void acceptsResponseBeforeSendReturns() {
        client.open(
                9,
                request -> {
                    client.receive(result(1));
                    return true;
                });

        client.request(CALL, recorder);

        assertThat(handled).containsExactly(result(1));
        assertThat(client.pendingRequests()).isEmpty();
    }

    @Test
    void leavesNoGapInIdsForRequestThatIsTooLarge() {
        client.open(9, request -> request instanceof Message.Subscribe && sent.add(request));

        assertThat(client.request(CALL, recorder)).isFalse();
        assertThat(client.pendingRequests()).isEmpty();
        client.request(SUBSCRIBE, recorder);

        assertThat(sent).containsExactly(SUBSCRIBE.apply(1));
    }

    @Test
    void deliversEventsUntilUnsubscribeIsConfirmed() {
        join();
        client.request(SUBSCRIBE, recorder, response -> {});
        client.receive(new Message.Subscribed(1, 5));

        client.unsubscribe(5, response -> {});
        client.receive(error(Message.UNSUBSCRIBE, 2));
        client.unsubscribe(5, response -> {});
        client.receive(EVENT);
        client.receive(new Message.Unsubscribed(3, Dict.EMPTY));
        client.receive(EVENT);

        assertThat(handled).containsExactly(EVENT);
    }

    @Test
    void failsInvocationOfRevokedRegistration() {
        join();
        client.request(REGISTER, recorder, response -> {});
        client.receive(new Message.Registered(1, 5));

        client.receive(INVOCATION);
        client.receive(new Message.Unregistered(0, Dict.of("registration", 5L)));
        client.receive(INVOCATION);
        assertThat(sent).hasSize(1);
        deferred.forEach(Runnable::run);

        assertThat(handled).containsExactly(INVOCATION, "revoked");
        assertThat(sent.getLast())
                .isEqualTo(
                        WampClient.invocationError(3, WampError.NO_SUCH_PROCEDURE, Payload.EMPTY));
    }

    @Test
    void carriesNothingIntoNextSession() {
        join();
        client.request(SUBSCRIBE, recorder, response -> {});
        client.receive(new Message.Subscribed(1, 5));
        client.request(CALL, recorder);
        client.addInvocation(3, handled::add);
        client.receive(INVOCATION);

        sent.clear();
        client.open(10, sent::add);
        List.of(EVENT, result(2), new Message.Interrupt(3, Dict.EMPTY)).forEach(client::receive);
        deferred.forEach(Runnable::run);
        client.request(CALL, null);

        assertThat(handled).isEmpty();
        assertThat(sent).containsExactly(CALL.apply(1));
    }
}
