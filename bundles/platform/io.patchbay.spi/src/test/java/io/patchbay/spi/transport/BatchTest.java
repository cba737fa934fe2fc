package io.patchbay.spi.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.patchbay.wamp.format.MalformedDocumentException;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.ArrayList;
import java.util.List;

class BatchTest {
    private static List<String> read(byte[] batch, boolean isText) {
        var messages = new ArrayList<String>();
        var reader = new BatchReader(batch, 0, batch.length, isText);
        while (reader.hasNext()) {
            reader.next();
            messages.add(new String(reader.data(), reader.offset(), reader.length(), ISO_8859_1));
        }
        return messages;
    }

    private static byte[] write(boolean isText, String... messages) {
        var writer = new BatchWriter(isText);
        for (String message : messages) {
            byte[] bytes = message.getBytes(ISO_8859_1);
            int head = bytes.length / 2;
            writer.add(bytes, head, bytes, head, bytes.length - head);
        }
        return java.util.Arrays.copyOf(writer.bytes(), writer.length());
    }

    @Test
    void textMessagesEndWithASeparator() {
        assertThat(write(true, "[1]", "[22]")).asString().isEqualTo("[1]\u001e[22]\u001e");
    }

    @Test
    void binaryMessagesHaveLengthPrefix() {
        assertThat(write(false, "ab", "c")).containsExactly(0, 0, 0, 2, 'a', 'b', 0, 0, 0, 1, 'c');
    }

    @Test
    void acceptsAutobahnPythonSeparator() {
        assertThat(read("[1]\u0018[2]\u001e".getBytes(ISO_8859_1), true))
                .containsExactly("[1]", "[2]");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void roundTripsMessages(boolean isText) {
        String[] messages = {"[1]", "", "x".repeat(70_000), "[2]"};

        assertThat(read(write(isText, messages), isText)).containsExactly(messages);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "[1]", "[1]\u001e[2]"})
    void rejectsTextWithoutTrailingSeparator(String batch) {
        assertThatThrownBy(() -> read(batch.getBytes(ISO_8859_1), true))
                .isInstanceOf(MalformedDocumentException.class);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"", "\0", "\0\0\0", "\0\0\0\1", "\0\0\0\2a", "\0\0\0\1ab", "\377\0\0\0a"})
    void rejectsInconsistentLengths(String batch) {
        assertThatThrownBy(() -> read(batch.getBytes(ISO_8859_1), false))
                .isInstanceOf(MalformedDocumentException.class);
    }
}
