package io.patchbay.reference;

import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.util.JavacTask;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import javax.tools.ToolProvider;

/** Parses the bundles' main sources, for descriptions that are not available by reflection. */
final class BundleSources {
    private BundleSources() {}

    /** Returns the syntax trees of the files that contain a match of a regular expression. */
    static Iterable<? extends CompilationUnitTree> parse(String regex) throws IOException {
        List<Path> files = matching(regex);
        var compiler = ToolProvider.getSystemJavaCompiler();
        try (var manager = compiler.getStandardFileManager(null, null, StandardCharsets.UTF_8)) {
            var sources = manager.getJavaFileObjectsFromPaths(files);
            return ((JavacTask)
                            compiler.getTask(
                                    null, manager, null, List.of("-proc:none"), null, sources))
                    .parse();
        }
    }

    /** Returns the top-level classes outside the API whose files match a regular expression. */
    static List<String> classNames(String regex) throws IOException {
        return matching(regex).stream()
                .map(
                        file ->
                                file.toString()
                                        .replaceAll(".*/src/main/java/|\\.java$", "")
                                        .replace('/', '.'))
                .filter(name -> !name.startsWith("io.patchbay.api."))
                .toList();
    }

    private static List<Path> matching(String regex) throws IOException {
        var pattern = Pattern.compile(regex);
        var files = new ArrayList<Path>();
        for (Path file : all()) {
            if (pattern.matcher(Files.readString(file)).find()) {
                files.add(file);
            }
        }
        return files;
    }

    private static List<Path> all() throws IOException {
        var files = new ArrayList<Path>();
        try (Stream<Path> bundles = Files.walk(Path.of("../bundles"), 2)) {
            for (Path root : bundles.map(bundle -> bundle.resolve("src/main/java")).toList()) {
                if (Files.isDirectory(root)) {
                    try (Stream<Path> tree = Files.walk(root)) {
                        tree.filter(file -> file.toString().endsWith(".java")).forEach(files::add);
                    }
                }
            }
        }
        return files.stream().sorted().toList();
    }
}
