package io.patchbay.bench.wire;

import java.nio.charset.StandardCharsets;

final class JsonSyntax implements Syntax {
    @Override
    public void writeNumber(ByteArrayBuilder out, long value) {
        int size = numberSize(value);
        out.reserve(size);
        long divisor = 1;
        for (int i = 1; i < size; i++) {
            divisor *= 10;
        }
        for (; divisor > 0; divisor /= 10) {
            out.put((int) ('0' + value / divisor % 10));
        }
    }

    @Override
    public int numberSize(long value) {
        int size = 1;
        for (long rest = value / 10; rest > 0; rest /= 10) {
            size++;
        }
        return size;
    }

    @Override
    public void writeBoolean(ByteArrayBuilder out, boolean value) {
        out.put(String.valueOf(value).getBytes(StandardCharsets.US_ASCII));
    }

    @Override
    public void writeString(ByteArrayBuilder out, String value) {
        out.put('"');
        out.put(value.getBytes(StandardCharsets.UTF_8));
        out.put('"');
    }

    @Override
    public void beginArray(ByteArrayBuilder out, int size) {
        out.put('[');
    }

    @Override
    public void endArray(ByteArrayBuilder out) {
        out.put(']');
    }

    @Override
    public void beginMap(ByteArrayBuilder out, int size) {
        out.put('{');
    }

    @Override
    public void endMap(ByteArrayBuilder out) {
        out.put('}');
    }

    @Override
    public void writeElementSeparator(ByteArrayBuilder out) {
        out.put(',');
    }

    @Override
    public void writeKeySeparator(ByteArrayBuilder out) {
        out.put(':');
    }

    @Override
    public void enterArray(MessageCursor in) {
        skipSeparators(in);
        if (in.next() != '[') {
            throw new WireProtocolException("not a JSON array: " + in.preview());
        }
    }

    @Override
    public long readNumber(MessageCursor in) {
        skipSeparators(in);
        if (!isDigit(in.peek())) {
            throw new WireProtocolException("not a JSON number: " + in.preview());
        }
        long value = digits(in);
        if (in.hasNext() && in.peek() == '.') {
            in.next();
            digits(in);
        }
        return value;
    }

    private static void skipSeparators(MessageCursor in) {
        while (in.peek() <= ' ' || in.peek() == ',') {
            in.next();
        }
    }

    private static long digits(MessageCursor in) {
        long value = 0;
        while (in.hasNext() && isDigit(in.peek())) {
            value = 10 * value + in.next() - '0';
        }
        return value;
    }

    private static boolean isDigit(int character) {
        return character >= '0' && character <= '9';
    }
}
