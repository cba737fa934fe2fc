package io.patchbay.support.spec;

import io.patchbay.api.config.ConfigException;
import io.patchbay.spi.store.CorruptRecordException;
import io.patchbay.spi.store.RecordMap;
import io.patchbay.support.health.ProblemKind;
import io.patchbay.support.health.ProblemReporter;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The stored records of one kind that cannot be loaded. They stay in the store, where the
 * management API can delete or replace them, and never prevent other records from loading.
 * Thread-safe.
 */
public final class Quarantine implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Quarantine.class);

    private static final int MAX_REPORTED_NAMES = 5;

    private final String kind;
    private final Map<String, String> reasons = new TreeMap<>();
    private final ProblemReporter problems = new ProblemReporter();

    /**
     * Creates an empty quarantine.
     *
     * @param kind the term for a record in messages, such as {@code relay}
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
    public synchronized void add(String name, String reason) {
        if (!reason.equals(reasons.put(name, reason))) {
            LOG.error("Quarantined stored {} {}: {}; delete or replace it", kind, name, reason);
            report();
        }
    }

    public synchronized void remove(String name) {
        if (reasons.remove(name) != null) {
            report();
        }
    }

    /** Replaces the records with the given ones, which map names to reasons. */
    public synchronized void replaceAll(Map<String, String> current) {
        reasons.keySet().retainAll(current.keySet());
        current.forEach(this::add);
        report();
    }

    /** Returns a snapshot of the names of the records. */
    public synchronized Set<String> names() {
        return new TreeSet<>(reasons.keySet());
    }

    /** Raises one problem for all records, because clients choose their number and names. */
    private void report() {
        if (reasons.isEmpty()) {
            problems.clear(ProblemKind.RECORD_QUARANTINED, kind);
        } else {
            List<String> names = reasons.keySet().stream().limit(MAX_REPORTED_NAMES).toList();
            String message =
                    "%d stored records cannot be loaded, including %s"
                            .formatted(reasons.size(), names);
            problems.raise(ProblemKind.RECORD_QUARANTINED, kind, message);
        }
    }

    /** Stops reporting the records as a problem of the node. */
    @Override
    public void close() {
        problems.close();
    }
}
