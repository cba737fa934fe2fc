package io.patchbay.support.spec;

import io.patchbay.api.config.ConfigException;

import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;

/** Converts the dotted keys of a {@code .cfg} file to a tree of maps. */
public final class DottedKeys {
    /** The key for a section's own value: {@code ping = on} means {@code ping.enabled = on}. */
    public static final String ENABLED = "enabled";

    private DottedKeys() {}

    /**
     * Returns the properties below a prefix as sorted, nested maps of strings.
     *
     * @param prefix the prefix, including its trailing dot
     * @throws ConfigException if a section has both its own value and an {@code enabled} key
     */
    public static Map<String, Object> toTree(Map<String, ?> properties, String prefix) {
        var tree = new TreeMap<String, Object>();
        var sections = new TreeMap<String, Map<String, Object>>();
        properties.forEach(
                (key, value) -> {
                    if (key.startsWith(prefix)) {
                        int dot = key.indexOf('.', prefix.length());
                        if (dot < 0) {
                            tree.put(key.substring(prefix.length()), value.toString().strip());
                        } else {
                            sections.computeIfAbsent(
                                            key.substring(prefix.length(), dot),
                                            name -> new HashMap<>())
                                    .put(key, value);
                        }
                    }
                });
        for (var keys : sections.entrySet()) {
            String name = keys.getKey();
            Map<String, Object> section = toTree(keys.getValue(), prefix + name + ".");
            Object value = tree.put(name, section);
            if (value != null && section.put(ENABLED, value) != null) {
                throw new ConfigException(
                        prefix + name + " conflicts with " + prefix + name + "." + ENABLED);
            }
        }
        return tree;
    }
}
