package io.patchbay.testsupport;

import io.patchbay.api.transport.ConnectionHandler;
import io.patchbay.wamp.Uri;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** The far end of an {@link InMemoryChannel}, which only keeps what it receives. */
public final class RecordingPeer implements ConnectionHandler {
    private final List<byte[]> received = new ArrayList<>();

    public List<byte[]> received() {
        return received;
    }

    @Override
    public void receive(byte[] data, int offset, int length) {
        received.add(Arrays.copyOfRange(data, offset, offset + length));
    }

    @Override
    public void onProtocolViolation(String message) {}

    @Override
    public void drained() {}

    @Override
    public void shutDown(Uri reason) {}

    @Override
    public void closed() {}
}
