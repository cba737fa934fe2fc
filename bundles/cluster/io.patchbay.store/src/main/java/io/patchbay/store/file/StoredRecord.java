package io.patchbay.store.file;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.zip.CRC32C;

/**
 * A record as stored on disk and in memory. The checksum also covers the name, so that a value
 * cannot be attributed to the wrong key.
 *
 * @param name the full name: the map name and key separated by U+0000, which map names cannot
 *     contain
 * @param content the CRC32C followed by the value; must not be modified
 */
public record StoredRecord(String name, byte[] content) {
    private static final char SEPARATOR = '\0';
    private static final int CHECKSUM_BYTES = Integer.BYTES;

    public static StoredRecord of(String map, String key, byte[] value) {
        String name = name(map, key);
        byte[] content = new byte[CHECKSUM_BYTES + value.length];
        System.arraycopy(value, 0, content, CHECKSUM_BYTES, value.length);
        ByteBuffer.wrap(content).putInt(checksum(name, content));
        return new StoredRecord(name, content);
    }

    public static String name(String map, String key) {
        return map + SEPARATOR + key;
    }

    public String map() {
        return name.substring(0, Math.max(0, name.indexOf(SEPARATOR)));
    }

    public String key() {
        return name.substring(name.indexOf(SEPARATOR) + 1);
    }

    /** Returns whether the name and value match the checksum. */
    public boolean isIntact() {
        return content.length >= CHECKSUM_BYTES
                && name.indexOf(SEPARATOR) > 0
                && storedChecksum(content) == checksum(name, content);
    }

    /** Returns a copy of the value. */
    public byte[] value() {
        return Arrays.copyOfRange(content, CHECKSUM_BYTES, content.length);
    }

    /** Returns the marker that replaces this corrupt record, so that it is not taken as deleted. */
    public StoredRecord quarantined() {
        return new StoredRecord(name, new byte[0]);
    }

    /** Returns whether this is the marker of a corrupt record. It is not {@link #isIntact()}. */
    public boolean isQuarantined() {
        return content.length == 0;
    }

    /** Returns by how much the stored checksum exceeds that of the name and value. */
    long checksumError() {
        return content.length < CHECKSUM_BYTES
                ? 0
                : (long) storedChecksum(content) - checksum(name, content);
    }

    /** Returns the checksum at the start of a content, or 0 if the content is too short. */
    static int storedChecksum(byte[] content) {
        return content.length < CHECKSUM_BYTES ? 0 : ByteBuffer.wrap(content).getInt();
    }

    /** Encodes the UTF-16 code units, because a charset would replace unpaired surrogates. */
    static byte[] encodeName(String name) {
        var bytes = ByteBuffer.allocate(name.length() * Character.BYTES);
        bytes.asCharBuffer().put(name);
        return bytes.array();
    }

    private static int checksum(String name, byte[] content) {
        var crc = new CRC32C();
        crc.update(encodeName(name));
        crc.update(content, CHECKSUM_BYTES, content.length - CHECKSUM_BYTES);
        return (int) crc.getValue();
    }
}
