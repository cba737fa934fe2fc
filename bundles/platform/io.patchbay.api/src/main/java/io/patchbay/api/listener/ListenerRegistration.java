package io.patchbay.api.listener;

import org.osgi.annotation.versioning.ProviderType;

/** A handle to a registered listener. */
@ProviderType
public interface ListenerRegistration extends AutoCloseable {
    /** Removes the listener. A notification that is already in progress may still be delivered. */
    @Override
    void close();
}
