package io.patchbay.bench.wire;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** A sink that records decoded frames. */
final class RecordingFrameSink implements Framing.Sink {
    final List<byte[]> messages = new ArrayList<>();
    final List<byte[]> pings = new ArrayList<>();
    final List<String> closeReasons = new ArrayList<>();

    /** Reads all complete frames and returns the number of bytes consumed. */
    int readAll(Framing framing, byte[] data) {
        int position = 0;
        for (int next = -1; next != position; ) {
            next = position;
            position = framing.readFrame(data, position, data.length, this);
        }
        return position;
    }

    @Override
    public void onMessage(byte[] data, int from, int length) {
        messages.add(Arrays.copyOfRange(data, from, from + length));
    }

    @Override
    public void onPing(byte[] data, int from, int length) {
        pings.add(Arrays.copyOfRange(data, from, from + length));
    }

    @Override
    public void onClose(String reason) {
        closeReasons.add(reason);
    }
}
