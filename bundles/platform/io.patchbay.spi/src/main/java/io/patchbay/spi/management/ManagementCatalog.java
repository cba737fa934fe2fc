package io.patchbay.spi.management;

import io.patchbay.api.management.ManagementOperation;

import java.util.List;

/** An OSGi service that lists the installed management operations. Thread-safe. */
public interface ManagementCatalog {
    /**
     * Returns an immutable snapshot, sorted by name. It is the same instance until the operations
     * change, and it does not keep the classes of their bundles loaded.
     */
    List<ManagementOperation> operations();

    /** Returns whether an operation is part of the distribution, as opposed to a plug-in. */
    default boolean isBuiltIn(ManagementOperation operation) {
        return false;
    }
}
