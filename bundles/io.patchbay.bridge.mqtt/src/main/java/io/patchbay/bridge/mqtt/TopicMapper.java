package io.patchbay.bridge.mqtt;

import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Uri;

import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A one-to-one mapping between MQTT topics and WAMP URIs: {@code a/b} corresponds to {@code a.b}.
 * {@link TopicLevelEscaper} escapes characters that the other protocol does not allow.
 */
final class TopicMapper {
    private static final TopicLevelEscaper ESCAPER = new TopicLevelEscaper();

    private TopicMapper() {}

    /** Converts an MQTT topic to a WAMP URI. */
    static Uri toUri(String topic) {
        return Uri.of(
                Stream.of(topic.split("/", -1))
                        .map(ESCAPER::toWamp)
                        .collect(Collectors.joining(".")));
    }

    /** Converts a WAMP URI to an MQTT topic. */
    static String toTopic(Uri uri) {
        return Stream.of(uri.toString().split("\\.", -1))
                .map(ESCAPER::toMqtt)
                .collect(Collectors.joining("/"));
    }

    /**
     * Converts a WAMP pattern to an MQTT topic filter. For {@link MatchPolicy#PREFIX} the filter
     * matches a superset, because a prefix may end inside a component. A filter that starts with a
     * wildcard does not match topics that start with {@code $}.
     */
    static String toFilter(Uri pattern, MatchPolicy policy) {
        String text = pattern.toString();
        return switch (policy) {
            case EXACT -> toTopic(pattern);
            case WILDCARD ->
                    Stream.of(text.split("\\.", -1))
                            .map(component -> component.isEmpty() ? "+" : ESCAPER.toMqtt(component))
                            .collect(Collectors.joining("/"));
            case PREFIX -> {
                int end = text.lastIndexOf('.');
                yield end < 0 ? "#" : toTopic(Uri.of(text.substring(0, end))) + "/#";
            }
        };
    }
}
