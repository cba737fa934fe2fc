package io.patchbay.contracts;

import io.patchbay.api.config.ConfigReader;

import java.util.Locale;

/** What happens to a message that violates its contract. */
enum Validation {
    /** The message is not examined. */
    OFF,
    /** The violation is counted and logged, and the message passes. */
    REPORT,
    /** The violation is counted and logged, and the message is rejected. */
    ENFORCE;

    /** Reads a mode, or returns the default if the value is absent. */
    static Validation read(ConfigReader json, Validation defaultValue) {
        String name = json.asString(defaultValue.wireName());
        for (Validation mode : values()) {
            if (mode.wireName().equals(name)) {
                return mode;
            }
        }
        throw json.invalid("\"off\", \"report\" or \"enforce\"");
    }

    String wireName() {
        return name().toLowerCase(Locale.ROOT);
    }
}
