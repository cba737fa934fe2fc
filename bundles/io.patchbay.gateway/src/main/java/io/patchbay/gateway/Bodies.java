package io.patchbay.gateway;

import io.patchbay.api.serializer.Serializer;
import io.patchbay.json.Json;
import io.patchbay.wamp.codec.DecodeBudget;
import io.patchbay.wamp.codec.DecodeLimitException;
import io.patchbay.wamp.codec.MalformedDocument;
import io.patchbay.wamp.codec.ValueReader;
import io.patchbay.wamp.codec.ValueWriter;

import org.jspecify.annotations.Nullable;

import java.net.URLDecoder;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/** Bodies as values: JSON, MessagePack and CBOR by the serializers that are there. Any thread. */
final class Bodies {
    static final String FORM = "application/x-www-form-urlencoded";

    private static final char UNREADABLE = '\uFFFD';

    private static final Map<String, String> FORMATS =
            Map.of(
                    "application/json", "json",
                    "application/msgpack", "msgpack",
                    "application/x-msgpack", "msgpack",
                    "application/vnd.msgpack", "msgpack",
                    "application/cbor", "cbor");

    private final Supplier<Collection<Serializer>> serializers;

    Bodies(Supplier<Collection<Serializer>> serializers) {
        this.serializers = serializers;
    }

    /** Whether bodies of that type are checked, and so are read whole. */
    static boolean isChecked(String type) {
        return type.equals(FORM)
                || type.startsWith("text/")
                || type.endsWith("+json")
                || FORMATS.containsKey(type);
    }

    private Optional<Serializer> serializer(String type) {
        String format = type.endsWith("+json") ? "json" : FORMATS.get(type);
        for (Serializer one : serializers.get()) {
            if (one.name().equals(format)) {
                return Optional.of(one);
            }
        }
        return Optional.empty();
    }

    /**
     * What a body says. Of a type that is none of the above it is text or, if it is no text,
     * binary.
     *
     * @param type without its parameters
     * @throws Problem if it is not of its type
     * @throws DecodeLimitException if the decoded body exceeds the budget
     */
    @Nullable Object read(String type, byte[] body, DecodeBudget budget) {
        if (body.length == 0) {
            return "";
        }
        if (type.equals(FORM)) {
            return form(text(body), budget);
        }
        Optional<Serializer> serializer = serializer(type);
        if (serializer.isPresent()) {
            return read(serializer.get(), body, type, budget);
        }
        if (!type.startsWith("text/")) {
            return body;
        }
        budget.charge(body.length);
        return text(body);
    }

    private static @Nullable Object read(
            Serializer serializer, byte[] body, String type, DecodeBudget budget) {
        try {
            ValueReader reader = serializer.newReader();
            reader.reset(body, 0, body.length);
            Object value = reader.read(budget);
            reader.end();
            return value;
        } catch (DecodeLimitException e) {
            throw e;
        } catch (MalformedDocument e) {
            throw new Problem(400, Problem.BAD_INPUT, "the body is no " + type);
        }
    }

    private static String text(byte[] body) {
        try {
            return StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(body)).toString();
        } catch (CharacterCodingException e) {
            throw new Problem(400, Problem.BAD_INPUT, "the body is no UTF-8");
        }
    }

    private static Map<String, Object> form(String text, DecodeBudget budget) {
        var values = new LinkedHashMap<String, Object>();
        try {
            for (int start = 0; start < text.length(); ) {
                int separator = text.indexOf('&', start);
                int end = separator < 0 ? text.length() : separator;
                if (end > start) {
                    String[] parts = text.substring(start, end).split("=", 2);
                    String value = parts.length == 2 ? parts[1] : "";
                    budget.chargeEntry(parts[0]);
                    budget.chargeValue(value);
                    values.put(decoded(parts[0]), decoded(value));
                }
                start = end + 1;
            }
        } catch (IllegalArgumentException e) {
            throw new Problem(400, Problem.BAD_INPUT, "the body is no form");
        }
        return values;
    }

    private static String decoded(String part) {
        String decoded = URLDecoder.decode(part, StandardCharsets.UTF_8);
        if (decoded.indexOf(UNREADABLE) >= 0) {
            throw new IllegalArgumentException("no UTF-8");
        }
        return decoded;
    }

    /** A value as a body of that type; empty text is none. */
    byte[] write(String type, @Nullable Object value) {
        if (value instanceof byte[] binary) {
            return binary;
        }
        Optional<Serializer> serializer = serializer(type);
        if (value instanceof String text && (text.isEmpty() || serializer.isEmpty())) {
            return text.getBytes(StandardCharsets.UTF_8);
        }
        if (serializer.isEmpty()) {
            return Json.write(value);
        }
        ValueWriter writer = serializer.get().newWriter();
        writer.reset();
        writer.write(value);
        return Arrays.copyOf(writer.buffer(), writer.length());
    }
}
