package io.patchbay.auth.oauth2;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.api.auth.AuthMethod;
import io.patchbay.api.auth.AuthOutcome;
import io.patchbay.api.auth.TokenKind;
import io.patchbay.testkit.TokenMethodContract;
import io.patchbay.wamp.Dict;

import org.junit.jupiter.api.Test;

class OAuth2AuthTest extends TokenMethodContract {
    @Override
    protected AuthMethod method() {
        return new OAuth2Auth();
    }

    @Override
    protected String name() {
        return "oauth2";
    }

    @Override
    protected TokenKind kind() {
        return TokenKind.ACCESS_TOKEN;
    }

    @Test
    void acceptsHelloWithoutAuthid() {
        var exchange = begin(user(), Dict.EMPTY);

        assertThat(outcome(exchange, respond(challenge(exchange))))
                .isEqualTo(new AuthOutcome.Accepted(user().identity(name())));
    }
}
