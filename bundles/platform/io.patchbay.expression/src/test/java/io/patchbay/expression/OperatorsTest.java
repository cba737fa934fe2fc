package io.patchbay.expression;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.patchbay.json.Json;
import io.patchbay.wamp.format.DecodeBudget;
import io.patchbay.wamp.format.DecodeLimitException;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** Tests the text, conditional, arithmetic and timestamp operators. {@code ~} is the pipe. */
class OperatorsTest {
    private static final Path REFERENCE =
            Path.of("../../../distribution/docs/reference/expressions.md");
    private static final String CONTEXT =
            """
            {"r": {"topic": "site//pump/7", "none": null, "blank": "", "n": 7, "x": 0.1, "zero": 0,
                   "max": 9223372036854775807, "time": 1709210096789, "huge": 1e300, "list": [1, null]}}
            """;

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            quoteCharacter = '^',
            textBlock =
                    """
                    r.topic ~ mqtt:to_uri; "site.%.pump.7"
                    r.topic ~ mqtt:to_uri ~ mqtt:to_topic; "site//pump/7"
                    'living room/10.0.0.1' ~ mqtt:to_uri; "living%20room.10%2E0%2E0%2E1"
                    r.list ~ string ~ json:parse; [1,null]
                    '[nan, 2]' ~ replace(nan, null) ~ json:parse ~ last ~ add(1); 3
                    r.topic ~ level(1); "site"
                    r.topic ~ level(2); ""
                    r.topic ~ level(-2); "pump"
                    r.topic ~ level(2, //); "pump/7"
                    r.topic ~ split(/); ["site","","pump","7"]
                    r.topic ~ split(.); ["site//pump/7"]
                    r.topic ~ split(/) ~ slice(3) ~ join(.); "pump.7"
                    r.topic ~ split(/) ~ slice(-9, -4); ["site"]
                    r.topic ~ split(/) ~ slice(9, 1); []
                    r.topic ~ split(/) ~ max; "site"
                    r.topic ~ replace(/, '') ~ upper; "SITEPUMP7"
                    r.list ~ join(', '); "1, null"
                    r.blank ~ split(/); ""
                    r.blank ~ starts_with(a) ~ not; true
                    r.blank ~ equals(a) ~ not ~ if(other, same); "other"
                    r.blank ~ if(yes, no); "no"
                    r.none ~ if({{r.absent}}, no); "no"
                    r.n ~ at_least(7) ~ if({{r.n}}, {{r.n ~ divide({{r.zero}})}}); 7
                    r.absent.deeper ~ default({{r.n}}); 7
                    r.none ~ default(a); "a"
                    r.zero ~ default({{r.absent}}); 0
                    r.none ~ empty; true
                    r.list ~ empty; false
                    r.n ~ add(3) ~ multiply(-2) ~ subtract(1); -21
                    r.x ~ add(0.2); 0.3
                    r.x ~ multiply(10); 1.0
                    r.n ~ divide(2); 3.5
                    r.n ~ divide(7); 1
                    r.n ~ divide(3) ~ round(2); 2.33
                    r.n ~ divide(-2) ~ floor; -4
                    r.n ~ divide(2) ~ round; 4
                    r.n ~ multiply(-1) ~ mod(3); 2
                    r.max ~ add(1); 9223372036854775808
                    r.time ~ timestamp:format; "2024-02-29T12:34:56.789Z"
                    r.time ~ timestamp:format(iso, Asia/Kolkata); "2024-02-29T18:04:56.789+05:30"
                    r.time ~ timestamp:format('yyyy-MM-dd`T`HH'); "2024-02-29T12"
                    r.time ~ timestamp:format ~ timestamp:parse; 1709210096789
                    '1970-01-01T01:00:01+01:00' ~ timestamp:parse(iso, Asia/Tokyo); 1000
                    '1970-01-01T01:00:01' ~ timestamp:parse(iso, +01:00); 1000
                    '02.01.1970' ~ timestamp:parse(dd.MM.yyyy); 86400000
                    '1970-01-02 03' ~ timestamp:parse('uuuu-MM-dd HH'); 97200000
                    """)
    void evaluatesOperator(String source, String expected) throws Exception {
        Object value = compile(source).evaluate(document(CONTEXT));

        assertThat(new String(Json.write(value), UTF_8)).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            quoteCharacter = '^',
            textBlock =
                    """
                    r.n ~ divide(0); at character 10: invalid argument of divide: division by zero
                    r.n ~ add(one); invalid argument of add: expected a number
                    r.n ~ greater(one); invalid argument of greater: expected a number
                    r.n ~ round(99); expected a whole number from 0 to 15
                    r.topic ~ level(0); positions count from 1
                    r.topic ~ level(1.5); expected a whole number
                    r.topic ~ split(''); expected text of 1 to 256 characters
                    r.n ~ if(a); if takes 2 arguments, got 1
                    r.time ~ timestamp:format(yyyy-bb); invalid date pattern
                    r.time ~ timestamp:parse(iso, Mars/Olympus); unknown time zone
                    '30.02.2024' ~ timestamp:parse(dd.MM.yyyy); not a timestamp
                    '2024-01-01 03:00' ~ timestamp:parse('yyyy-MM-dd hh:mm'); not a timestamp
                    """)
    void rejectsInvalidConstantAtCompileTime(String source, String message) {
        assertThatThrownBy(() -> compile(source))
                .isInstanceOf(InvalidExpressionException.class)
                .hasMessageContaining(message);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            textBlock =
                    """
                    r.n ~ mod({{r.zero}}); division by zero
                    r.huge ~ multiply({{r.huge}}); the result is out of range
                    r.huge ~ timestamp:format; the timestamp is out of range
                    r.topic ~ timestamp:parse; not a timestamp
                    r.topic ~ level(5); no level 5 in a topic of 4 levels
                    r.topic ~ if(a, b); expected true, false, 1 or 0, got text
                    r.topic ~ add(1) ~ default(0); expected a number
                    r.topic ~ json:parse; not valid JSON
                    r.n ~ split(/); expected text, got a number
                    """)
    void reportsInvalidInput(String source, String message) throws Exception {
        Template template = compile(source);

        assertThatThrownBy(() -> template.evaluate(document(CONTEXT)))
                .isInstanceOf(EvaluationException.class)
                .hasMessageContaining(message);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            textBlock =
                    """
                    r ~ replace(a, {{r}}); the result is too large
                    r ~ replace(a, aa) ~ split(a); more than 65536 parts
                    r ~ contains({{r}}); 1 to 256 characters
                    """)
    void boundsCostOfTextOperators(String source, String message) throws Exception {
        Template template = compile(source);

        assertThatThrownBy(() -> template.evaluate(Map.of("r", "a".repeat(60_000))))
                .isInstanceOf(EvaluationException.class)
                .hasMessageContaining(message);
    }

    @Test
    void parsesRepairedJson() throws Exception {
        Template template = compile("r ~ replace('\0', '') ~ json:parse");

        assertThat(template.evaluate(Map.of("r", "\uFEFF[true]\0"))).isEqualTo(List.of(true));
    }

    @Test
    void chargesNestedJsonValuesToBudget() {
        var context = Map.of("r", "[[" + "{},".repeat(1000) + "{}]]");

        assertThatThrownBy(
                        () -> compile("r ~ json:parse").evaluate(context, new DecodeBudget(50_000)))
                .isInstanceOf(DecodeLimitException.class);
    }

    @Test
    void readsCurrentTimeAtEachEvaluation() throws Exception {
        Template template = compile("now");
        long before = System.currentTimeMillis();

        assertThat(template.isConstant()).isFalse();
        assertThat((Long) template.evaluate(Map.of()))
                .isBetween(before, System.currentTimeMillis());
    }

    @Test
    void documentsEveryOperatorAndEvaluatesExamples() throws Exception {
        String reference = Files.readString(REFERENCE);
        Map<String, ?> sample = document(reference.split("```json\n|\n```\n")[1]);
        var compiler = new ExpressionCompiler(Map.of(), sample.keySet());
        List<MatchResult> examples =
                Pattern.compile("(?m)^\\| `(.*record\\..*)` \\| `(.*)` \\|$")
                        .matcher(reference)
                        .results()
                        .toList();

        assertThat(BuiltInOperators.names())
                .allSatisfy(name -> assertThat(reference).containsPattern("`" + name + "[`(]"));
        assertThat(examples).hasSizeGreaterThan(5);
        for (var example : examples) {
            Object value =
                    compiler.compile(example.group(1).replace("\\|", "|"), "").evaluate(sample);
            assertThat(new String(Json.write(value), UTF_8)).isEqualTo(example.group(2));
        }
    }

    private static Template compile(String source) throws InvalidExpressionException {
        return new ExpressionCompiler(Map.of(), Set.of("r"))
                .compile("{{" + source.replace("~", "|>") + "}}", "");
    }

    @SuppressWarnings("unchecked")
    private static Map<String, ?> document(String json) throws Exception {
        return (Map<String, ?>) Json.read(json.getBytes(UTF_8));
    }

    @ParameterizedTest
    @CsvSource({"x{{r}}", "{{r |> string}}", "{{r |> equals(1)}}", "{{r |> join(x)}}"})
    void chargesTextBeforeCreatingIt(String source) throws InvalidExpressionException {
        Template template = new ExpressionCompiler(Map.of(), Set.of("r")).compile(source, "");
        var context = Map.of("r", Collections.nCopies(1 << 20, "x".repeat(1 << 20)));

        assertThatThrownBy(() -> template.evaluate(context, new DecodeBudget(8 << 20)))
                .isInstanceOf(DecodeLimitException.class);
    }
}
