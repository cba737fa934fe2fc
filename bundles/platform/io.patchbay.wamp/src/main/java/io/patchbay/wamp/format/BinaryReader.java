package io.patchbay.wamp.format;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;
import java.util.Optional;

/**
 * The base class of readers for binary formats. It tracks the position and the open containers, and
 * accesses string and binary content without copying. Not thread-safe.
 */
public abstract class BinaryReader implements ValueReader {
    /** The size of an indefinite-length list or map. */
    protected static final int UNKNOWN_SIZE = -1;

    private static final byte[] EMPTY = new byte[0];

    protected byte[] data = EMPTY;
    protected int pos;
    protected int end;
    protected int depth;

    /**
     * The number of unread elements or entries in each open container, or {@link #UNKNOWN_SIZE}.
     */
    private final int[] remainingByDepth = new int[MAX_DEPTH + 1];

    private int size;
    private int tailEnd;

    /** The array that holds the most recently consumed string or binary value. */
    private byte[] content = EMPTY;

    private int contentOffset;
    private int contentLength;

    /**
     * Consumes a string, validates its UTF-8 and reports its location through {@link #setContent}.
     */
    protected abstract void consumeString();

    /** Consumes a binary value and reports its location through {@link #setContent}. */
    protected abstract void consumeBinary();

    /**
     * Returns whether the next byte is the one-byte terminator of the current indefinite-length
     * container.
     */
    protected abstract boolean isAtContainerEnd();

    /** Returns whether the next key is a string. */
    protected boolean isTextKey() {
        return peek() == ValueKind.STRING;
    }

    /** Consumes a string key and reports its location through {@link #setContent}. */
    protected void consumeTextKey() {
        consumeString();
    }

    /** Records the location of the string or binary value that was just consumed. */
    protected final void setContent(byte[] bytes, int offset, int count) {
        content = bytes;
        contentOffset = offset;
        contentLength = count;
    }

    /** Consumes the next {@code count} bytes as the content of the current value. */
    protected final void consume(int count) {
        setContent(data, pos, count);
        pos += count;
    }

    @Override
    public void reset(byte[] bytes, int offset, int count) {
        data = bytes;
        pos = offset;
        end = offset + count;
        depth = 0;
    }

    @Override
    public void resetToTail(byte[] bytes, int offset, int byteCount, int count) {
        reset(bytes, offset, byteCount);
        enter(count);
    }

    @Override
    public int position() {
        return pos;
    }

    @Override
    public int tailEnd() {
        return tailEnd;
    }

    @Override
    public void end() {
        if (depth != 0 || pos != end) {
            throw new MalformedDocumentException("unexpected trailing data", pos);
        }
    }

    /** Enters a list or map of the given size, which may be {@link #UNKNOWN_SIZE}. */
    protected final void enter(int count) {
        MalformedDocumentException.checkDepth(depth, pos);
        remainingByDepth[++depth] = count;
        size = count;
    }

    @Override
    public int size() {
        return size;
    }

    @Override
    public boolean hasNext() {
        int remaining = remainingByDepth[depth];
        if (remaining > 0) {
            remainingByDepth[depth] = remaining - 1;
            return true;
        }
        if (remaining == UNKNOWN_SIZE && !isAtContainerEnd()) {
            return true;
        }
        depth--;
        tailEnd = pos;
        pos -= remaining; // Skips the terminator if the size is unknown (-1).
        return false;
    }

    /** Accepts every string key. A format whose keys can have tags must override this method. */
    @Override
    public Optional<String> peekKeyAmbiguity() {
        return isTextKey() ? Optional.empty() : ValueReader.super.peekKeyAmbiguity();
    }

    @Override
    public String readKey() {
        if (isTextKey()) {
            consumeTextKey();
            return text();
        }
        return switch (peek()) {
            case STRING -> readString();
            case INTEGER -> Long.toString(readLong());
            case BIG_INTEGER -> readBigInteger().toString();
            case DECIMAL -> Double.toString(readDouble());
            case BOOLEAN -> Boolean.toString(readBoolean());
            case BINARY -> {
                byte[] key = readBinary();
                EncodeBudget.chargeCurrent(2L * key.length); // Base64 text, and its bytes
                yield Base64.getEncoder().encodeToString(key);
            }
            case NULL -> {
                readNull();
                yield "null";
            }
            case LIST, MAP -> throw expected("a scalar key");
        };
    }

    @Override
    public <T> T readKey(StringConverter<T> converter) {
        consumeTextKey();
        return converter.convert(content, contentOffset, contentLength);
    }

    @Override
    public String readString() {
        consumeString();
        return text();
    }

    private String text() {
        return new String(content, contentOffset, contentLength, StandardCharsets.UTF_8);
    }

    @Override
    public <T> T readString(StringConverter<T> converter) {
        consumeString();
        return converter.convert(content, contentOffset, contentLength);
    }

    @Override
    public byte[] readBinary() {
        consumeBinary();
        EncodeBudget.chargeCurrent(contentLength);
        return Arrays.copyOfRange(content, contentOffset, contentOffset + contentLength);
    }

    @Override
    public void copyKey(ValueWriter writer) {
        if (isTextKey()) {
            consumeTextKey();
            writer.writeKey(content, contentOffset, contentLength);
        } else {
            writer.writeKey(readKey());
        }
    }

    @Override
    public void copyString(ValueWriter writer) {
        consumeString();
        writer.writeString(content, contentOffset, contentLength);
    }

    @Override
    public void copyBinary(ValueWriter writer) {
        consumeBinary();
        writer.writeBinary(content, contentOffset, contentLength);
    }

    protected final MalformedDocumentException truncated() {
        return MalformedDocumentException.truncated(pos);
    }

    protected final MalformedDocumentException expected(String description) {
        return new MalformedDocumentException("expected " + description, pos);
    }
}
