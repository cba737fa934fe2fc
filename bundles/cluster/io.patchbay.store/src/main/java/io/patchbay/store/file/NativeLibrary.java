package io.patchbay.store.file;

import org.sqlite.SQLiteJDBCLoader;
import org.sqlite.util.OSInfo;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Loads SQLite from {@code lib/native} of the installation. By default, the driver would extract
 * the library to the temporary directory, which may be read-only or mounted {@code noexec}, and
 * would leave a copy behind whenever the process is killed.
 *
 * <p>A JVM loads a library file in only one class loader. The driver therefore belongs to the
 * platform, where it outlives the updates of this bundle.
 */
final class NativeLibrary {
    /** The driver's system property for the directory of the library. */
    private static final String PATH_PROPERTY = "org.sqlite.lib.path";

    private NativeLibrary() {}

    /** Loads the library, unless it is already loaded. */
    static void load() throws IOException {
        String home = System.getProperty("patchbay.home");
        if (home != null && System.getProperty(PATH_PROPERTY) == null) {
            String platform = OSInfo.getNativeLibFolderPathForCurrentOS();
            Path directory = Path.of(home, "lib/native/org/sqlite/native", platform);
            if (Files.isDirectory(directory)) {
                System.setProperty(PATH_PROPERTY, directory.toAbsolutePath().toString());
            }
        }
        try {
            SQLiteJDBCLoader.initialize();
        } catch (Exception e) {
            throw new IOException(
                    ("cannot load the SQLite library: %s; set the system property %s to a directory"
                                    + " that has it and is not mounted noexec")
                            .formatted(e.getMessage(), PATH_PROPERTY),
                    e);
        }
    }
}
