package io.patchbay.spi.presence;

import org.osgi.annotation.versioning.ProviderType;

/**
 * Keeps the member lists of topics. This singleton OSGi service is used by the core, which
 * authorizes the calls and knows which topics its sessions have entered. Thread-safe.
 */
@ProviderType
public interface PresenceService {
    /**
     * Returns the empty state of a realm. It needs no closing: the core stops running the tasks of
     * the context, fails the waiting reads and releases the memory.
     */
    RealmPresence open(PresenceContext context);
}
