package io.patchbay.itests.client;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;

/** A strict UTF-8 decoder. */
final class Utf8 {
    private Utf8() {}

    /**
     * Decodes a string.
     *
     * @throws IllegalArgumentException if the bytes are not valid UTF-8
     */
    static String read(byte[] bytes) {
        try {
            return StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
        } catch (CharacterCodingException e) {
            throw new IllegalArgumentException("Invalid UTF-8", e);
        }
    }
}
