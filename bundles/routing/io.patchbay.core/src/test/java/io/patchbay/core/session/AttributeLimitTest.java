package io.patchbay.core.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.core.RouterKit;
import io.patchbay.testkit.TestClient;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Ids;
import io.patchbay.wamp.Message;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.WampError;
import io.patchbay.wamp.codec.MessageCodec;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import java.util.Collections;
import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** Options or details that are too large fail their request, and the session continues. */
class AttributeLimitTest {
    private static final Uri URI = Uri.of("com.example");

    private final RouterKit kit = new RouterKit(2);
    private final TestClient client = kit.join(0, RouterKit.JSON);
    private final TestClient other = kit.join(1);

    @AfterEach
    void checkThatTheSessionsContinue() {
        client.subscribe("next");
        other.subscribe("next");
        kit.close();
    }

    static Stream<Named<Dict>> oversized() {
        return Stream.of(
                Named.of("decoded", Dict.of("_a", Collections.nCopies(5000, List.of()))),
                Named.of("encoded", Dict.of("_a", "x".repeat(MessageCodec.MAX_DICT_BYTES))));
    }

    private static void expectRefusal(TestClient receiver, long request) {
        Message.Error error = receiver.next(Message.Error.class);
        assertThat(error.request()).isEqualTo(request);
        assertThat(error.error()).isEqualTo(WampError.PAYLOAD_SIZE_EXCEEDED);
        assertThat(error.payload().args().toString()).contains("65536", "262144");
    }

    @ParameterizedTest
    @MethodSource("oversized")
    void refusesRequests(Dict options) {
        other.subscribe("com.example");
        for (Message.Request request :
                List.of(
                        new Message.Call(client.nextRequest(), options, URI, Payload.of(1L)),
                        new Message.Subscribe(client.nextRequest(), options, URI),
                        new Message.Register(client.nextRequest(), options, URI),
                        new Message.Publish(
                                client.nextRequest(),
                                options.with("acknowledge", true),
                                URI,
                                Payload.EMPTY))) {
            client.send(request);
            expectRefusal(client, request.request());
        }
        client.publish("com.example", options, Payload.EMPTY);

        assertThat(client.received()).isEmpty();
        assertThat(kit.counters().publishesRejected.sum()).isOne();
    }

    @ParameterizedTest
    @MethodSource("oversized")
    void failsTheCallOfAResponse(Dict options) {
        client.register("com.example");
        for (Message response :
                List.of(
                        new Message.Yield(1, options, Payload.EMPTY),
                        new Message.Error(Message.INVOCATION, 2, options, URI, Payload.EMPTY),
                        new Message.Yield(3, options.with("progress", true), Payload.EMPTY))) {
            long call = other.call("com.example");
            client.next(Message.Invocation.class);
            client.send(response);
            expectRefusal(other, call);
        }
        assertThat(client.next(Message.Interrupt.class).request()).isEqualTo(3);
    }

    @ParameterizedTest
    @MethodSource("oversized")
    void abortsAProgressiveCallAndDropsItsLaterParts(Dict options) {
        other.register("com.example");
        long call = client.call("com.example", Dict.of("progress", true), Payload.EMPTY);
        other.next(Message.Invocation.class);

        client.send(new Message.Call(call, options.with("progress", true), URI, Payload.EMPTY));
        client.send(new Message.Call(call, Dict.EMPTY, URI, Payload.EMPTY));

        expectRefusal(client, call);
        other.next(Message.Interrupt.class);
    }

    @Test
    void refusesTheOptionsOfAnInProcessClient() {
        var result =
                kit.local("joe")
                        .publish(
                                URI,
                                Dict.of("_a", Collections.nCopies(5000, List.of())),
                                Payload.EMPTY);
        kit.settle();

        assertThat(result.toCompletableFuture().exceptionNow())
                .hasMessage(WampError.PAYLOAD_SIZE_EXCEEDED.toString());
    }

    @Test
    void acceptsThreeThousandEligibleSessions() {
        other.subscribe("com.example");
        List<Long> sessions =
                LongStream.range(0, 3000)
                        .mapToObj(i -> i == 0 ? other.session() : Ids.MAX - i)
                        .toList();

        client.publish("com.example", Dict.of("eligible", sessions), Payload.EMPTY);

        other.next(Message.Event.class);
    }
}
