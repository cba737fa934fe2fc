package io.patchbay.auth.scram;

import io.patchbay.api.auth.AuthExchange;
import io.patchbay.api.auth.AuthMethod;
import io.patchbay.api.auth.AuthRequest;
import io.patchbay.api.auth.ChannelBinding;
import io.patchbay.api.auth.CredentialType;
import io.patchbay.api.auth.WampAuthMethod;
import io.patchbay.support.crypto.RandomSecrets;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.InvalidOptionException;

import org.osgi.service.component.annotations.Component;

import java.util.Base64;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * The {@code wamp-scram} authentication method, in which client and router authenticate each other
 * without transmitting the password. Specification: "Salted Challenge Response Authentication".
 */
@Component(immediate = true)
@WampAuthMethod(method = ScramAuth.NAME)
public final class ScramAuth implements AuthMethod {
    static final String NAME = "wamp-scram";
    private static final int NONCE_BYTES = 16;

    /** A Base64 client nonce, with a generous length limit. */
    private static final Pattern NONCE = Pattern.compile("[A-Za-z0-9+/]{4,256}={0,2}");

    @Override
    public Set<CredentialType> requiredCredentials() {
        return Set.of(CredentialType.SCRAM);
    }

    @Override
    public AuthExchange begin(AuthRequest request) {
        String nonce = clientNonce(request.details().dict("authextra")) + serverNonce();
        return new ScramExchange(request, nonce, ChannelBinding.fromRequest(request, id -> true));
    }

    static String clientNonce(Dict extra) {
        Object nonce = extra.get("nonce");
        if (nonce instanceof String text && NONCE.matcher(text).matches()) {
            return text;
        }
        throw new InvalidOptionException(
                "authextra.nonce", nonce, "random bytes in Base64, up to 256 characters");
    }

    static String serverNonce() {
        return Base64.getEncoder().encodeToString(RandomSecrets.bytes(NONCE_BYTES));
    }
}
