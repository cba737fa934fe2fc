package io.patchbay.auth.anonymous;

import io.patchbay.api.auth.AuthExchange;
import io.patchbay.api.auth.AuthMethod;
import io.patchbay.api.auth.AuthOutcome;
import io.patchbay.api.auth.AuthRequest;
import io.patchbay.api.auth.Principal;
import io.patchbay.api.auth.WampAuthMethod;
import io.patchbay.api.session.Identity;
import io.patchbay.wamp.Dict;

import org.osgi.service.component.annotations.Component;

import java.util.UUID;

/**
 * The {@code anonymous} authentication method. Accepts every client and assigns it a random authid
 * and the role {@code anonymous}, unless a dynamic authenticator decides. The realm's sources
 * restrict the client addresses.
 */
@Component(immediate = true)
@WampAuthMethod(method = "anonymous")
public final class AnonymousAuth implements AuthMethod {
    @Override
    public AuthExchange begin(AuthRequest request) {
        Principal principal = request.principal();
        Identity identity = principal.isDynamic() ? principal.identity("anonymous") : anonymous();
        return AuthExchange.completed(new AuthOutcome.Accepted(identity));
    }

    private static Identity anonymous() {
        return new Identity(
                UUID.randomUUID().toString(), "anonymous", "anonymous", "static", Dict.EMPTY);
    }
}
