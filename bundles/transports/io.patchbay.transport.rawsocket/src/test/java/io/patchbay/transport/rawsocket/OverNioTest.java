package io.patchbay.transport.rawsocket;

import org.junit.jupiter.api.Tag;

/** Runs the transport contract with NIO instead of epoll. */
@Tag("slow")
class OverNioTest extends RawSocketTransportTest {
    @Override
    String[] settings() {
        return new String[] {"io.transport", "nio"};
    }
}
