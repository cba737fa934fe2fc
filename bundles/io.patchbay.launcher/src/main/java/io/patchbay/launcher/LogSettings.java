package io.patchbay.launcher;

import ch.qos.logback.classic.Level;

import org.slf4j.Logger;

import java.io.IOException;
import java.io.Reader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;

/**
 * The settings in {@code etc/logging.properties}. Invalid values are reported and ignored, so that
 * they do not prevent startup.
 */
final class LogSettings {
    private static final String LEVEL = "level";
    private static final int MAX_FILE_COUNT = 20;
    private static final int MAX_FILE_SIZE_MB = 99_999;

    private final Path source;
    private final List<String> errors = new ArrayList<>();
    private final Map<String, Level> levels = new HashMap<>();
    private boolean json;
    private boolean file = true;
    private int fileSizeMb = 50;
    private int fileCount = 10;

    private LogSettings(Path source) {
        this.source = source;
        levels.put(Logger.ROOT_LOGGER_NAME, Level.INFO);
    }

    /** Reads the file, or returns the defaults if it does not exist. */
    static LogSettings read(Path source) {
        var settings = new LogSettings(source);
        if (Files.exists(source)) {
            settings.load();
        }
        return settings;
    }

    /** Returns one message per configuration error. */
    List<String> errors() {
        return errors;
    }

    /** Returns the levels by logger name, including the root logger. */
    Map<String, Level> levels() {
        return levels;
    }

    /** Returns whether log lines are formatted as JSON. */
    boolean json() {
        return json;
    }

    /** Returns whether to log to a file in addition to the console. */
    boolean file() {
        return file;
    }

    int fileSizeMb() {
        return fileSizeMb;
    }

    /** Returns the number of rotated files to retain. */
    int fileCount() {
        return fileCount;
    }

    private void load() {
        var properties = new Properties();
        try (Reader reader = Files.newBufferedReader(source)) {
            properties.load(reader);
        } catch (IOException | IllegalArgumentException e) {
            errors.add("%s: cannot be read: %s".formatted(source, e));
        }
        properties.forEach((key, value) -> set(key.toString(), value.toString().strip()));
    }

    private void set(String key, String value) {
        switch (key) {
            case LEVEL -> setLevel(Logger.ROOT_LOGGER_NAME, key, value);
            case "format" -> json = parseChoice(key, value, "json", "text", json);
            case "file" -> file = parseChoice(key, value, "true", "false", file);
            case "file.size.mb" -> fileSizeMb = parseInt(key, value, MAX_FILE_SIZE_MB, fileSizeMb);
            case "file.count" -> fileCount = parseInt(key, value, MAX_FILE_COUNT, fileCount);
            default -> setLoggerLevel(key, value);
        }
    }

    private void setLoggerLevel(String key, String value) {
        if (key.startsWith(LEVEL + ".")) {
            setLevel(key.substring(LEVEL.length() + 1), key, value);
        } else {
            addError(
                    key,
                    value,
                    "one of level, level.LOGGER, format, file, file.size.mb, file.count");
        }
    }

    private void setLevel(String logger, String key, String value) {
        Level level = Level.toLevel(value, null);
        if (level == null) {
            addError(key, value, "TRACE, DEBUG, INFO, WARN, ERROR or OFF");
        } else {
            levels.put(logger, level);
        }
    }

    private boolean parseChoice(
            String key, String value, String trueValue, String falseValue, boolean fallback) {
        if (value.equals(trueValue) || value.equals(falseValue)) {
            return value.equals(trueValue);
        }
        addError(key, value, trueValue + " or " + falseValue);
        return fallback;
    }

    private int parseInt(String key, String value, int max, int fallback) {
        if (value.matches("[0-9]{1,5}")) {
            int number = Integer.parseInt(value);
            if (number >= 1 && number <= max) {
                return number;
            }
        }
        addError(key, value, "an integer from 1 to " + max);
        return fallback;
    }

    private void addError(String key, String value, String expectation) {
        errors.add("%s: %s = %s: expected %s".formatted(source, key, value, expectation));
    }
}
