package io.patchbay.bench.load;

import io.patchbay.bench.wire.Format;
import io.patchbay.bench.wire.MessageTemplate;

import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;

/**
 * Sends unacknowledged publications with a sequence marker, each to a topic chosen at random from a
 * list.
 */
final class Publisher {
    private static final int ELEMENTS_AFTER_ID = 3;

    private final LoadSession session;
    private final MessageTemplate[] messages;
    private final SequenceMarker marker;
    private final SplittableRandom random = new SplittableRandom(42);

    /**
     * @param options the PUBLISH options
     * @param payloadBytes the size of the single argument
     */
    Publisher(
            LoadSession session,
            List<String> topics,
            Map<String, Object> options,
            int payloadBytes) {
        this.session = session;
        Format format = session.format();
        byte[] arguments =
                MessageTemplate.elements(format, List.of(SequenceMarker.text(payloadBytes)));
        byte[] trailer = MessageTemplate.trailer(format);
        marker = new SequenceMarker(arguments);
        messages =
                topics.stream()
                        .map(topic -> MessageTemplate.elements(format, options, topic))
                        .map(
                                head ->
                                        MessageTemplate.fromParts(
                                                format,
                                                MessageType.PUBLISH,
                                                ELEMENTS_AFTER_ID,
                                                head,
                                                arguments,
                                                trailer))
                        .toArray(MessageTemplate[]::new);
    }

    void publish(long sequence) {
        marker.write(sequence);
        session.request(
                messages.length == 1 ? messages[0] : messages[random.nextInt(messages.length)]);
    }
}
