package io.patchbay.spi.store;

import org.jspecify.annotations.Nullable;
import org.osgi.annotation.versioning.ConsumerType;

import java.util.Optional;

/**
 * Declares a map whose records belong to realms; see {@link Store#declare}. A key is the URI of the
 * owning realm, optionally followed by NUL and any text.
 *
 * <p>The methods must be pure, thread-safe and non-blocking. They must accept malformed values, and
 * must not modify them.
 */
@ConsumerType
public interface StoredMap {
    /** Returns the name of the map. */
    String name();

    /**
     * Returns the heap bytes that bundles keep for a record, such as its parsed form and index
     * entries. The store adds what it holds itself.
     */
    default long derivedBytes(String key, byte[] value) {
        return 0;
    }

    /**
     * Returns the URI of the realm that is charged for a record, if that is not its owner. A realm
     * that creates records in a shared realm then cannot use up the quota of that realm. If only
     * the value names that realm, the owner is charged for tombstones and concurrent versions, and
     * a new record also needs an owner that is not full.
     *
     * @param value null for the tombstone and the concurrent versions of the record
     */
    default Optional<String> chargedRealm(String key, byte @Nullable [] value) {
        return Optional.empty();
    }

    /**
     * Classifies a write that does not fit into the quota of its realm. By default, only a change
     * of an existing record may use the reserve.
     *
     * @param previous the stored value, or {@code null} if the record is new
     */
    default Admission admission(String key, byte @Nullable [] previous, byte[] value) {
        return previous == null ? Admission.QUOTA : Admission.RESERVE;
    }

    /** The limit that applies to a write. */
    enum Admission {
        /** The quota of the realm. */
        QUOTA,

        /** The quota and, for a small commit, a reserve beyond it. */
        RESERVE,

        /**
         * None. Only for a write that revokes existing access, and therefore cannot be repeated.
         */
        ALWAYS
    }
}
