package io.patchbay.auth.cryptosign;

import io.patchbay.api.auth.AuthExchange;
import io.patchbay.api.auth.AuthMethod;
import io.patchbay.api.auth.AuthRequest;
import io.patchbay.api.auth.ChannelBinding;
import io.patchbay.api.auth.CredentialType;
import io.patchbay.api.auth.WampAuthMethod;
import io.patchbay.support.crypto.Ed25519;
import io.patchbay.wamp.InvalidOptionException;

import org.osgi.service.component.annotations.Component;

import java.util.HexFormat;
import java.util.Set;

/**
 * The {@code cryptosign} authentication method, in which the client signs a challenge with its
 * Ed25519 private key. Specification: "Cryptosign-based Authentication".
 */
@Component(immediate = true)
@WampAuthMethod(method = CryptosignAuth.NAME)
public final class CryptosignAuth implements AuthMethod {
    static final String NAME = "cryptosign";

    @Override
    public Set<CredentialType> requiredCredentials() {
        return Set.of(CredentialType.KEY);
    }

    @Override
    public AuthExchange begin(AuthRequest request) {
        byte[] publicKey = publicKey(request);
        var binding =
                ChannelBinding.fromRequest(
                        request, id -> id.length == CryptosignExchange.CHALLENGE_BYTES);
        return new CryptosignExchange(request.principal(), publicKey, binding);
    }

    private static byte[] publicKey(AuthRequest request) {
        Object value = request.details().dict("authextra").get("pubkey");
        if (value == null && request.principal().isDynamic()) {
            return request.principal().authorizedKeys().stream()
                    .findFirst()
                    .orElse(new byte[Ed25519.KEY_BYTES]);
        }
        if (value instanceof String text && text.length() == 2 * Ed25519.KEY_BYTES) {
            try {
                return HexFormat.of().parseHex(text);
            } catch (IllegalArgumentException e) {
                // reported below
            }
        }
        throw new InvalidOptionException(
                "authextra.pubkey", value, "an Ed25519 public key of 64 hexadecimal digits");
    }
}
