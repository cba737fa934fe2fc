package io.patchbay.wamp.format;

/** Converts a string without decoding it first, for example by looking it up in a cache. */
@FunctionalInterface
public interface StringConverter<T> {
    /** Returns the object for valid UTF-8 bytes. Neither modifies nor retains the array. */
    T convert(byte[] utf8, int offset, int length);
}
