package io.patchbay.api.session;

import io.patchbay.api.permission.Action;
import io.patchbay.api.permission.AuthorizationRequest;
import io.patchbay.api.permission.SessionPermissions;
import io.patchbay.api.transport.ConnectionInfo;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.MatchPolicy;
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

    /** Describes a request of this session for {@link SessionPermissions#check}. */
    default AuthorizationRequest authorizationRequest(
            Action action, Uri uri, MatchPolicy match, Dict options) {
        return new AuthorizationRequest(action, uri, match, options, id(), connection());
    }
}
