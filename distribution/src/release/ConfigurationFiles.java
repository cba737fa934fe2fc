import io.patchbay.api.config.Description;
import io.patchbay.api.config.SettingKey;
import io.patchbay.api.config.SettingsBinder;
import io.patchbay.api.config.SettingsFile;
import io.patchbay.launcher.InstanceConfiguration;
import io.patchbay.launcher.SettingsDeclaration;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Writes the shipped {@code etc/} directory. Each settings record on the class path gets a file
 * with every key, its description and its default as comments.
 *
 * <p>The arguments are the source directory, the output directory, and the {@code etc/} of the
 * runnable distribution. A source file of the same name contributes its leading comment and the
 * keys that it sets, and names an instance. Other source files are copied.
 */
final class ConfigurationFiles {
    private static final int LINE_LENGTH = 100;

    private ConfigurationFiles() {}

    public static void main(String[] arguments) throws Exception {
        var files = new TreeMap<String, List<String>>();
        for (Path source : list(Path.of(arguments[0]))) {
            files.put(source.getFileName().toString(), Files.readAllLines(source));
        }
        for (var file : records(List.copyOf(files.keySet())).entrySet()) {
            List<String> source = files.getOrDefault(file.getKey(), List.of());
            files.put(file.getKey(), render(file.getKey(), file.getValue(), source));
        }
        Path output = Files.createDirectories(Path.of(arguments[1]));
        Path runnable = Path.of(arguments[2]);
        boolean isNew = Files.notExists(runnable);
        Files.createDirectories(runnable);
        var names = new TreeSet<>(files.keySet());
        list(output).forEach(file -> names.add(file.getFileName().toString()));
        for (String name : names) {
            // A router runs from the build directory, so a rebuild must keep the user's changes.
            if (isNew || haveSameContent(runnable.resolve(name), output.resolve(name))) {
                replace(runnable.resolve(name), files.get(name));
            }
            replace(output.resolve(name), files.get(name));
        }
    }

    /** Returns whether two files are equal, or both missing. */
    private static boolean haveSameContent(Path first, Path second) throws IOException {
        if (Files.isRegularFile(first) && Files.isRegularFile(second)) {
            return Files.mismatch(first, second) < 0;
        }
        return Files.notExists(first) && Files.notExists(second);
    }

    /** Writes a file if it differs, or deletes it if {@code lines} is null. */
    private static void replace(Path file, List<String> lines) throws IOException {
        if (lines == null) {
            Files.deleteIfExists(file);
            return;
        }
        String text = String.join("\n", lines) + "\n";
        if (Files.notExists(file) || !Files.readString(file).equals(text)) {
            Files.writeString(file, text);
        }
    }

    private static List<Path> list(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.toList();
        }
    }

    /** Returns the settings record of each file that is to be written. */
    private static Map<String, Class<?>> records(List<String> sources)
            throws ClassNotFoundException {
        var records = new TreeMap<String, Class<?>>(InstanceConfiguration.FILES);
        String[] classPath = System.getProperty("java.class.path").split(File.pathSeparator);
        for (var declaration :
                SettingsDeclaration.readAll(Stream.of(classPath).map(Path::of).toList()).values()) {
            Class<?> type = declaration.load(ClassLoader.getSystemClassLoader());
            List<String> instances =
                    sources.stream()
                            .filter(name -> name.startsWith(declaration.pid() + "-"))
                            .toList();
            instances.forEach(name -> records.put(name, type));
            if (instances.isEmpty()
                    && declaration.instances() != SettingsFile.Instances.ZERO_OR_MORE) {
                records.put(declaration.pid() + ".cfg", type);
            }
        }
        return records;
    }

    private static List<String> render(String name, Class<?> type, List<String> source) {
        var lines =
                new ArrayList<>(source.stream().takeWhile(line -> line.startsWith("#")).toList());
        lines.addAll(comment(type.getAnnotation(Description.class).value()));
        var assignments = new ArrayList<>(source);
        assignments.removeIf(line -> line.isBlank() || line.startsWith("#"));
        for (SettingKey key : SettingsBinder.keys(type)) {
            String start =
                    key.isWildcard()
                            ? key.setting().key().replace("*", "")
                            : key.setting().key() + " =";
            List<String> assigned =
                    assignments.stream().filter(line -> line.startsWith(start)).toList();
            assignments.removeAll(assigned);
            lines.add("");
            lines.addAll(comment(key.description()));
            lines.addAll(assigned);
            if (assigned.isEmpty() && !key.isWildcard()) {
                lines.add(("#" + start + " " + key.setting().byDefault()).strip());
            }
        }
        if (!assignments.isEmpty()) {
            throw new IllegalArgumentException(name + " sets unknown keys: " + assignments);
        }
        return lines;
    }

    private static List<String> comment(String markdown) {
        var lines = new ArrayList<String>();
        String line = "#";
        for (String word : markdown.replace("`", "").split(" ")) {
            if (line.length() + 1 + word.length() > LINE_LENGTH) {
                lines.add(line);
                line = "#";
            }
            line += " " + word;
        }
        lines.add(line);
        return lines;
    }
}
