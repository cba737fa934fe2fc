package io.patchbay.api.bridge;

import static java.nio.charset.StandardCharsets.UTF_8;

import org.jspecify.annotations.Nullable;

import java.util.Arrays;

/**
 * A header of a {@link BridgeRecord}. Headers are equal if their names and value bytes are equal.
 *
 * @param name the case-sensitive name
 * @param value the value, which must not be modified; {@code null} differs from an empty array
 */
@SuppressWarnings("ArrayRecordComponent") // equals and hashCode compare the contents
public record RecordHeader(String name, byte @Nullable [] value) {
    /** Creates a header whose value is text in UTF-8. */
    public static RecordHeader of(String name, String text) {
        return new RecordHeader(name, text.getBytes(UTF_8));
    }

    /**
     * Returns the value as text, or {@code null} if the value is {@code null} or is not valid
     * UTF-8. A connector whose protocol has only text headers should reject a record with a binary
     * header.
     */
    public @Nullable String text() {
        if (value == null) {
            return null;
        }
        String text = new String(value, UTF_8);
        // The decoder substitutes U+FFFD for malformed input.
        return text.indexOf(0xFFFD) < 0 || Arrays.equals(text.getBytes(UTF_8), value) ? text : null;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof RecordHeader header
                && name.equals(header.name)
                && Arrays.equals(value, header.value);
    }

    @Override
    public int hashCode() {
        return 31 * name.hashCode() + Arrays.hashCode(value);
    }

    @Override
    public String toString() {
        String text = text();
        return name + "=" + (text == null ? Arrays.toString(value) : text);
    }
}
