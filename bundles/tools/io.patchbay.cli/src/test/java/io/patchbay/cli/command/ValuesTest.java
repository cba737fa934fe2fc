package io.patchbay.cli.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.patchbay.json.JsonValues;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.List;
import java.util.Map;

class ValuesTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    7|7
                    null|null
                    [1,true]|[1,true]
                    "7"|"7"
                    two words|"two words"
                    {{event.args}}|"{{event.args}}"
                    """)
    void parsesJsonOrFallsBackToString(String argument, String json) {
        assertThat(Values.json(Values.parse(argument))).isEqualTo(json);
    }

    @ParameterizedTest
    @ValueSource(strings = {"a=[1,", "a={b: 1}", "=1", "a"})
    void rejectsMalformedPair(String pair) {
        assertThatThrownBy(() -> Values.parsePairs(List.of(pair)))
                .isInstanceOfSatisfying(
                        CommandException.class,
                        e -> assertThat(e.exitCode()).isEqualTo(ExitCode.USAGE));
    }

    @Test
    void setsNestedMemberAndKeepsItsSiblings() {
        var target = JsonValues.toMap(Map.of("meta", Map.of("floor", 1)));

        Values.put(target, "meta.desk.row", 2);

        assertThat(Values.json(target)).isEqualTo("{\"meta\":{\"floor\":1,\"desk\":{\"row\":2}}}");
        assertThat(JsonValues.get(target, "meta.floor.missing")).isNull();
    }

    @Test
    void narrowTableLosesItsLastColumnsButNotTheEssentialOne() {
        var items = List.of(Map.of("id", 7, "user", "ann", "age", 3, "queue_bytes", 900));
        Table table = Table.of("id", "user", "age").including("queue_bytes");

        assertThat(table.fit(items, 26, 1, "queue_bytes"))
                .containsExactly("ID  USER  AGE  QUEUE BYTES", "7   ann   3    900");
        assertThat(table.fit(items, 25, 1, "queue_bytes"))
                .containsExactly("ID  USER  QUEUE BYTES", "7   ann   900");
        assertThat(table.fit(items, 5, 1, "queue_bytes"))
                .containsExactly("ID  QUEUE BYTES", "7   900");
    }

    @Test
    void tableCellsFormatTimesAndEscapeControlCharacters() {
        var item = Map.of("ts", 1500, "user", Map.of("groups", List.of("a", "b\tc")));

        assertThat(Table.of("time=ts", "user.groups", "absent").rows(List.of(item)))
                .containsExactly(List.of("1970-01-01T00:00:01Z", "a,b\\u0009c", ""));
    }
}
