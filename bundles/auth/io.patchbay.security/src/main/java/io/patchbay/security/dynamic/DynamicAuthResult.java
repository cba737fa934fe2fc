package io.patchbay.security.dynamic;

import io.patchbay.api.auth.CraKey;
import io.patchbay.api.auth.ScramKey;
import io.patchbay.api.session.Identity;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Uri;

import org.jspecify.annotations.Nullable;

import java.util.List;

/**
 * The result of a dynamic authenticator.
 *
 * @param realm the realm to which the client is assigned
 * @param authid the client's authid
 * @param isAuthidAssigned whether the authenticator returned the authid, rather than accepting the
 *     one in HELLO
 * @param roles the client's roles; at least one
 * @param extra the {@code authextra} to send in WELCOME
 * @param cra the WAMP-CRA key, or {@code null} if none was returned
 * @param scram the SCRAM keys, or {@code null} if none were returned
 * @param publicKey the Cryptosign public key, or {@code null} if none was returned
 */
public record DynamicAuthResult(
        Uri realm,
        String authid,
        boolean isAuthidAssigned,
        List<String> roles,
        Dict extra,
        @Nullable CraKey cra,
        @Nullable ScramKey scram,
        byte @Nullable [] publicKey) {
    /** The {@code authprovider} of clients that a dynamic authenticator admitted. */
    public static final String PROVIDER = "dynamic";

    /** Returns the identity that the client has after authenticating with the given method. */
    public Identity identity(String method) {
        return Identity.ofExternal(authid, roles, method, PROVIDER).withExtra(extra);
    }
}
