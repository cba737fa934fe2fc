package io.patchbay.cli.wamp;

import io.patchbay.cli.command.Values;

import org.jspecify.annotations.Nullable;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The application payload of a WAMP message. Both members may contain {@code null}. */
public record Arguments(List<?> args, Map<?, ?> kwargs) {

    /** Returns a payload with one positional argument. */
    public static Arguments of(@Nullable Object value) {
        return new Arguments(Collections.singletonList(value), Map.of());
    }

    /** Returns the payload that starts at an index of a message. */
    static Arguments at(List<?> message, int index) {
        return new Arguments(
                Values.array(message.size() > index ? message.get(index) : null),
                Values.object(message.size() > index + 1 ? message.get(index + 1) : null));
    }

    Map<String, Object> toJson() {
        return new TreeMap<>(Map.of("args", args, "kwargs", kwargs));
    }

    /**
     * Formats a single argument by itself, a string without quotes, and anything else as an object
     * with {@code args} and {@code kwargs}.
     */
    String format(boolean indent) {
        if (args.isEmpty() && kwargs.isEmpty()) {
            return "";
        }
        Object value = kwargs.isEmpty() && args.size() == 1 ? args.getFirst() : toJson();
        return value instanceof String text
                ? text
                : indent ? Values.prettyJson(value) : Values.json(value);
    }
}
