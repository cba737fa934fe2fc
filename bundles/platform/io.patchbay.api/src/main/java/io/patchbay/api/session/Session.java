package io.patchbay.api.session;

import io.patchbay.api.permission.Action;
import io.patchbay.api.permission.AuthorizationRequest;
import io.patchbay.api.permission.SessionPermissions;
import io.patchbay.api.transport.ConnectionInfo;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.format.DecodeBudget;

import org.osgi.annotation.versioning.ProviderType;

/**
 * A read-only view of an established session. Only the permissions and the {@link
 * Identity#authentication} change. Thread-safe.
 */
@ProviderType
public interface Session {
    /** Returns the WAMP session ID. */
    long id();

    Uri realm();

    /**
     * Returns the identity. Its {@code authentication} changes at each renewal. The {@code
     * authrole} and the active roles of a realm user follow its groups, and are updated at the
     * latest by {@link #permissions}.
     */
    Identity identity();

    ConnectionInfo connection();

    /** Returns the session's permissions under the current grants. */
    SessionPermissions permissions();

    /**
     * Opens a budget for decoding the data of this session. It draws on the memory of the session's
     * realm until the budget is closed or the session ends.
     *
     * @param limit the maximum decoded size in bytes
     */
    DecodeBudget openDecodeBudget(long limit);

    /** Like {@link #openDecodeBudget(long)}, with {@link DecodeBudget#DEFAULT_LIMIT_BYTES}. */
    default DecodeBudget openDecodeBudget() {
        return openDecodeBudget(DecodeBudget.DEFAULT_LIMIT_BYTES);
    }

    /** Describes a request of this session for {@link SessionPermissions#check}. */
    default AuthorizationRequest authorizationRequest(
            Action action, Uri uri, MatchPolicy match, Dict options) {
        return new AuthorizationRequest(action, uri, match, options, id(), connection());
    }
}
