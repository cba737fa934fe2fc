package io.patchbay.staticfiles;

import io.patchbay.api.config.ComponentConfig;
import io.patchbay.api.config.ConfigReader;

import java.nio.file.Path;
import java.util.Map;

/**
 * The validated configuration of one directory.
 *
 * @param prefix the URL path without a trailing slash; empty for the root
 * @param fallbackFile the file that replaces a 404 response, or empty
 */
record StaticSettings(
        String listener,
        String prefix,
        DocumentRoot root,
        String indexFile,
        String fallbackFile,
        String cacheControl,
        ContentTypes contentTypes) {

    /** Reads the component's properties. Relative paths are resolved against {@code base}. */
    static StaticSettings of(Map<String, Object> properties, Path base) {
        ConfigReader settings =
                ComponentConfig.read(
                        StaticFilesComponent.PID, StaticFilesComponent.Config.class, properties);
        String path = settings.getString("path");
        if (!path.startsWith("/") || path.contains("//") || path.contains("*")) {
            throw settings.invalid("path", "a path like / or /app");
        }
        Path directory =
                settings.getPath("directory")
                        .orElseThrow(() -> settings.invalid("directory", "a directory"));
        int maxAge = settings.getInt("cache.max.age.s", 0, Integer.MAX_VALUE);
        return new StaticSettings(
                settings.getString("listener"),
                path.endsWith("/") ? path.substring(0, path.length() - 1) : path,
                new DocumentRoot(base.resolve(directory), instanceDirectory(base)),
                settings.getString("index.file"),
                settings.getString("fallback.file", ""),
                maxAge == 0 ? "no-cache" : "max-age=" + maxAge,
                ContentTypes.of(settings, "content.types"));
    }

    /** The base directory of a named node is {@code nodes/<name>} in the instance directory. */
    private static Path instanceDirectory(Path base) {
        return base.resolve("..").normalize().endsWith("nodes")
                ? base.resolve("../..").normalize()
                : base;
    }
}
