package io.patchbay.itests.interop;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;

import io.patchbay.itests.brokers.TcpProxy;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;

/** Tests the long-poll and SSE transports from a cross-origin page in a real browser. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@ExtendWith(InteropFixture.Extension.class)
class HttpTransportsIT {
    private static final String TOPIC = "com.example.page";

    private InteropFixture fixture;
    private HttpServer site;
    private TcpProxy proxy;
    private Browser browser;

    @BeforeAll
    void openPage(InteropFixture shared, @TempDir Path folder) throws IOException {
        fixture = shared;
        browser = Browser.start(folder);
        Runtimes.node();
        site = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        serve("/", "src/test/resources/http-transports.html");
        serve("/autobahn.js", "node_modules/autobahn-browser/autobahn.min.js");
        site.start();
        proxy = new TcpProxy(fixture.router().port("http-public"));
        browser.open("http://127.0.0.1:" + site.getAddress().getPort() + "/");
        browser.evaluate("window.base = 'http://127.0.0.1:" + proxy.port() + "/wamp'");
    }

    private void serve(String path, String file) throws IOException {
        byte[] content = Files.readAllBytes(Path.of(file));
        site.createContext(
                path,
                exchange -> {
                    exchange.sendResponseHeaders(200, content.length);
                    exchange.getResponseBody().write(content);
                    exchange.close();
                });
    }

    @AfterAll
    void closePage() throws IOException {
        if (browser != null) {
            browser.close();
        }
        if (site != null) {
            site.stop(0);
        }
        if (proxy != null) {
            proxy.close();
        }
    }

    /** Opens a client in the page, joins the realm and subscribes. */
    private void join(String name, String type, String path, String protocol) {
        String open =
                """
                (async () => {
                    window.%1$s = await %2$s.open(`${base}/%3$s`, '%4$s');
                    return (await %1$s.join('realm1')) > 0 && %1$s.subscribe('%5$s.%1$s');
                })()
                """;
        assertThat(browser.evaluate(open.formatted(name, type, path, protocol, TOPIC)).asBoolean())
                .isTrue();
    }

    /** Publishes one event per argument from a WebSocket client. */
    private void publish(String name, Object... args) {
        try (Client publisher =
                fixture.join(new ClientVariant(Library.WAMPY, Transport.WEBSOCKET, "json"))) {
            for (Object arg : args) {
                publisher.publish(TOPIC + "." + name, Payload.of(arg));
            }
        }
    }

    @Test
    void longPollOpensReceivesSendsAndCloses() {
        join("poll", "LongPoll", "longpoll", "wamp.2.json");
        // Publish only after at least one poll has timed out.
        browser.evaluate("window.next = poll.receive(); 0");
        browser.await("poll.waits > 0");

        publish("poll", "hello");

        assertThat(browser.evaluate("next.then((event) => event[4][0])").asText())
                .isEqualTo("hello");
        assertThat(browser.evaluate("poll.close()").asBoolean()).isTrue();
        assertThat(browser.evaluate("poll.receive()").path(0).asInt()).isEqualTo(404);
    }

    @Test
    void longPollResumesAfterConnectionLoss() {
        join("cut", "LongPoll", "longpoll", "wamp.2.json");
        browser.evaluate("window.first = cut.receive(); 0");
        browser.await("cut.waits > 0");

        proxy.dropConnections();
        publish("cut", 1, 2);

        assertThat(browser.evaluate("first.then((event) => event[4][0])").asInt()).isEqualTo(1);
        assertThat(browser.evaluate("cut.receive().then((event) => event[4][0])").asInt())
                .isEqualTo(2);
    }

    /**
     * AutobahnJS sends all requests at once, and the browser spreads them over several connections.
     */
    @Test
    void longPollAcceptsReorderedAutobahnRequests() {
        String subscribe =
                """
                (async () => {
                    const script = document.createElement('script');
                    script.src = '/autobahn.js';
                    await new Promise((done) => {
                        script.onload = done;
                        document.head.append(script);
                    });
                    const transports = [{ type: 'longpoll', url: `${base}/longpoll` }];
                    const connection = new autobahn.Connection({ transports, realm: 'realm1' });
                    const session = await new Promise((done) => {
                        connection.onopen = done;
                        connection.open();
                    });
                    const topics = [...Array(40).keys()].map((number) => `com.example.t${number}`);
                    const all = topics.map((topic) => session.subscribe(topic, () => {}));
                    const subscribed = (await Promise.all(all)).length;
                    connection.close();
                    return subscribed;
                })()
                """;
        assertThat(browser.evaluate(subscribe).asInt()).isEqualTo(40);
    }

    @Test
    void sseResumesAfterConnectionLoss() {
        join("events", "Events", "sse", "wamp.2.json.sse");
        publish("events", 1);
        browser.await("events.messages.length === 1");
        browser.evaluate("window.before = events.opened");

        proxy.dropConnections();
        publish("events", 2, 3);

        browser.await("events.opened > before && events.messages.length === 3");
        assertThat(browser.evaluate("events.messages.map((event) => event[4][0])").toString())
                .isEqualTo("[1,2,3]");
        assertThat(browser.evaluate("events.close()").asBoolean()).isTrue();
        browser.await("events.messages.at(-1)[0] === 'session_terminated'");
    }

    @Test
    void disconnectsLongPollClientThatStopsPolling() {
        join("slow", "LongPoll", "longpoll", "wamp.2.json");

        String largePayload = "x".repeat(3_000_000);
        publish("slow", largePayload, largePayload, largePayload);

        browser.evaluate("window.request = 1");
        browser.await("slow.send(32, ++request, {}, 'com.example.other').then((ok) => !ok)");
    }
}
