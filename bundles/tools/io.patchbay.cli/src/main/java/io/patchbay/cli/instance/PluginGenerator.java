package io.patchbay.cli.instance;

import static java.util.stream.Collectors.joining;

import io.patchbay.cli.command.Command;
import io.patchbay.cli.command.CommandException;
import io.patchbay.cli.command.Invocation;
import io.patchbay.cli.command.Option;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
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
    private static final String KINDS =
            "connector, outbound, inbound, auth, serializer, interceptor or service";
    private static final Option KIND = Option.parameter("KIND", KINDS + ".");
    private static final Option PLUGIN_NAME =
            Option.parameter(
                    "NAME",
                    "Lower-case letters, digits and hyphens; also the name that configurations and clients use.");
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
                    "cbor|json|msgpack|ubjson",
                    "interceptor",
                    "",
                    "service",
                    "");

    /**
     * The one-way connectors, whose templates replace files of the connector template. Each keeps
     * the class of the other direction only for its tests.
     */
    private static final Map<String, String> TEST_HELPERS =
            Map.of("outbound", "SpoolSource.java", "inbound", "SpoolSink.java");

    private PluginGenerator() {}

    public static Command command() {
        return Command.group(
                "plugin",
                "Develop plug-ins.",
                Command.of("new", "Generate a Maven project for a plug-in in ./NAME.")
                        .details("See docs/guides/writing-a-plugin.md.")
                        .example("connector my-broker")
                        .options(KIND, PLUGIN_NAME)
                        .runs(PluginGenerator::run));
    }

    private static void run(Invocation invocation) throws IOException {
        String name = invocation.get(PLUGIN_NAME);
        Path parent = Path.of("").toAbsolutePath();
        generate(invocation.get(KIND), name, invocation.environment().home(), parent);
        String next = "Build and test it with \"mvn verify\"; its README.md has the next steps.";
        invocation.terminal().println("Created " + parent.resolve(name) + ". " + next);
    }

    private static void validate(String kind, String name, Path parent) {
        String reserved = RESERVED_NAMES.getOrDefault(kind, "");
        require(RESERVED_NAMES.containsKey(kind), kind + ": expected " + KINDS);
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
            throw CommandException.usage(error);
        }
    }

    /** Creates the project in a new subdirectory of the parent. */
    static void generate(String kind, String name, Path home, Path parent) throws IOException {
        validate(baseKind(kind), name, parent);
        Path project = parent.resolve(name);
        String packageName = "com.example." + baseKind(kind) + "." + name.replace("-", "");
        String className =
                Stream.of(name.split("-"))
                        .map(
                                word ->
                                        word.substring(0, 1).toUpperCase(Locale.ROOT)
                                                + word.substring(1))
                        .collect(joining());
        String homePath = home.toString().replace("&", "&amp;").replace("<", "&lt;");
        // Maven cannot escape a property for use in a URL.
        String homeUrl = homePath.contains("%") ? homePath.replace("%", "%25") : "${patchbay.home}";
        Map<String, String> values =
                Map.of(
                        "plugin-name", name,
                        "plugin_package", packageName,
                        "PluginName", className,
                        "PATCHBAY_HOME_PATH", homePath,
                        "PATCHBAY_HOME_URL", homeUrl);
        Files.createDirectory(project);
        try {
            copyTemplates(kind, home, project, packageName, values);
        } catch (IOException | RuntimeException e) {
            // A partial project would make the next attempt fail.
            try (Stream<Path> files = Files.walk(project)) {
                files.toList().reversed().forEach(file -> file.toFile().delete());
            }
            throw e;
        }
    }

    private static String baseKind(String kind) {
        return TEST_HELPERS.containsKey(kind) ? "connector" : kind;
    }

    private static void copyTemplates(
            String kind, Path home, Path project, String packageName, Map<String, String> values)
            throws IOException {
        for (String template : Stream.of("common", baseKind(kind), kind).distinct().toList()) {
            Path root = home.resolve("sdk/templates").resolve(template);
            try (Stream<Path> files = Files.walk(root)) {
                for (Path file : files.filter(Files::isRegularFile).toList()) {
                    String path =
                            root.relativize(file)
                                    .toString()
                                    .replace("plugin_package", packageName.replace('.', '/'));
                    if (file.getFileName().toString().equals(TEST_HELPERS.get(kind))) {
                        path = path.replaceFirst("main", "test");
                    }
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
