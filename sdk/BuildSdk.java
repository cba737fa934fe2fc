import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.time.LocalDateTime;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.spi.ToolProvider;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;

/**
 * Builds {@code target/sdk}: a Maven repository, Javadoc and the project templates. The argument is
 * the class path for Javadoc. {@code @name@} in a POM is replaced by that system property.
 *
 * <p>The artifact version ends with a digest of the contents, because Maven never replaces a
 * release that it has cached in {@code ~/.m2}. One Javadoc run serves all artifacts.
 */
final class BuildSdk {
    private static final List<String> ARTIFACTS =
            List.of("io.patchbay.wamp", "io.patchbay.api", "io.patchbay.testkit");
    private static final String RELEASE = System.getProperty("project.version");
    private static final Pattern VARIABLE = Pattern.compile("@([a-z0-9.]+)@");
    private static final Path OUTPUT = Path.of("target/sdk");
    private static final Path JAVADOC = OUTPUT.resolve("javadoc");

    private BuildSdk() {}

    public static void main(String[] arguments) throws Exception {
        String version = RELEASE + "-" + contentDigest();
        System.setProperty("sdk.version", version);
        if (!Files.exists(repositoryFile(ARTIFACTS.getLast(), version, ".pom.sha1"))) {
            delete(OUTPUT);
            javadoc(arguments[0]);
            for (String artifact : ARTIFACTS) {
                publish(artifact, version);
            }
        }
        delete(OUTPUT.resolve("templates"));
        for (Path template : files(Path.of("templates"))) {
            write(OUTPUT.resolve(template), filter(template));
        }
    }

    private static String contentDigest() throws Exception {
        System.setProperty("sdk.version", RELEASE);
        var digest = MessageDigest.getInstance("SHA-256");
        for (String artifact : ARTIFACTS) {
            digest.update(Files.readAllBytes(jar(artifact)));
            digest.update(pom(artifact));
            for (Path source : files(sources(artifact))) {
                digest.update(Files.readAllBytes(source));
            }
        }
        return HexFormat.of().formatHex(digest.digest(), 0, 4);
    }

    private static void javadoc(String classPath) throws IOException {
        var options = new ArrayList<>(List.of("-quiet", "-notimestamp", "-Xdoclint:none"));
        Collections.addAll(options, "-d", JAVADOC.toString(), "-classpath", classPath);
        Collections.addAll(options, "-encoding", "UTF-8", "-doctitle", "Patchbay " + RELEASE);
        if (Runtime.version().feature() >= 23) {
            options.add("--no-fonts");
        }
        for (String artifact : ARTIFACTS) {
            files(sources(artifact)).forEach(source -> options.add(source.toString()));
        }
        ToolProvider javadoc = ToolProvider.findFirst("javadoc").orElseThrow();
        if (javadoc.run(System.out, System.err, options.toArray(String[]::new)) != 0) {
            throw new IOException("javadoc failed; see the errors above");
        }
    }

    /** Adds an artifact to the repository. The POM comes last and marks it as complete. */
    private static void publish(String artifact, String version) throws Exception {
        String ownPages = artifact.replace('.', '/') + "/";
        publish(artifact, version, ".jar", Files.readAllBytes(jar(artifact)));
        publish(artifact, version, "-sources.jar", zip(sources(artifact), name -> true));
        publish(
                artifact,
                version,
                "-javadoc.jar",
                zip(JAVADOC, name -> name.startsWith(ownPages) || !name.startsWith("io/")));
        publish(artifact, version, ".pom", pom(artifact));
    }

    private static void publish(String artifact, String version, String suffix, byte[] content)
            throws Exception {
        String sha1 = HexFormat.of().formatHex(MessageDigest.getInstance("SHA-1").digest(content));
        write(repositoryFile(artifact, version, suffix), content);
        write(repositoryFile(artifact, version, suffix + ".sha1"), sha1.getBytes(UTF_8));
    }

    private static Path repositoryFile(String artifact, String version, String suffix) {
        String name = artifact + "-" + version + suffix;
        return OUTPUT.resolve(Path.of("repository/io/patchbay", artifact, version, name));
    }

    /** Returns the directory of a module, in whichever group it is. */
    private static Path module(String name) {
        return Stream.of(new File("../bundles").listFiles())
                .map(group -> group.toPath().resolve(name))
                .filter(Files::isDirectory)
                .findAny()
                .orElseThrow();
    }

    private static Path jar(String artifact) {
        return module(artifact).resolve("target/" + artifact + "-" + RELEASE + ".jar");
    }

    private static Path sources(String artifact) {
        return module(artifact).resolve("src/main/java");
    }

    private static byte[] pom(String artifact) throws IOException {
        return filter(Path.of("poms", artifact + ".xml"));
    }

    private static byte[] filter(Path file) throws IOException {
        return VARIABLE.matcher(Files.readString(file))
                .replaceAll(
                        match ->
                                Objects.requireNonNull(
                                        System.getProperty(match.group(1)), match::group))
                .getBytes(UTF_8);
    }

    private static byte[] zip(Path root, Predicate<String> include) throws IOException {
        var bytes = new ByteArrayOutputStream();
        try (var zip = new ZipOutputStream(bytes)) {
            for (Path file : files(root)) {
                var entry = new ZipEntry(root.relativize(file).toString());
                if (include.test(entry.getName())) {
                    entry.setTimeLocal(LocalDateTime.of(2000, 1, 1, 0, 0)); // reproducible
                    zip.putNextEntry(entry);
                    Files.copy(file, zip);
                }
            }
        }
        return bytes.toByteArray();
    }

    private static List<Path> files(Path root) throws IOException {
        try (Stream<Path> paths = Files.walk(root)) {
            return paths.filter(Files::isRegularFile).sorted().toList();
        }
    }

    private static void write(Path file, byte[] content) throws IOException {
        Files.createDirectories(file.getParent());
        Files.write(file, content);
    }

    private static void delete(Path root) throws IOException {
        if (Files.exists(root)) {
            try (Stream<Path> paths = Files.walk(root)) {
                for (Path path : paths.toList().reversed()) {
                    Files.delete(path);
                }
            }
        }
    }
}
