package io.patchbay.testkit;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Loads the serializer test vectors, whose format {@link SerializerContract} describes. */
final class TestVectors {
    /**
     * The file names in message type order. The last file covers input that is not a WAMP message.
     */
    static final List<String> FILES =
            List.of(
                    "hello",
                    "welcome",
                    "abort",
                    "challenge",
                    "authenticate",
                    "goodbye",
                    "error",
                    "publish",
                    "published",
                    "subscribe",
                    "subscribed",
                    "unsubscribe",
                    "unsubscribed",
                    "event",
                    "event_received",
                    "call",
                    "cancel",
                    "result",
                    "register",
                    "registered",
                    "unregister",
                    "unregistered",
                    "invocation",
                    "interrupt",
                    "yield",
                    "no_message");

    private TestVectors() {}

    /**
     * A test case for one serializer.
     *
     * @param isRejected whether {@code expected} is a substring of a protocol violation instead of
     *     a message
     * @param isCanonical whether encoding the message must produce exactly these bytes
     */
    @SuppressWarnings("ArrayRecordComponent") // Instances are never compared.
    record Vector(
            String name, boolean isRejected, String expected, byte[] bytes, boolean isCanonical) {
        @Override
        public String toString() {
            return name;
        }
    }

    /** Returns the vectors that a file defines for a serializer. */
    static List<Vector> of(String file, String serializer) {
        List<Vector> vectors = new ArrayList<>();
        for (URL url : resources("vectors/" + file + ".txt")) {
            for (Case testCase : parse(url)) {
                add(vectors, testCase, serializer, true);
                add(vectors, testCase, serializer + "<", false);
            }
        }
        return vectors;
    }

    private static void add(
            List<Vector> vectors, Case testCase, String column, boolean isCanonical) {
        String bytes = testCase.columns.get(column);
        if (bytes != null) {
            String expectedError = testCase.columns.get("refused");
            String expected = expectedError == null ? testCase.columns.get("reads") : expectedError;
            if (expected == null) {
                throw new IllegalStateException(
                        "test vector has neither a 'reads' nor a 'refused' line: " + testCase.name);
            }
            vectors.add(
                    new Vector(
                            testCase.name,
                            expectedError != null,
                            expected,
                            bytes(bytes),
                            isCanonical));
        }
    }

    private static byte[] bytes(String column) {
        return column.startsWith("0x")
                ? HexFormat.of().parseHex(column.substring(2))
                : column.getBytes(StandardCharsets.UTF_8);
    }

    private record Case(String name, Map<String, String> columns) {}

    private static List<Case> parse(URL url) {
        List<Case> cases = new ArrayList<>();
        for (String line : lines(url)) {
            if (line.isBlank() || line.startsWith("#")) {
                continue;
            }
            if (line.startsWith(" ")) {
                int colon = line.indexOf(':');
                String column = line.substring(0, colon).strip();
                cases.getLast().columns.put(column, line.substring(colon + 1).strip());
            } else {
                cases.add(new Case(line, new LinkedHashMap<>()));
            }
        }
        return cases;
    }

    private static List<String> lines(URL url) {
        try (InputStream in = url.openStream();
                var reader =
                        new BufferedReader(new InputStreamReader(in, StandardCharsets.UTF_8))) {
            return reader.lines().toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static List<URL> resources(String path) {
        try {
            return Collections.list(TestVectors.class.getClassLoader().getResources(path));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
