package plugin_package;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.patchbay.api.bridge.BridgeRecord;
import io.patchbay.wamp.Dict;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Properties;
import java.util.regex.Pattern;

/** The file format of a record: Java properties, with one character per payload byte. */
final class SpoolFile {
    static final String SUFFIX = ".record";

    private static final String HEADER_PREFIX = "header.";
    private static final Pattern TOPIC = Pattern.compile("\\w[\\w.-]{0,199}");

    private SpoolFile() {}

    /** Returns whether the topic is a safe directory name. Clients may control the topic. */
    static boolean isValidTopic(String topic) {
        return TOPIC.matcher(topic).matches();
    }

    static void write(BridgeRecord record, OutputStream out) throws IOException {
        var fields = new Properties();
        fields.put("id", record.id());
        fields.put("timestamp", Long.toString(record.timestamp()));
        fields.put("payload", new String(record.payload(), ISO_8859_1));
        if (record.key() != null) {
            fields.put("key", record.key());
        }
        // The bridge detects forwarding loops by a header.
        record.headers().forEach((name, value) -> fields.put(HEADER_PREFIX + name, value));
        fields.store(out, null);
    }

    /**
     * Reads a record.
     *
     * @throws IllegalArgumentException if the file is malformed
     */
    static BridgeRecord read(Path file, String topic) throws IOException {
        var fields = new Properties();
        try (InputStream in = Files.newInputStream(file)) {
            fields.load(in);
        }
        var headers = new HashMap<String, String>();
        for (String name : fields.stringPropertyNames()) {
            if (name.startsWith(HEADER_PREFIX)) {
                headers.put(name.substring(HEADER_PREFIX.length()), fields.getProperty(name));
            }
        }
        return new BridgeRecord(
                fields.getProperty("id", file.getFileName().toString()),
                topic,
                fields.getProperty("key"),
                headers,
                fields.getProperty("payload", "").getBytes(ISO_8859_1),
                null,
                Long.parseLong(fields.getProperty("timestamp", "0")),
                Dict.EMPTY);
    }
}
