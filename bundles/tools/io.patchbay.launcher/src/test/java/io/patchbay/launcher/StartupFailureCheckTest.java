package io.patchbay.launcher;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

import java.util.Optional;

class StartupFailureCheckTest {
    private Optional<String> failure = Optional.empty();
    private long now;
    private final StartupFailureCheck check = new StartupFailureCheck(() -> failure, () -> now);

    private void runAfterGracePeriod(String current) {
        now += StartupFailureCheck.GRACE_PERIOD.toNanos();
        failure = Optional.ofNullable(current);
        check.run();
    }

    @Test
    void failsOnlyIfProblemPersists() {
        runAfterGracePeriod("apis.json: unknown action type");
        check.run();
        runAfterGracePeriod(null);
        runAfterGracePeriod("realms.json: expected JSON");

        assertThatThrownBy(() -> runAfterGracePeriod("realms.json: expected JSON"))
                .isInstanceOf(StartupException.class)
                .hasMessage("realms.json: expected JSON");
    }
}
