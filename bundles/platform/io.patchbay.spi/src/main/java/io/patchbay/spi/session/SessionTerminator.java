package io.patchbay.spi.session;

import io.patchbay.api.session.Session;
import io.patchbay.wamp.Uri;

import org.osgi.annotation.versioning.ProviderType;

import java.util.function.Predicate;

/** An OSGi service that terminates sessions on this router. */
@ProviderType
public interface SessionTerminator {
    /**
     * Closes the matching sessions of a realm with GOODBYE, except for the router's internal
     * sessions. Scans all sessions of the realm, so it must not be called on an event loop.
     *
     * @param filter selects the sessions; evaluated on the calling thread
     * @param reason the GOODBYE reason
     * @param message a human-readable explanation
     * @return the number of terminated sessions
     */
    int terminate(Uri realm, Predicate<Session> filter, Uri reason, String message);
}
