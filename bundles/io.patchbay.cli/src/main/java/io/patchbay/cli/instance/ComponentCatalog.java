package io.patchbay.cli.instance;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;

import javax.xml.stream.XMLInputFactory;
import javax.xml.stream.XMLStreamException;
import javax.xml.stream.XMLStreamReader;

/**
 * The configurable components of a set of bundles, read from their Declarative Services and
 * Metatype descriptors.
 */
final class ComponentCatalog {
    private final Map<String, List<String>> implementations = new HashMap<>();
    private final Map<String, Map<String, String>> defaults = new TreeMap<>();
    private final Set<String> requiringConfiguration = new TreeSet<>();

    /** Skips the jars that cannot be read, which {@code patchbay check} reports. */
    ComponentCatalog(List<Path> bundles) {
        XMLInputFactory xml = XMLInputFactory.newDefaultFactory();
        xml.setProperty(XMLInputFactory.SUPPORT_DTD, false);
        for (Path bundle : bundles) {
            try (var jar = new JarFile(bundle.toFile(), false)) {
                for (JarEntry entry : Collections.list(jar.entries())) {
                    if (entry.getName().startsWith("OSGI-INF/")
                            && entry.getName().endsWith(".xml")) {
                        read(xml.createXMLStreamReader(jar.getInputStream(entry)));
                    }
                }
            } catch (IOException | XMLStreamException e) {
                // See above.
            }
        }
    }

    private void read(XMLStreamReader reader) throws XMLStreamException {
        String pid = "";
        var keys = new TreeMap<String, String>();
        while (reader.hasNext()) {
            switch (reader.next() == XMLStreamReader.START_ELEMENT ? reader.getLocalName() : "") {
                case "component" -> {
                    pid = attribute(reader, "configuration-pid", attribute(reader, "name", ""));
                    if (attribute(reader, "configuration-policy", "").equals("require")) {
                        requiringConfiguration.add(pid);
                    }
                }
                case "implementation" ->
                        implementations
                                .computeIfAbsent(pid, key -> new ArrayList<>())
                                .add(attribute(reader, "class", ""));
                // Metatype escapes commas and spaces.
                case "AD" ->
                        keys.put(
                                attribute(reader, "id", ""),
                                attribute(reader, "default", "").replaceAll("\\\\(.)", "$1"));
                case "Designate" ->
                        defaults.putIfAbsent(
                                attribute(reader, "factoryPid", attribute(reader, "pid", "")),
                                keys);
                default -> {}
            }
        }
    }

    private static String attribute(XMLStreamReader reader, String name, String defaultValue) {
        return Objects.requireNonNullElse(reader.getAttributeValue(null, name), defaultValue);
    }

    /** Returns the PIDs that have declared keys and whose components also run without a file. */
    List<String> optionalPids() {
        return defaults.keySet().stream()
                .filter(pid -> !requiringConfiguration.contains(pid))
                .toList();
    }

    /** Returns the class names of the components that read a PID. */
    List<String> implementations(String pid) {
        return implementations.getOrDefault(pid, List.of());
    }

    /** Returns the declared keys of a PID with their defaults. */
    Map<String, String> defaults(String pid) {
        return defaults.getOrDefault(pid, Map.of());
    }
}
