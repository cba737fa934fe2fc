package io.patchbay.gateway.rest;

import static io.patchbay.gateway.rest.GatewayException.invalidData;

import io.patchbay.api.serializer.Serializer;
import io.patchbay.json.Json;
import io.patchbay.wamp.format.DecodeBudget;
import io.patchbay.wamp.format.DecodeLimitException;
import io.patchbay.wamp.format.MalformedDocumentException;
import io.patchbay.wamp.format.ValueReader;
import io.patchbay.wamp.format.ValueWriter;

import org.jspecify.annotations.Nullable;

import java.net.URLDecoder;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Encodes and decodes HTTP bodies, using the registered serializers for JSON, MessagePack and CBOR.
 * Thread-safe.
 */
final class BodyCodec {
    static final String FORM = "application/x-www-form-urlencoded";

    private static final char REPLACEMENT_CHARACTER = '\uFFFD';

    private static final Map<String, String> FORMATS =
            Map.of(
                    "application/json",
                    "json",
                    "application/msgpack",
                    "msgpack",
                    "application/x-msgpack",
                    "msgpack",
                    "application/vnd.msgpack",
                    "msgpack",
                    "application/cbor",
                    "cbor");

    private final Supplier<Collection<Serializer>> serializers;

    BodyCodec(Supplier<Collection<Serializer>> serializers) {
        this.serializers = serializers;
    }

    /**
     * Returns whether bodies of this media type are validated by decoding, and therefore must be
     * aggregated.
     */
    static boolean requiresDecoding(String type) {
        return type.equals(FORM) || type.startsWith("text/") || isStructured(type);
    }

    /** Returns whether this is a JSON, MessagePack or CBOR media type. */
    static boolean isStructured(String type) {
        return type.endsWith("+json") || FORMATS.containsKey(type);
    }

    private Optional<Serializer> serializer(String type) {
        String format = type.endsWith("+json") ? "json" : FORMATS.get(type);
        return serializers.get().stream().filter(each -> each.name().equals(format)).findFirst();
    }

    /**
     * Decodes a body. An unrecognized media type yields text, or binary if the body is not valid
     * text.
     *
     * @param contentType the media type, whose {@code charset} applies to text
     * @throws GatewayException if the body is malformed for its media type
     * @throws DecodeLimitException if the decoded body exceeds the budget
     */
    @Nullable Object decode(String contentType, byte[] body, DecodeBudget budget) {
        String type = MediaType.baseType(contentType);
        if (body.length == 0) {
            return "";
        }
        if (type.equals(FORM)) {
            return decodeForm(decodeText(body, StandardCharsets.UTF_8), budget);
        }
        Optional<Serializer> serializer = serializer(type);
        if (serializer.isPresent()) {
            return decode(serializer.get(), body, type, budget);
        }
        if (!type.startsWith("text/")) {
            return body;
        }
        budget.charge(body.length);
        return decodeText(body, charset(contentType));
    }

    private static Charset charset(String contentType) {
        try {
            return MediaType.parameter(contentType, "charset")
                    .map(Charset::forName)
                    .orElse(StandardCharsets.UTF_8);
        } catch (IllegalArgumentException e) {
            throw invalidData(415, "unsupported charset");
        }
    }

    private static @Nullable Object decode(
            Serializer serializer, byte[] body, String type, DecodeBudget budget) {
        try {
            budget.reserveAhead(body.length);
            ValueReader reader = serializer.newReader();
            reader.reset(body, 0, body.length);
            Object value = reader.read(budget);
            reader.end();
            return value;
        } catch (DecodeLimitException e) {
            throw e;
        } catch (MalformedDocumentException e) {
            throw invalidData(400, "request body is not valid " + type);
        }
    }

    static String decodeText(byte[] body, Charset charset) {
        try {
            return charset.newDecoder().decode(ByteBuffer.wrap(body)).toString();
        } catch (CharacterCodingException e) {
            throw invalidData(400, "request body is not valid " + charset);
        }
    }

    private static Map<String, Object> decodeForm(String text, DecodeBudget budget) {
        var values = new LinkedHashMap<String, List<String>>();
        try {
            for (int start = 0; start < text.length(); ) {
                int separator = text.indexOf('&', start);
                int end = separator < 0 ? text.length() : separator;
                if (end > start) {
                    String[] parts = text.substring(start, end).split("=", 2);
                    String value = parts.length == 2 ? parts[1] : "";
                    budget.chargeEntry(parts[0]);
                    budget.chargeValue(value);
                    values.computeIfAbsent(urlDecode(parts[0]), name -> new ArrayList<>(1))
                            .add(urlDecode(value));
                }
                start = end + 1;
            }
        } catch (IllegalArgumentException e) {
            throw invalidData(400, "request body is not valid URL-encoded form data");
        }
        return RequestVariables.fields(values);
    }

    private static String urlDecode(String part) {
        String decoded = URLDecoder.decode(part, StandardCharsets.UTF_8);
        if (decoded.indexOf(REPLACEMENT_CHARACTER) >= 0) {
            throw new IllegalArgumentException("invalid UTF-8");
        }
        return decoded;
    }

    /** Encodes a value in the given media type. An empty string yields an empty body. */
    byte[] encode(String type, @Nullable Object value, DecodeBudget budget) {
        if (value instanceof byte[] binary) {
            return binary;
        }
        Optional<Serializer> serializer = serializer(type);
        if (value instanceof String text && (text.isEmpty() || serializer.isEmpty())) {
            return text.getBytes(StandardCharsets.UTF_8);
        }
        Json.chargeOutput(value, budget);
        if (serializer.isEmpty()) {
            return Json.write(value);
        }
        ValueWriter writer = serializer.get().newWriter();
        writer.reset();
        writer.write(value);
        return Arrays.copyOf(writer.buffer(), writer.length());
    }
}
