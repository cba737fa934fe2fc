package io.patchbay.tracing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.opentelemetry.api.trace.StatusCode;
import io.opentelemetry.sdk.common.CompletableResultCode;
import io.opentelemetry.sdk.trace.data.SpanData;
import io.opentelemetry.sdk.trace.export.SpanExporter;
import io.patchbay.api.config.ConfigException;
import io.patchbay.api.config.SettingsBinder;
import io.patchbay.api.metrics.MetricSource;
import io.patchbay.spi.trace.Span;
import io.patchbay.spi.trace.TraceHeaders;
import io.patchbay.wamp.Dict;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;

class OpenTelemetryTracerTest {
    private static final String TRACE = "0af7651916cd43dd8448eb211c80319c";
    private static final String PARENT = "b7ad6b7169203331";

    private final List<SpanData> spans = new CopyOnWriteArrayList<>();
    private final CompletableResultCode exportResult = new CompletableResultCode();

    private OpenTelemetryTracer tracer(String samplePercent) {
        SpanExporter exporter =
                new SpanExporter() {
                    @Override
                    public CompletableResultCode export(Collection<SpanData> batch) {
                        spans.addAll(batch);
                        return exportResult;
                    }

                    @Override
                    public CompletableResultCode flush() {
                        return CompletableResultCode.ofSuccess();
                    }

                    @Override
                    public CompletableResultCode shutdown() {
                        return CompletableResultCode.ofSuccess();
                    }
                };
        return new OpenTelemetryTracer(
                SettingsBinder.bind(TracingSettings.class, Map.of("sample.percent", samplePercent)),
                exporter,
                Optional::empty);
    }

    @Test
    void continuesSampledTraceRegardlessOfSampleRatio() {
        exportResult.succeed();
        Dict options =
                Dict.of("_traceparent", "00-" + TRACE + "-" + PARENT + "-01")
                        .with("_tracestate", "acme=1")
                        .with("_other", 1L);
        Dict injected;
        try (var tracer = tracer("0")) {
            Span span = tracer.start(Span.Kind.CLIENT, "x".repeat(1000), options);
            injected = span.inject(options);
            span.end("app.error");
        }

        assertThat(spans).hasSize(1);
        SpanData span = spans.getFirst();
        assertThat(span.getParentSpanId()).isEqualTo(PARENT);
        assertThat(span.getName()).hasSize(256);
        assertThat(span.getStatus().getStatusCode()).isEqualTo(StatusCode.ERROR);
        assertThat(injected)
                .isEqualTo(
                        options.with(
                                "_traceparent", "00-" + TRACE + "-" + span.getSpanId() + "-01"));
    }

    @Test
    void propagatesDecisionNotToSample() {
        Dict options;
        try (var tracer = tracer("0")) {
            assertThat(tracer.start(Span.Kind.CLIENT, "call", Dict.EMPTY)).isNull();
            options = tracer.start(Span.Kind.SERVER, "GET", Dict.EMPTY).inject(Dict.EMPTY);
        }
        try (var tracer = tracer("100")) {
            assertThat(tracer.start(Span.Kind.CLIENT, "call", options)).isNull();
        }
    }

    @Test
    void startsNewTraceForInvalidContext() {
        try (var tracer = tracer("100")) {
            Dict options = Dict.of("_traceparent", 7L).with("_tracestate", "a\r\nb");

            Dict injected = tracer.start(Span.Kind.CLIENT, "call", options).inject(options);

            assertThat(TraceHeaders.toHeaders(injected)).containsOnlyKeys("traceparent");
            assertThat(injected.has("_tracestate")).isFalse();
        }
    }

    @Test
    void dropsAndCountsSpansWhileCollectorIsStalled() {
        var counts = new HashMap<String, Double>();
        try (var tracer = tracer("100")) {
            for (int i = 0; i < OpenTelemetryTracer.MAX_PENDING_SPANS + 10; i++) {
                tracer.start(Span.Kind.CLIENT, "call", Dict.EMPTY).end(null);
            }
            tracer.collect(
                    new MetricSource.Sink() {
                        @Override
                        public void counter(
                                String name, String help, double value, String... labels) {
                            counts.put(labels[1], value);
                        }

                        @Override
                        public void gauge(
                                String name, String help, double value, String... labels) {}
                    });
            exportResult.succeed();
        }

        assertThat(counts).containsEntry("dropped", 10.0).containsEntry("exported", 0.0);
    }

    @ParameterizedTest
    @CsvSource({
        "sample.percent, 101",
        "endpoint, localhost:4318",
        "endpoint, http://localhost:4318",
        "endpiont, x"
    })
    void rejectsInvalidSetting(String key, String value) {
        assertThatThrownBy(() -> SettingsBinder.bind(TracingSettings.class, Map.of(key, value)))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining(key);
    }
}
