package io.patchbay.wamp.codec;

import io.patchbay.wamp.format.ByteSink;
import io.patchbay.wamp.format.Format;
import io.patchbay.wamp.format.MalformedDocumentException;
import io.patchbay.wamp.format.StringConverter;
import io.patchbay.wamp.format.ValueKind;
import io.patchbay.wamp.format.ValueReader;
import io.patchbay.wamp.format.ValueWriter;

import org.jspecify.annotations.Nullable;

import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * A minimal binary format for tests: a one-letter type tag, followed by a number or by a four-byte
 * length and the content. It assumes that its input is well-formed.
 */
public final class PlainFormat implements Format {
    @Override
    public String name() {
        return "plain";
    }

    @Override
    public ValueReader newReader() {
        return new Reader();
    }

    @Override
    public ValueWriter newWriter() {
        return new Writer();
    }

    private static final class Writer implements ValueWriter {
        private final ByteSink out = new ByteSink();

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
        public void beginList(int size) {
            out.put('l');
            out.putInt(size);
        }

        @Override
        public void endList() {}

        @Override
        public void beginMap(int size) {
            out.put('m');
            out.putInt(size);
        }

        @Override
        public void writeKey(String key) {
            writeString(key);
        }

        @Override
        public void endMap() {}

        @Override
        public void endWithTail(int count) {}

        @Override
        public void writeNull() {
            out.put('n');
        }

        @Override
        public void writeBoolean(boolean value) {
            out.put(value ? 't' : 'f');
        }

        @Override
        public void writeLong(long value) {
            out.put('i', value);
        }

        @Override
        public void writeBigInteger(BigInteger value) {
            content('I', value.toByteArray());
        }

        @Override
        public void writeDouble(double value) {
            out.put('d', Double.doubleToLongBits(value));
        }

        @Override
        public void writeString(String value) {
            content('s', value.getBytes(StandardCharsets.UTF_8));
        }

        @Override
        public void writeBinary(byte[] value) {
            content('b', value);
        }

        private void content(char tag, byte[] bytes) {
            out.put(tag);
            out.putInt(bytes.length);
            out.put(bytes, 0, bytes.length);
        }
    }

    private static final class Reader implements ValueReader {
        private ByteBuffer data = ByteBuffer.allocate(0);
        private final Deque<Integer> remainingByDepth = new ArrayDeque<>();

        @Override
        public void reset(byte[] bytes, int offset, int length) {
            data = ByteBuffer.wrap(bytes, offset, length);
            remainingByDepth.clear();
        }

        @Override
        public void resetToTail(byte[] bytes, int offset, int length, int count) {
            reset(bytes, offset, length);
            remainingByDepth.push(count);
        }

        @Override
        public int position() {
            return data.position();
        }

        @Override
        public int tailEnd() {
            return data.position();
        }

        @Override
        public ValueKind peek() {
            if (!data.hasRemaining()) {
                throw new MalformedDocumentException("unexpected end of input", data.position());
            }
            return switch (data.get(data.position())) {
                case 'n' -> ValueKind.NULL;
                case 't', 'f' -> ValueKind.BOOLEAN;
                case 'i' -> ValueKind.INTEGER;
                case 'I' -> ValueKind.BIG_INTEGER;
                case 'd' -> ValueKind.DECIMAL;
                case 's' -> ValueKind.STRING;
                case 'b' -> ValueKind.BINARY;
                case 'l' -> ValueKind.LIST;
                case 'm' -> ValueKind.MAP;
                default ->
                        throw new MalformedDocumentException("unknown type tag", data.position());
            };
        }

        private void consumeTag(ValueKind kind) {
            if (peek() != kind) {
                throw new MalformedDocumentException("expected " + kind, data.position());
            }
            data.get();
        }

        @Override
        public void beginList() {
            consumeTag(ValueKind.LIST);
            remainingByDepth.push(data.getInt());
        }

        @Override
        public void beginMap() {
            consumeTag(ValueKind.MAP);
            remainingByDepth.push(data.getInt());
        }

        @Override
        public int size() {
            return remainingByDepth.element();
        }

        @Override
        public boolean hasNext() {
            int remaining = remainingByDepth.pop();
            if (remaining > 0) {
                remainingByDepth.push(remaining - 1);
            }
            return remaining > 0;
        }

        @Override
        public String readKey() {
            return readString();
        }

        @Override
        public void readNull() {
            consumeTag(ValueKind.NULL);
        }

        @Override
        public boolean readBoolean() {
            boolean isTrue = data.get(data.position()) == 't';
            consumeTag(ValueKind.BOOLEAN);
            return isTrue;
        }

        @Override
        public long readLong() {
            consumeTag(ValueKind.INTEGER);
            return data.getLong();
        }

        @Override
        public BigInteger readBigInteger() {
            return new BigInteger(content(ValueKind.BIG_INTEGER));
        }

        @Override
        public double readDouble() {
            consumeTag(ValueKind.DECIMAL);
            return data.getDouble();
        }

        @Override
        public String readString() {
            return new String(content(ValueKind.STRING), StandardCharsets.UTF_8);
        }

        @Override
        public <T> T readString(StringConverter<T> converter) {
            byte[] bytes = content(ValueKind.STRING);
            return converter.convert(bytes, 0, bytes.length);
        }

        @Override
        public byte[] readBinary() {
            return content(ValueKind.BINARY);
        }

        private byte[] content(ValueKind kind) {
            consumeTag(kind);
            byte[] bytes = new byte[data.getInt()];
            data.get(bytes);
            return bytes;
        }

        @Override
        public void skip() {
            @Nullable Object ignored = read();
        }

        @Override
        public void skipDict() {
            readMap();
        }

        @Override
        public void end() {
            if (data.hasRemaining() || !remainingByDepth.isEmpty()) {
                throw new MalformedDocumentException("unexpected trailing data", data.position());
            }
        }
    }
}
