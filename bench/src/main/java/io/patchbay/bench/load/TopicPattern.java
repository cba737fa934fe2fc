package io.patchbay.bench.load;

import java.util.Map;

/** Subscription patterns that match {@link #TOPIC}, one per match policy. */
enum TopicPattern {
    EXACT(TopicPattern.TOPIC),
    PREFIX("com.bench."),
    WILDCARD("com..topic");

    static final String TOPIC = "com.bench.topic";

    private final String uri;

    TopicPattern(String uri) {
        this.uri = uri;
    }

    String uri() {
        return uri;
    }

    /** Returns the SUBSCRIBE options. */
    Map<String, Object> options() {
        return this == EXACT ? Map.of() : Map.of("match", LoadOptions.lowerCaseName(this));
    }
}
