package io.patchbay.launcher;

import static io.patchbay.api.config.SettingsBinder.require;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;

import io.patchbay.api.config.ComponentConfig;
import io.patchbay.api.config.ConfigException;
import io.patchbay.api.config.Description;
import io.patchbay.api.config.Setting;
import io.patchbay.api.config.SettingsBinder;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;

/** The settings in {@code etc/logging.properties}. */
@Description(
        "Logging. This file is read only at startup; `patchbay log set`"
                + " changes a level at run time. For other appenders, copy"
                + " docs/examples/logback.xml to this directory, where it takes"
                + " precedence.")
record LogSettings(
        @Setting(key = "level", byDefault = "INFO")
                @Description(
                        "Level of all loggers: `TRACE`, `DEBUG`, `INFO`, `WARN`, `ERROR` or"
                                + " `OFF`.")
                String rootLevel,
        @Setting(key = "level.*")
                @Description(
                        "Level of one logger, such as `level.io.patchbay = DEBUG`."
                                + " `level.io.patchbay.access = INFO` enables the HTTP access log,"
                                + " `log/access.log`.")
                Map<String, String> loggerLevels,
        @Setting(key = "format", byDefault = "text")
                @Description("Output format: `text`, or `json` for one object per line.")
                Format format,
        @Setting(key = "file", byDefault = "true")
                @Description("Whether to write `log/patchbay.log` in addition to the console.")
                boolean file,
        @Setting(key = "file.limit", byDefault = "50MiB", min = "1MiB")
                @Description("Size at which a log file is rotated.")
                long fileSizeBytes,
        @Setting(key = "files.max", byDefault = "10", min = "1", max = "20")
                @Description("Number of rotated files to keep.")
                int fileCount) {

    enum Format {
        TEXT,
        JSON
    }

    LogSettings {
        requireLevel("level", rootLevel);
        loggerLevels.forEach((logger, level) -> requireLevel("level." + logger, level));
    }

    /**
     * Reads the file, or returns the defaults if it does not exist.
     *
     * @throws ConfigException if it is invalid
     */
    static LogSettings read(Path base) {
        Path source = base.resolve("etc/logging.properties");
        return SettingsBinder.bind(
                LogSettings.class, source.toString(), ComponentConfig.load(source), base);
    }

    private static void requireLevel(String key, String level) {
        require(Level.toLevel(level, null) != null, key, "TRACE, DEBUG, INFO, WARN, ERROR or OFF");
    }

    /** Returns the levels by logger name, including the root logger. */
    Map<String, Level> levels() {
        var levels = new HashMap<>(Map.of(Logger.ROOT_LOGGER_NAME, Level.toLevel(rootLevel)));
        loggerLevels.forEach((logger, level) -> levels.put(logger, Level.toLevel(level)));
        return levels;
    }

    boolean json() {
        return format == Format.JSON;
    }
}
