package io.patchbay.spi.realm;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Uri;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class UriPatternsTest {
    @ParameterizedTest
    @CsvSource({
        "shop.*, shop., prefix",
        "shop.>, shop., prefix",
        "shop.#, shop., prefix",
        "shop*, shop, prefix",
        "shop.cart*, shop.cart, prefix",
        "shop.+, shop., wildcard",
        "shop.*.add, shop..add, wildcard",
        "*.add, .add, wildcard"
    })
    void translatesTheWildcardsOfOtherProtocols(String text, String correct, String match) {
        assertThat(UriPatterns.findMistake(Uri.of(text), MatchPolicy.EXACT).orElseThrow())
                .startsWith("\"" + correct + "\" with match " + match);
    }

    @ParameterizedTest
    @CsvSource({"shop.cart", "shop.", "shop..add", ".add", "c++.compile"})
    void acceptsPatternWithItsInferredPolicy(String text) {
        Uri uri = Uri.of(text);

        assertThat(UriPatterns.findMistake(uri, MatchPolicy.infer(uri))).isEmpty();
    }
}
