package io.patchbay.gateway.outbound;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.patchbay.json.InvalidJsonException;
import io.patchbay.json.Json;
import io.patchbay.json.JsonValues;
import io.patchbay.support.http.UrlBuilder;
import io.patchbay.wamp.format.DecodeBudget;
import io.patchbay.wamp.format.LetterCase;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Converts between HTTP bodies of one media type and WAMP values, without changing any data.
 *
 * @param type the lower-case media type without parameters; empty if there is none
 * @param charsetName the {@code charset} parameter; empty if there is none
 */
record ContentType(String type, String charsetName) {
    static final String HEADER = "content-type";
    static final String FORM = "application/x-www-form-urlencoded";
    static final String JSON = "application/json";

    private static final Pattern CHARSET = Pattern.compile(";\\s*+charset=\"?([^\";\\s]++)");
    private static final Pattern TEXT =
            Pattern.compile("|text/.*|.*[/+-](xml|yaml|javascript|urlencoded)|.*json.*");

    /** Parses the field lines of a {@code content-type} header. */
    static ContentType of(List<String> lines) {
        String value = lines.isEmpty() ? "" : LetterCase.lower(lines.getLast());
        Matcher charset = CHARSET.matcher(value);
        return new ContentType(
                value.split(";", 2)[0].strip(), charset.find() ? charset.group(1) : "");
    }

    boolean isJson() {
        return type.contains("json");
    }

    /** Throws an {@link IllegalArgumentException} if the character set is unknown. */
    private Charset charset() {
        return charsetName.isEmpty() ? UTF_8 : Charset.forName(charsetName);
    }

    /**
     * Returns the value of a JSON body, the characters of a text, and else the bytes. Malformed
     * JSON counts as text, and malformed text as bytes.
     */
    @Nullable Object decode(byte[] body, DecodeBudget budget) {
        boolean isText = !charsetName.isEmpty() || TEXT.matcher(type).matches();
        if (!isText) {
            return body.length == 0 ? "" : body;
        }
        try {
            if (isJson() && body.length > 0 && charset().equals(UTF_8)) {
                return Json.readUntrusted(body, budget);
            }
            Optional<String> text = decodeText(body);
            if (isJson() && body.length > 0 && text.isPresent()) {
                return Json.readUntrusted(text.get().getBytes(UTF_8), budget);
            }
            return text.isPresent() ? text.get() : body;
        } catch (InvalidJsonException e) {
            return new ContentType("text/plain", charsetName).decode(body, budget);
        } catch (IllegalArgumentException unknownCharset) {
            return body;
        }
    }

    /** WAMP's JSON serialization reserves a leading zero for binary values. */
    private Optional<String> decodeText(byte[] body) {
        try {
            return Optional.of(charset().newDecoder().decode(ByteBuffer.wrap(body)).toString())
                    .filter(text -> !text.startsWith("\0"));
        } catch (CharacterCodingException e) {
            return Optional.empty();
        }
    }

    /**
     * Returns bytes unchanged, and encodes a string as text, a dictionary as a form if this type is
     * one, and everything else as JSON.
     *
     * @throws IllegalArgumentException if the character set cannot represent the value
     */
    byte[] encode(@Nullable Object value) {
        return switch (value) {
            case byte[] bytes -> bytes;
            case String text -> encodeText(text);
            case Map<?, ?> map when type.equals(FORM) ->
                    UrlBuilder.form(JsonValues.toMap(map)).getBytes(UTF_8);
            case null, default ->
                    charset().equals(UTF_8)
                            ? Json.write(value)
                            : encodeText(new String(Json.write(value), UTF_8));
        };
    }

    private byte[] encodeText(String text) {
        try {
            ByteBuffer encoded = charset().newEncoder().encode(CharBuffer.wrap(text));
            var bytes = new byte[encoded.remaining()];
            encoded.get(bytes);
            return bytes;
        } catch (CharacterCodingException | UnsupportedOperationException e) {
            throw new IllegalArgumentException("the body cannot be encoded as " + charset(), e);
        }
    }
}
