package io.patchbay.http.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.net.SocketException;
import java.util.Random;

/** Checks that randomly mutated requests cause neither hanging connections nor internal errors. */
@Timeout(60)
class HttpFuzzTest {
    private static final int SCRIPTS = 1_500;
    private static final String SCRIPT =
            "GET /echo?a=b%20c HTTP/1.1\r\nHost: x\r\nAccept: */*\r\n\r\n"
                    + "POST /echo HTTP/1.1\r\nHost: x\r\nContent-Length: 5\r\n\r\nhello"
                    + "POST /echo HTTP/1.1\r\nHost: x\r\nTransfer-Encoding: chunked\r\n\r\n"
                    + "3;x=y\r\nabc\r\n0\r\nTrailer: z\r\n\r\n"
                    + "HEAD /echo HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n";

    private final ListAppender<ILoggingEvent> log = new ListAppender<>();
    private final ListenerFixture fixture =
            new ListenerFixture("request.timeout.ms", 300, "idle.timeout.ms", 300);

    @BeforeEach
    void captureLogs() {
        log.start();
        root().addAppender(log);
    }

    @AfterEach
    void tearDown() {
        root().detachAppender(log);
        fixture.close();
    }

    @Test
    void malformedRequestsDoNotAffectOtherClients() throws IOException {
        fixture.mountEcho("/echo");
        for (int seed = 0; seed < SCRIPTS; seed++) {
            sendScript(mutate(new Random(seed)), seed % 10 == 0);
            if (seed % 50 == 0) {
                assertThat(fixture.exchange("GET /echo HTTP/1.0\r\n\r\n")).contains(" 200 OK");
            }
        }
        System.gc();
        assertThat(fixture.exchange("GET /echo HTTP/1.0\r\n\r\n")).startsWith("HTTP/1.1 200 ");
        // Connections that were only just closed may still hold what they had received.
        await().until(
                        () ->
                                new MetricSnapshot(fixture.listener())
                                                .get("patchbay_http_body_memory_bytes")
                                        == 0);
        assertThat(log.list).filteredOn(event -> event.getLevel() == Level.ERROR).isEmpty();
    }

    /**
     * Sends the script on a new connection.
     *
     * @param awaitResponse whether to wait for the response, even if that takes a server timeout
     */
    private void sendScript(String script, boolean awaitResponse) throws IOException {
        try (RawHttpClient client = fixture.connect()) {
            client.send(script);
            if (awaitResponse) {
                assertThat(client.readToEnd()).startsWith("HTTP/1.1 ");
            }
        } catch (SocketException reset) {
            // The server has already closed the connection.
        }
    }

    private static String mutate(Random random) {
        var mutated = new StringBuilder(SCRIPT);
        for (int i = 1 + random.nextInt(4); i > 0; i--) {
            int position = random.nextInt(mutated.length());
            switch (random.nextInt(4)) {
                case 0 -> mutated.setCharAt(position, (char) random.nextInt(256));
                case 1 -> mutated.deleteCharAt(position);
                case 2 -> mutated.insert(position, "\r\n");
                default -> mutated.insert(position, mutated.substring(position / 2, position));
            }
        }
        return mutated.toString();
    }

    private static Logger root() {
        return (Logger) LoggerFactory.getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME);
    }
}
