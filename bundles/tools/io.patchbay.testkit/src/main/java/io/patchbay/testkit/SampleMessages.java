package io.patchbay.testkit;

import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Message;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.format.DecodeBudget;

import java.util.List;
import java.util.Map;

/** Factories for test messages. */
final class SampleMessages {
    private static final Uri URI = Uri.of("com.example.sample");
    private static final Payload PAYLOAD =
            Payload.of(List.of("é", -1L, 2.5, List.of(true)), Map.of("key", Map.of()));

    /** Messages without a payload, with positional arguments, and with both kinds of argument. */
    static final List<Message> ALL =
            List.of(
                    new Message.Goodbye(Dict.of("message", "bye"), URI),
                    new Message.Subscribe(1, Dict.of("match", "prefix"), URI),
                    new Message.Subscribed(1, 1L << 53),
                    new Message.Call(2, Dict.of("timeout", 100L), URI, Payload.of("text", 1L)),
                    new Message.Error(Message.CALL, 2, Dict.EMPTY, URI, PAYLOAD),
                    event(PAYLOAD));

    private SampleMessages() {}

    static Message event(Payload payload) {
        return new Message.Event(1, 2, Dict.EMPTY, payload);
    }

    /** Returns the message with its payload decoded, which forces the codec to re-encode it. */
    static Message withValues(Message message) {
        return switch (message) {
            case Message.WithPayload carrier when carrier.payload().count() > 0 ->
                    withPayload(carrier, valuesOf(carrier.payload()));
            default -> message;
        };
    }

    /** Decodes a payload, unless that would drop an explicitly empty element. */
    private static Payload valuesOf(Payload payload) {
        Payload values = payload.decode(new DecodeBudget()).toPayload();
        return values.count() == payload.count() ? values : payload;
    }

    private static Message withPayload(Message.WithPayload message, Payload payload) {
        return switch (message) {
            case Message.Abort m -> new Message.Abort(m.details(), m.reason(), payload);
            case Message.Error m ->
                    new Message.Error(
                            m.requestType(), m.request(), m.details(), m.error(), payload);
            case Message.Publish m ->
                    new Message.Publish(m.request(), m.options(), m.topic(), payload);
            case Message.Event m ->
                    new Message.Event(m.subscription(), m.publication(), m.details(), payload);
            case Message.Call m ->
                    new Message.Call(m.request(), m.options(), m.procedure(), payload);
            case Message.Result m -> new Message.Result(m.request(), m.details(), payload);
            case Message.Invocation m ->
                    new Message.Invocation(m.request(), m.registration(), m.details(), payload);
            case Message.Yield m -> new Message.Yield(m.request(), m.options(), payload);
        };
    }
}
