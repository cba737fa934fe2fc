package io.patchbay.bridge;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

class ProgressMonitorTest {

    private final ProgressMonitor monitor = new ProgressMonitor();

    private Map<String, String> at(long seconds, String error, long backlog, long completed) {
        return monitor.update(
                List.of(new ProgressMonitor.Sample("m", error, false, backlog, completed)),
                TimeUnit.SECONDS.toNanos(seconds));
    }

    @Test
    void reportsErrorWhileItPersists() {
        assertThat(at(0, "no such topic", 0, 0)).isEmpty();
        assertThat(at(5, "no such topic", 0, 0)).containsEntry("m", "no such topic");
        assertThat(at(6, "", 0, 0)).isEmpty();
    }

    @Test
    void reportsBacklogThatDoesNotMoveWithoutAnError() {
        at(0, "", 0, 0);
        assertThat(at(100, "", 0, 0)).isEmpty();
        assertThat(at(159, "", 3, 0)).isEmpty();
        assertThat(at(160, "", 3, 0)).containsKey("m");
        assertThat(at(161, "", 3, 1)).isEmpty();
    }
}
