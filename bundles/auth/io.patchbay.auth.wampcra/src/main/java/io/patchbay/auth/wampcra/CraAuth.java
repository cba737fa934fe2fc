package io.patchbay.auth.wampcra;

import io.patchbay.api.auth.AuthExchange;
import io.patchbay.api.auth.AuthMethod;
import io.patchbay.api.auth.AuthOutcome;
import io.patchbay.api.auth.AuthRequest;
import io.patchbay.api.auth.CraKey;
import io.patchbay.api.auth.CredentialType;
import io.patchbay.api.auth.Principal;
import io.patchbay.api.auth.WampAuthMethod;
import io.patchbay.api.session.Identity;
import io.patchbay.json.Json;
import io.patchbay.support.crypto.Hashes;
import io.patchbay.support.crypto.RandomSecrets;
import io.patchbay.wamp.Dict;

import org.osgi.service.component.annotations.Component;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * The {@code wampcra} authentication method, in which the client signs a challenge with a shared
 * secret. Specification: "Challenge Response Authentication".
 */
@Component(immediate = true)
@WampAuthMethod(method = CraAuth.NAME)
public final class CraAuth implements AuthMethod {
    static final String NAME = "wampcra";

    private static final int NONCE_BYTES = 24;

    @Override
    public Set<CredentialType> requiredCredentials() {
        return Set.of(CredentialType.CRA);
    }

    @Override
    public AuthExchange begin(AuthRequest request) {
        return new CraExchange(request, challenge(request));
    }

    /** Builds the challenge: a JSON object with the session details and a nonce. */
    private static String challenge(AuthRequest request) {
        var json = new LinkedHashMap<String, Object>();
        // Echo the client's authid: the resolved username would reveal that it is an alias.
        json.put("authid", request.details().string("authid", ""));
        json.put("authrole", request.details().string("authrole", "default"));
        json.put("authmethod", NAME);
        json.put("authprovider", Identity.REALM_USER);
        json.put("nonce", RandomSecrets.base64Url(NONCE_BYTES));
        json.put("timestamp", Instant.now().truncatedTo(ChronoUnit.MILLIS).toString());
        json.put("session", request.session());
        return new String(Json.write(json), StandardCharsets.UTF_8);
    }

    private record CraExchange(AuthRequest request, String challenge) implements AuthExchange {
        @Override
        public CompletionStage<AuthOutcome> start() {
            CraKey key = request.principal().cra();
            var extra = new LinkedHashMap<String, Object>();
            extra.put("challenge", challenge);
            if (key.isSalted()) {
                extra.put("salt", key.salt());
                extra.put("keylen", (long) key.keyLength());
                extra.put("iterations", (long) key.iterations());
            }
            return CompletableFuture.completedStage(new AuthOutcome.Challenge(Dict.of(extra)));
        }

        @Override
        public CompletionStage<AuthOutcome> authenticate(String signature, Dict extra) {
            byte[] actual = signature.getBytes(StandardCharsets.UTF_8);
            boolean valid = false;
            for (byte[] secret : request.principal().craSecrets()) {
                byte[] expected = Hashes.hmacSha256(secret, challenge);
                valid |= MessageDigest.isEqual(Base64.getEncoder().encode(expected), actual);
            }
            Principal user = request.principal();
            return CompletableFuture.completedStage(
                    AuthOutcome.of(valid, user, CredentialType.CRA, user.identity(NAME)));
        }
    }
}
