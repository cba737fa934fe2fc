package io.patchbay.launcher;

import static org.osgi.framework.Constants.BUNDLE_SYMBOLICNAME;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.jar.JarFile;
import java.util.jar.Manifest;
import java.util.stream.Stream;

/**
 * Logs jars in {@code deploy/} that are not bundles, which FileInstall ignores silently. Each
 * version of a file is validated once, after it was unchanged in two consecutive polls.
 */
final class DeployReport {
    private static final Logger LOG = LoggerFactory.getLogger(DeployReport.class);

    private final Path deploy;
    private final Map<Path, FileStamp> validated = new HashMap<>();
    private Map<Path, FileStamp> previous = Map.of();

    DeployReport(Path deploy) {
        this.deploy = deploy;
    }

    /** The attributes used to detect a file change. */
    private record FileStamp(long size, FileTime modified) {}

    void refresh() {
        Map<Path, FileStamp> current = stamps();
        current.forEach(
                (jar, stamp) -> {
                    if (stamp.equals(previous.get(jar))
                            && !stamp.equals(validated.put(jar, stamp))) {
                        validate(jar);
                    }
                });
        validated.keySet().retainAll(current.keySet());
        previous = current;
    }

    private static void validate(Path jar) {
        String error = validationError(jar);
        if (!error.isEmpty()) {
            LOG.error("{} is not a bundle: {}", jar.getFileName(), error);
        }
    }

    private static String validationError(Path jar) {
        try (var file = new JarFile(jar.toFile())) {
            Manifest manifest = file.getManifest();
            boolean hasSymbolicName =
                    manifest != null
                            && manifest.getMainAttributes().getValue(BUNDLE_SYMBOLICNAME) != null;
            return hasSymbolicName ? "" : "META-INF/MANIFEST.MF has no Bundle-SymbolicName";
        } catch (IOException e) {
            return Files.exists(jar) ? "it cannot be read as a jar: " + e.getMessage() : "";
        }
    }

    private Map<Path, FileStamp> stamps() {
        var stamps = new HashMap<Path, FileStamp>();
        try (Stream<Path> files = Files.list(deploy)) {
            List<Path> jars = files.filter(file -> file.toString().endsWith(".jar")).toList();
            for (Path jar : jars) {
                stamps.put(jar, new FileStamp(Files.size(jar), Files.getLastModifiedTime(jar)));
            }
        } catch (IOException e) {
            LOG.debug(
                    "Failed to scan the deploy directory; a file may have been removed"
                            + " concurrently",
                    e);
        }
        return stamps;
    }
}
