package io.patchbay.wamp.format;

import java.nio.charset.StandardCharsets;

/**
 * The base class of writers for binary formats with length-prefixed keys and strings. Not
 * thread-safe.
 */
public abstract class BinaryWriter implements ValueWriter {
    private static final int FAST_PATH_MAX_LENGTH = 128;

    protected final ByteSink out = new ByteSink();

    /** Writes the part of a string value that precedes its length. Not called for keys. */
    protected abstract void beginString();

    /** Writes the length prefix of a string, given in bytes. */
    protected abstract void putTextLength(int length);

    @Override
    public void reset() {
        out.reset();
    }

    @Override
    public byte[] buffer() {
        return out.array();
    }

    @Override
    public int length() {
        return out.length();
    }

    @Override
    public void writeKey(String key) {
        putText(key);
    }

    @Override
    public void writeKey(byte[] utf8, int offset, int length) {
        putText(utf8, offset, length);
    }

    @Override
    public void writeString(String value) {
        beginString();
        putText(value);
    }

    @Override
    public void writeString(byte[] utf8, int offset, int length) {
        beginString();
        putText(utf8, offset, length);
    }

    /** Writes a length-prefixed string without calling {@link #beginString}. */
    protected final void putText(String text) {
        int start = out.length();
        if (text.length() <= FAST_PATH_MAX_LENGTH) {
            putTextLength(text.length());
            if (out.putAscii(text)) {
                return;
            }
        }
        out.length(start);
        byte[] utf8 = text.getBytes(StandardCharsets.UTF_8);
        putText(utf8, 0, utf8.length);
    }

    private void putText(byte[] utf8, int offset, int length) {
        putTextLength(length);
        out.put(utf8, offset, length);
    }

    @Override
    public void writeBinary(byte[] value) {
        writeBinary(value, 0, value.length);
    }

    @Override
    public abstract void writeBinary(byte[] data, int offset, int length);
}
