package io.patchbay.launcher;

import static java.util.stream.Collectors.joining;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import javax.lang.model.SourceVersion;

/**
 * The {@code plugin} command, which generates a Maven project from {@code sdk/templates}. The
 * placeholders in the templates are valid Java, so that the templates can be formatted.
 */
public final class PluginGenerator {
    private static final String USAGE =
            """
            Usage: patchbay plugin new connector|auth|serializer NAME

            Generates a Maven project for a plug-in in the new directory ./NAME. NAME is also the
            name that configurations and clients use: lower-case letters, digits and hyphens,
            such as my-broker. See docs/guides/writing-a-plugin.md.
            """;
    private static final Pattern NAME = Pattern.compile("[a-z][a-z0-9]*(-[a-z0-9]+)*");
    private static final int MAX_NAME_LENGTH = 40;

    /** The names of the shipped plug-ins, by kind. */
    private static final Map<String, String> RESERVED_NAMES =
            Map.of(
                    "connector",
                    "avro|bridge|http|kafka|mqtt|protobuf|schema|webhook",
                    "auth",
                    "anonymous|cookie|cryptosign|jwt|oauth2|password|scram|ticket|tls|trust"
                            + "|wamp-scram|wampcra",
                    "serializer",
                    "cbor|json|msgpack|ubjson");

    private PluginGenerator() {}

    public static void main(String... arguments) {
        Path home = DirectoryLayout.ofSystemProperties().home();
        System.exit(run(List.of(arguments), home, Path.of(""), System.out, System.err));
    }

    /** Returns the exit code: 0 on success, 1 on an I/O error and 2 for invalid arguments. */
    static int run(
            List<String> arguments, Path home, Path parent, PrintStream out, PrintStream err) {
        if (arguments.contains("--help") || arguments.contains("-h")) {
            out.print(USAGE);
            return 0;
        }
        if (arguments.size() != 3 || !arguments.getFirst().equals("new")) {
            err.print(USAGE);
            return 2;
        }
        String kind = arguments.get(1);
        String name = arguments.get(2);
        try {
            validate(kind, name, parent);
            generate(kind, name, home, parent.resolve(name));
            out.printf(
                    "Created %s. Build it with \"mvn package\"; its README.md has the next steps.%n",
                    parent.resolve(name).toAbsolutePath());
            return 0;
        } catch (IllegalArgumentException e) {
            err.println("patchbay: " + e.getMessage());
            return 2;
        } catch (IOException e) {
            err.println("patchbay: cannot generate " + name + ": " + e);
            return 1;
        }
    }

    private static void validate(String kind, String name, Path parent) {
        String reserved = RESERVED_NAMES.getOrDefault(kind, "");
        require(!reserved.isEmpty(), kind + ": expected connector, auth or serializer");
        require(
                name.length() <= MAX_NAME_LENGTH && NAME.matcher(name).matches(),
                ("%s: expected a lower-case letter followed by lower-case letters, digits and"
                                + " single inner hyphens, at most %d characters in all")
                        .formatted(name, MAX_NAME_LENGTH));
        require(
                !SourceVersion.isKeyword(name.replace("-", "")),
                name + ": a Java keyword cannot be a package name");
        require(!name.matches(reserved), name + ": a shipped plug-in already has this name");
        require(
                !Files.exists(parent.resolve(name), LinkOption.NOFOLLOW_LINKS),
                parent.resolve(name).toAbsolutePath() + " already exists");
    }

    private static void require(boolean condition, String error) {
        if (!condition) {
            throw new IllegalArgumentException(error);
        }
    }

    private static void generate(String kind, String name, Path home, Path project)
            throws IOException {
        String packageName = "com.example." + kind + "." + name.replace("-", "");
        String className =
                Stream.of(name.split("-"))
                        .map(
                                word ->
                                        word.substring(0, 1).toUpperCase(Locale.ROOT)
                                                + word.substring(1))
                        .collect(joining());
        // The path becomes part of a URL in an XML file.
        String homePath =
                home.toString().replace("%", "%25").replace("&", "&amp;").replace("<", "&lt;");
        Map<String, String> values =
                Map.of(
                        "plugin-name", name,
                        "plugin_package", packageName,
                        "PluginName", className,
                        "PATCHBAY_HOME_PATH", homePath);
        for (String template : List.of("common", kind)) {
            Path root = home.resolve("sdk/templates").resolve(template);
            try (Stream<Path> files = Files.walk(root)) {
                for (Path file : files.filter(Files::isRegularFile).toList()) {
                    String path =
                            root.relativize(file)
                                    .toString()
                                    .replace("plugin_package", packageName.replace('.', '/'));
                    Path target = project.resolve(substitute(path, values));
                    Files.createDirectories(target.getParent());
                    Files.writeString(target, substitute(Files.readString(file), values));
                }
            }
        }
    }

    private static String substitute(String text, Map<String, String> values) {
        return Pattern.compile(String.join("|", values.keySet()))
                .matcher(text)
                .replaceAll(
                        match -> Matcher.quoteReplacement(values.getOrDefault(match.group(), "")));
    }
}
