package io.patchbay.relay.spec;

import io.patchbay.wamp.Uri;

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
        Optional<CryptosignKeySpec> key,
        List<RelayRoute> procedures,
        List<RelayRoute> topics) {}
