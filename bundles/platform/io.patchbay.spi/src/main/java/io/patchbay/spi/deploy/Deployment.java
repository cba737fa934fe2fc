package io.patchbay.spi.deploy;

import org.osgi.annotation.versioning.ProviderType;

/**
 * A change to one bundle that is in progress: its start, replacement or removal.
 *
 * <p>The deployer registers one OSGi service per change, before it stops the previous version. It
 * unregisters the service after the new version has started, the previous version was restored, or
 * the bundle was removed. At startup, the services for all bundles are registered before the first
 * of those bundles starts. Components use this to distinguish a service that is temporarily
 * unavailable from one that is not installed. Instances are immutable.
 *
 * <p>A bundle that finishes starting after its activation registers another one for that time.
 */
@ProviderType
public interface Deployment {
    /** Returns the symbolic name of the bundle. */
    String bundle();
}
