package io.patchbay.core.registry;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Uri;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.StringJoiner;
import java.util.stream.IntStream;

class FingerprintIndexTest {
    private final Random random = new Random(1);
    private final FingerprintIndex index = new FingerprintIndex(1);

    private Uri randomUri(List<String> components) {
        var text = new StringJoiner(".");
        for (int i = random.nextInt(1, 5); i > 0; i--) {
            text.add(components.get(random.nextInt(components.size())));
        }
        return Uri.of(text.toString());
    }

    @Test
    void matchesLikeTheRegistry() {
        var registry = new UriRegistry<UriPattern>(Uri.of("realm1"));
        for (int i = 0; i < 5000; i++) {
            MatchPolicy match = MatchPolicy.values()[random.nextInt(3)];
            var pattern = UriPattern.of(match, randomUri(List.of("a", "ab", "\u20ac", "")));
            boolean isAdded = random.nextBoolean();
            registry.compute(match, pattern.uri(), (old, ids) -> isAdded ? pattern : null);
            if (isAdded) {
                index.put(pattern, i);
            } else {
                index.remove(pattern);
            }

            Uri topic = randomUri(List.of("a", "ab", "\u20ac"));
            var expected = new ArrayList<UriPattern>();
            registry.forEachMatch(topic, expected::add);
            var candidates = new MatchCandidates(topic);
            var actual = new ArrayList<UriPattern>();
            index.findMatch(candidates, found -> !actual.add(found));
            assertThat(actual).containsExactlyInAnyOrderElementsOf(expected);
            assertThat(index.findMatch(candidates, found -> true))
                    .isEqualTo(registry.bestMatch(topic));
            assertThat(index.size()).isEqualTo(registry.size());
        }
    }

    @Test
    void keepsValuesWhileGrowingAndShrinking() {
        List<UriPattern> patterns =
                IntStream.range(0, 20_000)
                        .mapToObj(i -> UriPattern.of(MatchPolicy.EXACT, Uri.of("device" + i)))
                        .toList();
        for (int i = 0; i < patterns.size(); i++) {
            index.put(patterns.get(i), -1);
            index.put(patterns.get(i), i);
        }
        assertThat(index.size()).isEqualTo(patterns.size());

        for (int i = 0; i < patterns.size(); i++) {
            assertThat(index.get(patterns.get(i))).containsExactly(i);
            assertThat(index.remove(patterns.get(i))).isTrue();
        }

        assertThat(patterns).noneMatch(index::contains);
    }

    @Test
    void distinguishesPoliciesAndTextsWithEqualHashCodes() {
        var fingerprints = new HashSet<Long>();
        for (MatchPolicy match : MatchPolicy.values()) {
            for (String text : List.of("", "\0", "\0\0", "Aa", "BB", "AaBB", "BBAa")) {
                assertThat(fingerprints.add(UriPattern.of(match, Uri.of(text)).fingerprint()))
                        .isTrue();
            }
        }
    }
}
