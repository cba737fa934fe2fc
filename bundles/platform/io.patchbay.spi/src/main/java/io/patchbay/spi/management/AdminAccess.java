package io.patchbay.spi.management;

import io.patchbay.api.http.HttpRequest;
import io.patchbay.wamp.Uri;

import org.osgi.annotation.versioning.ProviderType;

import java.util.concurrent.CompletionStage;

/**
 * Checks the credentials of an HTTP request as the admin API does, for a route that needs no login
 * but shows more to an operator. Thread-safe and non-blocking.
 */
@ProviderType
public interface AdminAccess {
    /**
     * Returns whether the client may call a procedure in the master realm. The procedure is not
     * called. Failed logins are throttled and logged like those of the admin API.
     *
     * @return a stage that never fails. Its value is {@code false} if the request has no valid
     *     credentials of the master realm, or if they cannot be checked now
     */
    CompletionStage<Boolean> mayCall(HttpRequest request, Uri procedure);
}
