package io.patchbay.core.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.api.metrics.MetricSource;
import io.patchbay.wamp.Uri;

import org.junit.jupiter.api.Test;

import java.util.HashMap;

class RouterCountersTest {
    @Test
    void aggregatesAbortReasonsBeyondTheLimit() {
        var counters = new RouterCounters();
        var aborts = new HashMap<String, Double>();
        for (int i = 0; i < 150; i++) {
            counters.aborted(Uri.of("com.example.error" + i));
        }

        counters.collect(
                new MetricSource.Sink() {
                    @Override
                    public void counter(String name, String help, double value, String... labels) {
                        if (name.equals("patchbay_aborts_total")) {
                            aborts.put(labels[1], value);
                        }
                    }

                    @Override
                    public void gauge(String name, String help, double value, String... labels) {}
                });

        assertThat(aborts).hasSize(101).containsEntry("_other", 50.0);
    }
}
