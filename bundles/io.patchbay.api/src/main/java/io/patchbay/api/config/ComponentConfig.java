package io.patchbay.api.config;

import java.lang.annotation.Annotation;
import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;

/** Creates a {@link ConfigReader} for the properties of a Declarative Services component. */
public final class ComponentConfig {
    private static final String FILE = "felix.fileinstall.filename";
    private static final String SERVICE_PID = "service.pid";

    private ComponentConfig() {}

    /**
     * Returns a reader in which every declared key has its configured or default value.
     *
     * @param pid the source name for error messages, if the properties contain no file name or PID
     * @param definition the annotation type that declares the keys and defaults
     */
    public static ConfigReader read(
            String pid, Class<? extends Annotation> definition, Map<String, ?> properties) {
        var values = new TreeMap<String, String>();
        for (Method key : definition.getDeclaredMethods()) {
            String name = propertyName(key.getName());
            Object value =
                    properties.containsKey(name) ? properties.get(name) : key.getDefaultValue();
            if (value != null) {
                values.put(name, text(value));
            }
        }
        return new ConfigReader(source(pid, properties), "", values, true);
    }

    /**
     * Returns the instance name of a factory component: {@code public} for the file {@code
     * <pid>-public.cfg}, or {@code default} if there is no configuration.
     */
    public static String instanceName(String pid, Map<String, ?> properties) {
        String base = source(pid, properties).replaceFirst("\\.(cfg|config)$", "");
        return base.length() > pid.length() + 1 && base.startsWith(pid)
                ? base.substring(pid.length() + 1)
                : "default";
    }

    private static String text(Object value) {
        return value instanceof Object[] items
                ? String.join(",", Arrays.stream(items).map(String::valueOf).toList())
                : value.toString().strip();
    }

    private static String source(String pid, Map<String, ?> properties) {
        if (properties.get(FILE) instanceof String file) {
            return file.substring(file.lastIndexOf('/') + 1);
        }
        return properties.get(SERVICE_PID) instanceof String configured ? configured : pid;
    }

    /** Maps an annotation method name to its property name, as Declarative Services does. */
    private static String propertyName(String method) {
        return method.replace("$", "").replace("__", "\0").replace('_', '.').replace('\0', '_');
    }
}
