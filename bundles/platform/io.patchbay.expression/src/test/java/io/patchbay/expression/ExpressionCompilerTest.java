package io.patchbay.expression;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.patchbay.json.InvalidJsonException;
import io.patchbay.json.Json;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

class ExpressionCompilerTest {
    private static final Map<String, ?> CONSTANTS =
            object(
                    """
                    {"variables": {
                       "field": "email",
                       "empty": "$map",
                       "headers": {"x-tenant": "acme", "x-trace": "on"},
                       "overrides": {"x-trace": "off", "x-region": "eu"},
                       "shared": "{{variables.headers}}",
                       "whole": "{{request.body}}",
                       "error": "{{action.error.kwargs |> put(code, {{action.error.error_uri}})}}"},
                     "status_codes": {"com.example.error.not_found": 404}}
                    """);

    private static final Map<String, ?> CONTEXT =
            object(
                    """
                    {"request": {"method": "POST", "body": {
                       "sku": "ZPK1972", "price": 13.99, "qty": "3", "discount": -2.5, "gift": "true",
                       "note": "", "none": null, "tags": ["new", "sale", "eco"], "scores": [7, 3, 9],
                       "nothing": [], "customer": {"first": "John", "last": "Doe", "email": "j@foo.com"}}},
                     "action": {"error": {"error_uri": "com.example.error.not_found", "kwargs": {}}}}
                    """);

    private final ExpressionCompiler compiler =
            new ExpressionCompiler(CONSTANTS, Set.of("request", "action", "security"));

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "plain text|'plain text'",
                "{{request.body.price}}|13.99",
                "{{ request.body.none }}|null",
                "{{request.body.customer}}|{'first':'John','last':'Doe','email':'j@foo.com'}",
                "'{{request.method}}/{{request.body.sku}} '|'POST/ZPK1972 '",
                "no {{request.body.sku}} at {{request.body.price}}|'no ZPK1972 at 13.99'",
                "{{request.method}}{{request.method}}|'POSTPOST'",
                "is {{request.body.tags}}|'is [\\'new\\',\\'sale\\',\\'eco\\']'",
                "{{request.body.price ~ integer}}|13",
                "{{request.body.price ~ string}}|'13.99'",
                "{{request.body.qty ~ float}}|3.0",
                "{{request.body.gift ~ boolean}}|true",
                "{{request.body.discount ~ abs}}|2.5",
                "{{request.body.discount ~ abs ~ integer}}|2",
                "{{request.body.note ~ integer}}|''",
                "{{request.body.tags ~ head}}|'new'",
                "{{request.body.nothing ~ head}}|''",
                "{{request.body.tags ~ last}}|'eco'",
                "{{request.body.tags ~ tail}}|['sale','eco']",
                "{{request.body.tags ~ nth(2)}}|'sale'",
                "{{request.body.scores ~ min}}|3",
                "{{request.body.scores ~ tail ~ max}}|9",
                "{{request.body.tags ~ length}}|3",
                "{{request.body.customer ~ size}}|3",
                "{{request.body.tags ~ random(3) ~ length}}|3",
                "{{request.body.customer ~ get({{variables.field}})}}|'j@foo.com'",
                "{{request.body.customer ~ get('phone', '')}}|''",
                "{{request.body.customer ~ get(phone, none)}}|'none'",
                "{{status_codes ~ get({{action.error.error_uri}}, 500) ~ integer}}|404",
                "{{variables.error}}|{'code':'com.example.error.not_found'}",
                "{{variables.whole.customer.first}}|'John'",
                "{{variables.shared.x-tenant}}|'acme'",
                "{{variables.headers ~ merge({{variables.overrides}}) ~ get(x-trace)}}|'off'",
                "{{variables.headers ~ merge(_, {{variables.overrides}}) ~ get(x-trace)}}|'off'",
                "{{variables.headers ~ merge({{variables.overrides}}, _) ~ get(x-trace)}}|'on'",
                "{{variables.empty ~ put(a, {{request.body.qty}})}}|{'a':'3'}",
                "{{request.body.customer ~ with([first, phone])}}|{'first':'John'}",
                "{{request.body.customer ~ without([first, {{variables.field}}])}}|{'last':'Doe'}",
                "{{request.body.gift ~ not}}|false",
                "{{request.body.sku ~ equals(ZPK1972)}}|true",
                "{{request.body.qty ~ equals(4)}}|false",
                "{{request.body.price ~ greater(13.5)}}|true",
                "{{request.body.price ~ less({{request.body.qty}})}}|false",
                "{{request.body.customer ~ has(first)}}|true",
                "{{request.body.gift ~ and({{request.body.customer ~ has(phone)}})}}|false",
                "{{request.body.gift ~ or(false)}}|true",
                "{{request.body.sku ~ base64:encode}}|'WlBLMTk3Mg=='",
                "{{request.body.sku ~ base64:encode ~ base64:decode}}|'ZPK1972'"
            })
    void evaluatesExpression(String source, String expected) throws Exception {
        String expression =
                source.replace("~", "|>").startsWith("'")
                        ? source.replace('\'', '"')
                        : source.replace("~", "|>");

        Object value = compiler.compile(expression, "").evaluate(CONTEXT);

        assertThat(new String(Json.write(value), StandardCharsets.UTF_8))
                .isEqualTo(expected.replace("\\'", "\\\"").replace('\'', '"'));
    }

    @Test
    void evaluatesNestedExpressions() throws Exception {
        Template template =
                compiler.compile(
                        object("{'args': ['{{request.body.sku}}', {'n': 5}], 'plain': null}"), "");

        assertThat(template.evaluate(CONTEXT))
                .isEqualTo(object("{'args': ['ZPK1972', {'n': 5}], 'plain': null}"));
        assertThat(template.isConstant()).isFalse();
    }

    @Test
    void rejectsDeeplyNestedListArguments() {
        String expression = "{{request.body |> with(" + "[".repeat(100_000) + ")}}";

        assertThatThrownBy(() -> compiler.compile(expression, ""))
                .isInstanceOf(InvalidExpressionException.class)
                .hasMessageEndingWith("nested more than 16 levels deep");
    }

    @Test
    void rejectsPipelineThatIsTooLongToEvaluate() {
        String expression = "{{request.body" + " |> string".repeat(100_000) + "}}";

        assertThatThrownBy(() -> compiler.compile(expression, "").evaluate(CONTEXT))
                .isInstanceOf(InvalidExpressionException.class)
                .hasMessageEndingWith("more than 256 operators");
    }

    @Test
    void foldsConstantExpressions() throws Exception {
        Template template = compiler.compile("{{variables.headers |> put(a, b)}}", "");

        assertThat(template.isConstant()).isTrue();
        assertThat(template.evaluate(Map.of())).isSameAs(template.evaluate(Map.of()));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "{{request.body|at character 15: expected }}",
                "{{}}|at character 3: expected a path",
                "{{request..body}}|at character 3: path 'request..body' has an empty segment",
                "{{reqest.body}}|at character 3: 'reqest' is undefined, expected one of [action,",
                "{{variables.heders}}|'variables.heders' is undefined, expected one of [bomb0,",
                "{{request.body ~ gett(a)}}|at character 19: unknown operator 'gett',"
                        + " expected one of",
                "{{request.body ~ get()}}|at character 19: get takes 1 to 2 arguments, got 0",
                "{{request.body ~ get('a)}}|at character 24: unterminated string literal",
                "{{request.body ~ get(a b)}}|at character 25: expected )",
                "{{variables.field ~ integer}}|the value ~ integer: expected a number"
                        + " of at most 400 digits, got text",
                "{{variables.loop}}|variables.loop -> variables.pool -> variables.loop",
                "{{variables.bomb9}}|the result of the expression is too large"
            })
    void reportsLocationAndCauseOfCompileError(String source, String expectedMessage) {
        var variables = new HashMap<String, Object>((Map<String, ?>) CONSTANTS.get("variables"));
        variables.put("loop", "{{variables.pool}}");
        variables.put("pool", List.of("{{variables.loop}}"));
        variables.put("bomb0", "0123456789abcdef".repeat(16));
        for (int i = 0; i < 9; i++) {
            variables.put("bomb" + (i + 1), ("{{variables.bomb" + i + "}}").repeat(16));
        }
        var failingCompiler =
                new ExpressionCompiler(Map.of("variables", variables), Set.of("request", "action"));
        String expression = source.replace("~", "|>");

        assertThatThrownBy(
                        () ->
                                failingCompiler.compile(
                                        Map.of("a/b", List.of(0, expression)), "/paths"))
                .isInstanceOfSatisfying(
                        InvalidExpressionException.class,
                        e -> {
                            assertThat(e.pointer()).isEqualTo("/paths/a~1b/1");
                            assertThat(e).hasMessageContaining("'" + expression + "'");
                        })
                .hasMessageContaining(expectedMessage.replace("~", "|>"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "{{request.body.nme}}|request.body.nme|request.body.nme is missing",
                "{{request.body.sku.x}}|request.body.sku.x|request.body.sku.x is missing",
                "{{request.body ~ get(nme)}}|request.body|request.body ~ get: no such"
                        + " field 'nme'",
                "{{request.body.sku ~ integer}}|request.body.sku|expected a number of"
                        + " at most 400 digits, got text",
                "{{request.body.tags ~ nth(4)}}|request.body.tags|4 is out of range"
                        + " for a list of 3 items",
                "{{request.body.sku ~ head}}|request.body.sku|expected a list, got text",
                "{{variables.whole ~ get(nme)}}|request.body|no such field 'nme'"
            })
    void reportsPathOfEvaluationError(String source, String path, String expectedMessage)
            throws Exception {
        Template template =
                compiler.compile(Map.of("body", source.replace("~", "|>")), "/response");

        EvaluationException failure =
                catchThrowableOfType(EvaluationException.class, () -> template.evaluate(CONTEXT));

        assertThat(failure).hasMessageContaining(expectedMessage.replace("~", "|>"));
        assertThat(failure.path()).isEqualTo(path);
        assertThat(failure.pointer()).isEqualTo("/response/body");
    }

    @ParameterizedTest
    @CsvSource({"1e999999999", "-1e-999999999", "NaN", "0x10"})
    void rejectsHugeExponentsAndMalformedNumbers(String number) throws Exception {
        Template template = compiler.compile("{{request.n |> integer}}", "");

        assertThatThrownBy(() -> template.evaluate(Map.of("request", Map.of("n", number))))
                .isInstanceOf(EvaluationException.class);
    }

    @Test
    void rejectsResultExceedingCostBudget() throws Exception {
        String expression = "{{request.text}}";
        for (int i = 0; i < 8; i++) {
            expression = expression + expression;
        }
        Template template = compiler.compile(expression, "");

        assertThatThrownBy(
                        () ->
                                template.evaluate(
                                        Map.of("request", Map.of("text", "x".repeat(100_000)))))
                .isInstanceOf(EvaluationException.class)
                .hasMessageContaining("too large");
    }

    @SuppressWarnings("unchecked")
    private static Map<String, ?> object(String json) {
        try {
            return (Map<String, ?>)
                    Json.read(json.replace('\'', '"').getBytes(StandardCharsets.UTF_8));
        } catch (InvalidJsonException e) {
            throw new IllegalArgumentException(e);
        }
    }

    @Test
    void listsPathsReferencedByField() throws InvalidExpressionException {
        Template template =
                compiler.compile(
                        object(
                                """
                                {"headers": {"x-sku": "no {{request.body.sku}}", "x-on": "on"},
                                 "body": "{{variables.error}}",
                                 "more": "{{variables.headers |> put(x-a, {{request.method}})}}"}
                                """),
                        "");

        assertThat(template.referencedPaths(List.of("headers", "x-sku")))
                .containsExactly("request.body.sku");
        assertThat(template.referencedPaths(List.of("headers", "x-on"))).isEmpty();
        assertThat(template.referencedPaths(List.of("body")))
                .containsExactlyInAnyOrder("action.error.kwargs", "action.error.error_uri");
        assertThat(template.referencedPaths(List.of("more", "x-a")))
                .containsExactly("request.method");
    }
}
