package io.patchbay.bench.wire;

import java.util.HexFormat;

/** Parses hexadecimal test vectors, ignoring spaces. */
final class Hex {
    private Hex() {}

    static byte[] bytes(String text) {
        return HexFormat.of().parseHex(text.replace(" ", ""));
    }
}
