package io.patchbay.wamp;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.Size;

import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;

class FingerprintTest {
    @Property
    void incrementalFingerprintMatchesStandaloneFingerprint(
            @ForAll @Size(max = 40) byte[] text, @ForAll List<Byte> ends) {
        int start = text.length / 5;
        Fingerprint points = Fingerprint.randomPoints();
        var hasher = new Fingerprint.Hasher(text, start, points);

        ends.stream()
                .mapToInt(end -> start + Math.floorMod(end, text.length - start + 1))
                .sorted()
                .forEach(
                        end -> {
                            byte[] substring = Arrays.copyOfRange(text, start, end);
                            assertThat(hasher.upTo(end))
                                    .isEqualTo(
                                            new Fingerprint.Hasher(substring, 0, points)
                                                    .upTo(substring.length));
                        });
    }

    @Example
    void distinguishesLengthsAndTwoBitDifferences() {
        Set<Fingerprint> seen = new HashSet<>();
        for (int length = 0; length < 40; length++) {
            seen.add(Fingerprint.of(new byte[length]));
        }
        int bits = 16 * Byte.SIZE;
        for (int bit = 0; bit < bits; bit++) {
            for (int other = 0; other < bit; other++) {
                byte[] text = new byte[16];
                text[bit / 8] |= (byte) (1 << bit % 8);
                text[other / 8] |= (byte) (1 << other % 8);
                seen.add(Fingerprint.of(text));
            }
        }

        assertThat(seen).hasSize(40 + bits * (bits - 1) / 2);
    }

    /** Must hold for any evaluation points, because a router keeps them for its lifetime. */
    @Property(tries = 200)
    void distributesSimilarStringsUniformly() {
        Fingerprint points = Fingerprint.randomPoints();

        long usedBuckets =
                IntStream.range(0, 10_000)
                        .mapToObj(i -> ("com.example.device" + i + ".read").getBytes(UTF_8))
                        .map(text -> new Fingerprint.Hasher(text, 0, points).upTo(text.length))
                        .mapToInt(fingerprint -> Fingerprint.bucket(fingerprint.first(), 16_384))
                        .distinct()
                        .count();

        assertThat(usedBuckets).isBetween(7_200L, 7_800L); // A uniform hash gives about 7485.
    }
}
