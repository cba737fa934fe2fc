package io.patchbay.spi.realm;

import io.patchbay.api.permission.Action;
import io.patchbay.api.session.Session;
import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Uri;

import org.jspecify.annotations.Nullable;
import org.osgi.annotation.versioning.ProviderType;

import java.util.List;

/**
 * An OSGi service of the core that asks the {@link io.patchbay.api.access.Authorizer} plug-ins as
 * for a message. Thread-safe and non-blocking.
 */
@ProviderType
public interface AuthorizerPlugins {
    /** Returns the first refusal, or {@code null} if all plug-ins allow the action. */
    @Nullable Veto findVeto(Session session, Action action, Uri uri, MatchPolicy match);

    /** Returns the interceptors that an allowed call or publication passes, in their order. */
    default List<String> interceptorsOf(Uri realm, Action action, Uri uri) {
        return List.of();
    }

    /**
     * A plug-in's refusal.
     *
     * @param isFailure whether the plug-in could not decide. This is not a {@code Decision},
     *     because a bundle that imports its package must provide an authorizer
     * @param explanation names the plug-in and gives its reason, for an operator
     */
    record Veto(boolean isFailure, String explanation) {}
}
