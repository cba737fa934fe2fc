package io.patchbay.core.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;

import io.patchbay.core.RouterKit;
import io.patchbay.testkit.TestClient;
import io.patchbay.wamp.Message;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

import java.net.InetSocketAddress;

class ProtocolViolationLoggerTest {
    private final Logger log = (Logger) LoggerFactory.getLogger(ProtocolViolationLogger.class);
    private final ListAppender<ILoggingEvent> appender = new ListAppender<>();
    private final ProtocolViolationLogger violations = new ProtocolViolationLogger();

    @BeforeEach
    void captureLog() {
        appender.start();
        log.setLevel(Level.WARN);
        log.setAdditive(false);
        log.addAppender(appender);
    }

    @AfterEach
    void restoreLog() {
        log.detachAppender(appender);
        log.setAdditive(true);
        log.setLevel(null);
    }

    @Test
    void logsAddressAndReasonOfAbortedSession() {
        try (var kit = new RouterKit()) {
            TestClient client = kit.join();

            client.send(new Message.Published(1, 1));
            client.next(Message.Abort.class);

            assertThat(lastLine())
                    .contains(client.connection().info().remote().toString(), "PUBLISHED");
        }
    }

    @Test
    void limitsLinesPerAddressAndInTotal() {
        for (int port = 1; port <= 200; port++) {
            violations.log(new InetSocketAddress("192.0.2.1", port), "reason");
        }
        assertThat(appender.list).hasSize(10);

        for (int host = 1; host <= 200; host++) {
            violations.log(new InetSocketAddress("198.51.100." + host, 1), "reason");
        }
        assertThat(appender.list).hasSize(100);
    }

    @Test
    void preventsLogInjection() {
        violations.log(new InetSocketAddress("192.0.2.1", 1), "first\r\nsecond");

        assertThat(lastLine()).endsWith("first??second");
    }

    private String lastLine() {
        return appender.list.getLast().getFormattedMessage();
    }
}
