package io.patchbay.deployer;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.patchbay.api.management.ManagementEvents;
import io.patchbay.api.metrics.MetricSource;
import io.patchbay.deployer.repository.BundleJar;
import io.patchbay.json.Json;
import io.patchbay.spi.realm.RealmDirectory;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.Supplier;

/**
 * Reports each deployment as one log line, one audit entry and one management event, and counts it.
 * Thread-safe.
 */
final class DeploymentLog {
    private static final Logger LOG = LoggerFactory.getLogger(Deployer.class);
    private static final Logger AUDIT = LoggerFactory.getLogger("io.patchbay.audit");

    private enum Outcome {
        INSTALLED,
        UPDATED,
        REMOVED,
        REJECTED,
        ROLLED_BACK;

        String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    private final AtomicLongArray counts = new AtomicLongArray(Outcome.values().length);
    private final Supplier<@Nullable ManagementEvents> events;

    DeploymentLog(Supplier<@Nullable ManagementEvents> events) {
        this.events = events;
    }

    void installed(BundleJar jar) {
        LOG.info("Installed bundle {}", jar);
        record(Outcome.INSTALLED, describe(jar));
    }

    void replaced(BundleJar previous, BundleJar jar, boolean isRollback) {
        String change =
                "%s from %s (%s) to %s (%s)"
                        .formatted(
                                jar.name(),
                                previous.version(),
                                previous.source(),
                                jar.version(),
                                jar.source());
        LOG.info(isRollback ? "Rolled back bundle {}" : "Updated bundle {}", change);
        Map<String, Object> details = describe(jar);
        details.put("previous_version", previous.version().toString());
        record(isRollback ? Outcome.ROLLED_BACK : Outcome.UPDATED, details);
    }

    void removed(BundleJar jar) {
        LOG.info("Removed bundle {}", jar);
        record(Outcome.REMOVED, describe(jar));
    }

    /** Reports a file that is not a bundle. */
    void rejected(String file, String reason) {
        LOG.error("Rejected deploy/{}: {}", file, reason);
        record(
                Outcome.REJECTED,
                Map.of("name", file, "location", "deploy/" + file, "reason", reason));
    }

    void rejected(BundleJar jar, String reason, @Nullable Throwable cause) {
        LOG.error("Rejected bundle {}: {}", jar, reason, cause);
        Map<String, Object> details = describe(jar);
        details.put("reason", reason);
        record(Outcome.REJECTED, details);
    }

    /** Reports that the previous version was restarted because its replacement failed. */
    void restored(BundleJar jar, BundleJar failed, String reason, @Nullable Throwable cause) {
        LOG.error("Rolled back bundle {} to {}: {}", failed, jar.version(), reason, cause);
        Map<String, Object> details = describe(jar);
        details.put("previous_version", failed.version().toString());
        details.put("reason", reason);
        record(Outcome.ROLLED_BACK, details);
    }

    static Map<String, Object> describe(BundleJar jar) {
        var details = new LinkedHashMap<String, Object>();
        details.put("name", jar.name());
        details.put("version", jar.version().toString());
        details.put("location", jar.source());
        details.put("sha256", jar.checksum());
        return details;
    }

    private void record(Outcome outcome, Map<String, Object> details) {
        counts.incrementAndGet(outcome.ordinal());
        String topic = "bondy.bundle." + outcome.label();
        var entry = new LinkedHashMap<String, Object>();
        entry.put("time", Instant.now().toString());
        entry.put("event", topic);
        entry.putAll(details);
        AUDIT.info("{}", new String(Json.write(entry), UTF_8));
        ManagementEvents publisher = events.get();
        if (publisher != null) {
            publisher.publish(RealmDirectory.MASTER, Uri.of(topic), Payload.of(details));
        }
    }

    void collect(MetricSource.Sink sink) {
        for (Outcome outcome : Outcome.values()) {
            sink.counter(
                    "patchbay_bundle_deployments_total",
                    "Bundles that were `installed`, `updated`, `removed`, `rejected` or"
                            + " `rolled_back`",
                    (double) counts.get(outcome.ordinal()),
                    "outcome",
                    outcome.label());
        }
    }
}
