package io.patchbay.wamp.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.wamp.format.ByteSink;

import org.junit.jupiter.api.Test;

import java.nio.charset.StandardCharsets;

/** Tests back-patching with decimal sizes, where the placeholder holds sizes up to 9. */
class SizeBackpatcherTest {
    private final ByteSink sink = new ByteSink();
    private final SizeBackpatcher sizes = new SizeBackpatcher(10, new DecimalHeader());

    @Test
    void leavesBufferUnchangedWithoutPatches() {
        write("abc");

        sizes.applyPatches(sink);

        assertThat(written()).isEqualTo("abc");
    }

    @Test
    void insertsSizesAtPlaceholders() {
        write("_first_second_third");
        sizes.addPatch(0, 12);
        sizes.addPatch(13, 12345);
        sizes.addPatch(6, 123);

        sizes.applyPatches(sink);

        assertThat(written()).isEqualTo("_12first_123second_12345third");
    }

    @Test
    void patchesAdjacentAndTrailingPlaceholders() {
        write("___");
        sizes.addPatch(2, 10);
        sizes.addPatch(1, 11);
        sizes.addPatch(0, 12);

        sizes.applyPatches(sink);

        assertThat(written()).isEqualTo("_12_11_10");
    }

    @Test
    void appliesPatchesOnlyOnce() {
        write("_a");
        sizes.addPatch(0, 10);

        sizes.applyPatches(sink);
        sizes.applyPatches(sink);

        assertThat(written()).isEqualTo("_10a");
    }

    @Test
    void resetDiscardsPatches() {
        write("_a");
        sizes.addPatch(0, 10);

        sizes.reset();
        sizes.applyPatches(sink);

        assertThat(written()).isEqualTo("_a");
    }

    @Test
    void appliesManyPatchesInOnePass() {
        int count = 500_000;
        for (int i = 0; i < count; i++) {
            write("_");
        }
        for (int i = count - 1; i >= 0; i--) {
            sizes.addPatch(i, 10);
        }

        sizes.applyPatches(sink);

        assertThat(written()).isEqualTo("_10".repeat(count));
    }

    /** Otherwise each level would move the content again, which is quadratic in the nesting. */
    @Test
    void movesNothingUntilTheOutermostContainerEnds() {
        for (int level = 0; level < 3; level++) {
            sizes.begin(sink.length(), -1);
            write("_");
        }
        write("text");

        sizes.end(sink, 12);
        sizes.end(sink, 10);
        assertThat(written()).isEqualTo("___text");

        sizes.end(sink, 9);
        assertThat(written()).isEqualTo("_10_11_12text");
    }

    private void write(String text) {
        text.chars().forEach(sink::put);
    }

    private String written() {
        return new String(sink.array(), 0, sink.length(), StandardCharsets.US_ASCII);
    }

    private static final class DecimalHeader implements SizeBackpatcher.Header {
        @Override
        public int extraBytes(int size) {
            return Integer.toString(size).length();
        }

        @Override
        public void write(byte[] array, int at, byte placeholder, int size) {
            byte[] digits = Integer.toString(size).getBytes(StandardCharsets.US_ASCII);
            array[at] = placeholder;
            System.arraycopy(digits, 0, array, at + 1, digits.length);
        }
    }
}
