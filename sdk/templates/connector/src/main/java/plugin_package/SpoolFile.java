package plugin_package;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.patchbay.api.bridge.BridgeRecord;
import io.patchbay.api.bridge.RecordHeader;
import io.patchbay.wamp.Dict;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Properties;
import java.util.regex.Pattern;

/** The file format of a record: Java properties, with one character per byte. */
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
        putBytes(fields, "payload", record.payload());
        putBytes(fields, "key", record.key());
        // Headers are ordered and may repeat. The bridge detects forwarding loops by one of them.
        for (int i = 0; i < record.headers().size(); i++) {
            RecordHeader header = record.headers().get(i);
            fields.put(HEADER_PREFIX + i + ".name", header.name());
            putBytes(fields, HEADER_PREFIX + i + ".value", header.value());
        }
        fields.store(out, null);
    }

    /** Omits a null value, which differs from an empty one. A null payload is a tombstone. */
    private static void putBytes(Properties fields, String name, byte @Nullable [] value) {
        if (value != null) {
            fields.put(name, new String(value, ISO_8859_1));
        }
    }

    private static byte @Nullable [] getBytes(Properties fields, String name) {
        return fields.containsKey(name) ? fields.getProperty(name).getBytes(ISO_8859_1) : null;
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
        var headers = new ArrayList<RecordHeader>();
        for (int i = 0; fields.containsKey(HEADER_PREFIX + i + ".name"); i++) {
            String name = fields.getProperty(HEADER_PREFIX + i + ".name");
            headers.add(new RecordHeader(name, getBytes(fields, HEADER_PREFIX + i + ".value")));
        }
        return new BridgeRecord(
                fields.getProperty("id", file.getFileName().toString()),
                topic,
                getBytes(fields, "key"),
                headers,
                getBytes(fields, "payload"),
                null,
                Long.parseLong(fields.getProperty("timestamp", "0")),
                Dict.EMPTY);
    }
}
