package io.patchbay.relay.spec;

import static io.patchbay.support.spec.RecordBinder.require;

import io.patchbay.wamp.Uri;
import io.patchbay.wamp.UriRule;

import java.util.List;
import java.util.Optional;

/**
 * The relay settings for a realm that exists on both routers.
 *
 * @param authid the relay's identity on the remote router; empty for anonymous authentication
 */
public record RealmSpec(
        Uri uri,
        Optional<String> authid,
        Optional<CryptosignKeySpec> cryptosign,
        List<RelayRoute.Procedure> procedures,
        List<RelayRoute.Topic> topics) {
    public RealmSpec {
        require(uri.isValid(UriRule.LOOSE), "uri", "a valid realm URI");
        require(
                authid.isPresent() == cryptosign.isPresent(),
                authid.isPresent() ? "cryptosign" : "authid",
                "both authid and cryptosign, or neither for anonymous authentication");
    }
}
