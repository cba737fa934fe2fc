package io.patchbay.serializer.cbor;

import static io.patchbay.wamp.format.MalformedDocumentException.checkDepth;

import io.patchbay.wamp.format.MalformedDocumentException;
import io.patchbay.wamp.format.Utf8;

/**
 * Validates CBOR values without decoding them. Each method takes the start index of a value and
 * returns the index after it, or throws {@link MalformedDocumentException}.
 */
final class CborValidator {
    private CborValidator() {}

    /**
     * Validates a value of any type.
     *
     * @param depth the number of enclosing containers
     */
    static int value(byte[] data, int at, int end, int depth) {
        int first = Cbor.initialByte(data, at, end);
        return switch (Cbor.major(first)) {
            case Cbor.UNSIGNED, Cbor.NEGATIVE -> integer(data, at, end, first);
            case Cbor.BINARY, Cbor.TEXT -> string(data, at, end, first);
            case Cbor.LIST -> list(data, at, end, first, depth);
            case Cbor.MAP -> map(data, at, end, first, depth, false);
            case Cbor.TAG -> value(data, Cbor.skipTags(data, at, end), end, depth);
            default -> simple(at, end, first);
        };
    }

    /** Validates a map with string keys. */
    static int dict(byte[] data, int at, int end, int depth) {
        int untagged = Cbor.skipTags(data, at, end);
        int first = Cbor.initialByte(data, untagged, end);
        if (Cbor.major(first) != Cbor.MAP) {
            throw new MalformedDocumentException("expected a map", at);
        }
        return map(data, untagged, end, first, depth, true);
    }

    private static int integer(byte[] data, int at, int end, int first) {
        Cbor.argument(data, at, end, first);
        return Cbor.headEnd(at, first);
    }

    private static int simple(int at, int end, int first) {
        int next =
                switch (first) {
                    case Cbor.FALSE, Cbor.TRUE, Cbor.NULL, Cbor.UNDEFINED -> at + 1;
                    case Cbor.FLOAT16, Cbor.FLOAT32, Cbor.FLOAT64 -> Cbor.headEnd(at, first);
                    case Cbor.BREAK ->
                            throw new MalformedDocumentException("unexpected break code 0xFF", at);
                    default -> throw new MalformedDocumentException("unknown simple value", at);
                };
        if (next > end) {
            throw MalformedDocumentException.truncated(at);
        }
        return next;
    }

    private static int string(byte[] data, int at, int end, int first) {
        return Cbor.info(first) == Cbor.INDEFINITE
                ? chunks(data, at, end, Cbor.major(first))
                : chunk(data, at, end, first);
    }

    /** Validates a definite-length byte or text string. */
    static int chunk(byte[] data, int at, int end, int first) {
        int from = Cbor.headEnd(at, first);
        int next = from + Cbor.size(data, at, end, first, 1);
        if (Cbor.major(first) == Cbor.TEXT) {
            Utf8.validate(data, from, next);
        }
        return next;
    }

    /** Validates an indefinite-length byte or text string. Each chunk must be valid on its own. */
    static int chunks(byte[] data, int at, int end, int major) {
        int next = at + 1;
        int first = Cbor.initialByte(data, next, end);
        while (first != Cbor.BREAK) {
            if (Cbor.major(first) != major) {
                throw new MalformedDocumentException(
                        "expected a chunk of the same major type", next);
            }
            next = chunk(data, next, end, first);
            first = Cbor.initialByte(data, next, end);
        }
        return next + 1;
    }

    private static int list(byte[] data, int at, int end, int first, int depth) {
        checkDepth(depth, at);
        if (Cbor.info(first) == Cbor.INDEFINITE) {
            return indefiniteList(data, at + 1, end, depth + 1);
        }
        int size = Cbor.size(data, at, end, first, 1);
        int next = Cbor.headEnd(at, first);
        for (int i = 0; i < size; i++) {
            next = value(data, next, end, depth + 1);
        }
        return next;
    }

    private static int indefiniteList(byte[] data, int from, int end, int depth) {
        int next = from;
        while (Cbor.initialByte(data, next, end) != Cbor.BREAK) {
            next = value(data, next, end, depth);
        }
        return next + 1;
    }

    private static int map(byte[] data, int at, int end, int first, int depth, boolean stringKeys) {
        checkDepth(depth, at);
        if (Cbor.info(first) == Cbor.INDEFINITE) {
            return indefiniteMap(data, at + 1, end, depth + 1, stringKeys);
        }
        int size = Cbor.size(data, at, end, first, 2);
        int next = Cbor.headEnd(at, first);
        for (int i = 0; i < size; i++) {
            next = value(data, key(data, next, end, stringKeys), end, depth + 1);
        }
        return next;
    }

    private static int indefiniteMap(
            byte[] data, int from, int end, int depth, boolean stringKeys) {
        int next = from;
        while (Cbor.initialByte(data, next, end) != Cbor.BREAK) {
            next = value(data, key(data, next, end, stringKeys), end, depth);
        }
        return next + 1;
    }

    private static int key(byte[] data, int at, int end, boolean mustBeString) {
        int untagged = Cbor.skipTags(data, at, end);
        int major = Cbor.major(data[untagged] & 0xff);
        if (mustBeString && major != Cbor.TEXT) {
            throw new MalformedDocumentException("expected a string as key", at);
        }
        if (major == Cbor.LIST || major == Cbor.MAP) {
            throw new MalformedDocumentException("expected a scalar key", at);
        }
        return value(data, untagged, end, 0);
    }
}
