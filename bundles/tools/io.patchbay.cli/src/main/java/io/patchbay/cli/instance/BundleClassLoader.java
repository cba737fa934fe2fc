package io.patchbay.cli.instance;

import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Loads settings records outside the framework. It has the bundles and the APIs that the framework
 * exports to them, but not Logback, which would create log files. It shares Patchbay's API with the
 * command line, which can therefore bind the records.
 */
final class BundleClassLoader extends URLClassLoader {
    private static final List<String> SHARED = List.of("io.patchbay.api.", "io.patchbay.wamp.");

    BundleClassLoader(Path home, List<Path> bundles) throws IOException {
        super(urls(home, bundles), ClassLoader.getPlatformClassLoader());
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
        return SHARED.stream().anyMatch(name::startsWith)
                ? Class.forName(name)
                : super.findClass(name);
    }
}
