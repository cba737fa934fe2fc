package io.patchbay.bench.load;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.patchbay.bench.net.NioConnection;
import io.patchbay.bench.net.NioConnectionHandler;
import io.patchbay.bench.net.Target;
import io.patchbay.bench.wire.MqttFraming;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.Callable;

@Command(
        name = "mqtt",
        description =
                "Publishes to mqtt://host:port with QoS 1, as the baseline for bridge"
                        + " benchmarks.")
final class MqttCommand implements Callable<Integer> {
    @Mixin private LoadOptions options = new LoadOptions();

    @Mixin private PublishWorkloadOptions workload = new PublishWorkloadOptions();

    @Option(names = "--topic", defaultValue = "limit", description = "default: ${DEFAULT-VALUE}")
    private String topic = "";

    private int opened;

    @Override
    public Integer call() {
        return options.run("mqtt", this::run);
    }

    private void run(LoadRun run) {
        if (run.target().scheme() != Target.Scheme.MQTT) {
            throw options.usageError("--url: expected mqtt://host:port");
        }
        workload.report(run.report());
        CallDriver driver = new CallDriver(run, workload.payload);
        for (int i = 0; i < workload.publishers; i++) {
            new MqttPublisher(driver).connect(run);
        }
        run.await("connect", () -> opened == workload.publishers);
        driver.closedLoop(workload.depth);
    }

    private final class MqttPublisher implements NioConnectionHandler {
        private static final int MAX_PACKET_ID = 0xffff;

        private final CallDriver driver;
        private final Caller caller;
        private final ByteBuffer message;
        private final int idOffset;
        private @Nullable NioConnection connection;
        private int lastId;

        MqttPublisher(CallDriver driver) {
            this.driver = driver;
            this.caller = driver.add(this::send);
            byte[] name = topic.getBytes(US_ASCII);
            idOffset = Short.BYTES + name.length;
            message = ByteBuffer.allocate(idOffset + Short.BYTES + workload.payload);
            message.putShort((short) name.length).put(name).putShort((short) 0);
            message.put(PayloadGenerator.text(workload.payload).getBytes(US_ASCII));
        }

        void connect(LoadRun run) {
            try {
                connection = run.loop().connect(run.target(), null, new MqttFraming(), this);
            } catch (IOException e) {
                throw new LoadRunException(String.valueOf(e.getMessage()));
            }
        }

        private long send() {
            lastId = lastId % MAX_PACKET_ID + 1;
            message.putShort(idOffset, (short) lastId);
            if (connection != null) {
                connection.send(message.array());
            }
            return lastId;
        }

        @Override
        public void onOpen() {
            opened++;
        }

        @Override
        public void onMessage(byte[] data, int from, int length) {
            driver.onResponse(caller, ByteBuffer.wrap(data).getShort(from) & MAX_PACKET_ID);
        }

        @Override
        public void onFailure(String reason) {
            throw new LoadRunException("MQTT connection failed: " + reason);
        }
    }
}
