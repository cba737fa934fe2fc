package io.patchbay.spi.token;

import io.patchbay.api.auth.TokenKind;
import io.patchbay.wamp.Uri;

import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * An OSGi service that verifies one kind of token for {@link
 * io.patchbay.api.auth.Principal#verifyToken}, which fails with {@code wamp.error.unavailable}
 * while there is none. Thread-safe and non-blocking.
 */
public interface TokenVerifier {

    TokenKind kind();

    /**
     * Returns the subject of an untrusted token, or empty if the token is not valid in the realm.
     * The stage fails like that of {@link TokenAuthority#await}.
     *
     * @param authority a parameter rather than a reference of the service, which thus stays
     *     registered for the logins that wait while the security bundle is replaced
     */
    CompletionStage<Optional<TokenSubject>> verify(
            TokenAuthority authority, Uri realm, String token);
}
