package io.patchbay.cli.instance;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.DirectoryStream;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.jar.JarFile;
import java.util.jar.Manifest;

/**
 * Loads settings records outside the framework. It has the bundles, the jars that they embed, and
 * the APIs that the framework exports to them, but not Logback, which would create log files. It
 * shares Patchbay's API with the command line, which can therefore bind the records.
 */
final class BundleClassLoader extends URLClassLoader {
    private static final List<String> SHARED = List.of("io.patchbay.api.", "io.patchbay.wamp.");

    private final List<Path> bundles;

    /** The embedded jars, or null until one is needed, because they are read into memory. */
    private @Nullable List<FileSystem> embedded;

    BundleClassLoader(Path home, List<Path> bundles) throws IOException {
        super(urls(home, bundles), ClassLoader.getPlatformClassLoader());
        this.bundles = bundles;
    }

    private static URL[] urls(Path home, List<Path> bundles) throws IOException {
        var urls = new ArrayList<URL>();
        try (DirectoryStream<Path> exported =
                Files.newDirectoryStream(home.resolve("lib"), "{org.*,slf4j-api*}.jar")) {
            for (Path jar : exported) {
                urls.add(jar.toUri().toURL());
            }
        }
        for (Path jar : bundles) {
            urls.add(jar.toUri().toURL());
        }
        return urls.toArray(URL[]::new);
    }

    @Override
    protected Class<?> findClass(String name) throws ClassNotFoundException {
        if (SHARED.stream().anyMatch(name::startsWith)) {
            return Class.forName(name);
        }
        String file = name.replace('.', '/') + ".class";
        if (findResource(file) == null) {
            try (InputStream input = openEmbedded(file)) {
                if (input != null) {
                    byte[] code = input.readAllBytes();
                    return defineClass(name, code, 0, code.length);
                }
            } catch (IOException e) {
                throw new ClassNotFoundException(name, e);
            }
        }
        return super.findClass(name);
    }

    @Override
    public @Nullable InputStream getResourceAsStream(String name) {
        InputStream input = super.getResourceAsStream(name);
        try {
            return input == null ? openEmbedded(name) : input;
        } catch (IOException e) {
            return null; // as the overridden method specifies
        }
    }

    private synchronized @Nullable InputStream openEmbedded(String name) throws IOException {
        if (embedded == null) {
            embedded = new ArrayList<>();
            for (Path bundle : bundles) {
                readEmbeddedJars(bundle, embedded);
            }
        }
        for (FileSystem jar : embedded) {
            if (Files.isRegularFile(jar.getPath(name))) {
                return Files.newInputStream(jar.getPath(name));
            }
        }
        return null;
    }

    private static void readEmbeddedJars(Path bundle, List<FileSystem> jars) {
        try (FileSystem content = FileSystems.newFileSystem(bundle);
                InputStream manifest =
                        Files.newInputStream(content.getPath(JarFile.MANIFEST_NAME))) {
            String path = new Manifest(manifest).getMainAttributes().getValue("Bundle-ClassPath");
            for (String entry : path == null ? new String[0] : path.split(",", -1)) {
                if (entry.strip().endsWith(".jar")) {
                    jars.add(FileSystems.newFileSystem(content.getPath(entry.strip())));
                }
            }
        } catch (IOException e) {
            // The bundle cannot be read, which 'patchbay check' reports.
        }
    }
}
