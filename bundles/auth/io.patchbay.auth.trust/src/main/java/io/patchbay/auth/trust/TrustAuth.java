package io.patchbay.auth.trust;

import io.patchbay.api.auth.AuthExchange;
import io.patchbay.api.auth.AuthMethod;
import io.patchbay.api.auth.AuthOutcome;
import io.patchbay.api.auth.AuthRequest;
import io.patchbay.api.auth.WampAuthMethod;
import io.patchbay.api.session.Identity;
import io.patchbay.wamp.InvalidOptionException;

import org.osgi.service.component.annotations.Component;

/**
 * The {@code trust} authentication method, which accepts the client's authid without credentials.
 * The realm's sources restrict the client addresses.
 */
@Component(immediate = true)
@WampAuthMethod(method = "trust")
public final class TrustAuth implements AuthMethod {
    @Override
    public AuthExchange begin(AuthRequest request) {
        if (!request.details().has("authid")) {
            throw new InvalidOptionException("authid", null, "a username");
        }
        String username = request.principal().username();
        return AuthExchange.completed(new AuthOutcome.Accepted(Identity.ofUser(username, "trust")));
    }
}
