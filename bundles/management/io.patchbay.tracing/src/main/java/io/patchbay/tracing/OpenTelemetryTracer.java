package io.patchbay.tracing;

import io.opentelemetry.api.trace.SpanKind;
import io.opentelemetry.api.trace.StatusCode;
import io.opentelemetry.api.trace.propagation.W3CTraceContextPropagator;
import io.opentelemetry.context.Context;
import io.opentelemetry.context.propagation.TextMapGetter;
import io.opentelemetry.context.propagation.TextMapPropagator;
import io.opentelemetry.sdk.common.CompletableResultCode;
import io.opentelemetry.sdk.resources.Resource;
import io.opentelemetry.sdk.trace.SdkTracerProvider;
import io.opentelemetry.sdk.trace.data.SpanData;
import io.opentelemetry.sdk.trace.export.BatchSpanProcessor;
import io.opentelemetry.sdk.trace.export.SpanExporter;
import io.opentelemetry.sdk.trace.samplers.Sampler;
import io.patchbay.api.metrics.MetricSource;
import io.patchbay.spi.trace.Span;
import io.patchbay.spi.trace.TraceHeaders;
import io.patchbay.spi.trace.Tracer;
import io.patchbay.wamp.Dict;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;

/** Creates spans with the OpenTelemetry SDK and exports them in batches. Thread-safe. */
final class OpenTelemetryTracer implements Tracer, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(OpenTelemetryTracer.class);

    /** The limit on spans that have ended and are not exported yet. */
    static final int MAX_PENDING_SPANS = 4096;

    /** Bounds names and attributes, which contain URIs and paths that clients choose. */
    private static final int MAX_TEXT_LENGTH = 256;

    private static final Duration EXPORT_INTERVAL = Duration.ofSeconds(1);
    private static final int SHUTDOWN_TIMEOUT_S = 2;
    private static final TextMapPropagator PROPAGATOR = W3CTraceContextPropagator.getInstance();

    private static final TextMapGetter<Map<String, String>> HEADER_GETTER =
            new TextMapGetter<>() {
                @Override
                @SuppressWarnings("deprecation") // still abstract
                public Iterable<String> keys(Map<String, String> headers) {
                    return headers.keySet();
                }

                @Override
                public @Nullable String get(@Nullable Map<String, String> headers, String name) {
                    return headers == null ? null : headers.get(name);
                }
            };

    private final AtomicInteger pending = new AtomicInteger();
    private final LongAdder exported = new LongAdder();
    private final LongAdder failed = new LongAdder();
    private final LongAdder dropped = new LongAdder();
    private final Supplier<Optional<String>> nodeName;
    private final SdkTracerProvider provider;
    private final io.opentelemetry.api.trace.Tracer sdk;
    private volatile boolean isClosed;

    OpenTelemetryTracer(
            TracingSettings settings, SpanExporter exporter, Supplier<Optional<String>> nodeName) {
        this.nodeName = nodeName;
        var processor =
                BatchSpanProcessor.builder(new CountingExporter(exporter))
                        .setMaxQueueSize(MAX_PENDING_SPANS)
                        .setScheduleDelay(EXPORT_INTERVAL)
                        .build();
        this.provider =
                SdkTracerProvider.builder()
                        .setResource(
                                Resource.getDefault().toBuilder()
                                        .put("service.name", settings.serviceName())
                                        .build())
                        .setSampler(
                                Sampler.parentBased(
                                        Sampler.traceIdRatioBased(settings.sampleRatio())))
                        .addSpanProcessor(processor)
                        .build();
        this.sdk = provider.get("io.patchbay");
    }

    @Override
    public @Nullable Span start(Span.Kind kind, String name, Dict parent) {
        Context context =
                PROPAGATOR.extract(Context.root(), TraceHeaders.toHeaders(parent), HEADER_GETTER);
        var span =
                sdk.spanBuilder(truncate(name))
                        .setParent(context)
                        .setSpanKind(SpanKind.valueOf(kind.name()))
                        .startSpan();
        if (!span.isRecording() && kind != Span.Kind.SERVER) {
            return null;
        }
        nodeName.get().ifPresent(node -> span.setAttribute("patchbay.node", node));
        return new SdkSpan(span);
    }

    private static String truncate(String text) {
        return text.length() > MAX_TEXT_LENGTH ? text.substring(0, MAX_TEXT_LENGTH) : text;
    }

    void collect(MetricSource.Sink sink) {
        String name = "patchbay_tracing_spans_total";
        String help =
                "Sampled spans that were `exported`, `failed` to export, or were"
                        + " `dropped` because the queue was full";
        sink.counter(name, help, exported.doubleValue(), "outcome", "exported");
        sink.counter(name, help, failed.doubleValue(), "outcome", "failed");
        sink.counter(name, help, dropped.doubleValue(), "outcome", "dropped");
    }

    /** Exports the ended spans, waiting for a limited time. Open spans are discarded. */
    @Override
    public void close() {
        isClosed = true;
        if (!provider.shutdown().join(SHUTDOWN_TIMEOUT_S, TimeUnit.SECONDS).isDone()) {
            LOG.warn("Timed out exporting the last spans; discarding them");
        }
    }

    private final class SdkSpan implements Span {
        private final io.opentelemetry.api.trace.Span span;

        SdkSpan(io.opentelemetry.api.trace.Span span) {
            this.span = span;
        }

        @Override
        public void setAttribute(String name, Object value) {
            if (value instanceof Long number) {
                span.setAttribute(name, number.longValue());
            } else {
                span.setAttribute(name, truncate(value.toString()));
            }
        }

        @Override
        public Dict inject(Dict options) {
            var headers = new HashMap<String, String>();
            PROPAGATOR.inject(
                    Context.root().with(span),
                    headers,
                    (carrier, name, value) -> headers.put(name, value));
            var result = new LinkedHashMap<>(options.asMap());
            result.remove(TraceHeaders.STATE_OPTION);
            result.putAll(
                    TraceHeaders.toOptions(
                            headers.get(TraceHeaders.PARENT), headers.get(TraceHeaders.STATE)));
            return Dict.of(result);
        }

        /**
         * Enforces the queue limit here, because the SDK does not report how many spans it drops.
         */
        @Override
        public void end(@Nullable String error) {
            if (isClosed || !span.isRecording()) {
                return;
            }
            if (pending.incrementAndGet() > MAX_PENDING_SPANS) {
                pending.decrementAndGet();
                dropped.increment();
                return;
            }
            if (error != null) {
                span.setStatus(StatusCode.ERROR).setAttribute("error.type", truncate(error));
            }
            span.end();
        }
    }

    private final class CountingExporter implements SpanExporter {
        private final SpanExporter target;

        CountingExporter(SpanExporter target) {
            this.target = target;
        }

        @Override
        public CompletableResultCode export(Collection<SpanData> spans) {
            int count = spans.size();
            CompletableResultCode result;
            try {
                result = target.export(spans);
            } catch (RuntimeException e) {
                onExported(count, false);
                throw e;
            }
            return result.whenComplete(() -> onExported(count, result.isSuccess()));
        }

        private void onExported(int count, boolean isSuccess) {
            pending.addAndGet(-count);
            (isSuccess ? exported : failed).add(count);
        }

        @Override
        public CompletableResultCode flush() {
            return target.flush();
        }

        @Override
        public CompletableResultCode shutdown() {
            return target.shutdown();
        }
    }
}
