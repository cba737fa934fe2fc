package io.patchbay.bridge.mqtt;

import io.patchbay.support.log.RateLimitedLog;

import org.eclipse.paho.mqttv5.client.logging.JSR47Logger;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

import java.util.ResourceBundle;

/**
 * Forwards warnings and errors of the Paho MQTT 5 client to SLF4J. Paho creates a logger per
 * message, and its default logger's name lookup costs as much as sending several messages.
 */
public final class PahoLogger extends JSR47Logger {
    private static final RateLimitedLog LOG =
            new RateLimitedLog(LoggerFactory.getLogger("org.eclipse.paho"), 10, 100);

    private @Nullable ResourceBundle messageCatalog;

    @Override
    public void initialise(ResourceBundle catalog, String id, @Nullable String resource) {
        messageCatalog = catalog;
    }

    @Override
    public boolean isLoggable(int level) {
        return level <= WARNING;
    }

    @Override
    public void log(
            int level,
            String source,
            String method,
            String message,
            Object @Nullable [] inserts,
            @Nullable Throwable thrown) {
        if (isLoggable(level)) {
            String text =
                    messageCatalog != null && messageCatalog.containsKey(message)
                            ? messageCatalog.getString(message)
                            : message;
            LOG.atWarn(String.valueOf(message))
                    .log(
                            "MQTT client warning in {}: {} {}",
                            method,
                            text,
                            inserts == null ? "" : inserts,
                            thrown);
        }
    }

    @Override
    public void trace(
            int level,
            String source,
            String method,
            String message,
            Object @Nullable [] inserts,
            @Nullable Throwable thrown) {}
}
