package io.patchbay.api.management;

import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;

import org.osgi.annotation.versioning.ProviderType;

/**
 * An OSGi service that publishes management events. Available while the management API is active.
 * Thread-safe.
 */
@ProviderType
public interface ManagementEvents {
    /**
     * Publishes an event on behalf of the router. Does nothing if the realm does not exist.
     *
     * @param topic a {@code bondy.*} topic
     */
    void publish(Uri realm, Uri topic, Payload payload);
}
