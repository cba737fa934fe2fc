package io.patchbay.wamp.format;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.Timeout.ThreadMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.Locale;

class LetterCaseTest {
    @ParameterizedTest
    @ValueSource(strings = {"", "Ab-1", "ΟΔΥΣΣΕΥΣ ΣΑΣ Σ", "İstanbul", "Straße", "𐐀𐐨"})
    void convertsLikeString(String word) {
        for (String text : new String[] {word, "a".repeat(253) + " " + word + word}) {
            assertThat(LetterCase.lower(text)).isEqualTo(text.toLowerCase(Locale.ROOT));
            assertThat(LetterCase.upper(text)).isEqualTo(text.toUpperCase(Locale.ROOT));
        }
    }

    @Test
    @Timeout(value = 120, threadMode = ThreadMode.SEPARATE_THREAD)
    void convertsSpecialLettersInLinearTime() {
        assertThat(LetterCase.lower("Σ".repeat(1_000_000))).endsWith("σς");
        assertThat(LetterCase.lower("İ".repeat(1_000_000))).hasSize(2_000_000);
        assertThat(LetterCase.upper("ß".repeat(1_000_000))).hasSize(2_000_000);
    }
}
