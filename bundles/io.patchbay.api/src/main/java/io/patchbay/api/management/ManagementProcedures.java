package io.patchbay.api.management;

import org.osgi.annotation.versioning.ConsumerType;

import java.util.Collection;

/**
 * An OSGi service that contributes management procedures to every realm. It can be registered and
 * unregistered at any time.
 */
@ConsumerType
public interface ManagementProcedures {
    /**
     * Returns the procedures; the result must be constant. If several services provide the same
     * name, the highest service ranking wins, then the highest bundle version, then the newest.
     */
    Collection<ManagementProcedure> procedures();
}
