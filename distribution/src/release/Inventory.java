import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;

/**
 * Adds {@code sbom.cdx.json} and {@code licenses/} to an assembled distribution. The arguments are
 * its directory, the local Maven repository, and a path for a copy of the SBOM.
 *
 * <p>Maven's dependency graph does not describe what ships: bundles embed libraries of any scope
 * and omit some of their dependencies. The BOMs that the CycloneDX plug-in writes for the modules
 * therefore only supply candidates, which are matched against the contents of the shipped jars. The
 * build fails if shipped code matches no candidate, or if a required copyright notice is missing.
 */
final class Inventory {
    private static final String OWN_GROUP = "io.patchbay";
    private static final ObjectMapper JSON = new ObjectMapper();

    /** Copyright notices of the libraries whose jars lack them, named after the artifact. */
    private static final Path SUPPLEMENTS = Path.of("src/release/notices");

    /** Licenses whose standard text suffices, because it contains no copyright notice. */
    private static final Set<String> GENERIC_LICENSES =
            Set.of("Apache-2.0", "EPL-2.0", "MIT-0", "MPL-2.0");

    private static final Pattern CODE = Pattern.compile(".*\\.(class|so|js|css|woff2)");
    private static final Pattern FOREIGN_CODE =
            Pattern.compile("(?!io/patchbay/).*\\.(class|so|jar)");
    private static final Pattern LICENSE_FILE =
            Pattern.compile(
                    "(?i)(.*/)?(LICEN[CS]E|NOTICE|COPYING|[^/]*-(LICENSE|NOTICE)|about\\.html)[^/]*(?<!\\.class)");

    private final Path distribution;
    private final Path repository;

    /** The shipped components, their locations and their embedded libraries, by package URL. */
    private final Map<String, ObjectNode> components = new TreeMap<>();

    private final Map<String, Set<String>> locations = new HashMap<>();
    private final Map<String, Set<String>> dependencies = new TreeMap<>();

    private final List<String> errors = new ArrayList<>();

    private Inventory(Path distribution, Path repository) {
        this.distribution = distribution;
        this.repository = repository;
    }

    public static void main(String[] arguments) throws Exception {
        var inventory = new Inventory(Path.of(arguments[0]), Path.of(arguments[1]));
        JsonNode bom = JSON.readTree(Path.of("target/bom.json").toFile());
        String version = bom.at("/metadata/component/version").asText();
        String root = "pkg:maven/io.patchbay/patchbay@" + version + "?type=pom";
        inventory.scan(root, bom.path("components"));
        inventory.writeLicenses();
        if (!inventory.errors.isEmpty()) {
            inventory.errors.forEach(System.err::println);
            System.exit(1);
        }
        byte[] sbom = inventory.sbom(root, version);
        write(inventory.distribution.resolve("sbom.cdx.json"), sbom);
        write(Path.of(arguments[2]), sbom);
    }

    private void scan(String root, JsonNode candidates) throws Exception {
        var byHash = new HashMap<String, JsonNode>();
        candidates.forEach(candidate -> byHash.put(sha256Of(candidate), candidate));
        List<Path> jars;
        try (Stream<Path> files = Files.walk(distribution)) {
            jars =
                    files.filter(file -> file.toString().endsWith(".jar"))
                            .filter(file -> !file.startsWith(distribution.resolve("sdk")))
                            .sorted()
                            .toList();
        }
        for (Path jar : jars) {
            String location = distribution.relativize(jar).toString();
            JsonNode component = byHash.get(sha256(Files.readAllBytes(jar)));
            if (component == null) {
                errors.add(location + " is not a dependency of the distribution");
                continue;
            }
            add(component, root, location);
            if (isOwn(component)) {
                scanBundle(jar, component, location);
            }
        }
    }

    /** Finds the libraries that a bundle embeds, either as nested jars or unpacked. */
    private void scanBundle(Path jar, JsonNode bundle, String location) throws Exception {
        var entryByFingerprint = new HashMap<String, String>();
        var unmatched = new TreeMap<String, String>();
        try (var zip = new ZipFile(jar.toFile())) {
            for (ZipEntry entry : Collections.list(zip.entries())) {
                String key =
                        entry.getName().endsWith(".jar")
                                ? sha256(zip.getInputStream(entry).readAllBytes())
                                : fingerprint(entry);
                entryByFingerprint.put(key, entry.getName());
                if (FOREIGN_CODE.matcher(entry.getName()).matches() && !hasSource(bundle, entry)) {
                    unmatched.put(key, entry.getName());
                }
            }
        }
        Path bom = module(bundle.path("name").asText()).resolve("target/bom.json");
        JsonNode candidates =
                Files.exists(bom)
                        ? JSON.readTree(bom.toFile()).path("components")
                        : JSON.createArrayNode();
        for (JsonNode candidate : candidates) {
            if (!isOwn(candidate)) {
                Set<String> matches = fingerprints(candidate);
                matches.retainAll(entryByFingerprint.keySet());
                if (!matches.isEmpty()) {
                    add(candidate, bundle.path("purl").asText(), location);
                    unmatched.keySet().removeAll(matches);
                }
            }
        }
        if (!unmatched.isEmpty()) {
            errors.add(
                    "%s contains %s, which belongs to no dependency of the bundle"
                            .formatted(location, unmatched.firstEntry().getValue()));
        }
    }

    /** Returns the directory of a module, in whichever group it is. */
    private static Path module(String name) {
        return Stream.of(new File("../bundles").listFiles())
                .map(group -> group.toPath().resolve(name))
                .filter(Files::isDirectory)
                .findAny()
                .orElseThrow();
    }

    /** Returns whether the bundle has its own version of a class in a library's package. */
    private static boolean hasSource(JsonNode bundle, ZipEntry entry) {
        String source = entry.getName().replaceFirst("(\\$.*)?\\.class$", ".java");
        return Files.exists(
                module(bundle.path("name").asText()).resolve("src/main/java/" + source));
    }

    /** Returns the hash of a library's jar and the fingerprints of the code in it. */
    private Set<String> fingerprints(JsonNode library) throws IOException {
        var fingerprints = new TreeSet<>(Set.of(sha256Of(library)));
        try (var zip = new ZipFile(jarOf(library).toFile())) {
            zip.stream()
                    .filter(entry -> CODE.matcher(entry.getName()).matches())
                    .forEach(entry -> fingerprints.add(fingerprint(entry)));
        }
        return fingerprints;
    }

    /** Ignores the directory, because bundles move web resources. */
    private static String fingerprint(ZipEntry entry) {
        return Path.of(entry.getName()).getFileName()
                + ":"
                + entry.getSize()
                + ":"
                + entry.getCrc();
    }

    private void add(JsonNode component, String parent, String location) {
        String purl = component.path("purl").asText();
        components.putIfAbsent(purl, (ObjectNode) component);
        locations.computeIfAbsent(purl, key -> new TreeSet<>()).add(location);
        dependencies.computeIfAbsent(parent, key -> new TreeSet<>()).add(purl);
    }

    private void writeLicenses() throws IOException {
        Path directory = distribution.resolve("licenses");
        var index =
                new StringBuilder(
                        """
                Third-party software in Patchbay

                The directory named after a library contains its own license and notice files, if it
                has any. The standard license texts are in standard/. The libraries are unmodified;
                their source code is available from Maven Central under the coordinates below.

                sdk/typescript/dist/patchbay-client.js lists its libraries and their licenses at its end.
                """);
        for (var entry : components.entrySet()) {
            JsonNode library = entry.getValue();
            if (isOwn(library)) {
                continue;
            }
            String name = library.path("name").asText();
            List<String> licenses = writeStandardTexts(library, directory.resolve("standard"));
            boolean hasOwnFiles = copyLicenseFiles(library, directory.resolve(name));
            if (!hasOwnFiles && licenses.stream().noneMatch(GENERIC_LICENSES::contains)) {
                errors.add(
                        "%s %s has no license file; add %s.txt"
                                .formatted(name, licenses, SUPPLEMENTS.resolve(name)));
            }
            index.append(
                    "\n%s:%s:%s\n  License: %s\n"
                            .formatted(
                                    library.path("group").asText(),
                                    name,
                                    library.path("version").asText(),
                                    String.join(", ", licenses)));
            locations
                    .get(entry.getKey())
                    .forEach(location -> index.append("  In: " + location + "\n"));
        }
        write(directory.resolve("THIRD-PARTY.txt"), index.toString().getBytes(UTF_8));
    }

    /** Writes the standard license texts of a component, and returns the names of the licenses. */
    private static List<String> writeStandardTexts(JsonNode component, Path directory)
            throws IOException {
        var names = new ArrayList<String>();
        for (JsonNode choice : component.path("licenses")) {
            JsonNode license = choice.path("license");
            String name =
                    license.path("id")
                            .asText(
                                    license.path("name")
                                            .asText(choice.path("expression").asText()));
            names.add(name);
            if (license.has("text")) {
                write(
                        directory.resolve(name + ".txt"),
                        Base64.getDecoder().decode(license.at("/text/content").asText()));
            }
        }
        return names;
    }

    /** Returns whether the library has any license or notice file. */
    private boolean copyLicenseFiles(JsonNode library, Path directory) throws IOException {
        Path supplement = SUPPLEMENTS.resolve(library.path("name").asText() + ".txt");
        if (Files.exists(supplement)) {
            write(directory.resolve("COPYRIGHT.txt"), Files.readAllBytes(supplement));
        }
        try (var zip = new ZipFile(jarOf(library).toFile())) {
            for (ZipEntry entry : Collections.list(zip.entries())) {
                if (LICENSE_FILE.matcher(entry.getName()).matches()) {
                    String name =
                            entry.getName().replaceFirst("^META-INF/(resources/webjars/)?", "");
                    write(
                            directory.resolve(name.replace('/', '_')),
                            zip.getInputStream(entry).readAllBytes());
                }
            }
        }
        return Files.exists(directory);
    }

    private byte[] sbom(String root, String version) throws IOException {
        ObjectNode sbom =
                JSON.createObjectNode()
                        .put("bomFormat", "CycloneDX")
                        .put("specVersion", "1.6")
                        .put("serialNumber", "")
                        .put("version", 1);
        sbom.putObject("metadata")
                .putObject("component")
                .put("type", "application")
                .put("bom-ref", root)
                .put("group", OWN_GROUP)
                .put("name", "patchbay")
                .put("version", version)
                .put("purl", root)
                .putArray("licenses")
                .addObject()
                .putObject("license")
                .put("id", "Apache-2.0");
        ArrayNode list = sbom.putArray("components");
        components.forEach(
                (purl, component) -> {
                    component.remove(
                            "scope"); // Maven's "optional" would mean that it is not shipped
                    component
                            .findParents("text")
                            .forEach(license -> ((ObjectNode) license).remove("text"));
                    ArrayNode occurrences = component.putObject("evidence").putArray("occurrences");
                    locations
                            .get(purl)
                            .forEach(location -> occurrences.addObject().put("location", location));
                    list.add(component);
                });
        ArrayNode graph = sbom.putArray("dependencies");
        dependencies.forEach(
                (ref, purls) ->
                        purls.forEach(
                                graph.addObject().put("ref", ref).putArray("dependsOn")::add));
        sbom.put(
                "serialNumber", "urn:uuid:" + UUID.nameUUIDFromBytes(JSON.writeValueAsBytes(sbom)));
        return (sbom.toPrettyString() + "\n").getBytes(UTF_8);
    }

    private Path jarOf(JsonNode library) {
        String name = library.path("name").asText();
        String version = library.path("version").asText();
        String classifier =
                Pattern.compile("classifier=([^&]+)")
                        .matcher(library.path("purl").asText())
                        .results()
                        .map(match -> "-" + match.group(1))
                        .findFirst()
                        .orElse("");
        return repository.resolve(
                Path.of(
                        library.path("group").asText().replace('.', '/'),
                        name,
                        version,
                        name + "-" + version + classifier + ".jar"));
    }

    private static boolean isOwn(JsonNode component) {
        return component.path("group").asText().equals(OWN_GROUP);
    }

    private static String sha256Of(JsonNode component) {
        for (JsonNode hash : component.path("hashes")) {
            if (hash.path("alg").asText().equals("SHA-256")) {
                return hash.path("content").asText();
            }
        }
        throw new IllegalStateException(component.path("purl").asText() + " has no SHA-256 hash");
    }

    private static String sha256(byte[] content) throws Exception {
        return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(content));
    }

    private static void write(Path file, byte[] content) throws IOException {
        Files.createDirectories(file.getParent());
        Files.write(file, content);
    }
}
