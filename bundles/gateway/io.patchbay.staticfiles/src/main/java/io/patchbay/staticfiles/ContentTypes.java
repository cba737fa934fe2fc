package io.patchbay.staticfiles;

import io.patchbay.wamp.format.LetterCase;

import java.net.URLConnection;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;

/** Maps file extensions to content types: the configured ones, then those of the JDK. */
record ContentTypes(Map<String, String> byExtension) {
    /** Web formats that some supported JDKs do not know. */
    private static final Map<String, String> WEB_TYPES =
            Map.of(
                    "mjs", "text/javascript",
                    "map", "application/json",
                    "wasm", "application/wasm",
                    "webmanifest", "application/manifest+json",
                    "ico", "image/x-icon",
                    "avif", "image/avif",
                    "woff", "font/woff",
                    "woff2", "font/woff2",
                    "ttf", "font/ttf",
                    "otf", "font/otf");

    /** Adds entries of the form {@code extension=type} to the built-in types. */
    static ContentTypes of(List<String> entries) {
        var types = new HashMap<>(WEB_TYPES);
        for (String entry : entries) {
            String[] parts = entry.split("=", 2);
            types.put(parts[0].toLowerCase(Locale.ROOT), parts[1]);
        }
        return new ContentTypes(Map.copyOf(types));
    }

    /** Returns the content type of a file. Text is assumed to be UTF-8. */
    String forFile(String name) {
        String extension = LetterCase.lower(name.substring(name.lastIndexOf('.') + 1));
        String type = byExtension.get(extension);
        if (type == null) {
            type =
                    Objects.requireNonNullElse(
                            URLConnection.guessContentTypeFromName("file." + extension),
                            "application/octet-stream");
        }
        return type.startsWith("text/") && !type.contains(";") ? type + "; charset=utf-8" : type;
    }
}
