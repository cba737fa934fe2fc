package io.patchbay.cluster.pki;

import io.patchbay.pki.CertificateRequest;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.spec.ECGenParameterSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/** The {@code patchbay cluster} command, which generates the certificates of a cluster. */
public final class CertificateTool {
    private static final String USAGE =
            """
            Usage: patchbay cluster COMMAND

              ca           create the cluster CA: etc/tls/cluster-ca.crt and its key (do not distribute the key)
              cert NAME    issue a certificate for the named node: etc/tls/NAME.crt and NAME.key
              cert '*'     issue a wildcard certificate for all nodes: etc/tls/any-node.crt and any-node.key

            Exit code 0: success, 1: failure, 2: invalid arguments
            """;

    private static final String NAME_PATTERN = "[A-Za-z0-9._@-]{1,64}";
    private static final String WILDCARD = "*";
    private static final Duration CA_VALIDITY = Duration.ofDays(3650);
    private static final Duration NODE_VALIDITY = Duration.ofDays(730);

    private final Path directory;
    private final PrintStream out;
    private final PrintStream err;

    /**
     * @param base the directory that contains {@code etc/}
     */
    public CertificateTool(Path base, PrintStream out, PrintStream err) {
        this.directory = base.resolve("etc").resolve("tls");
        this.out = out;
        this.err = err;
    }

    public static void main(String[] arguments) {
        var base = Path.of(System.getProperty("patchbay.base", "."));
        System.exit(new CertificateTool(base, System.out, System.err).run(List.of(arguments)));
    }

    /** Runs the command and returns the exit code. */
    public int run(List<String> arguments) {
        try {
            return switch (arguments.isEmpty() ? "" : arguments.getFirst()) {
                case "ca" -> arguments.size() == 1 ? createAuthority() : usage();
                case "cert" ->
                        arguments.size() == 2 && isValidName(arguments.get(1))
                                ? issueNodeCertificate(arguments.get(1))
                                : usage();
                default -> usage();
            };
        } catch (IOException e) {
            err.println(e.getMessage());
            return 1;
        } catch (GeneralSecurityException e) {
            err.println("failed to generate the certificate: " + e.getMessage());
            return 1;
        }
    }

    private static KeyPair generateKeys() throws GeneralSecurityException {
        var generator = KeyPairGenerator.getInstance("EC");
        generator.initialize(new ECGenParameterSpec("secp256r1"));
        return generator.generateKeyPair();
    }

    private static CertificateRequest request(String name, KeyPair keys, Duration validity) {
        // A node whose clock is behind would reject a certificate that starts now.
        Instant start = Instant.now().minus(Duration.ofDays(1));
        return new CertificateRequest(
                name, keys.getPublic(), start, start.plus(validity), List.of());
    }

    private static boolean isValidName(String name) {
        return name.matches(NAME_PATTERN) || name.equals(WILDCARD);
    }

    private int usage() {
        err.print(USAGE);
        return 2;
    }

    private int createAuthority() throws IOException, GeneralSecurityException {
        Files.createDirectories(directory);
        KeyPairFiles target = KeyPairFiles.in(directory, "cluster-ca");
        target.requireAbsent();
        KeyPair keys = generateKeys();
        CertificateRequest request = request("Patchbay cluster authority", keys, CA_VALIDITY);
        target.write(request.selfSigned(keys.getPrivate()), keys.getPrivate());
        out.println(
                "Created the CA certificate " + target.certificate() + "; copy it to every node.");
        out.printf(
                "Keep %s secret: it can issue node certificates for this cluster.%n", target.key());
        return 0;
    }

    private int issueNodeCertificate(String name) throws IOException, GeneralSecurityException {
        KeyPairFiles authority = KeyPairFiles.in(directory, "cluster-ca");
        if (!Files.isReadable(authority.key())) {
            throw new IOException(
                    authority.key() + " cannot be read; create it with `patchbay cluster ca`");
        }
        KeyPairFiles target = KeyPairFiles.in(directory, name.equals(WILDCARD) ? "any-node" : name);
        target.requireAbsent();
        KeyPair keys = generateKeys();
        CertificateRequest request = request(name, keys, NODE_VALIDITY);
        target.write(
                request.signedBy(authority.readCertificate(), authority.readKey()),
                keys.getPrivate());
        out.println(
                "Add to etc/io.patchbay.cluster.cfg on "
                        + (name.equals(WILDCARD) ? "every node:" : name + ":"));
        out.println("tls.certificate.file = etc/tls/" + target.certificate().getFileName());
        out.println("tls.key.file = etc/tls/" + target.key().getFileName());
        out.println("tls.client.ca.file = etc/tls/" + authority.certificate().getFileName());
        return 0;
    }
}
