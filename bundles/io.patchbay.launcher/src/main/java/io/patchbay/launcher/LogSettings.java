package io.patchbay.launcher;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;

import io.patchbay.api.config.ComponentConfig;
import io.patchbay.api.config.ConfigException;
import io.patchbay.api.config.ConfigReader;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;

/**
 * The settings in {@code etc/logging.properties}.
 *
 * @param levels the levels by logger name, including the root logger
 * @param json whether log lines are formatted as JSON
 * @param file whether to log to a file in addition to the console
 * @param fileCount the number of rotated files to retain
 */
record LogSettings(
        Map<String, Level> levels, boolean json, boolean file, long fileSizeBytes, int fileCount) {

    private static final String LOGGER_PREFIX = "level.";
    static final Map<String, Object> DEFAULTS =
            Map.of(
                    "level",
                    "INFO",
                    "format",
                    "text",
                    "file",
                    true,
                    "file.size",
                    "50MiB",
                    "file.count",
                    10);

    /**
     * Reads the file, or returns the defaults if it does not exist.
     *
     * @throws ConfigException if it is invalid
     */
    static LogSettings read(Path base) {
        Path source = base.resolve("etc/logging.properties");
        Map<String, String> values = ComponentConfig.load(source);
        ConfigReader settings =
                ComponentConfig.read(source.toString(), DEFAULTS, values, LOGGER_PREFIX);
        var levels = new HashMap<String, Level>();
        levels.put(Logger.ROOT_LOGGER_NAME, level(settings, "level"));
        for (String key : values.keySet()) {
            if (key.startsWith(LOGGER_PREFIX)) {
                levels.put(key.substring(LOGGER_PREFIX.length()), level(settings, key));
            }
        }
        return new LogSettings(
                levels,
                settings.getChoice("format", "text", "json").equals("json"),
                settings.getBoolean("file"),
                settings.getSize("file.size", 0, 1 << 20, Long.MAX_VALUE),
                settings.getInt("file.count", 1, 20));
    }

    private static Level level(ConfigReader settings, String key) {
        Level level = Level.toLevel(settings.getString(key), null);
        if (level == null) {
            throw settings.invalid(key, "TRACE, DEBUG, INFO, WARN, ERROR or OFF");
        }
        return level;
    }
}
