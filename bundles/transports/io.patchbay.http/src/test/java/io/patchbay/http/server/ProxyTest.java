package io.patchbay.http.server;

import static io.patchbay.testsupport.Timeouts.await;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;

import io.patchbay.api.http.HttpRequest;
import io.patchbay.api.http.HttpResponse;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;

/** Tests client address resolution behind proxies. */
class ProxyTest {
    private static final String REQUEST_SUFFIX =
            " HTTP/1.1\r\nhost: inner:1\r\nconnection: close\r\n";

    private final BlockingQueue<HttpRequest> received = new LinkedBlockingQueue<>();
    private ListenerFixture fixture = new ListenerFixture();

    @AfterEach
    void close() {
        fixture.close();
    }

    private void configure(Object... settings) {
        fixture.close();
        fixture = new ListenerFixture(settings);
        fixture.mount(
                "/*",
                request -> {
                    received.add(request);
                    return CompletableFuture.completedStage(HttpResponse.of(204));
                });
    }

    private HttpRequest send(String proxyHeader, String headers) throws IOException {
        assertThat(fixture.exchange(proxyHeader + "GET /x" + REQUEST_SUFFIX + headers + "\r\n"))
                .startsWith("HTTP/1.1 204 ");
        return received.remove();
    }

    private static String address(HttpRequest request) {
        var remote = (InetSocketAddress) request.connection().remote();
        return remote.getAddress().getHostAddress();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "x-forwarded-for: 1.2.3.4 | 1.2.3.4 | http://inner:1/x",
                "x-forwarded-for: 6.6.6.6, 1.2.3.4, 10.9.9.9 | 1.2.3.4 | http://inner:1/x",
                "x-forwarded-for: 6.6.6.6\", 1.2.3.4 | 1.2.3.4 | http://inner:1/x",
                "x-forwarded-for: unknown, 10.9.9.9 | 10.9.9.9 | http://inner:1/x",
                "x-forwarded-for: 1.2.3.4:99 | 1.2.3.4 | http://inner:1/x",
                "x-forwarded-proto: https | 127.0.0.1 | https://inner:1/x",
                "x-forwarded-host: api.example.com | 127.0.0.1 | http://api.example.com/x",
                "x-forwarded-host: a/b | 127.0.0.1 | http://inner:1/x",
                "forwarded: for=6.6.6.6 | 0.0.0.0 | http://inner:1/x",
                "x-forwarded-for: unknown | 0.0.0.0 | http://inner:1/x",
                "x-forwarded-for: 1.2.3.4, 127.0.0.2 | 0.0.0.0 | http://inner:1/x",
                "x-forwarded-for: 127.0.0.2 | 127.0.0.2 | http://inner:1/x",
            })
    void usesXForwardedHeadersFromTrustedProxy(String header, String client, String target)
            throws IOException {
        configure("proxy.trusted", "127.0.0.1, 10.0.0.0/8", "allowed.hosts", "api.example.com");

        HttpRequest request = send("", header + "\r\n");

        assertThat(address(request)).isEqualTo(client);
        assertThat(request.target()).hasToString(target);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '\'',
            value = {
                "for=1.2.3.4;proto=https;host=a.b:444 | 1.2.3.4 | https://a.b:444/x",
                "For=\"[2001:db8::1]:47\", for=10.1.1.1 | 2001:db8:0:0:0:0:0:1 | http://inner:1/x",
                "for=6.6.6.6;x=\", for=1.2.3.4 | 1.2.3.4 | http://inner:1/x",
                "for=6.6.6.6;x=\", for=\"1.2.3.4:5\" | 1.2.3.4 | http://inner:1/x",
                "for=1.2.3.4;x=\"a,for=6.6.6.6;b\" | 1.2.3.4 | http://inner:1/x",
                "for=1.2.3.4;x=\"\\\",for=6.6.6.6;\\\"\" | 1.2.3.4 | http://inner:1/x",
                "for=6.6.6.6;host=evil, for=1.2.3.4;host=good | 1.2.3.4 | http://good/x",
            })
    void usesForwardedHeaderWhenConfigured(String value, String client, String target)
            throws IOException {
        configure("proxy.trusted", "127.0.0.1, 10.0.0.0/8", "proxy.headers", "forwarded");

        HttpRequest request = send("", "forwarded: " + value + "\r\nx-forwarded-for: 6.6.6.6\r\n");

        assertThat(address(request)).isEqualTo(client);
        assertThat(request.target()).hasToString(target);
    }

    @ParameterizedTest
    @CsvSource({"GET /unrouted, 404", "GET /a/../b, 400", "TRACE /x, 405"})
    void accessLogHasClientAddressOfRejectedRequest(String requestLine, int status)
            throws Exception {
        fixture.close();
        fixture = new ListenerFixture("proxy.trusted", "127.0.0.1");
        fixture.mount("/x", request -> CompletableFuture.completedStage(HttpResponse.of(204)));
        var lines = new LinkedBlockingQueue<String>();
        var appender =
                new AppenderBase<ILoggingEvent>() {
                    @Override
                    protected void append(ILoggingEvent event) {
                        String fields = event.getKeyValuePairs().toString();
                        if (fields.contains("rejected-" + status)) {
                            lines.add(fields);
                        }
                    }
                };
        appender.start();
        var logger = (Logger) LoggerFactory.getLogger("io.patchbay.access");
        Level previous = logger.getLevel();
        logger.setLevel(Level.INFO);
        logger.addAppender(appender);
        try {
            String headers = "x-forwarded-for: 1.2.3.4\r\nx-request-id: rejected-" + status;

            assertThat(fixture.exchange(requestLine + REQUEST_SUFFIX + headers + "\r\n\r\n"))
                    .startsWith("HTTP/1.1 " + status);

            assertThat(lines.take()).contains("address=\"1.2.3.4\"");
        } finally {
            logger.detachAppender(appender);
            logger.setLevel(previous);
        }
    }

    @ParameterizedTest
    @CsvSource({"x-forwarded, x-forwarded-for", "forwarded, forwarded"})
    void passesOnlyConfiguredHeaderFamilyToRoute(String kind, String header) throws IOException {
        configure("proxy.trusted", "127.0.0.1", "proxy.headers", kind);

        HttpRequest request =
                send(
                        "",
                        "x-forwarded-for: 1.2.3.4\r\nforwarded: for=1.2.3.4\r\nx-real-ip: 1\r\n"
                                + "X_Real_IP: 1\r\nx-forwarded_for: 1\r\n");

        assertThat(request.headers()).containsOnlyKeys("host", "connection", header);
    }

    @Test
    void ignoresForwardingHeadersFromUntrustedPeer() throws IOException {
        configure("proxy.trusted", "10.0.0.0/8");

        HttpRequest request =
                send(
                        "",
                        "x-forwarded-for: 1.2.3.4\r\nforwarded: for=1.2.3.4\r\nx-real-ip: 1\r\n"
                                + "X_Real_IP: 1\r\nx-forwarded_for: 1\r\n");

        assertThat(address(request)).isEqualTo("0.0.0.0");
        assertThat(request.headers()).containsOnlyKeys("host", "connection");
    }

    @Test
    void requestForwardedByUntrustedLocalProxyIsNotLoopback() throws IOException {
        configure();

        assertThat(address(send("", ""))).isEqualTo("127.0.0.1");
        for (String header :
                List.of(
                        "X-Forwarded-For: 127.0.0.1",
                        "X-Forwarded-Proto: https",
                        "Forwarded: for=1.2.3.4",
                        "X-Real-IP: 1.2.3.4",
                        "Via: 1.1 proxy")) {
            assertThat(address(send("", header + "\r\n"))).as(header).isEqualTo("0.0.0.0");
        }
    }

    @Test
    void readsClientAddressFromProxyProtocol() throws IOException {
        configure("proxy.trusted", "127.0.0.1", "proxy.protocol", "true");
        String version2Header =
                "\r\n\r\n\0\r\nQUIT\n" // signature
                        + "!\21\0\14" // version 2, TCP over IPv4, 12 bytes
                        + "\1\2\3\4\177\0\0\1\0P\0Q"; // from 1.2.3.4 to 127.0.0.1

        assertThat(address(send("PROXY TCP4 1.2.3.4 5.6.7.8 80 81\r\n", ""))).isEqualTo("1.2.3.4");
        assertThat(address(send(version2Header, ""))).isEqualTo("1.2.3.4");
        assertThat(address(send("PROXY UNKNOWN\r\n", ""))).isEqualTo("127.0.0.1");
        assertThat(fixture.exchange("GET /x" + REQUEST_SUFFIX + "\r\n")).isEmpty();
        assertThat(received).isEmpty();
    }

    @Test
    void closesUntrustedConnectionWithProxyProtocol() throws IOException {
        configure("proxy.trusted", "10.0.0.0/8", "proxy.protocol", "true");

        try (RawHttpClient client = fixture.connect()) {
            assertThat(client.readToEnd()).isEmpty();
        } catch (IOException reset) {
            // A reset also counts as a rejection.
        }

        await().until(
                        () ->
                                new MetricSnapshot(fixture.listener())
                                                .get("patchbay_listener_connections_dropped_total")
                                        == 1);
    }

    @Test
    void proxyProtocolRequiresTrustedProxies() {
        configure("proxy.protocol", "true");

        assertThat(fixture.listener().unmetCondition())
                .hasValueSatisfying(
                        text -> assertThat(text).contains("proxy.trusted is not set, expected"));
    }
}
