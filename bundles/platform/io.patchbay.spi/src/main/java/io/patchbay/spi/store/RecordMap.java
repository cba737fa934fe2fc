package io.patchbay.spi.store;

import org.osgi.annotation.versioning.ConsumerType;
import org.osgi.annotation.versioning.ProviderType;

import java.util.Optional;
import java.util.Set;

/**
 * A read-only, in-memory view of one map of the store. Reads are thread-safe and lock-free, and see
 * only durable changes. Values are copies owned by the caller.
 */
@ProviderType
public interface RecordMap {
    String name();

    /**
     * Returns the value of a key after verifying its checksum, or empty if there is no such record.
     *
     * @throws CorruptRecordException if the value is corrupt
     */
    Optional<byte[]> get(String key);

    /** Returns the number of readable records. */
    int size();

    /**
     * Visits the records with the given key prefix in ascending key order. Iteration is weakly
     * consistent and skips corrupt records; see {@link #corruptKeys}.
     */
    void forEach(String prefix, Visitor visitor);

    /**
     * Returns the least key of a readable record that is greater than the given string, or empty.
     * This allows iterating in steps.
     */
    Optional<String> keyAfter(String key);

    /**
     * Returns the keys whose values were found to be corrupt and have not been overwritten or
     * removed since.
     */
    Set<String> corruptKeys();

    /** A callback for iterating over records. */
    @ConsumerType
    @FunctionalInterface
    interface Visitor {
        void visit(String key, byte[] value);
    }
}
