package io.patchbay.tracing;

import io.opentelemetry.exporter.otlp.http.trace.OtlpHttpSpanExporter;
import io.patchbay.api.bridge.Sink;
import io.patchbay.api.listener.ListenerRegistration;
import io.patchbay.api.metrics.MetricSource;
import io.patchbay.spi.cluster.Cluster;
import io.patchbay.spi.trace.Tracer;
import io.patchbay.support.plugin.Tracing;
import io.patchbay.support.reload.LiveSettings;

import org.jspecify.annotations.Nullable;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Modified;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.Map;
import java.util.Optional;

/** Installs a tracer that exports spans over OTLP/HTTP. */
@Component(name = TracingSettings.PID, immediate = true)
public final class TracingComponent implements MetricSource {
    private static final Logger LOG = LoggerFactory.getLogger(TracingComponent.class);

    private final LiveSettings<TracingSettings> settings =
            new LiveSettings<>(TracingSettings.class);
    private volatile @Nullable Cluster cluster;
    private volatile OpenTelemetryTracer tracer;
    private ListenerRegistration registration;

    /** Starts tracing. Fails if the configuration is invalid. */
    @Activate
    public TracingComponent(Map<String, Object> properties) {
        this.tracer = newTracer(settings.load(properties));
        this.registration = install(tracer, settings.get());
    }

    @Modified
    void modified(Map<String, Object> properties) {
        settings.update(properties, this::replaceTracer);
    }

    private void replaceTracer(TracingSettings changed) {
        OpenTelemetryTracer previous = tracer;
        tracer = newTracer(changed);
        registration = install(tracer, changed);
        previous.close();
    }

    @Deactivate
    void deactivate() {
        settings.close();
        registration.close();
        tracer.close();
    }

    @Reference(cardinality = ReferenceCardinality.OPTIONAL, policy = ReferencePolicy.DYNAMIC)
    void setCluster(Cluster current) {
        cluster = current;
    }

    void unsetCluster(Cluster removed) {
        cluster = cluster == removed ? null : cluster;
    }

    private static ListenerRegistration install(Tracer tracer, TracingSettings settings) {
        ListenerRegistration installed = Tracing.install(tracer);
        LOG.info("Exporting traces to {}", settings.endpoint().getHost());
        return installed;
    }

    private OpenTelemetryTracer newTracer(TracingSettings settings) {
        var exporter =
                OtlpHttpSpanExporter.builder()
                        .setEndpoint(settings.endpoint().toString())
                        .setHeaders(settings::headers)
                        .build();

        return new OpenTelemetryTracer(
                settings,
                exporter,
                () -> Optional.ofNullable(cluster).map(known -> known.self().name()));
    }

    @Override
    public void collect(Sink sink) {
        tracer.collect(sink);
    }
}
