package io.patchbay.security.dynamic;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.patchbay.support.memory.MemoryBudget;
import io.patchbay.support.memory.NodeMemory;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.format.DecodeLimitException;

import org.junit.jupiter.api.Test;

import java.util.Collections;
import java.util.List;
import java.util.Map;

class AuthProcedureClientTest {
    private static final Uri REALM = Uri.of("com.example.results");

    private final MemoryBudget memory = NodeMemory.SHARED.realm(REALM);

    private long usedWhileParsing(int lists) {
        Payload result = Payload.of(Collections.nCopies(lists, List.of()), Map.of());
        return AuthProcedureClient.parse(REALM, result, args -> memory.used());
    }

    @Test
    void chargesResultWhileItIsParsed() {
        assertThat(usedWhileParsing(1000)).isPositive();
        assertThat(memory.used()).isZero();
    }

    @Test
    void refusesLargeResult() {
        assertThatThrownBy(() -> usedWhileParsing(10_000)).isInstanceOf(DecodeLimitException.class);
    }
}
