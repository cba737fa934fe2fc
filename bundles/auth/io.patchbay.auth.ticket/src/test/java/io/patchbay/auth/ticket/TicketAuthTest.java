package io.patchbay.auth.ticket;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.patchbay.api.auth.AuthMethod;
import io.patchbay.api.auth.TokenKind;
import io.patchbay.testkit.TokenMethodContract;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.InvalidOptionException;

import org.junit.jupiter.api.Test;

class TicketAuthTest extends TokenMethodContract {
    @Override
    protected AuthMethod method() {
        return new TicketAuth();
    }

    @Override
    protected String name() {
        return "ticket";
    }

    @Override
    protected TokenKind kind() {
        return TokenKind.TICKET;
    }

    @Test
    void rejectsHelloWithoutAuthid() {
        assertThatThrownBy(() -> begin(user(), Dict.EMPTY))
                .isInstanceOf(InvalidOptionException.class)
                .hasMessage("option 'authid' is missing, expected a username");
    }
}
