package io.patchbay.spi.session;

import io.patchbay.api.session.Identity;
import io.patchbay.api.transport.EventLoopExecutor;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Uri;

import org.osgi.annotation.versioning.ProviderType;

import java.util.Optional;

/** An OSGi service of the core that opens the sessions of relays. Thread-safe. */
@ProviderType
public interface RawSessions {
    /**
     * Opens a message-level session with the given identity, or returns empty if the realm does not
     * exist. Must be called on {@code loop}, which must be a transport event loop.
     *
     * @param roles the client's roles and features, as in {@code HELLO.Details.roles}
     */
    Optional<RawSession> open(
            Uri realm,
            Identity identity,
            Dict roles,
            EventLoopExecutor loop,
            RawSessionHandler handler);
}
