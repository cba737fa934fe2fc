package io.patchbay.spi.trace;

import io.patchbay.wamp.Dict;

import org.jspecify.annotations.Nullable;

import java.util.Collections;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * Converts between W3C Trace Context headers and the WAMP options {@code _traceparent} and {@code
 * _tracestate}, which the router copies to the details of invocations and events. Invalid values
 * are ignored, so the results are safe to send.
 */
public final class TraceHeaders {
    public static final String PARENT = "traceparent";
    public static final String STATE = "tracestate";
    public static final String PARENT_OPTION = "_traceparent";
    public static final String STATE_OPTION = "_tracestate";

    private static final Pattern VALID_PARENT =
            Pattern.compile(
                    "[0-9a-f]{2}-[0-9a-f]{32}-[0-9a-f]{16}-[0-9a-f]{2}[\\x21-\\x7e]{0,200}");
    private static final Pattern VALID_STATE =
            Pattern.compile("[\\x21-\\x7e][\\x20-\\x7e]{0,511}(?<! )");

    private TraceHeaders() {}

    /** Returns the options for the given header values; empty without a valid parent. */
    public static Map<String, Object> toOptions(@Nullable String parent, @Nullable String state) {
        return Collections.unmodifiableMap(validated(PARENT_OPTION, parent, STATE_OPTION, state));
    }

    /** Returns the headers for WAMP options or details; empty without a valid parent. */
    public static Map<String, String> toHeaders(Dict options) {
        return validated(PARENT, options.get(PARENT_OPTION), STATE, options.get(STATE_OPTION));
    }

    private static Map<String, String> validated(
            String parentKey, @Nullable Object parent, String stateKey, @Nullable Object state) {
        if (!(parent instanceof String parentText && VALID_PARENT.matcher(parentText).matches())) {
            return Map.of();
        }
        return state instanceof String stateText && VALID_STATE.matcher(stateText).matches()
                ? Map.of(parentKey, parentText, stateKey, stateText)
                : Map.of(parentKey, parentText);
    }
}
