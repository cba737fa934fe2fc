package io.patchbay.bridge.spec;

import io.patchbay.api.config.ConfigReader;
import io.patchbay.support.disk.DataCatalog;

import java.util.regex.Pattern;

/** Validates link and mapping names, which are also used as directory names. */
public final class SpecNames {
    private static final Pattern NAME = Pattern.compile("[a-zA-Z0-9][a-zA-Z0-9._-]{0,99}");

    private SpecNames() {}

    static String readName(ConfigReader options, String key) {
        String name = options.getString(key);
        if (!NAME.matcher(name).matches()) {
            throw options.invalid(key, "up to 100 letters, digits and . _ -");
        }
        return name;
    }

    /** Returns the name of the mapping in the ID of its data, such as {@code orders@7bf439fe}. */
    public static String mappingOf(String dataId) {
        return DataCatalog.keyOf(dataId).split("@", 2)[0];
    }

    /** Replaces or removes invalid characters and truncates the result to 80 characters. */
    static String sanitize(String text) {
        String clean = text.replaceAll("[^a-zA-Z0-9._-]", "_").replaceAll("^[^a-zA-Z0-9]+", "");
        return clean.substring(0, Math.min(clean.length(), 80));
    }
}
