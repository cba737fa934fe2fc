package io.patchbay.staticfiles;

import static io.patchbay.api.config.SettingsBinder.require;

import io.patchbay.api.config.Description;
import io.patchbay.api.config.Setting;
import io.patchbay.api.config.SettingsFile;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** The settings of one directory. */
@SettingsFile(pid = StaticFilesComponent.PID, instances = SettingsFile.Instances.ZERO_OR_MORE)
@Description("One directory of static files. See docs/guides/http.md.")
record StaticSettings(
        @Setting(key = "directory") @Description("Directory to serve. Required.") Path directory,
        @Setting(key = "listener", byDefault = "public")
                @Description("HTTP listener that serves the directory.")
                String listener,
        @Setting(key = "path", byDefault = "/") @Description("URL path of the directory.")
                String path,
        @Setting(key = "fallback.file")
                @Description(
                        "File that is served instead of a 404 response, for single-page"
                                + " applications. The path is relative to `directory`.")
                Optional<String> fallbackFile,
        @Setting(key = "cache.max.age", byDefault = "0", max = "3650d")
                @Description(
                        "Time for which clients may use a file without revalidating it."
                                + " With 0, they always revalidate.")
                Duration cacheMaxAge,
        @Setting(key = "content.types")
                @Description("Additional content types, as comma-separated `extension=type` pairs.")
                List<String> contentTypes) {

    StaticSettings {
        require(
                path.startsWith("/") && !path.contains("//") && !path.contains("*"),
                "path",
                "a path like / or /app");
        require(
                contentTypes.stream().allMatch(entry -> entry.matches("\\w+=[\\w.+-]+/[ -~]+")),
                "content.types",
                "entries like md=text/markdown, separated by commas");
    }

    /** Returns the URL path without a trailing slash, which is empty for the root. */
    String prefix() {
        return path.endsWith("/") ? path.substring(0, path.length() - 1) : path;
    }

    String cacheControl() {
        return cacheMaxAge.isZero() ? "no-cache" : "max-age=" + cacheMaxAge.toSeconds();
    }

    DocumentRoot root(Path base) {
        // The base directory of a named node is nodes/<name> in the instance directory.
        boolean isNamedNode = base.resolve("..").normalize().endsWith("nodes");
        return new DocumentRoot(directory, isNamedNode ? base.resolve("../..").normalize() : base);
    }
}
