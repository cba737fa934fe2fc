package io.patchbay.jsonschema;

import static io.patchbay.jsonschema.CompiledSchemaTest.json;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.patchbay.api.schema.JsonSchema.Violation;
import io.patchbay.wamp.format.DecodeBudget;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.List;
import java.util.Map;

class SchemaPatternTest {
    /** The texts are JSON strings. */
    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            quoteCharacter = '"',
            textBlock =
                    """
                    ^\\s+$ ; '\\u00a0\\u000b\\ufeff' ; '\\u0085'
                    ^[^\\S]$ ; '\\u2003' ; 'a'
                    ^.$ ; '😀' ; '\\r'
                    ^.$ ; '\\u0085' ; '\\u2028'
                    ^a$ ; 'a' ; 'a\\n'
                    a\\b ; 'aé' ; 'ab'
                    ^[^]$ ; '\\n' ; ''
                    a[]|b ; 'b' ; 'a]'
                    ^\\u{1F600}\\ud83d\\ude00$ ; '😀😀' ; '😀'
                    ^[\\b]\\cJ\\0\\x41\\v$ ; '\\b\\n\\u0000A\\u000b' ; 'b'
                    ^\\p{Letter}\\P{Lu}\\p{Script=Greek}\\p{Emoji}$ ; 'éaβ😀' ; 'éAβ😀'
                    ^[\\w-.]+\\-{a}$ ; 'a-.-{a}' ; ',-{a}'
                    ^(?<name>a){02}$ ; 'aa' ; 'a{02}'
                    ^(?=.*\\d)(?!a|b)\\w+$ ; 'cb1' ; 'b1'
                    ^(?=.*\\d)(?!a|b)\\w+$ ; '1' ; 'c'
                    """)
    void matchesLikeEcmaScript(String pattern, String matching, String other) throws Exception {
        var schema = new CompiledSchema(Map.of("pattern", pattern));

        assertThat(schema.validate(json(matching), new DecodeBudget())).isEmpty();
        assertThat(schema.validate(json(other), new DecodeBudget()))
                .extracting(Violation::keyword)
                .containsExactly("pattern");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            quoteCharacter = '"',
            textBlock =
                    """
                    (?i)a ; (?i
                    \\Aa ; \\A
                    \\pL ; \\p
                    [[:alpha:]] ; [:alpha:]
                    a{,2} ; {,2}
                    a** ; *
                    a) ; unmatched
                    \\p{Greek} ; Greek
                    ^(?=a)b|c ; lookaround
                    (?<!a)b ; lookaround
                    a{1001} ; 1000
                    """)
    void refusesWhatWouldHaveAnotherMeaning(String pattern, String message) {
        assertThatThrownBy(() -> SchemaPattern.compile(pattern))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(message);
    }

    @Test
    void limitsSizeOfTranslation() {
        for (String part : List.of("(", "\\p{L}", "a{1000}")) {
            assertThatThrownBy(() -> SchemaPattern.compile(part.repeat(10_000)))
                    .hasMessageContaining("too large");
        }
    }
}
