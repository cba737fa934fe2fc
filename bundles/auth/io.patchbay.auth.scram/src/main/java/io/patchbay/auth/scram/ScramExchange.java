package io.patchbay.auth.scram;

import io.patchbay.api.auth.AuthExchange;
import io.patchbay.api.auth.AuthOutcome;
import io.patchbay.api.auth.AuthRequest;
import io.patchbay.api.auth.ChannelBinding;
import io.patchbay.api.auth.CredentialType;
import io.patchbay.api.auth.ScramKey;
import io.patchbay.api.session.Identity;
import io.patchbay.support.crypto.Hashes;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.InvalidOptionException;

import org.jspecify.annotations.Nullable;

import java.security.MessageDigest;
import java.util.Base64;
import java.util.HashMap;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * The WAMP-SCRAM exchange with one client.
 *
 * @param nonce the client nonce followed by the server nonce
 * @param binding the channel binding of the connection
 */
record ScramExchange(AuthRequest request, String nonce, ChannelBinding binding)
        implements AuthExchange {

    @Override
    public CompletionStage<AuthOutcome> start() {
        ScramKey key = request.principal().scram();
        var extra = new HashMap<String, Object>();
        extra.put("nonce", nonce);
        extra.put("salt", Base64.getEncoder().encodeToString(key.salt()));
        extra.put("kdf", key.kdf());
        extra.put("iterations", (long) key.iterations());
        extra.put("memory", key.memory() == 0 ? null : (Long) (long) key.memory());
        return CompletableFuture.completedStage(new AuthOutcome.Challenge(Dict.of(extra)));
    }

    @Override
    public CompletionStage<AuthOutcome> authenticate(String signature, Dict extra) {
        ScramKey key = request.principal().scram();
        String authMessage = authMessage(key);
        byte[] proof = decodeBase64(signature).orElse(new byte[0]);
        boolean valid =
                matchesNonceAndBinding(extra)
                        & ScramProof.verify(key.storedKey(), authMessage, proof);
        Identity identity = identity(Hashes.hmacSha256(key.serverKey(), authMessage));
        return CompletableFuture.completedStage(
                AuthOutcome.of(valid, request.principal(), CredentialType.SCRAM, identity));
    }

    private Identity identity(byte[] signature) {
        String verifier = "v=" + Base64.getEncoder().encodeToString(signature);
        Identity identity = request.principal().identity(ScramAuth.NAME);
        return identity.withExtra(identity.authextra().with("verifier", verifier));
    }

    /** Builds the "AuthMessage" defined by the specification. */
    private String authMessage(ScramKey key) {
        Base64.Encoder base64 = Base64.getEncoder();
        String authid = request.details().string("authid", "");
        String clientNonce = request.details().dict("authextra").string("nonce", "");
        String clientFirst =
                "n=" + authid.replace("=", "=3D").replace(",", "=2C") + ",r=" + clientNonce;
        String serverFirst =
                "r=" + nonce + ",s=" + base64.encodeToString(key.salt()) + ",i=" + key.iterations();
        String bindingInput = base64.encodeToString(ScramProof.channelBindingInput(binding));
        return clientFirst + "," + serverFirst + ",c=" + bindingInput + ",r=" + nonce;
    }

    /** Returns whether AUTHENTICATE repeats this exchange's nonce and channel binding. */
    private boolean matchesNonceAndBinding(Dict extra) {
        try {
            return nonce.equals(extra.string("nonce"))
                    && Objects.equals(binding.kind(), extra.string("channel_binding"))
                    && matchesBindingData(extra.string("cbind_data"));
        } catch (InvalidOptionException e) {
            return false;
        }
    }

    private boolean matchesBindingData(@Nullable String data) {
        return data == null
                ? binding.isNone()
                : decodeBase64(data)
                        .filter(bytes -> MessageDigest.isEqual(bytes, binding.data()))
                        .isPresent();
    }

    static Optional<byte[]> decodeBase64(String base64) {
        try {
            return Optional.of(Base64.getDecoder().decode(base64));
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
    }
}
