package io.patchbay.deployer.repository;

import io.patchbay.spi.deploy.RequiredPlugin;

import org.osgi.framework.Constants;
import org.osgi.framework.Version;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.DigestInputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Collections;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.Map;
import java.util.jar.Attributes;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.jar.Manifest;
import java.util.zip.CRC32;
import java.util.zip.CheckedInputStream;

/**
 * A jar that contains a version of a bundle.
 *
 * @param name the bundle's symbolic name
 * @param path the location of the content, which does not change
 * @param checksum the hexadecimal SHA-256 hash of the content
 * @param file the name of the jar in {@code deploy/}, or an empty string for the jar of a feature
 * @param modified the modification time of that file in milliseconds, or 0 for the jar of a feature
 * @param plugins the number of authorizers and interceptors that the bundle is meant to provide, if
 *     any
 */
public record BundleJar(
        String name,
        Version version,
        Path path,
        String checksum,
        String file,
        long modified,
        Map<RequiredPlugin.Kind, Integer> plugins) {

    /** The magic number, minor version and major version of a class file. */
    private static final int CLASS_HEADER_BYTES = 8;

    /** The difference between the major version of a class file and its Java release. */
    private static final int MAJOR_VERSION_OFFSET = 44;

    /** Orders by version, then by modification time. The greatest jar of a bundle runs. */
    public static final Comparator<BundleJar> PRECEDENCE =
            Comparator.comparing(BundleJar::version)
                    .thenComparing(jar -> !jar.isShipped())
                    .thenComparingLong(BundleJar::modified)
                    .thenComparing(BundleJar::file);

    /** Reads the jar of a feature. */
    public static BundleJar shipped(Path path) throws InvalidBundleException {
        return read(path, "", 0);
    }

    /** Reads the manifest of a jar. */
    public static BundleJar read(Path path, String file, long modified)
            throws InvalidBundleException {
        try (var jar = new JarFile(path.toFile())) {
            Manifest manifest = jar.getManifest();
            var headers = manifest == null ? new Attributes() : manifest.getMainAttributes();
            String name = headers.getValue(Constants.BUNDLE_SYMBOLICNAME);
            if (name == null || !name.matches("\\s*[\\w-]+(\\.[\\w-]+)*\\s*(;.*)?")) {
                throw new InvalidBundleException(
                        "it is not a bundle: META-INF/MANIFEST.MF has no valid"
                                + " Bundle-SymbolicName");
            }
            var version = Version.parseVersion(headers.getValue(Constants.BUNDLE_VERSION));
            return new BundleJar(
                    name.split(";", 2)[0].strip(),
                    version,
                    path,
                    checksum(path),
                    file,
                    modified,
                    PluginDetector.count(jar, headers));
        } catch (IOException e) {
            throw unreadable(e);
        } catch (IllegalArgumentException e) {
            throw new InvalidBundleException("its Bundle-Version is invalid: " + e.getMessage());
        }
    }

    /** Checks that a jar is complete and intact, and that this JVM can load its classes. */
    public static void verify(Path path) throws InvalidBundleException {
        try (var jar = new JarFile(path.toFile())) {
            for (JarEntry entry : Collections.list(jar.entries())) {
                try (var content = new CheckedInputStream(jar.getInputStream(entry), new CRC32())) {
                    byte[] header = content.readNBytes(CLASS_HEADER_BYTES);
                    content.transferTo(OutputStream.nullOutputStream());
                    if (content.getChecksum().getValue() != entry.getCrc()) {
                        throw new IOException("CRC mismatch in " + entry.getName());
                    }
                    checkJavaVersion(entry.getName(), header);
                }
            }
        } catch (IOException | SecurityException e) {
            throw unreadable(e);
        }
    }

    private static void checkJavaVersion(String entry, byte[] header)
            throws InvalidBundleException {
        if (entry.endsWith(".class")
                && !entry.startsWith("META-INF/")
                && header.length == CLASS_HEADER_BYTES) {
            int release = ByteBuffer.wrap(header).getChar(6) - MAJOR_VERSION_OFFSET;
            if (release > Runtime.version().feature()) {
                throw new InvalidBundleException(
                        "%s needs Java %d, but the router runs on Java %d"
                                .formatted(entry, release, Runtime.version().feature()));
            }
        }
    }

    private static InvalidBundleException unreadable(Exception e) {
        return new InvalidBundleException(
                "it is not a bundle: the jar is incomplete or corrupt: " + e.getMessage());
    }

    static String checksum(Path path) throws IOException {
        try (InputStream file = Files.newInputStream(path)) {
            var content = new DigestInputStream(file, MessageDigest.getInstance("SHA-256"));
            content.transferTo(OutputStream.nullOutputStream());
            return HexFormat.of().formatHex(content.getMessageDigest().digest());
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e); // every JDK provides it
        }
    }

    /** Returns whether the jar belongs to a feature rather than to {@code deploy/}. */
    public boolean isShipped() {
        return file.isEmpty();
    }

    /** Returns whether the bundle imports the connector API. Reads the jar. */
    boolean mayBeConnector() throws IOException {
        try (var jar = new JarFile(path.toFile())) {
            String imports =
                    jar.getManifest().getMainAttributes().getValue(Constants.IMPORT_PACKAGE);
            return imports != null && imports.contains("io.patchbay.api.bridge");
        }
    }

    public boolean hasContentOf(BundleJar other) {
        return checksum.equals(other.checksum);
    }

    /** Returns the origin of the jar for operators. */
    public String source() {
        return isShipped() ? "feature" : "deploy/" + file;
    }

    /** Identifies one deployment of the content. Copying the file again changes the result. */
    public String id() {
        return checksum + "@" + modified;
    }

    @Override
    public String toString() {
        return "%s %s (%s)".formatted(name, version, source());
    }
}
