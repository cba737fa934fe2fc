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
     * name, a built-in one wins, then the highest service ranking, then the highest bundle version,
     * then the newest. A built-in route of the admin API also wins over that of a plug-in.
     */
    Collection<ManagementProcedure> procedures();
}
