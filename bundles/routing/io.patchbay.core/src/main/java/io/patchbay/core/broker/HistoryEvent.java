package io.patchbay.core.broker;

import io.patchbay.api.session.Identity;
import io.patchbay.core.session.RouterSession;
import io.patchbay.spi.history.LoggedEvent;
import io.patchbay.spi.realm.AccountPermissions;
import io.patchbay.support.binary.ValueCodec;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.format.ByteSink;
import io.patchbay.wamp.format.DecodeBudget;
import io.patchbay.wamp.format.Format;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Map;
import java.util.function.Function;

/**
 * The details and payload of an event in the history, and the encoding of {@link LoggedEvent#body}.
 *
 * @param details the {@code EVENT.Details} common to all subscribers
 */
public record HistoryEvent(Dict details, Payload payload) {
    /**
     * Encodes the audience, then the details and the payload.
     *
     * @throws EncodeLimitException if the event is too large
     */
    byte[] encode(SubscriberFilter audience) {
        var sink = new ByteSink();
        sink.putLong(audience.excludedSession());
        ValueCodec.writeDict(sink, audience.lists().isEmpty() ? Map.of() : audience.options());
        ValueCodec.writeDict(sink, details.asMap());
        ValueCodec.writePayload(sink, payload);
        return Arrays.copyOf(sink.array(), sink.length());
    }

    /**
     * Decodes an event. The payload stays encoded.
     *
     * @param formats returns the format with a name, or throws if it is not installed
     */
    public static HistoryEvent decode(
            LoggedEvent event, Function<String, Format> formats, DecodeBudget budget) {
        var buffer = ByteBuffer.wrap(event.body());
        buffer.position(Long.BYTES + Integer.BYTES + buffer.getInt(Long.BYTES));
        return new HistoryEvent(
                ValueCodec.readDict(buffer, budget),
                ValueCodec.readPayload(buffer, formats, budget));
    }

    /** Returns whether the session would receive the event as a subscriber. Thread-safe. */
    public static boolean isAddressedTo(
            LoggedEvent event, RouterSession session, AccountPermissions permissions) {
        SubscriberFilter audience = audienceOf(event);
        return audience.includes(session)
                && !audience.isForPredecessorOf(permissions, event.topic(), event.timeMillis());
    }

    /**
     * Returns whether a query may show the event: the specification omits events that were
     * restricted by session ID, and does not exclude the publisher. Thread-safe.
     */
    public static boolean isVisibleTo(
            LoggedEvent event, Identity reader, AccountPermissions permissions) {
        SubscriberFilter audience = audienceOf(event);
        return audience.isSessionIndependent()
                && audience.includes(reader)
                && !audience.isForPredecessorOf(permissions, event.topic(), event.timeMillis());
    }

    private static SubscriberFilter audienceOf(LoggedEvent event) {
        var buffer = ByteBuffer.wrap(event.body());
        long excludedSession = buffer.getLong();
        // The lists were within the limit of options, and one thread reads all logs.
        Dict lists = ValueCodec.readDict(buffer, new DecodeBudget());
        return (lists.isEmpty() ? SubscriberFilter.ALL : SubscriberFilter.of(lists))
                .excluding(excludedSession);
    }
}
