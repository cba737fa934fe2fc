package io.patchbay.cli.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.cli.command.Screen;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Tests the live views on a screen of 80 by 24 characters, with long names and large numbers. */
class TopLayoutTest {
    private static List<String> render(TopLayout layout, String sort) {
        var row = new HashMap<String, Object>();
        String numbers =
                "rate_in rate_out byte_rate_in queue_bytes dropped rate mean_ms sessions calls call_errors publications denials";
        List.of(numbers.split(" ")).forEach(key -> row.put(key, 1_234_567.89));
        List.of("authid", "realm", "uri").forEach(key -> row.put(key, "long.".repeat(20)));
        row.put("session", 9_007_199_254_740_992L);
        row.put("error_rate", 0.04);
        row.put("pending_calls", 12L);
        row.put("pending_invocations", 0L);
        row.put("last_error", "shop.error.database_down");
        Object totals = Map.of("history", List.of(row));

        List<String> lines =
                layout.render(Collections.nCopies(50, row), totals, sort, new Screen.Size(24, 80));

        assertThat(lines).hasSizeLessThan(24).allMatch(line -> line.length() <= 80);
        assertThat(lines.get(1)).endsWith("drops/s: 1.23M");
        return lines;
    }

    @ParameterizedTest
    @ValueSource(strings = {"rate_in", "queue_bytes", "dropped", "pending_invocations"})
    void showsQueueDropsAndPendingCallsOfSessions(String sort) {
        List<String> lines = render(TopLayout.SESSIONS, sort);

        assertThat(lines.get(3)).endsWith("QUEUE  DROPPED  PENDING");
        assertThat(lines.get(4)).contains("9007199254740992").endsWith("12/0");
    }

    @Test
    void showsTheSortedColumnInAnyCase() {
        assertThat(render(TopLayout.SESSIONS, "byte_rate_in").get(3)).endsWith("BYTES IN/S");
    }

    @Test
    void showsLastErrorOfUris() {
        assertThat(render(TopLayout.URIS, "rate").get(4))
                .contains(" 0.04 ")
                .endsWith("shop.error.database_down");
    }

    @Test
    void showsTheTaskTimeOfRealms() {
        Map<String, Object> row = Map.of("realm", "com.acme", "task_ms", 412.0);
        Object totals = Map.of("history", List.of(row));

        List<String> lines =
                TopLayout.totalsBy("realm")
                        .render(List.of(row), totals, "publications", new Screen.Size(24, 80));

        assertThat(lines.get(3)).contains("TASK MS");
        assertThat(lines.get(4)).contains("412");
    }

    @Test
    void showsDropsAndDenialsOfRealms() {
        assertThat(render(TopLayout.totalsBy("realm"), "publications").get(3))
                .endsWith("DROPPED  DENIALS");
    }
}
