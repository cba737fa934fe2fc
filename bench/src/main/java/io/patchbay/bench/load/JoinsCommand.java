package io.patchbay.bench.load;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.patchbay.bench.net.Target;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

import java.io.IOException;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;

/**
 * Measures the CPU time per new WebSocket session. It has a client of its own, which takes the same
 * three round trips with a router and with NATS: upgrade, login and subscription.
 */
@Command(
        name = "joins",
        description =
                "Opens WebSocket sessions with one subscription each, to a router or to NATS.")
final class JoinsCommand implements Callable<Integer> {
    /** The number of clients that take each step at the same time. */
    private static final int BATCH_SIZE = 50;

    private static final char TEXT_FRAME = 0x81;
    private static final char BINARY_FRAME = 0x82;
    private static final String UPGRADE =
            """
            GET %s HTTP/1.1\r
            Host: 127.0.0.1\r
            Upgrade: websocket\r
            Connection: Upgrade\r
            Sec-WebSocket-Version: 13\r
            Sec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==\r
            %s\r
            """;

    @Mixin private LoadOptions options = new LoadOptions();

    @Option(names = "--sessions", defaultValue = "7000", description = "default: ${DEFAULT-VALUE}")
    private int sessions;

    @Option(names = "--nats", description = "the URL is the WebSocket listener of a NATS server")
    private boolean isNats;

    /** A request by client index, and a text that its successful response contains. */
    private record Step(IntFunction<String> request, String response) {}

    @Override
    public Integer call() {
        return options.run("joins", this::run);
    }

    private void run(LoadRun run) {
        Target target = run.target();
        if (target.scheme() != Target.Scheme.WS || target.tls()) {
            throw options.usageError("--url: expected ws://host:port/path");
        }
        List<Step> steps = isNats ? natsSteps(target.path()) : wampSteps(target.path());
        var open = new ArrayList<Socket>();
        RouterProcess.Usage before = run.router().usage();
        long start = System.nanoTime();
        try {
            while (open.size() < sessions) {
                joinBatch(target, steps, open);
            }
            run.report()
                    .put("sessions", sessions)
                    .put("connects_per_s", sessions / ((System.nanoTime() - start) / 1e9))
                    .put(
                            "router_cpu_us_per_op",
                            run.router().usage().since(before).cpuNanos() / 1e3 / sessions);
            for (Socket socket : open) {
                socket.close();
            }
        } catch (IOException e) {
            throw new LoadRunException("failed after " + open.size() + " connections: " + e);
        }
    }

    private void joinBatch(Target target, List<Step> steps, List<Socket> open) throws IOException {
        int first = open.size();
        while (open.size() < Math.min(first + BATCH_SIZE, sessions)) {
            var socket = new Socket(target.address().getAddress(), target.address().getPort());
            open.add(socket);
            socket.setTcpNoDelay(true);
            socket.setSoLinger(true, 0); // avoids TIME_WAIT, which would use up the ports
            socket.setSoTimeout((int) TimeUnit.NANOSECONDS.toMillis(options.connectNanos()));
        }
        for (Step step : steps) {
            for (int i = first; i < open.size(); i++) {
                open.get(i).getOutputStream().write(step.request.apply(i).getBytes(ISO_8859_1));
            }
            for (Socket socket : open.subList(first, open.size())) {
                await(socket, step.response);
            }
        }
    }

    private List<Step> wampSteps(String path) {
        String upgrade = UPGRADE.formatted(path, "Sec-WebSocket-Protocol: wamp.2.json\r\n");
        String hello = "[1,\"" + options.realm() + "\",{\"roles\":{\"subscriber\":{}}}]";
        return List.of(
                new Step(i -> upgrade, "\r\n\r\n"),
                new Step(i -> frame(TEXT_FRAME, hello), "[2,"),
                new Step(i -> frame(TEXT_FRAME, "[32,1,{},\"com.bench.join." + i + "\"]"), "[33,"));
    }

    private static List<Step> natsSteps(String path) {
        return List.of(
                new Step(i -> UPGRADE.formatted(path, ""), "INFO"),
                new Step(
                        i -> frame(BINARY_FRAME, "CONNECT {\"verbose\":false}\r\nPING\r\n"),
                        "PONG"),
                new Step(
                        i -> frame(BINARY_FRAME, "SUB com.bench.join." + i + " 1\r\nPING\r\n"),
                        "PONG"));
    }

    /** Returns a frame of less than 126 bytes, one per character, with a masking key of zero. */
    private static String frame(char type, String payload) {
        return "" + type + (char) (0x80 | payload.length()) + "\0\0\0\0" + payload;
    }

    private static void await(Socket socket, String expected) throws IOException {
        var buffer = new byte[4096];
        var received = new StringBuilder();
        while (received.indexOf(expected) < 0) {
            int length = socket.getInputStream().read(buffer);
            if (length < 0) {
                throw new IOException("the server closed the connection after sending " + received);
            }
            received.append(new String(buffer, 0, length, ISO_8859_1));
        }
    }
}
