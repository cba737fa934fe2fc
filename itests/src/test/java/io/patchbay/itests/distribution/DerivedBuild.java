package io.patchbay.itests.distribution;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.testsupport.SourceTree;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.stream.Stream;

import javax.tools.ToolProvider;

/** A copy of the distribution in which some classes are compiled from modified sources. */
final class DerivedBuild {
    private final Path home;
    private final Path work;

    DerivedBuild(Path folder) throws IOException {
        this.home = Files.createDirectories(folder).resolve("home");
        this.work = folder.resolve("work");
        Path original = Path.of(System.getProperty("patchbay.distribution"));
        for (Path file : walk(original)) {
            Files.copy(
                    file,
                    home.resolve(original.relativize(file)),
                    StandardCopyOption.COPY_ATTRIBUTES);
        }
    }

    Path home() {
        return home;
    }

    /**
     * Replaces a class.
     *
     * @param bundle the bundle's name without {@code io.patchbay.}
     * @param type the path of the source file below the bundle's root package, without extension
     * @param edits alternating texts, each of which must occur once, and their replacements
     */
    DerivedBuild edit(String bundle, String type, String... edits) throws IOException {
        String name = "io.patchbay." + bundle;
        Path sources = SourceTree.module(name).resolve("src/main/java");
        Path original = sources.resolve(name.replace('.', '/')).resolve(type + ".java");
        String source = Files.readString(original);
        for (int i = 0; i < edits.length; i += 2) {
            assertThat(source).containsOnlyOnce(edits[i]);
            source = source.replace(edits[i], edits[i + 1]);
        }
        Path directory = Files.createDirectories(work.resolve(type));
        Path classes = directory.resolve("classes");
        compile(Files.writeString(directory.resolve(original.getFileName()), source), classes);
        for (Path jar : walk(home)) {
            if (jar.getFileName().toString().matches(name + "-[0-9].*\\.jar")) {
                copyInto(jar, classes);
            }
        }
        return this;
    }

    private static void compile(Path source, Path classes) {
        var output = new ByteArrayOutputStream();
        String classPath = System.getProperty("java.class.path");
        int status =
                ToolProvider.getSystemJavaCompiler()
                        .run(
                                null,
                                output,
                                output,
                                "--release",
                                "21",
                                "-proc:none",
                                "-cp",
                                classPath,
                                "-d",
                                classes.toString(),
                                source.toString());
        assertThat(status).as("%s", output).isZero();
    }

    private static void copyInto(Path jar, Path classes) throws IOException {
        try (FileSystem archive = FileSystems.newFileSystem(jar)) {
            for (Path file : walk(classes)) {
                if (Files.isRegularFile(file)) {
                    Files.copy(
                            file,
                            archive.getPath(classes.relativize(file).toString()),
                            StandardCopyOption.REPLACE_EXISTING);
                }
            }
        }
    }

    private static List<Path> walk(Path directory) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            return files.toList();
        }
    }
}
