package io.patchbay.itests.client;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.jar.JarEntry;
import java.util.jar.JarInputStream;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.stream.Stream;

/** Creates variants of the shipped plug-in jars with a modified manifest. */
public final class PluginJar {
    private PluginJar() {}

    /** Returns the path of one of the router's bundles in a distribution. */
    public static Path shipped(Path home, String bundle) throws IOException {
        Path connector = home.resolve("connectors").resolve(bundle + ".jar");
        if (Files.exists(connector)) {
            return connector;
        }
        try (Stream<Path> files = Files.walk(home.resolve("system/io/patchbay").resolve(bundle))) {
            return files.filter(file -> file.toString().endsWith(".jar")).findFirst().orElseThrow();
        }
    }

    /** Returns a copy of the jar with one manifest header replaced. */
    public static byte[] withHeader(Path jar, String header, String value) throws IOException {
        return withHeader(Files.readAllBytes(jar), header, value);
    }

    /** Returns a copy of the jar with one manifest header replaced. */
    public static byte[] withHeader(byte[] jar, String header, String value) throws IOException {
        var bytes = new ByteArrayOutputStream();
        try (var in = new JarInputStream(new ByteArrayInputStream(jar))) {
            var manifest = new Manifest(in.getManifest());
            manifest.getMainAttributes().putValue(header, value);
            try (var out = new JarOutputStream(bytes, manifest)) {
                for (JarEntry e = in.getNextJarEntry(); e != null; e = in.getNextJarEntry()) {
                    out.putNextEntry(new JarEntry(e.getName()));
                    in.transferTo(out);
                }
            }
        }
        return bytes.toByteArray();
    }

    /** Returns a copy of the bundle with a different version. */
    public static byte[] withVersion(Path jar, String version) throws IOException {
        return withHeader(jar, "Bundle-Version", version);
    }
}
