package io.patchbay.traffic;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.spi.traffic.TrafficSource.RealmView;
import io.patchbay.wamp.Uri;

import org.junit.jupiter.api.Test;

import java.lang.reflect.Proxy;

class RealmTrafficTest {
    private long taskNanos;

    private final RealmView view =
            (RealmView)
                    Proxy.newProxyInstance(
                            getClass().getClassLoader(),
                            new Class<?>[] {RealmView.class},
                            (self, method, arguments) ->
                                    switch (method.getName()) {
                                        case "taskNanos" -> taskNanos;
                                        default -> 0;
                                    });

    @Test
    void samplesTheTimeOfLongTasksInMillisecondsPerSecond() {
        var realm = new RealmTraffic(Uri.of("shop"), view, () -> 8, () -> 8);
        taskNanos = 7_000_000_000L;
        realm.sample(5);

        taskNanos += 2_000_000_000L;
        realm.sample(5);

        assertThat(Rows.number(realm.history.latest(), "task_ms")).isEqualTo(400);
    }
}
