package io.patchbay.cli.wamp;

import io.patchbay.cli.command.CommandException;
import io.patchbay.cli.command.Terminal;
import io.patchbay.cli.command.Values;
import io.patchbay.json.InvalidJsonException;
import io.patchbay.json.Json;
import io.patchbay.json.JsonValues;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.format.Format;
import io.patchbay.wamp.format.ValueWriter;

import org.jspecify.annotations.Nullable;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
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

    /** Returns a received payload as plain JSON values, in which binary values remain strings. */
    static Arguments from(Payload payload) {
        ValueWriter writer = WampSession.JSON.newWriter();
        writer.beginList(payload.count());
        Format format = payload.format();
        payload.writeTo(writer, format == null ? null : format.newReader());
        writer.endList();
        try {
            List<?> parts =
                    JsonValues.asArray(Json.read(Arrays.copyOf(writer.buffer(), writer.length())));
            return new Arguments(
                    JsonValues.asArray(parts.isEmpty() ? null : parts.getFirst()),
                    JsonValues.toMap(parts.size() < 2 ? null : parts.get(1)));
        } catch (InvalidJsonException e) {
            throw CommandException.failure("the router sent an invalid message: " + e);
        }
    }

    Payload toPayload() {
        return Payload.of(new ArrayList<>(args), Dict.copyOf(kwargs).asMap());
    }

    Map<String, Object> toJson() {
        return new TreeMap<>(Map.of("args", args, "kwargs", kwargs));
    }

    /** Prints the payload of an event or invocation on one line, on a terminal with its time. */
    void printLine(Terminal terminal, Instant time, String uri) {
        String prefix = terminal.isInteractive() ? "%tT.%<tL\t".formatted(time.toEpochMilli()) : "";
        terminal.out()
                .println(prefix + Terminal.escape(uri) + "\t" + Terminal.escape(format(false)));
        terminal.out().flush();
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
                : indent ? Json.indented(value) : Values.json(value);
    }
}
