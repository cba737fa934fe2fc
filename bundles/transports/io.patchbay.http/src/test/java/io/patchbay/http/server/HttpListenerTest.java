package io.patchbay.http.server;

import static io.patchbay.testsupport.Timeouts.await;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.patchbay.api.http.HttpRequest;
import io.patchbay.api.http.HttpResponse;
import io.patchbay.api.http.HttpRoute;
import io.patchbay.http.spi.HttpUpgrade;
import io.patchbay.net.ShutdownEvent;
import io.patchbay.testsupport.Ports;
import io.patchbay.testsupport.Timeouts;
import io.patchbay.wamp.WampError;

import org.assertj.core.api.Assertions;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.net.ConnectException;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

class HttpListenerTest {
    private static final String GET = "GET /echo HTTP/1.1\r\nhost: x\r\n\r\n";

    private ListenerFixture fixture = new ListenerFixture();

    @AfterEach
    void close() {
        fixture.close();
    }

    @Test
    void listensOnlyWhileRouteIsMounted() throws IOException {
        assertThat(fixture.listener().addresses()).isEmpty();
        assertThat(fixture.listener().unmetCondition()).isEmpty();

        HttpRoute first = fixture.mountEcho("/first");
        HttpRoute second = fixture.mountEcho("/second");
        int port = fixture.port();
        fixture.listener().unbindRoute(first);
        assertThat(fixture.exchange("GET /first HTTP/1.0\r\n\r\n")).startsWith("HTTP/1.1 404 ");
        fixture.listener().unbindRoute(second);

        assertThat(fixture.listener().addresses()).isEmpty();
        assertRefused(port);
    }

    @Test
    void mountsOnlyRoutesThatTargetThisListener() {
        HttpRoute route = fixture.mountEcho("/mine");
        fixture.listener().unbindRoute(route);

        fixture.listener().bindRoute(route, Map.of(HttpRoute.LISTENER, "admin"));
        fixture.listener().bindRoute(route, Map.of());
        assertThat(fixture.listener().addresses()).isEmpty();

        fixture.listener()
                .bindRoute(route, Map.of(HttpRoute.LISTENER, new String[] {"a", "public"}));
        assertThat(fixture.listener().addresses()).hasSize(1);
        fixture.listener().unbindRoute(route);
        fixture.listener().bindRoute(route, Map.of(HttpRoute.LISTENER, List.of("public")));
        assertThat(fixture.listener().addresses()).hasSize(1);
    }

    @Test
    void fallsBackToShadowedRouteWithSamePath() throws IOException {
        fixture.mount("/x", r -> CompletableFuture.completedStage(HttpResponse.of(202)));
        HttpRoute newest =
                fixture.mount("/x", r -> CompletableFuture.completedStage(HttpResponse.of(201)));

        assertThat(fixture.exchange("GET /x HTTP/1.0\r\n\r\n")).startsWith("HTTP/1.1 201 ");
        fixture.listener().unbindRoute(newest);

        assertThat(fixture.exchange("GET /x HTTP/1.0\r\n\r\n")).startsWith("HTTP/1.1 202 ");
    }

    @Test
    void selectsLongestMatchingPath() throws IOException {
        fixture.mount("/*", r -> CompletableFuture.completedStage(HttpResponse.of(201)));
        fixture.mount("/a/*", r -> CompletableFuture.completedStage(HttpResponse.of(202)));
        fixture.mount("/a/b", r -> CompletableFuture.completedStage(HttpResponse.of(203)));

        assertThat(fixture.exchange("GET /ab HTTP/1.0\r\n\r\n")).startsWith("HTTP/1.1 201 ");
        assertThat(fixture.exchange("GET /a/c HTTP/1.0\r\n\r\n")).startsWith("HTTP/1.1 202 ");
        assertThat(fixture.exchange("GET /a/b HTTP/1.0\r\n\r\n")).startsWith("HTTP/1.1 203 ");
    }

    @Test
    void rebindsWhenPortChanges() throws IOException {
        fixture.mountEcho("/echo");
        int originalPort = fixture.port();

        try (RawHttpClient client = fixture.connect()) {
            client.send(GET).readResponse();
            fixture.listener().modified(ListenerFixture.properties("port", Ports.reserve()));

            assertThat(fixture.port()).isNotEqualTo(originalPort);
            assertThat(client.readToEnd()).isEmpty();
        }
        assertRefused(originalPort);
        assertThat(fixture.exchange("GET /echo HTTP/1.0\r\n\r\n")).contains("200 OK");
    }

    @Test
    void updatesLimitsWithoutRebinding() throws IOException {
        fixture.mountEcho("/echo");
        int originalPort = fixture.port();

        try (RawHttpClient client = fixture.connect()) {
            client.send(GET).readResponse();
            fixture.listener().modified(ListenerFixture.properties("url.limit", "128B"));

            assertThat(fixture.port()).isEqualTo(originalPort);
            assertThat(client.send(GET).readResponse()).startsWith("HTTP/1.1 200 ");
        }
        assertThat(fixture.exchange("GET /" + "a".repeat(200) + " HTTP/1.0\r\n\r\n"))
                .startsWith("HTTP/1.1 414 ");
    }

    @Test
    void updatesConnectionLimitAndProxiesWithoutRebinding() throws IOException {
        fixture.mountEcho("/echo");
        int originalPort = fixture.port();

        try (RawHttpClient client = fixture.connect()) {
            client.send(GET).readResponse();
            fixture.listener()
                    .modified(
                            ListenerFixture.properties(
                                    "connections.max", "1", "proxy.trusted", "10.0.0.0/8"));

            assertThat(fixture.port()).isEqualTo(originalPort);
            assertThat(client.send(GET).readResponse()).startsWith("HTTP/1.1 200 ");
            assertThat(fixture.exchange("GET /echo HTTP/1.0\r\n\r\n")).startsWith("HTTP/1.1 503 ");
        }
    }

    @Test
    void keepsConfigurationAfterInvalidUpdate() throws IOException {
        fixture.mountEcho("/echo");
        int originalPort = fixture.port();

        try (RawHttpClient client = fixture.connect();
                ServerSocket occupied = new ServerSocket(0)) {
            client.send(GET).readResponse();
            fixture.listener().modified(ListenerFixture.properties("port", "eighty"));
            fixture.listener().modified(ListenerFixture.properties("idle.timeout", "0"));
            fixture.listener().modified(ListenerFixture.properties("host", "no.such.host.invalid"));
            fixture.listener()
                    .modified(ListenerFixture.properties("port", occupied.getLocalPort()));

            assertThat(fixture.port()).isEqualTo(originalPort);
            assertThat(client.send(GET).readResponse()).startsWith("HTTP/1.1 200 ");
        }
        assertThat(fixture.listener().unmetCondition()).isEmpty();
    }

    @Test
    void rebindsSamePortWhenSocketSettingsChange() throws IOException {
        fixture.mountEcho("/echo");
        int free = Ports.reserve();
        fixture.listener().modified(ListenerFixture.properties("port", free));

        fixture.listener().modified(ListenerFixture.properties("port", free, "backlog", 7));

        assertThat(fixture.port()).isEqualTo(free);
        assertThat(fixture.exchange("GET /echo HTTP/1.0\r\n\r\n")).contains("200 OK");
        fixture.listener()
                .modified(
                        ListenerFixture.properties(
                                "port",
                                free,
                                "tls.certificate.file",
                                "/none",
                                "tls.key.file",
                                "/n"));
        assertThat(fixture.port()).isEqualTo(free);
        assertThat(fixture.exchange("GET /echo HTTP/1.0\r\n\r\n")).contains("200 OK");
    }

    @Test
    void reportsInvalidInitialConfigurationAndRecovers() {
        fixture.close();
        fixture = new ListenerFixture("port", "99999");
        fixture.mountEcho("/echo");

        assertThat(fixture.listener().addresses()).isEmpty();
        assertThat(fixture.listener().unmetCondition())
                .hasValueSatisfying(
                        text ->
                                assertThat(text)
                                        .contains("io.patchbay.http-public.cfg: port = 99999")
                                        .contains("from -1 to 65535"));
        fixture.listener().modified(ListenerFixture.properties());

        assertThat(fixture.listener().addresses()).hasSize(1);
        assertThat(fixture.listener().unmetCondition()).isEmpty();
    }

    @Test
    void servesExistingConnectionsAfterStopAccepting() throws IOException {
        HttpRoute route = fixture.mountEcho("/echo");
        int port = fixture.port();

        try (RawHttpClient client = fixture.connect()) {
            client.send(GET).readResponse();
            fixture.listener().stopAccepting();

            assertRefused(port);
            assertThat(fixture.listener().addresses()).isEmpty();
            assertThat(client.send(GET).readResponse()).startsWith("HTTP/1.1 200 ");
            fixture.listener().unbindRoute(route);
            assertThat(client.send(GET).readResponse()).startsWith("HTTP/1.1 503 ");
            fixture.listener().deactivate();
            assertThat(client.readToEnd()).isEmpty();
        }
    }

    @Test
    void completesInFlightRequestOnClose() throws Exception {
        var promise = new CompletableFuture<HttpResponse>();
        var received = new CompletableFuture<Void>();
        fixture.mount(
                "/slow",
                request -> {
                    received.complete(null);
                    return promise;
                });

        try (RawHttpClient client = fixture.connect()) {
            client.send("GET /slow HTTP/1.1\r\nhost: x\r\n\r\n");
            received.get(Timeouts.WAIT_MILLIS, TimeUnit.MILLISECONDS);
            var closing = CompletableFuture.runAsync(fixture.listener()::deactivate);
            await().until(() -> fixture.listener().addresses().isEmpty());
            promise.complete(HttpResponse.of(200, "text/plain", "done"));

            assertThat(client.readToEnd()).contains("connection: close").endsWith("done");
            closing.get(Timeouts.WAIT_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    @Test
    void upgradesConnection() throws Exception {
        var upgrade = new UppercaseUpgrade();
        fixture.listener().bindUpgrade(upgrade, ListenerFixture.PUBLIC);

        try (RawHttpClient client = fixture.connect()) {
            client.send(
                    "GET /shout HTTP/1.1\r\nhost: x\r\nupgrade: shout\r\n"
                            + "connection: keep-alive, Upgrade\r\n\r\nearly");

            assertThat(client.readHead())
                    .startsWith("HTTP/1.1 101 Switching Protocols\r\n")
                    .contains("connection: upgrade\r\n", "upgrade: shout\r\n");
            assertThat(client.read(5)).asString().isEqualTo("EARLY");
            client.send("late");
            assertThat(client.read(4)).asString().isEqualTo("LATE");
            // Apart from the listener's handlers, only the new protocol and the tail remain.
            assertThat(upgrade.pipelines.poll(Timeouts.WAIT_MILLIS, TimeUnit.MILLISECONDS))
                    .filteredOn(name -> !name.matches("(ChannelMemoryAccount|NioWritePoller).*"))
                    .hasSize(2);

            fixture.listener().unbindUpgrade(upgrade);
            assertThat(client.readToEnd()).isEqualTo("BYE");
        }
        assertThat(fixture.listener().addresses()).isEmpty();
    }

    @Test
    void sendsResponseOfRejectedUpgrade() throws IOException {
        fixture.listener().bindUpgrade(new UppercaseUpgrade(), ListenerFixture.PUBLIC);

        String response = fixture.exchange("GET /shout HTTP/1.0\r\n\r\n");

        assertThat(response).startsWith("HTTP/1.1 426 ");
    }

    @Test
    void reportsMetrics() throws IOException {
        fixture.mountEcho("/echo");

        fixture.exchange("GET /echo HTTP/1.0\r\n\r\n");
        fixture.exchange("GET /none HTTP/1.0\r\n\r\n");

        var metrics = new MetricSnapshot(fixture.listener());
        assertThat(metrics.get("patchbay_http_responses_total")).isEqualTo(2);
        assertThat(metrics.get("patchbay_http_connections")).isNotNaN();
    }

    /** Retries, because another process may briefly use the port. */
    private static void assertRefused(int port) {
        await().untilAsserted(
                        () ->
                                Assertions.assertThatThrownBy(
                                                () -> new Socket("127.0.0.1", port).close())
                                        .isInstanceOf(ConnectException.class));
    }

    /** An upgrade to a protocol that echoes its input in uppercase. */
    private static final class UppercaseUpgrade implements HttpUpgrade {
        private final BlockingQueue<List<String>> pipelines = new LinkedBlockingQueue<>();

        @Override
        public String path() {
            return "/shout";
        }

        @Override
        public Result handle(HttpRequest request) {
            return request.headers().containsKey("upgrade")
                    ? new Accepted(Map.of("upgrade", "shout"), new UppercaseHandler(pipelines))
                    : new Rejected(HttpResponse.of(426));
        }
    }

    private static final class UppercaseHandler extends ChannelInboundHandlerAdapter {
        private final BlockingQueue<List<String>> pipelines;

        UppercaseHandler(BlockingQueue<List<String>> pipelines) {
            this.pipelines = pipelines;
        }

        @Override
        public void channelRead(ChannelHandlerContext ctx, Object msg) {
            var in = (ByteBuf) msg;
            ByteBuf out = ctx.alloc().buffer();
            while (in.isReadable()) {
                out.writeByte(Character.toUpperCase(in.readByte()));
            }
            in.release();
            ctx.writeAndFlush(out);
            if (out.writerIndex() == 4) {
                pipelines.add(ctx.pipeline().names());
            }
        }

        @Override
        public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
            if (event instanceof ShutdownEvent shutDown) {
                assertThat(shutDown.reason()).isEqualTo(WampError.SYSTEM_SHUTDOWN);
                ctx.writeAndFlush(
                        ctx.alloc()
                                .buffer()
                                .writeBytes(
                                        "BYE".getBytes(java.nio.charset.StandardCharsets.UTF_8)));
                ctx.close();
            }
        }
    }
}
