package io.patchbay.core.relay;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.api.intercept.InterceptedMessage;
import io.patchbay.api.intercept.Interceptor;
import io.patchbay.api.intercept.MessageKind;
import io.patchbay.api.intercept.Selector;
import io.patchbay.api.intercept.Verdict;
import io.patchbay.api.session.Identity;
import io.patchbay.api.session.LocalSession;
import io.patchbay.api.session.WampException;
import io.patchbay.core.RouterKit;
import io.patchbay.core.intercept.TestInterceptor;
import io.patchbay.core.realm.RealmTrafficView;
import io.patchbay.spi.deploy.RequiredPlugin;
import io.patchbay.spi.realm.RealmDirectory;
import io.patchbay.spi.traffic.TraceStep;
import io.patchbay.spi.traffic.TrafficMonitor;
import io.patchbay.testkit.TestClient;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Message;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.WampError;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Sends a text through every way into a cluster whose two nodes have an interceptor. The gateway
 * and the bridges use in-process sessions and taps; {@code SdkIT} covers them and the event history
 * in a running router.
 */
@Tag("slow")
class InterceptionTest {
    private static final String NAME = "app.checked";
    private static final Uri URI = Uri.of(NAME);
    private static final Uri REALM = Uri.of(RouterKit.REALM);
    private static final Dict PROGRESS = Dict.of("progress", true);
    private static final Selector SELECTOR =
            Selector.of(MatchPolicy.PREFIX, "app.", MessageKind.values());

    private enum Way {
        PUBLICATION,
        IN_PROCESS_PUBLICATION,
        RELAYED_PUBLICATION,
        PUBLICATION_TO_RELAY,
        PUBLICATION_TO_TAP,
        RETAINED_EVENT,
        RESTORED_RETAINED_EVENT,
        TESTAMENT,
        TESTAMENT_OF_FAILED_NODE,
        CALL,
        IN_PROCESS_CALL,
        RELAYED_CALL,
        CALL_CONTINUATION,
        RESULT,
        RELAYED_RESULT,
        PROGRESSIVE_RESULT,
        ERROR
    }

    private final RelayFixture routers = new RelayFixture(2, 2);
    private final RouterKit origin = routers.router(0);
    private final RouterKit neighbor = routers.clientNode(0);
    private final List<MessageKind> seen = new ArrayList<>();
    private Function<InterceptedMessage, Verdict> decision =
            message -> Verdict.replace(Payload.of(message.payload().args().getFirst() + "!"));
    private final Interceptor interceptor = TestInterceptor.of("check", 0, SELECTOR, this::decide);

    /** Messages without arguments only prepare a case. */
    private Verdict decide(InterceptedMessage message) {
        if (message.payload().count() == 0) {
            return Verdict.accept();
        }
        seen.add(message.kind());
        return decision.apply(message);
    }

    @BeforeEach
    void install() {
        for (RouterKit node : List.of(origin, neighbor)) {
            node.interceptorRegistry().add(interceptor, "acme");
            node.interceptorRegistry()
                    .require(new RequiredPlugin(RequiredPlugin.Kind.INTERCEPTOR, "acme", 1, ""));
        }
    }

    @AfterEach
    void close() {
        routers.close();
    }

    private void stopInterceptor() {
        origin.interceptorRegistry().remove(interceptor);
        neighbor.interceptorRegistry().remove(interceptor);
    }

    static Stream<Arguments> ways() {
        return Stream.of(Way.values())
                .flatMap(way -> Stream.of(Arguments.of(way, false), Arguments.of(way, true)));
    }

    @ParameterizedTest
    @MethodSource("ways")
    void transformsOnce(Way way, boolean isAcrossNodes) {
        assertThat(send(way, isAcrossNodes, () -> {})).containsExactly("text!");
        assertThat(seen).hasSize(1);
    }

    @ParameterizedTest
    @MethodSource("ways")
    void rejects(Way way, boolean isAcrossNodes) {
        decision = message -> Verdict.reject(WampError.INVALID_ARGUMENT, "no");

        assertThat(send(way, isAcrossNodes, () -> {})).isSubsetOf("no");
        assertThat(seen).hasSize(1);
    }

    @ParameterizedTest
    @MethodSource("ways")
    void failsClosed(Way way, boolean isAcrossNodes) {
        assertThat(send(way, isAcrossNodes, this::stopInterceptor))
                .isSubsetOf("an interceptor of this message is not running");
        assertThat(
                        origin.counters().interceptorRejections.sum()
                                + neighbor.counters().interceptorRejections.sum())
                .isOne();
    }

    /**
     * Sends the text and returns the arguments that its receiver gets.
     *
     * @param beforeText runs just before the text is sent
     */
    private List<Object> send(Way way, boolean isAcrossNodes, Runnable beforeText) {
        Payload text = Payload.of("text");
        TestClient sender = origin.join();
        TestClient receiver = (isAcrossNodes ? neighbor : origin).join(1, RouterKit.JSON);
        Dict retain = Dict.of("retain", true);
        Dict getRetained = Dict.of("get_retained", true);
        switch (way) {
            case PUBLICATION -> {
                receiver.subscribe(NAME);
                beforeText.run();
                sender.publish(NAME, "text");
            }
            case IN_PROCESS_PUBLICATION -> {
                receiver.subscribe(NAME);
                beforeText.run();
                origin.local(Identity.TRUSTED).publish(URI, Dict.EMPTY, text);
            }
            case RELAYED_PUBLICATION -> {
                receiver.subscribe(NAME);
                relay();
                beforeText.run();
                routers.client(1).publish(NAME, "text");
            }
            case PUBLICATION_TO_RELAY -> {
                TestClient remote = routers.client(1);
                remote.subscribe(NAME);
                relay();
                beforeText.run();
                receiver.publish(NAME, "text");
                return argumentsOf(remote);
            }
            case PUBLICATION_TO_TAP -> {
                return tap(
                        isAcrossNodes ? neighbor : origin,
                        () -> {
                            beforeText.run();
                            receiver.publish(NAME, "text");
                        });
            }
            case RETAINED_EVENT -> {
                beforeText.run();
                sender.publish(NAME, retain, text);
                routers.settle();
                receiver.subscribe(NAME, getRetained);
            }
            case RESTORED_RETAINED_EVENT -> {
                beforeText.run();
                origin.local(Identity.TRUSTED)
                        .publish(URI, retain.with("_retained_restore", true), text);
                routers.settle();
                receiver.subscribe(NAME, getRetained);
            }
            case TESTAMENT -> {
                receiver.subscribe(NAME);
                addTestament(sender);
                beforeText.run();
                sender.disconnect();
            }
            case TESTAMENT_OF_FAILED_NODE -> {
                TestClient survivor = neighbor.join();
                survivor.subscribe(NAME);
                addTestament(sender);
                beforeText.run();
                origin.unlink();
                routers.advance(Duration.ofMinutes(1));
                return argumentsOf(survivor);
            }
            case CALL -> {
                receiver.register(NAME);
                beforeText.run();
                sender.call(NAME, text);
            }
            case IN_PROCESS_CALL -> {
                receiver.register(NAME);
                beforeText.run();
                origin.local(Identity.TRUSTED).call(URI, Dict.EMPTY, text);
            }
            case RELAYED_CALL -> {
                receiver.register(NAME);
                relay();
                beforeText.run();
                routers.client(1).call(NAME, text);
            }
            case CALL_CONTINUATION -> {
                receiver.register(NAME);
                long call = sender.call(NAME, PROGRESS, Payload.EMPTY);
                receiver.next(Message.Invocation.class);
                beforeText.run();
                sender.send(new Message.Call(call, Dict.EMPTY, URI, text));
            }
            case RESULT, PROGRESSIVE_RESULT, ERROR, RELAYED_RESULT -> {
                TestClient callee = way == Way.RELAYED_RESULT ? routers.client(1) : sender;
                callee.register(NAME);
                relay();
                receiver.call(NAME, Dict.of("receive_progress", true), Payload.EMPTY);
                long invocation = callee.next(Message.Invocation.class).request();
                beforeText.run();
                switch (way) {
                    case PROGRESSIVE_RESULT -> callee.yieldProgress(invocation, "text");
                    case ERROR -> callee.fail(invocation, "app.error", "text");
                    default -> callee.yield(invocation, "text");
                }
            }
        }
        return argumentsOf(receiver);
    }

    private void relay() {
        List<Object> routes = List.of(RelayFixture.route("app.", "prefix", "both"));
        routers.relay(0, 1, routes, routes);
    }

    private static void addTestament(TestClient client) {
        client.call("wamp.session.add_testament", NAME, List.of("text"), Map.of());
        client.next(Message.Result.class);
    }

    private List<Object> tap(RouterKit node, Runnable publish) {
        var arguments = new ArrayList<Object>();
        var owner = new Identity("bridge", Identity.TRUSTED, "local", "test", Dict.EMPTY);
        var tap =
                node.realms()
                        .taps()
                        .openTap(
                                owner,
                                REALM,
                                MatchPolicy.EXACT,
                                URI,
                                (id, details, payload) -> {
                                    arguments.addAll(payload.args());
                                    return CompletableFuture.completedStage(null);
                                });
        publish.run();
        routers.settle();
        tap.close();
        return arguments;
    }

    private static List<Object> argumentsOf(TestClient client) {
        var arguments = new ArrayList<Object>();
        for (Message message : client.received()) {
            if (message instanceof Message.WithPayload carrier) {
                arguments.addAll(carrier.payload().args());
            }
        }
        return arguments;
    }

    @Test
    void rejectedPartEndsCallWithErrorOfInterceptor() {
        Dict field = Dict.of("field", "args[0]");
        decision = message -> new Verdict.Reject(WampError.INVALID_ARGUMENT, "no", field);
        TestClient callee = neighbor.join();
        callee.register(NAME);
        TestClient caller = origin.join();
        long call = caller.call(NAME, PROGRESS, Payload.EMPTY);
        callee.next(Message.Invocation.class);

        caller.send(new Message.Call(call, PROGRESS, URI, Payload.of("text")));
        caller.send(new Message.Call(call, Dict.EMPTY, URI, Payload.EMPTY));

        Payload arguments = Payload.of(List.of("no"), field.asMap());
        assertThat(caller.received())
                .containsExactly(
                        new Message.Error(
                                Message.CALL,
                                call,
                                Dict.EMPTY,
                                WampError.INVALID_ARGUMENT,
                                arguments));
        assertThat(callee.received(Message.Interrupt.class)).hasSize(1);
    }

    @Test
    void faultOfInterceptorFailsOnlyItsMessage() {
        Object broken =
                new Object() {
                    @Override
                    public String toString() {
                        throw new IllegalStateException("cannot be encoded");
                    }
                };
        Dict unencodable = Dict.of("value", broken);
        List<Function<InterceptedMessage, Verdict>> faults =
                List.of(
                        message -> null,
                        message -> {
                            throw new StackOverflowError();
                        },
                        message -> Verdict.replace(Payload.of(broken)),
                        message ->
                                new Verdict.Reject(WampError.INVALID_ARGUMENT, "no", unencodable));
        TestClient subscriber = origin.join();
        subscriber.subscribe(NAME);
        TestClient publisher = origin.join();

        for (var fault : faults) {
            decision = fault;
            publisher.publish(NAME, Dict.of("acknowledge", true), Payload.of("text"));

            assertThat(publisher.next(Message.Error.class).error())
                    .isEqualTo(WampException.INTERCEPTOR_FAILED);
        }
        assertThat(subscriber.received()).isEmpty();
    }

    @Test
    void seesNeitherUnauthorizedMessagesNorCallsOfAuthenticatorsNorOtherUris() {
        origin.realms(RouterKit.OPEN_REALM.replace("\"wamp.publish\",", ""));
        TestClient callee = origin.join();
        callee.register(NAME);
        callee.register("other");
        TestClient client = origin.join();

        client.publish(NAME, "text");
        client.call("other", "text");
        try (LocalSession router =
                origin.localSessions().open(REALM, RealmDirectory.AUTH_CALLER).orElseThrow()) {
            router.call(URI, Dict.EMPTY, Payload.of("secret"));
            assertThat(argumentsOf(callee)).containsExactly("text", "secret");
        }
        assertThat(seen).isEmpty();
    }

    @Test
    void nextInterceptorSeesEncodedReplacementAndTraceShowsBoth() {
        var steps = new ArrayList<String>();
        new RealmTrafficView(origin.realm())
                .setMonitor(
                        new TrafficMonitor() {
                            @Override
                            public boolean isTracing() {
                                return true;
                            }

                            @Override
                            public void onStep(TraceStep step) {
                                if (step.kind() == TraceStep.Kind.INTERCEPTED) {
                                    steps.add(step.detail().get());
                                }
                            }
                        });
        Function<InterceptedMessage, Verdict> note =
                message ->
                        new Verdict.Accept(
                                message.payload().format().name() + message.payload().args());
        origin.interceptorRegistry().add(TestInterceptor.of("log", 1, SELECTOR, note), "audit");

        origin.join().publish(NAME, "text");
        routers.settle();

        assertThat(steps)
                .containsExactly(
                        "acme/check transforms the publication",
                        "audit/log accepts the publication: msgpack[text!]");
    }
}
