package io.patchbay.itests.fuzz;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.patchbay.expression.EvaluationException;
import io.patchbay.expression.ExpressionCompiler;
import io.patchbay.expression.InvalidExpressionException;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Fuzzes the parser and the operators of expressions. The text after the last line break is the
 * client's data, which the expression reads as {@code r.text}.
 */
class ExpressionFuzzTest extends FuzzTarget {
    private static final Map<String, ?> CONSTANTS =
            Map.of(
                    "v",
                    Map.of("map", Map.of("a", 1L), "alias", "{{r.text}}", "loop", "{{v.loop}}"));

    @Override
    protected List<byte[]> seeds() {
        return Stream.of(
                        "a {{r.text |> upper |> trim |> replace(A, 'b c')}} {{v.alias}}\n a ",
                        "{{r.text |> split('/') |> slice(1, 2) |> join(-) |> length}}\na/b/c",
                        "{{r.text |> float |> multiply(2.5) |> divide(3) |> round}}\n1e3",
                        "{{r.text |> integer |> add({{r.long}}) |> mod(7) |> abs}}\n-12",
                        "{{r.list |> tail |> nth(1) |> default(x) |> string}}\n",
                        "{{r.list |> random(2) |> max |> greater(1) |> if(a, b)}}\n",
                        "{{v.map |> merge(_, {{r.map}}) |> put(k, 1) |> without([a, b])}}\n",
                        "{{r.map |> get({{r.text}}, '') |> equals(1) |> and(true) |> not}}\nb",
                        "{{r.text |> base64:decode |> base64:encode |> starts_with(Y)}}\nYQ==",
                        "{{r.text |> timestamp:parse |> timestamp:format(yyyy-MM, UTC)}} {{now}}\n"
                                + "2026-01-02T03:04:05Z")
                .map(seed -> seed.getBytes(UTF_8))
                .toList();
    }

    @Override
    protected void run(byte[] input) {
        String text = new String(input, UTF_8);
        int end = text.lastIndexOf('\n');
        Map<String, ?> request =
                Map.of(
                        "text",
                        text.substring(end + 1),
                        "long",
                        Long.MIN_VALUE,
                        "nan",
                        Double.NaN,
                        "bytes",
                        input,
                        "list",
                        List.of(3L, 1.5, "a", List.of()),
                        "map",
                        Map.of("b", 1L));
        try {
            new ExpressionCompiler(CONSTANTS, Set.of("r"))
                    .compile(end < 0 ? text : text.substring(0, end), "")
                    .evaluate(Map.of("r", request));
        } catch (InvalidExpressionException | EvaluationException expected) {
            // These are the two documented ways to fail.
        }
    }
}
