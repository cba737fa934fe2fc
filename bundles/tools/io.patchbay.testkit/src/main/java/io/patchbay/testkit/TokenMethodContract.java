package io.patchbay.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.api.auth.AuthOutcome;
import io.patchbay.api.auth.TokenKind;
import io.patchbay.wamp.Dict;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Contract tests for authentication methods in which the client presents a token issued by the
 * realm.
 */
public abstract class TokenMethodContract extends AuthMethodContract {
    private static final String TOKEN = "the token of joe";

    /** Returns the kind of token that the method accepts. */
    protected abstract TokenKind kind();

    @Override
    protected TestPrincipal user() {
        return userWithoutCredentials().withToken(kind(), TOKEN);
    }

    @Override
    protected TestPrincipal userWithoutCredentials() {
        return TestPrincipal.named("joe");
    }

    @Override
    protected AuthResponse respond(Dict challenge) {
        return new AuthResponse(TOKEN, Dict.EMPTY);
    }

    @ParameterizedTest
    @EnumSource
    void rejectsTokenOfOtherKind(TokenKind other) {
        if (other != kind()) {
            var exchange = begin(userWithoutCredentials().withToken(other, TOKEN));

            assertThat(outcome(exchange, respond(challenge(exchange))))
                    .isInstanceOf(AuthOutcome.Rejected.class);
        }
    }
}
