package io.patchbay.bench.load;

import io.patchbay.bench.net.NioConnection;
import io.patchbay.bench.net.NioConnectionHandler;
import io.patchbay.bench.wire.RelayFraming;
import io.patchbay.bench.wire.RelayFraming.Role;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/**
 * An echo workload for the bare relay. A frame consists of four bytes reserved for the caller ID,
 * an eight-byte call ID and the payload. Callees return it unchanged.
 */
final class RelayCallWorkload {
    private static final int ID_OFFSET = 4;
    private static final int PAYLOAD_OFFSET = 12;

    private final LoadRun run;
    private final CallDriver driver;
    private final CallWorkloadOptions workload;
    private int opened;

    RelayCallWorkload(LoadRun run, CallDriver driver, CallWorkloadOptions workload) {
        this.run = run;
        this.driver = driver;
        this.workload = workload;
    }

    /** Connects the callees and callers, and adds the callers to the driver. */
    void prepare() {
        for (int i = 0; i < workload.callees; i++) {
            new RelayCallee().connect(Role.CALLEE);
        }
        run.await("callees", () -> opened == workload.callees);
        awaitCalleeRegistration();
        for (int i = 0; i < workload.callers; i++) {
            new RelayCaller().connect(Role.CALLER);
        }
        run.await("callers", () -> opened == workload.callees + workload.callers);
    }

    /** Waits a fixed time, because the relay does not acknowledge new callees. */
    private void awaitCalleeRegistration() {
        run.loop().runUntil(System.nanoTime() + LoadOptions.nanos(0.2));
    }

    /** A caller or callee connection. */
    private abstract class RelayClient implements NioConnectionHandler {
        @Nullable NioConnection connection;

        void connect(Role role) {
            try {
                connection = run.loop().connect(run.target(), null, new RelayFraming(role), this);
            } catch (IOException e) {
                throw new LoadRunException(String.valueOf(e.getMessage()));
            }
        }

        @Override
        public void onOpen() {
            opened++;
        }

        @Override
        public void onFailure(String reason) {
            throw new LoadRunException("relay connection failed: " + reason);
        }
    }

    private final class RelayCallee extends RelayClient {
        @Override
        public void onMessage(byte[] data, int from, int length) {
            if (connection != null) {
                connection.send(data, from, length);
            }
        }
    }

    private final class RelayCaller extends RelayClient {
        private final ByteBuffer frame = ByteBuffer.allocate(PAYLOAD_OFFSET + workload.payload);
        private final Caller caller = driver.add(this::send);
        private long lastId;

        RelayCaller() {
            frame.put(
                    PAYLOAD_OFFSET,
                    PayloadGenerator.text(workload.payload).getBytes(StandardCharsets.US_ASCII));
        }

        private long send() {
            frame.putLong(ID_OFFSET, ++lastId);
            if (connection != null) {
                connection.send(frame.array());
            }
            return lastId;
        }

        @Override
        public void onMessage(byte[] data, int from, int length) {
            driver.onResponse(caller, ByteBuffer.wrap(data).getLong(from + ID_OFFSET));
        }
    }
}
