package io.patchbay.api.contract;

import io.patchbay.api.listener.ListenerRegistration;
import io.patchbay.wamp.Uri;

import org.osgi.annotation.versioning.ProviderType;

import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The contracts of all realms. An OSGi service of the feature {@code contracts}. It is empty until
 * the stored contracts are loaded, which precedes the node's readiness. Thread-safe and
 * non-blocking.
 *
 * <p>The results are not filtered by permissions, and do not tell whether a procedure has a callee.
 */
@ProviderType
public interface Catalog {
    /** Returns the contracts of one kind, sorted by URI. The list is empty for an unknown realm. */
    List<Contract> list(Uri realm, Contract.Kind kind);

    /**
     * Returns the contract that applies to a concrete URI. As with registrations, an exact match
     * takes precedence, then the longest prefix, then the wildcard whose empty components come
     * last.
     */
    Optional<Contract> find(Uri realm, Contract.Kind kind, Uri uri);

    /**
     * Adds a listener that receives a realm after its contracts have changed, on this or another
     * node. It is called by one thread at a time and must not block.
     */
    ListenerRegistration listen(Consumer<Uri> listener);
}
