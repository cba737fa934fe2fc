package io.patchbay.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.api.http.HttpRequest;
import io.patchbay.api.http.HttpResponse;
import io.patchbay.api.metrics.MetricSource;
import io.patchbay.api.transport.ConnectionInfo;
import io.patchbay.spi.management.AdminAccess;
import io.patchbay.testsupport.Timeouts;

import org.junit.jupiter.api.Test;

import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

class MetricsRouteTest {
    private final MetricsRoute route = new MetricsRoute();

    @Test
    void exposesJvmMetrics() throws Exception {
        HttpResponse response = get();

        assertThat(response.status()).isEqualTo(200);
        assertThat(response.headers().get("content-type").get(0))
                .startsWith("text/plain; version=0.0.4");
        assertThat(text(response))
                .contains("jvm_memory_used_bytes{area=\"heap\"} ")
                .contains("jvm_threads_current ")
                .contains("jvm_gc_collections_total{gc=")
                .contains("process_cpu_seconds_total ")
                .contains("process_start_time_seconds ");
    }

    @Test
    void mergesSourcesIntoOneFamily() throws Exception {
        route.bind(sink -> sink.counter("patchbay_x_total", "Xs", 1, "listener", "a"));
        route.bind(sink -> sink.counter("patchbay_x_total", "Xs", 2, "listener", "b"));

        String text = text(get());

        assertThat(text)
                .containsOnlyOnce("# TYPE patchbay_x_total counter")
                .containsOnlyOnce("# HELP patchbay_x_total Xs")
                .contains("patchbay_x_total{listener=\"a\"} 1.0\n")
                .contains("patchbay_x_total{listener=\"b\"} 2.0\n");
    }

    @Test
    void addsUpRealmsUnlessTheClientMaySeeTheirNames() throws Exception {
        double[] bounds = {Double.POSITIVE_INFINITY};
        for (String realm : List.of("acme.a", "acme.b")) {
            route.bind(
                    sink -> {
                        sink.counter("patchbay_c_total", "C", 1, "realm", realm, "rule", realm);
                        sink.gauge("patchbay_g", "G", 2, "kind", "realm", "realm", realm);
                        sink.histogram(
                                "patchbay_h", "H", bounds, new long[] {3}, 1, "realm", realm);
                    });
        }
        AdminAccess allowing = (request, procedure) -> CompletableFuture.completedStage(true);

        route.setAccess(allowing);
        assertThat(text(get())).contains("patchbay_h_count{realm=\"acme.a\"} 3\n");

        route.unsetAccess(allowing);
        assertThat(text(get())).doesNotContain("acme");

        route.setAccess((request, procedure) -> CompletableFuture.completedStage(false));
        assertThat(text(get()))
                .doesNotContain("acme")
                .contains("patchbay_c_total{realm=\"_other\",rule=\"_other\"} 2.0\n")
                .contains("patchbay_g{kind=\"realm\",realm=\"_other\"} 4.0\n")
                .contains("patchbay_h_count{realm=\"_other\"} 6\n");
    }

    @Test
    void selectsBoundedNumberOfNonzeroSamples() {
        route.bind(
                sink -> {
                    for (int i = 0; i < 1000; i++) {
                        sink.gauge("patchbay_many", "Many", i, "index", "n" + i);
                    }
                });
        var sink = new SelectingSink(List.of("patchbay_many"));

        route.collect(sink);

        assertThat(sink.samples())
                .hasSize(SelectingSink.MAX_SAMPLES_PER_METRIC)
                .startsWith(
                        Map.of(
                                "name",
                                "patchbay_many",
                                "labels",
                                Map.of("index", "n1"),
                                "value",
                                1.0));
    }

    @Test
    void sumsIdenticalSeries() throws Exception {
        route.bind(sink -> sink.gauge("patchbay_open", "Open", 3));
        route.bind(sink -> sink.gauge("patchbay_open", "Open", 4));

        assertThat(text(get())).contains("patchbay_open 7.0\n");
    }

    @Test
    void exposesCumulativeBucketsAndSumsIdenticalHistograms() throws Exception {
        double[] bounds = {0.5, Double.POSITIVE_INFINITY};
        route.bind(sink -> sink.histogram("patchbay_h_seconds", "H", bounds, new long[] {1, 2}, 7));
        route.bind(sink -> sink.histogram("patchbay_h_seconds", "H", bounds, new long[] {3, 0}, 1));

        assertThat(text(get()))
                .contains(
                        """
                        # TYPE patchbay_h_seconds histogram
                        patchbay_h_seconds_bucket{le="0.5"} 4
                        patchbay_h_seconds_bucket{le="+Inf"} 6
                        patchbay_h_seconds_count 6
                        patchbay_h_seconds_sum 8.0
                        """);
    }

    @Test
    void isolatesSourcesWithInvalidHistograms() throws Exception {
        double[] bounds = {Double.POSITIVE_INFINITY};
        long[] counts = {1};
        route.bind(sink -> sink.histogram("patchbay_finite", "H", new double[] {1}, counts, 1));
        route.bind(sink -> sink.histogram("patchbay_le", "H", bounds, counts, 1, "le", "1"));
        route.bind(
                sink -> {
                    sink.gauge("patchbay_z", "Z", 1);
                    sink.histogram("patchbay_z", "Z", bounds, counts, 1);
                });

        assertThat(text(get())).contains("patchbay_z 1.0\n").doesNotContain("_bucket");
    }

    @Test
    void escapesLabelValues() throws Exception {
        route.bind(sink -> sink.gauge("patchbay_open", "Open", 3, "path", "a\"b\\c\nd"));

        assertThat(text(get())).contains("patchbay_open{path=\"a\\\"b\\\\c\\nd\"} 3.0\n");
    }

    @Test
    void isolatesFailingSources() throws Exception {
        route.bind(
                sink -> {
                    sink.gauge("patchbay_before", "Before", 1);
                    throw new AssertionError("broken");
                });
        route.bind(sink -> sink.gauge("not a name", "", 1));
        route.bind(sink -> sink.gauge("patchbay_odd", "Odd", 1, "label"));
        route.bind(sink -> sink.counter("patchbay_negative_total", "Negative", -1));
        route.bind(sink -> sink.counter("patchbay_nan_total", "NaN", Double.NaN));
        route.bind(sink -> sink.gauge("patchbay_label", "Label", 1, "a b", "c"));
        route.bind(sink -> sink.gauge("patchbay_twice", "Twice", 1, "a", "b", "a", "c"));
        route.bind(sink -> sink.gauge("patchbay_good", "Good", 1));

        HttpResponse response = get();

        assertThat(response.status()).isEqualTo(200);
        assertThat(text(response))
                .contains("patchbay_before 1.0\n", "patchbay_good 1.0\n")
                .doesNotContain("patchbay_odd", "negative", "nan_total", "patchbay_label");
    }

    @Test
    void rejectsConflictingMetricTypes() throws Exception {
        MetricSource both =
                sink -> {
                    sink.counter("patchbay_y", "Y", 1);
                    sink.gauge("patchbay_y", "Y", 5);
                };
        route.bind(both);

        assertThat(text(get())).contains("patchbay_y_total 1.0\n").doesNotContain("patchbay_y 5");
    }

    @Test
    void omitsUnboundSource() throws Exception {
        MetricSource source = sink -> sink.gauge("patchbay_gone", "Gone", 1);
        route.bind(source);

        route.unbind(source);

        assertThat(text(get())).doesNotContain("patchbay_gone");
    }

    @Test
    void sharesScrapeBetweenConcurrentRequests() throws Exception {
        var collections = new AtomicInteger();
        var release = new CountDownLatch(1);
        route.bind(
                sink -> {
                    collections.incrementAndGet();
                    await(release);
                });

        var first = route.handle(request("GET")).toCompletableFuture();
        var second = route.handle(request("GET")).toCompletableFuture();
        release.countDown();

        assertThat(second.get(Timeouts.WAIT_MILLIS, TimeUnit.MILLISECONDS))
                .isSameAs(first.get(Timeouts.WAIT_MILLIS, TimeUnit.MILLISECONDS));
        assertThat(collections).hasValue(1);
        assertThat(get()).isNotSameAs(first.get());
    }

    @Test
    void rejectsPost() throws Exception {
        HttpResponse response = route.handle(request("POST")).toCompletableFuture().get();

        assertThat(response.status()).isEqualTo(405);
        assertThat(response.headers()).containsEntry("allow", List.of("GET, HEAD"));
    }

    private HttpResponse get() throws Exception {
        return route.handle(request("GET"))
                .toCompletableFuture()
                .get(Timeouts.WAIT_MILLIS, TimeUnit.MILLISECONDS);
    }

    private static String text(HttpResponse response) {
        return new String(response.body(), StandardCharsets.UTF_8);
    }

    private static HttpRequest request(String method) {
        return new HttpRequest(
                method,
                "/metrics",
                Map.of(),
                Map.of(),
                new byte[0],
                new ConnectionInfo("http", "test", new InetSocketAddress(0), false, List.of()));
    }

    private static void await(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
