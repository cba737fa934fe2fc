package io.patchbay.api.session;

import io.patchbay.api.permission.SessionPermissions;
import io.patchbay.api.transport.ConnectionInfo;
import io.patchbay.wamp.Uri;

import org.osgi.annotation.versioning.ProviderType;

/**
 * A read-only view of an established session. All properties except the permissions are constant.
 * Thread-safe.
 */
@ProviderType
public interface Session {
    /** Returns the WAMP session ID. */
    long id();

    Uri realm();

    Identity identity();

    ConnectionInfo connection();

    /** Returns the session's permissions under the current grants. */
    SessionPermissions permissions();
}
