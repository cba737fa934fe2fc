package io.patchbay.support.mqtt;

import io.patchbay.wamp.Uri;

import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A one-to-one mapping between MQTT topics and WAMP URIs: {@code a/b} corresponds to {@code a.b}.
 * {@link TopicLevelEscaper} escapes characters that the other protocol does not allow.
 */
public final class TopicMapper {

    private TopicMapper() {}

    /** Converts an MQTT topic to a WAMP URI. */
    public static Uri toUri(String topic) {
        Stream<String> levels = Stream.of(topic.split("/", -1));
        return Uri.of(levels.map(TopicLevelEscaper::toWamp).collect(Collectors.joining(".")));
    }

    /** Converts a WAMP URI to an MQTT topic. */
    public static String toTopic(Uri uri) {
        return Stream.of(uri.toString().split("\\.", -1))
                .map(TopicLevelEscaper::toMqtt)
                .collect(Collectors.joining("/"));
    }
}
