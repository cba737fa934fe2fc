package io.patchbay.bridge;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;

class MappingErrorLoggerTest {
    private final List<String> log = new ArrayList<>();
    private final MappingErrorLogger errorLogger =
            new MappingErrorLogger((mapping, cause) -> log.add(mapping + ": " + cause));

    @Test
    void logsPersistentErrorOnce() {
        report("away", "", "away", "away", "away");

        assertThat(log).containsExactly("orders: away");
    }

    @Test
    void logsAtMostOneErrorPerInterval() {
        for (int i = 0; i < 30; i++) {
            errorLogger.update(
                    "orders", "record " + i, i * MappingErrorLogger.LOG_INTERVAL_NANOS / 10);
        }

        assertThat(log).containsExactly("orders: record 10", "orders: record 20");
    }

    /** Reports the errors one log interval apart. */
    private void report(String... causes) {
        for (int i = 0; i < causes.length; i++) {
            errorLogger.update("orders", causes[i], i * MappingErrorLogger.LOG_INTERVAL_NANOS);
        }
    }
}
