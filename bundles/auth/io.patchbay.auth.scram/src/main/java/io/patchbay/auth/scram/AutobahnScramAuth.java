package io.patchbay.auth.scram;

import io.patchbay.api.auth.AuthExchange;
import io.patchbay.api.auth.AuthMethod;
import io.patchbay.api.auth.AuthOutcome;
import io.patchbay.api.auth.AuthRequest;
import io.patchbay.api.auth.CredentialType;
import io.patchbay.api.auth.Principal;
import io.patchbay.api.auth.ScramKey;
import io.patchbay.api.auth.WampAuthMethod;
import io.patchbay.api.session.Identity;
import io.patchbay.spi.realm.AutobahnScramPrincipal;
import io.patchbay.support.crypto.Hashes;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.InvalidOptionException;

import org.osgi.service.component.annotations.Component;

import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * The {@code scram} authentication method: the dialect of WAMP-SCRAM that AutobahnPython and
 * Crossbar implement. It is available wherever {@code wamp-scram} is, and has no channel binding.
 */
@Component(immediate = true)
@WampAuthMethod(method = "scram")
public final class AutobahnScramAuth implements AuthMethod {
    @Override
    public Set<CredentialType> requiredCredentials() {
        return Set.of(CredentialType.SCRAM);
    }

    @Override
    public AuthExchange begin(AuthRequest request) {
        Dict extra = request.details().dict("authextra");
        if (extra.has("channel_binding")) {
            throw new InvalidOptionException(
                    "authextra.channel_binding",
                    extra.get("channel_binding"),
                    "no value (use wamp-scram for channel binding)");
        }
        String clientNonce = ScramAuth.clientNonce(extra);
        return new Exchange(
                request.principal(),
                request.details().string("authid", ""),
                clientNonce,
                clientNonce + ScramAuth.serverNonce());
    }

    private record Exchange(Principal principal, String authid, String clientNonce, String nonce)
            implements AuthExchange {
        @Override
        public CompletionStage<AuthOutcome> start() {
            ScramKey key = key();
            var extra = new LinkedHashMap<String, Object>();
            extra.put("nonce", nonce);
            extra.put("salt", base64(key.salt()));
            extra.put("kdf", key.kdf().equals("argon2id13") ? "argon2id-13" : key.kdf());
            extra.put("iterations", (long) key.iterations());
            if (key.memory() > 0) {
                extra.put("memory", (long) key.memory());
            }
            return CompletableFuture.completedStage(new AuthOutcome.Challenge(Dict.of(extra)));
        }

        @Override
        public CompletionStage<AuthOutcome> authenticate(String signature, Dict extra) {
            ScramKey key = key();
            String authMessage =
                    "n=%s,r=%s,r=%s,s=%s,i=%s,c=,r=%s"
                            .formatted(
                                    authid,
                                    clientNonce,
                                    nonce,
                                    base64(key.salt()),
                                    key.iterations(),
                                    nonce);
            byte[] proof = ScramExchange.decodeBase64(signature).orElse(new byte[0]);
            boolean valid = ScramProof.verify(key.storedKey(), authMessage, proof);
            String serverSignature = base64(Hashes.hmacSha256(key.serverKey(), authMessage));
            Identity identity = principal.identity(ScramAuth.NAME);
            Dict authextra = identity.authextra().with("scram_server_signature", serverSignature);
            return CompletableFuture.completedStage(
                    AuthOutcome.of(
                            valid, principal, CredentialType.SCRAM, identity.withExtra(authextra)));
        }

        private ScramKey key() {
            return principal instanceof AutobahnScramPrincipal stored
                    ? stored.autobahnScram()
                    : principal.scram();
        }

        private static String base64(byte[] bytes) {
            return Base64.getEncoder().encodeToString(bytes);
        }
    }
}
