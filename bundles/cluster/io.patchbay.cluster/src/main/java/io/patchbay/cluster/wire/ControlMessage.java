package io.patchbay.cluster.wire;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.TreeMap;

/**
 * The string map carried by handshake and control messages. Unknown keys are ignored for forward
 * compatibility.
 */
public record ControlMessage(Map<String, String> entries) {
    private static final int MAX_COUNT = 32;

    /** Creates a message with one entry. */
    public static ControlMessage of(String name, Object value) {
        return new ControlMessage(Map.of(name, value.toString()));
    }

    /** Returns a copy with an additional entry. */
    public ControlMessage with(String name, Object value) {
        var copy = new TreeMap<>(entries);
        copy.put(name, value.toString());
        return new ControlMessage(copy);
    }

    /** Returns a copy with the entries of another message. */
    public ControlMessage withAll(ControlMessage other) {
        var copy = new TreeMap<>(entries);
        copy.putAll(other.entries);
        return new ControlMessage(copy);
    }

    /**
     * @throws IOException if the data is not in the format of {@link #encode}
     */
    public static ControlMessage decode(byte[] data, int offset, int length) throws IOException {
        var in = new DataInputStream(new ByteArrayInputStream(data, offset, length));
        int count = in.readUnsignedByte();
        if (count > MAX_COUNT) {
            throw new IOException("too many entries in a control message: " + count);
        }
        var entries = new TreeMap<String, String>();
        for (int i = 0; i < count; i++) {
            entries.put(in.readUTF(), in.readUTF());
        }
        return new ControlMessage(entries);
    }

    public byte[] encode() {
        var bytes = new ByteArrayOutputStream();
        try (var out = new DataOutputStream(bytes)) {
            out.writeByte(entries.size());
            for (var entry : entries.entrySet()) {
                out.writeUTF(entry.getKey());
                out.writeUTF(entry.getValue());
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return bytes.toByteArray();
    }

    /** Returns the value, or an empty string if it is absent. */
    public String get(String name) {
        return entries.getOrDefault(name, "");
    }

    public boolean has(String name) {
        return entries.containsKey(name);
    }

    /** Returns the value as a non-negative integer, or -1 if it is absent or invalid. */
    public long getLong(String name) {
        try {
            return Math.max(-1, Long.parseLong(get(name)));
        } catch (NumberFormatException e) {
            return -1;
        }
    }
}
