package io.patchbay.transport.rawsocket;


/** Runs the transport contract with NIO instead of epoll. */
class OverNioTest extends RawSocketTransportTest {
    @Override
    String[] settings() {
        return new String[] {"io.transport", "nio"};
    }
}
