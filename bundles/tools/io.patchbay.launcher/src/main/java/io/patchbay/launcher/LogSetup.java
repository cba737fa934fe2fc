package io.patchbay.launcher;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.Configurator;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.LoggerContextListener;
import ch.qos.logback.core.Appender;
import ch.qos.logback.core.ConsoleAppender;
import ch.qos.logback.core.Layout;
import ch.qos.logback.core.encoder.Encoder;
import ch.qos.logback.core.encoder.LayoutWrappingEncoder;
import ch.qos.logback.core.rolling.FixedWindowRollingPolicy;
import ch.qos.logback.core.rolling.SizeBasedTriggeringPolicy;
import ch.qos.logback.core.spi.ContextAware;
import ch.qos.logback.core.spi.ContextAwareBase;
import ch.qos.logback.core.spi.LifeCycle;
import ch.qos.logback.core.util.Duration;
import ch.qos.logback.core.util.FileSize;

import org.slf4j.LoggerFactory;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;

/**
 * Configures Logback from {@code etc/logging.properties}: the console, a size-rotated log file and
 * separate audit and access files. Logback loads this class as a service and skips further
 * configurators. An {@code etc/logback.xml} replaces this setup; none is shipped because parsing it
 * takes a fifth of the startup time.
 */
public final class LogSetup extends ContextAwareBase implements Configurator {
    private static final long MAX_WAIT_MILLIS = 250;

    /** The logger to which the management API writes audit records as JSON lines. */
    private static final String AUDIT_LOGGER = "io.patchbay.audit";

    /** The logger to which HTTP listeners write one line per request at level INFO. */
    private static final String ACCESS_LOGGER = "io.patchbay.access";

    private static final String ACCESS_PATTERN = "%d{yyyy-MM-dd'T'HH:mm:ss.SSSXXX} %kvp%n";
    private static final String CONSOLE_PATTERN =
            "%d{yyyy-MM-dd HH:mm:ss.SSS} %-5level [%thread] %logger{24} - %msg %kvp%n";
    private static final String FILE_PATTERN =
            "%d{yyyy-MM-dd'T'HH:mm:ss.SSSXXX} %-5level [%thread] %logger - %msg %kvp%n";

    @Override
    public ExecutionStatus configure(LoggerContext logging) {
        if (System.getProperty("logback.configurationFile") != null) {
            setDefaultLevels(logging);
            logging.addListener(new LevelRestorer());
            return ExecutionStatus.INVOKE_NEXT_IF_ANY;
        }
        configure(logging, Path.of(System.getProperty("patchbay.base", ".")), MAX_WAIT_MILLIS);
        return ExecutionStatus.DO_NOT_INVOKE_NEXT_IF_ANY;
    }

    void configure(LoggerContext logging, Path base, long maxWaitMillis) {
        var settings = LogSettings.read(base);
        setDefaultLevels(logging);
        settings.levels().forEach((name, level) -> logging.getLogger(name).setLevel(level));
        Logger root = logging.getLogger(Logger.ROOT_LOGGER_NAME);
        Appender<ILoggingEvent> console = consoleAppender(settings);
        root.addAppender(bounded(console, maxWaitMillis));
        Appender<ILoggingEvent> accessTarget = console;
        if (settings.file()) {
            Path directory = base.resolve("log");
            root.addAppender(
                    bounded(
                            fileAppender(
                                    directory,
                                    "patchbay",
                                    layout(settings, FILE_PATTERN),
                                    settings),
                            maxWaitMillis));
            for (String name : List.of("audit", "audit.overflow")) {
                Logger audit = logging.getLogger("io.patchbay." + name);
                Layout<ILoggingEvent> lines = new SanitizingLayout("%msg%n");
                audit.addAppender(
                        bounded(
                                fileAppender(directory, name.replace('.', '-'), lines, settings),
                                maxWaitMillis));
                audit.setAdditive(false);
            }
            accessTarget =
                    fileAppender(directory, "access", layout(settings, ACCESS_PATTERN), settings);
        }

        Logger access = logging.getLogger(ACCESS_LOGGER);
        access.addAppender(bounded(accessTarget, 0));
        access.setAdditive(false);
    }

    private Appender<ILoggingEvent> bounded(Appender<ILoggingEvent> target, long maxWaitMillis) {
        return start(new BoundedWaitAppender(target, maxWaitMillis));
    }

    /** Writes the queued entries before the process exits. */
    static void shutDown() {
        if (LoggerFactory.getILoggerFactory() instanceof LoggerContext logging) {
            logging.stop();
        }
    }

    /** Keeps the audit and access logs independent of the levels of their parent loggers. */
    private static void setDefaultLevels(LoggerContext logging) {
        logging.getLogger(AUDIT_LOGGER).setLevel(Level.INFO);
        logging.getLogger(ACCESS_LOGGER).setLevel(Level.OFF);
    }

    /** Applies the default levels again when Logback reloads {@code logback.xml}. */
    private static final class LevelRestorer implements LoggerContextListener {
        @Override
        public boolean isResetResistant() {
            return true;
        }

        @Override
        public void onReset(LoggerContext logging) {
            setDefaultLevels(logging);
        }

        @Override
        public void onStart(LoggerContext logging) {}

        @Override
        public void onStop(LoggerContext logging) {}

        @Override
        public void onLevelChange(Logger logger, Level level) {}
    }

    private Appender<ILoggingEvent> consoleAppender(LogSettings settings) {
        var appender = new ConsoleAppender<ILoggingEvent>();
        appender.setName("console");
        appender.setEncoder(encoder(layout(settings, CONSOLE_PATTERN)));
        return start(appender);
    }

    private Appender<ILoggingEvent> fileAppender(
            Path directory, String name, Layout<ILoggingEvent> layout, LogSettings settings) {
        var appender = new ReopeningFileAppender();
        appender.setName(name);
        appender.setFile(directory.resolve(name + ".log").toString());
        appender.setEncoder(encoder(layout));

        var trigger = new SizeBasedTriggeringPolicy<ILoggingEvent>();
        trigger.setMaxFileSize(new FileSize(settings.fileSizeBytes()));
        // By default, the file grows unchecked for a minute.
        trigger.setCheckIncrement(Duration.buildByMilliseconds(0));
        appender.setTriggeringPolicy(start(trigger));

        var rotation = new FixedWindowRollingPolicy();
        rotation.setParent(appender);
        rotation.setFileNamePattern(directory.resolve(name + ".%i.log.gz").toString());
        rotation.setMaxIndex(settings.fileCount());
        appender.setRollingPolicy(start(rotation));
        return start(appender);
    }

    private static Layout<ILoggingEvent> layout(LogSettings settings, String pattern) {
        return settings.json() ? new JsonLineLayout() : new SanitizingLayout(pattern);
    }

    private Encoder<ILoggingEvent> encoder(Layout<ILoggingEvent> layout) {
        var encoder = new LayoutWrappingEncoder<ILoggingEvent>();
        encoder.setLayout(start(layout));
        encoder.setCharset(StandardCharsets.UTF_8);
        return start(encoder);
    }

    private <T extends ContextAware & LifeCycle> T start(T component) {
        component.setContext(getContext());
        component.start();
        return component;
    }
}
