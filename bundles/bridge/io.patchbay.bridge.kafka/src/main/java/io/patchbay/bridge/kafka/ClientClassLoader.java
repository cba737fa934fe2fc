package io.patchbay.bridge.kafka;

import org.jspecify.annotations.Nullable;
import org.osgi.framework.BundleReference;
import org.osgi.framework.wiring.BundleRevision;
import org.osgi.framework.wiring.BundleWiring;

import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Enumeration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;

import javax.security.auth.spi.LoginModule;

/**
 * The context class loader of all Kafka clients: the embedded client, and the libraries that links
 * refer to. Thread-safe.
 *
 * <p>A library is a bundle that exports the package of a configured class. Libraries for Kafka
 * expect to share a class path with the client, so this loader defines their classes itself, and
 * prefers the dependencies that they embed. It finds a library through a dynamic import, which
 * makes the deployer restart this bundle when the library changes.
 */
final class ClientClassLoader extends ClassLoader {
    static {
        registerAsParallelCapable();
    }

    private static final ClassLoader CONNECTOR = ClientClassLoader.class.getClassLoader();
    private static final String KAFKA_PACKAGES = "org.apache.kafka.";
    private static final String KERBEROS = "com.sun.security.auth.module.Krb5LoginModule";

    static final ClientClassLoader SHARED = new ClientClassLoader();

    private final CopyOnWriteArrayList<ClassLoader> libraries = new CopyOnWriteArrayList<>();

    private ClientClassLoader() {
        super("kafka-clients", ClassLoader.getPlatformClassLoader());
    }

    /**
     * Makes a class available if it is an extension of the Kafka client or a login module, and
     * returns whether it is. Runs no code of the class.
     *
     * <p>The client instantiates any class that a property names before it checks the type, and the
     * JDK has login modules that load remote code.
     */
    boolean admit(String name) {
        Optional<ClassLoader> library = findExporter(name);
        var trial = new ClientClassLoader();
        trial.libraries.addAll(libraries);
        library.ifPresent(trial.libraries::addIfAbsent);
        try {
            Class<?> type = trial.loadClass(name);
            if (!trial.owns(type) || !isExtension(type)) {
                return name.equals(KERBEROS);
            }
        } catch (ClassNotFoundException | LinkageError e) {
            return false;
        }
        library.ifPresent(libraries::addIfAbsent);
        return true;
    }

    private static boolean isExtension(@Nullable Class<?> type) {
        return type != null
                && (type == LoginModule.class
                        || type.getName().startsWith(KAFKA_PACKAGES)
                        || isExtension(type.getSuperclass())
                        || Stream.of(type.getInterfaces())
                                .anyMatch(ClientClassLoader::isExtension));
    }

    private static Optional<ClassLoader> findExporter(String className) {
        // Asking for the resource creates the wire.
        if (!(CONNECTOR instanceof BundleReference connector)
                || CONNECTOR.getResource(fileOf(className)) == null) {
            return Optional.empty();
        }
        String name = className.substring(0, Math.max(0, className.lastIndexOf('.')));
        String namespace = BundleRevision.PACKAGE_NAMESPACE;
        return connector.getBundle().adapt(BundleWiring.class).getRequiredWires(namespace).stream()
                .filter(wire -> name.equals(wire.getCapability().getAttributes().get(namespace)))
                .map(wire -> wire.getProviderWiring().getClassLoader())
                .filter(Objects::nonNull)
                .findAny();
    }

    private static String fileOf(String className) {
        return className.replace('.', '/') + ".class";
    }

    /** Returns whether a class belongs to this version of the connector or to its libraries. */
    boolean owns(Class<?> type) {
        return type.getClassLoader() == this || type.getClassLoader() == CONNECTOR;
    }

    @Override
    protected Class<?> findClass(String name) throws ClassNotFoundException {
        boolean isShared = name.startsWith(KAFKA_PACKAGES) || name.startsWith("org.slf4j.");
        URL file = isShared ? null : findInLibraries(fileOf(name));
        if (file == null) {
            return CONNECTOR.loadClass(name);
        }
        try (InputStream input = file.openStream()) {
            byte[] code = input.readAllBytes();
            return defineClass(name, code, 0, code.length);
        } catch (IOException e) {
            throw new ClassNotFoundException(name, e);
        }
    }

    private @Nullable URL findInLibraries(String name) {
        return libraries.stream()
                .map(library -> library.getResource(name))
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null);
    }

    @Override
    protected @Nullable URL findResource(String name) {
        URL file = findInLibraries(name);
        return file == null ? CONNECTOR.getResource(name) : file;
    }

    @Override
    protected Enumeration<URL> findResources(String name) throws IOException {
        List<URL> files = new ArrayList<>();
        for (ClassLoader library : libraries) {
            files.addAll(Collections.list(library.getResources(name)));
        }
        files.addAll(Collections.list(CONNECTOR.getResources(name)));
        return Collections.enumeration(files);
    }
}
