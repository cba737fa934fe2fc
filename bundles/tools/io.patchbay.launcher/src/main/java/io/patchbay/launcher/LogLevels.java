package io.patchbay.launcher;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;

import org.jspecify.annotations.Nullable;
import org.osgi.framework.BundleContext;
import org.osgi.framework.FrameworkUtil;
import org.slf4j.LoggerFactory;

import java.util.AbstractMap;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * A live view of the explicit log levels by logger name. {@link #put} overrides a level, and {@link
 * #remove} restores the configured one. The management bundle uses it as a service; it is a {@link
 * Map} because bundles cannot see the launcher's types. Thread-safe.
 */
final class LogLevels extends AbstractMap<String, String> {
    private final LoggerContext logging;

    /** The configured levels of the overridden loggers; empty for an inherited level. */
    private final Map<String, Optional<Level>> configured = new HashMap<>();

    LogLevels(LoggerContext logging) {
        this.logging = logging;
    }

    static void register(BundleContext system) {
        if (LoggerFactory.getILoggerFactory() instanceof LoggerContext logging) {
            system.registerService(
                    Map.class,
                    new LogLevels(logging),
                    FrameworkUtil.asDictionary(Map.of("patchbay.logging", "levels")));
        }
    }

    @Override
    public Set<Entry<String, String>> entrySet() {
        var levels = new TreeMap<String, String>();
        for (Logger logger : logging.getLoggerList()) {
            Level level = logger.getLevel();
            if (level != null) {
                levels.put(logger.getName(), level.toString());
            }
        }
        return Collections.unmodifiableMap(levels).entrySet();
    }

    @Override
    public synchronized @Nullable String put(String name, String level) {
        String previous = get(name);
        Logger logger = logging.getLogger(name);
        configured.putIfAbsent(name, Optional.ofNullable(logger.getLevel()));
        logger.setLevel(Level.toLevel(level));
        return previous;
    }

    @Override
    public synchronized @Nullable String remove(Object name) {
        String previous = get(name);
        Optional<Level> original = configured.remove(name);
        if (original != null) {
            logging.getLogger(name.toString()).setLevel(original.orElse(null));
        }
        return previous;
    }
}
