package io.patchbay.auth.cryptosign;

import io.patchbay.api.auth.AuthExchange;
import io.patchbay.api.auth.AuthOutcome;
import io.patchbay.api.auth.ChannelBinding;
import io.patchbay.api.auth.CredentialType;
import io.patchbay.api.auth.Principal;
import io.patchbay.api.session.Identity;
import io.patchbay.support.crypto.Ed25519;
import io.patchbay.support.crypto.RandomSecrets;
import io.patchbay.wamp.Dict;

import org.jspecify.annotations.Nullable;

import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * The Cryptosign challenge/response exchange with one client. Confined to the client's event loop.
 */
final class CryptosignExchange implements AuthExchange {
    static final int CHALLENGE_BYTES = 32;
    private static final HexFormat HEX = HexFormat.of();

    private final Principal principal;
    private final byte[] publicKey;
    private final ChannelBinding binding;
    private final byte[] challenge = RandomSecrets.bytes(CHALLENGE_BYTES);
    private final byte[] message;

    CryptosignExchange(Principal principal, byte[] publicKey, ChannelBinding binding) {
        this.principal = principal;
        this.publicKey = publicKey;
        this.binding = binding;

        this.message = binding.isNone() ? challenge : xor(challenge, binding.data());
    }

    static byte[] xor(byte[] challenge, byte[] channelId) {
        byte[] bound = challenge.clone();
        for (int i = 0; i < bound.length; i++) {
            bound[i] ^= channelId[i];
        }
        return bound;
    }

    @Override
    public CompletionStage<AuthOutcome> start() {
        var extra = new LinkedHashMap<String, @Nullable Object>();
        extra.put("challenge", HEX.formatHex(challenge));
        // Clients written for Crossbar expect the key even without a binding.
        extra.put("channel_binding", binding.isNone() ? null : binding.kind());
        return CompletableFuture.completedStage(new AuthOutcome.Challenge(Dict.copyOf(extra)));
    }

    @Override
    public CompletionStage<AuthOutcome> authenticate(String signature, Dict extra) {
        boolean valid = isValidSignature(signature) & isAuthorizedKey();
        Identity identity = principal.identity(CryptosignAuth.NAME);
        return CompletableFuture.completedStage(
                AuthOutcome.of(valid, principal, CredentialType.KEY, identity));
    }

    /** Verifies a hex-encoded signature, optionally followed by the signed message. */
    private boolean isValidSignature(String response) {
        int digits = 2 * Ed25519.SIGNATURE_BYTES;
        String expected = HEX.formatHex(message);
        if (response.length() != digits
                && !(response.length() == digits + expected.length()
                        && response.substring(digits).equalsIgnoreCase(expected))) {
            return false;
        }
        try {
            return Ed25519.verify(publicKey, message, HEX.parseHex(response, 0, digits));
        } catch (IllegalArgumentException e) {
            return false;
        }
    }

    private boolean isAuthorizedKey() {
        boolean authorized = false;
        for (byte[] key : principal.authorizedKeys()) {
            authorized |= MessageDigest.isEqual(key, publicKey);
        }
        return authorized;
    }
}
