package io.patchbay.net;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ConnectionLimiterTest {
    private final ConnectionLimiter limiter = new ConnectionLimiter(800);

    private int exhaust(String server) {
        int count = 0;
        while (limiter.tryAcquire(server)) {
            count++;
        }
        return count;
    }

    @Test
    void leavesRoomForOtherServersAndForClients() {
        assertThat(exhaust("first")).isEqualTo(300);
        assertThat(exhaust("second")).isEqualTo(75);
        assertThat(limiter.onAccepted()).isEqualTo(376 - 800);

        for (int i = 0; i < 300; i++) {
            limiter.release("first");
        }
        assertThat(exhaust("first")).isEqualTo(244);
    }

    @Test
    void keepsFewConnectionsWhileClientsHaveAllOthers() {
        while (limiter.onAccepted() < 0) {
            // Clients connect.
        }

        assertThat(exhaust("server")).isEqualTo(48);
    }

    @Test
    void isCrowdedWhileMoreThanHalfIsInUse() {
        int outbound = exhaust("server");
        for (int i = outbound; i < 400; i++) {
            limiter.onAccepted();
        }
        assertThat(limiter.isCrowded()).isFalse();

        limiter.onAccepted();
        assertThat(limiter.isCrowded()).isTrue();
        limiter.release("server");
        assertThat(limiter.isCrowded()).isFalse();
    }
}
