package io.patchbay.core;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;

import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.slf4j.LoggerFactory;

import java.util.List;
import java.util.stream.Stream;

/** A JUnit extension that captures the warnings of a logger during each test. */
public final class CapturedLog implements BeforeEachCallback, AfterEachCallback {
    private final Logger log;
    private final ListAppender<ILoggingEvent> appender = new ListAppender<>();

    public CapturedLog(String logger) {
        this.log = (Logger) LoggerFactory.getLogger(logger);
    }

    @Override
    public void beforeEach(ExtensionContext context) {
        appender.start();
        log.setLevel(Level.WARN);
        log.setAdditive(false);
        log.addAppender(appender);
    }

    @Override
    public void afterEach(ExtensionContext context) {
        log.detachAppender(appender);
        log.setAdditive(true);
        log.setLevel(null);
    }

    /** Returns each message followed by its fields in the form {@code name="value"}. */
    public List<String> lines() {
        return appender.list.stream().map(CapturedLog::format).toList();
    }

    private static String format(ILoggingEvent event) {
        var line = new StringBuilder(event.getFormattedMessage());
        Stream.ofNullable(event.getKeyValuePairs())
                .flatMap(List::stream)
                .forEach(pair -> line.append(' ').append(pair));
        return line.toString();
    }
}
