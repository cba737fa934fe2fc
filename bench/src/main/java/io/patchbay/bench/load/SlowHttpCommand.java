package io.patchbay.bench.load;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;

@Command(
        name = "slow-http",
        description =
                "Opens many HTTP connections. After one request, half stay idle and"
                        + " half send the next request one byte at a time.")
final class SlowHttpCommand implements Callable<Integer> {
    private static final long TICK_MS = 10;

    @Option(names = "--url", required = true, description = "http://host:port/path")
    private URI url = URI.create("");

    @Option(
            names = "--connections",
            defaultValue = "10000",
            description = "default: ${DEFAULT-VALUE}")
    private int count;

    @Option(
            names = "--pause",
            defaultValue = "5",
            description = "seconds between two bytes; default: ${DEFAULT-VALUE}")
    private double intervalSeconds;

    @Option(
            names = "--hold",
            defaultValue = "60",
            description = "seconds to hold the connections open; default: ${DEFAULT-VALUE}")
    private double holdSeconds;

    private int closedByServer;

    @Override
    public Integer call() throws IOException, InterruptedException {
        byte[] request =
                ("GET "
                                + url.getRawPath()
                                + " HTTP/1.1\r\nhost: "
                                + url.getAuthority()
                                + "\r\n\r\n")
                        .getBytes(StandardCharsets.US_ASCII);
        List<SocketChannel> connections = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            connections.add(connect(request));
        }
        System.err.println(count + " connections are open");
        long end = System.nanoTime() + LoadOptions.nanos(holdSeconds);
        for (int i = 0; System.nanoTime() < end; i++) {
            send(connections.subList(0, count / 2), request[i % request.length]);
        }
        System.out.println(
                new Report()
                        .put("workload", "slow-http")
                        .put("connections", count)
                        .put("closed_by_server", closedByServer)
                        .toJson());
        return 0;
    }

    /** Opens a connection, sends one request and waits for the response. */
    private SocketChannel connect(byte[] request) throws IOException {
        SocketChannel connection =
                SocketChannel.open(new InetSocketAddress(url.getHost(), url.getPort()));
        connection.write(ByteBuffer.wrap(request));
        connection.read(ByteBuffer.allocate(1 << 12));
        return connection;
    }

    /** Sends one byte on each connection, spreading the writes across the interval. */
    private void send(List<SocketChannel> slow, byte octet) throws InterruptedException {
        int sendsPerTick = Math.max(1, (int) (slow.size() * TICK_MS / (1000 * intervalSeconds)));
        for (int i = 0; i < slow.size(); i++) {
            send(slow.get(i), octet);
            if (i % sendsPerTick == 0) {
                Thread.sleep(TICK_MS);
            }
        }
    }

    private void send(SocketChannel connection, byte octet) {
        if (connection.isOpen()) {
            try {
                connection.write(ByteBuffer.wrap(new byte[] {octet}));
            } catch (IOException closed) {
                closedByServer++;
                close(connection);
            }
        }
    }

    private static void close(SocketChannel connection) {
        try {
            connection.close();
        } catch (IOException e) {
            throw new IllegalStateException(e);
        }
    }
}
