package io.patchbay.testsupport;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Locates the files of the project, for tests that check all modules. */
public final class SourceTree {
    private static final int MODULE_DEPTH = 2;

    private SourceTree() {}

    /** Returns the root of the project, which is above each module's working directory. */
    public static Path root() {
        Path directory = Path.of("").toAbsolutePath();
        while (directory != null && !Files.exists(directory.resolve("bundles/pom.xml"))) {
            directory = directory.getParent();
        }
        if (directory == null) {
            throw new AssertionError("the working directory is outside the project");
        }
        return directory;
    }

    /** Returns the directories of the modules in {@code bundles/}. */
    public static List<Path> modules() throws IOException {
        try (Stream<Path> paths = Files.walk(root().resolve("bundles"), MODULE_DEPTH)) {
            return paths.skip(1).filter(path -> Files.exists(path.resolve("pom.xml"))).toList();
        }
    }

    /** Returns the directory of a module, such as {@code io.patchbay.core}. */
    public static Path module(String name) throws IOException {
        return modules().stream().filter(path -> path.endsWith(name)).findAny().orElseThrow();
    }

    /** Returns the Java files of all modules in a source set: {@code main} or {@code test}. */
    public static List<Path> sources(String sourceSet) throws IOException {
        var files = new ArrayList<Path>();
        for (Path module : modules()) {
            files.addAll(sources(module, sourceSet));
        }
        return files;
    }

    /** Returns the Java files of one module in a source set, which need not exist. */
    public static List<Path> sources(Path module, String sourceSet) throws IOException {
        Path directory = module.resolve("src/" + sourceSet + "/java");
        if (!Files.isDirectory(directory)) {
            return List.of();
        }
        try (Stream<Path> files = Files.walk(directory)) {
            return files.filter(file -> file.toString().endsWith(".java")).toList();
        }
    }
}
