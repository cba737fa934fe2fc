package io.patchbay.support.spec;

import io.patchbay.api.config.ConfigException;
import io.patchbay.api.metrics.MetricSource.Sink;
import io.patchbay.spi.store.CorruptRecordException;
import io.patchbay.spi.store.RecordMap;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The stored records of one kind that cannot be loaded. They stay in the store, where the
 * management API can delete or replace them, and never prevent other records from loading.
 * Thread-safe.
 */
public final class Quarantine {
    private static final Logger LOG = LoggerFactory.getLogger(Quarantine.class);

    private final String kind;
    private final Map<String, String> reasons = new ConcurrentHashMap<>();

    /**
     * Creates an empty quarantine.
     *
     * @param kind the term for a record in the log and the metric, such as {@code relay}
     */
    public Quarantine(String kind) {
        this.kind = kind;
    }

    /** Code that decodes, compiles or starts a record. */
    @FunctionalInterface
    public interface Loader<T extends @Nullable Object> {
        T load() throws Exception;
    }

    /**
     * Runs a loader.
     *
     * @throws ConfigException for every failure that the contents of a record can cause, including
     *     a stack overflow and a missing class
     */
    public static <T extends @Nullable Object> T attempt(Loader<T> loader) {
        try {
            return loader.load();
        } catch (ConfigException e) {
            throw e;
        } catch (Exception | StackOverflowError | LinkageError e) {
            var failure = new ConfigException(e.toString());
            failure.initCause(e);
            throw failure;
        }
    }

    /** Returns whether a map has a record, even a corrupt one. */
    public static boolean exists(RecordMap map, String key) {
        try {
            return map.get(key).isPresent();
        } catch (CorruptRecordException e) {
            return true;
        }
    }

    /** Adds a record, and logs it unless it is already present for the same reason. */
    public void add(String name, String reason) {
        if (!reason.equals(reasons.put(name, reason))) {
            LOG.error("Quarantined stored {} {}: {}; delete or replace it", kind, name, reason);
        }
    }

    public void remove(String name) {
        reasons.remove(name);
    }

    /** Replaces the records with the given ones, which map names to reasons. */
    public void replaceAll(Map<String, String> current) {
        reasons.keySet().retainAll(current.keySet());
        current.forEach(this::add);
    }

    /** Returns a snapshot of the names of the records. */
    public Set<String> names() {
        return new TreeSet<>(reasons.keySet());
    }

    public void collect(Sink sink) {
        sink.gauge(
                "patchbay_quarantined_records",
                "Stored records that cannot be loaded. The log names them",
                reasons.size(),
                "kind",
                kind);
    }
}
