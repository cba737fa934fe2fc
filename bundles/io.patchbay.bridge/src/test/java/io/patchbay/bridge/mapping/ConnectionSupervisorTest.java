package io.patchbay.bridge.mapping;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;

class ConnectionSupervisorTest {
    private static final Duration NEVER = Duration.ofHours(1);

    @Test
    void backoffContinuesWhenOtherMappingsReleaseTheLink() throws Exception {
        try (var link = new ConnectionSupervisor("link", settings -> settings, () -> NEVER)) {
            var checks = new AtomicInteger();
            var backoff =
                    new FutureTask<>(
                            () -> {
                                link.backOff(NEVER.toNanos(), () -> checks.incrementAndGet() > 3);
                                return checks.get();
                            });
            Thread.ofPlatform().daemon().start(backoff);

            await().atMost(Duration.ofMinutes(1))
                    .until(
                            () -> {
                                link.release();
                                return backoff.isDone();
                            });

            assertThat(backoff.get()).isEqualTo(4);
        }
    }
}
