package io.patchbay.bench.load;

/** Generates payloads of lower-case letters, which no serializer needs to escape. */
final class PayloadGenerator {
    private static final String ALPHABET = "abcdefghijklmnopqrstuvwxyz";

    private PayloadGenerator() {}

    static String text(int bytes) {
        return ALPHABET.repeat(bytes / ALPHABET.length() + 1).substring(0, bytes);
    }
}
