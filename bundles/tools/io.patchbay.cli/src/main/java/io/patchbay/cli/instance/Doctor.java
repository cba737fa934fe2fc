package io.patchbay.cli.instance;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.patchbay.api.config.ConfigException;
import io.patchbay.api.internal.NodePaths;
import io.patchbay.cli.command.Command;
import io.patchbay.cli.command.Invocation;
import io.patchbay.cli.command.Option;
import io.patchbay.cli.connection.LocalInstance;
import io.patchbay.cli.instance.OfflineConfiguration.Component;
import io.patchbay.pki.CertificateExpiry;
import io.patchbay.pki.Pem;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The {@code doctor} command, which checks an instance and its host. It works whether or not the
 * router is running.
 */
public final class Doctor {
    private static final Option PORT_OFFSET =
            Option.of("--port-offset", "N", "The offset with which the router will be started.");

    private static final String CLUSTER = "io.patchbay.cluster";
    private static final Set<String> LISTENERS =
            Set.of("io.patchbay.http", "io.patchbay.transport.rawsocket", CLUSTER);
    private static final Pattern DECLARED_SECRET =
            Pattern.compile(
                    "(?im)^[^#\\n]*(password|secret|private_?keys?|privkey)\"?\\s*[=:]\\s*+(?!\"?\\$\\[|true|false|$)");

    private final Invocation invocation;
    private final LocalInstance instance;
    private final Optional<ProcessHandle> process;
    private final Set<Finding> findings = new LinkedHashSet<>();

    private Doctor(Invocation invocation) throws IOException {
        this.invocation = invocation;
        this.instance = LocalInstance.of(invocation);
        this.process = instance.process();
    }

    public static Command command() {
        return Command.of(
                        "doctor",
                        "Check the configuration, host and store, and list the problems of a running router.")
                .details(
                        "Run it as the account that runs the router. Exits with 1 if there is an error.")
                .options(LocalInstance.NODE, PORT_OFFSET, Option.JSON)
                .runs(invocation -> new Doctor(invocation).run());
    }

    private void run() throws IOException, InterruptedException {
        Finding.report(invocation, invocation.terminal().withProgress("Checking", this::examine));
    }

    private List<Finding> examine() throws IOException, InterruptedException {
        var configuration = new OfflineConfiguration(invocation.environment(), instance);
        for (Finding finding : configuration.check()) {
            findings.add(
                    finding.status() == Finding.Status.ERROR
                            ? Finding.error(
                                    finding.subject(),
                                    finding.message(),
                                    "correct the file; see docs/reference/configuration.md")
                            : finding);
        }
        List<Component> components;
        try {
            components = configuration.components();
        } catch (ConfigException e) {
            components = List.of(); // already reported
        }
        if (process.isPresent()) {
            checkHealth(process.get());
        } else {
            checkPorts(components);
        }
        checkPermissions(components);
        var host = new HostChecks(invocation.environment(), process);
        findings.addAll(
                List.of(host.fileLimit(), host.heap(), HostChecks.diskSpace(instance.base())));
        // A running router checks these itself, and locks the store.
        if (process.isEmpty()) {
            checkCertificates(components);
            checkStore(components);
        }
        return List.copyOf(findings);
    }

    private void checkHealth(ProcessHandle router) throws IOException {
        RouterHealth health = RouterHealth.query(invocation, instance);
        findings.removeIf(health::covers);
        String running = "running as process " + router.pid();
        findings.add(
                health.isReady()
                        ? Finding.ok("router", running + " and ready")
                        : Finding.error(
                                "router",
                                running + ", but not ready",
                                "see " + instance.base().resolve("log/patchbay.log")));
        findings.addAll(health.findings());
    }

    /**
     * Keeps all sockets open until the end, which also detects two listeners with the same port.
     */
    private void checkPorts(List<Component> components) throws IOException {
        String configured =
                components.stream()
                        .filter(each -> each.name().equals("patchbay.properties"))
                        .map(each -> each.get("port.offset"))
                        .findFirst()
                        .orElse("");
        Path remembered = instance.base().resolve("port-offset");
        if (Files.isReadable(remembered)) {
            configured = Files.readString(remembered).strip();
        }
        long offset =
                invocation.has(PORT_OFFSET)
                        ? invocation.getLong(PORT_OFFSET)
                        : configured.matches("\\d{1,5}") ? Long.parseLong(configured) : 0;
        var sockets = new ArrayList<ServerSocket>();
        for (Component listener : components) {
            if (LISTENERS.contains(listener.pid())
                    && listener.get("port").matches("[1-9]\\d{0,4}")) {
                int port = (int) (Integer.parseInt(listener.get("port")) + offset);
                String address =
                        "%s:%d (%s)".formatted(listener.get("host"), port, listener.name());
                try {
                    sockets.add(
                            new ServerSocket(port, 1, InetAddress.getByName(listener.get("host"))));
                    findings.add(Finding.ok("ports", address + " is free"));
                } catch (IOException | IllegalArgumentException e) {
                    findings.add(
                            Finding.error(
                                    "ports",
                                    address + " cannot be bound: " + e.getMessage(),
                                    "stop the other process (ss -ltnp 'sport = :%d'), change host or port in that file, or use --port-offset"
                                            .formatted(port)));
                }
            }
        }
        for (ServerSocket socket : sockets) {
            socket.close();
        }
    }

    private void checkPermissions(List<Component> components) throws IOException {
        int before = findings.size();
        String user = System.getProperty("user.name");
        for (String name : List.of("data", "log", "deploy")) {
            Path directory = HostChecks.existingAncestor(instance.base().resolve(name));
            if (!Files.isWritable(directory)
                    && !(name.equals("deploy") && directory.endsWith(name))) {
                findings.add(
                        Finding.error(
                                "permissions",
                                directory + " is not writable for " + user,
                                "chown -R %s '%s', or set PATCHBAY_BASE to a writable directory"
                                        .formatted(user, directory)));
            }
        }
        for (Path file : secretFiles(components)) {
            if (Files.isRegularFile(file)
                    && Files.getPosixFilePermissions(file)
                            .contains(PosixFilePermission.OTHERS_READ)) {
                findings.add(
                        Finding.warning(
                                "permissions",
                                file + " contains a secret and is readable by all users",
                                "chmod o-rwx '" + file + "'"));
            }
        }
        if (findings.size() == before) {
            findings.add(
                    Finding.ok(
                            "permissions",
                            "data/ and log/ are writable, and no secret is readable by all users"));
        }
    }

    private Set<Path> secretFiles(List<Component> components) throws IOException {
        var files = new TreeSet<>(instance.list("etc/secrets"));
        for (Path file : instance.list("etc")) {
            if (Files.isRegularFile(file)
                    && Files.isReadable(file)
                    && DECLARED_SECRET.matcher(Files.readString(file, ISO_8859_1)).find()) {
                files.add(file);
            }
        }
        instance.list("data").stream()
                .filter(file -> String.valueOf(file.getFileName()).startsWith("admin-"))
                .forEach(files::add);
        for (Component component : components) {
            Stream.of("tls.key.file", "backup.key.file", "admin.password.file")
                    .forEach(key -> files.addAll(paths(component, key)));
        }
        return files;
    }

    private List<Path> paths(Component component, String key) {
        return Stream.of(component.get(key).split(","))
                .map(String::strip)
                .filter(path -> !path.isEmpty())
                .map(
                        path ->
                                key.endsWith(".dir")
                                        ? instance.base().resolve(path)
                                        : NodePaths.resolve(instance.base(), Path.of(path)))
                .toList();
    }

    private void checkCertificates(List<Component> components) {
        int before = findings.size();
        for (Component component : components) {
            List<Path> certificates = paths(component, "tls.certificate.file");
            List<Path> keys = paths(component, "tls.key.file");
            for (int i = 0; i < certificates.size(); i++) {
                findings.add(
                        checkCertificate(certificates.get(i), keys.stream().skip(i).findFirst()));
            }
            paths(component, "tls.client.ca.file")
                    .forEach(file -> findings.add(checkCertificate(file, Optional.empty())));
        }
        if (findings.size() == before) {
            findings.add(Finding.ok("certificates", "no listener uses TLS"));
        }
    }

    private static Finding checkCertificate(Path file, Optional<Path> key) {
        String renew = "replace the file; the router reloads it without a restart";
        try {
            X509Certificate[] chain = Pem.readCertificates(file);
            if (key.isPresent()) {
                Pem.readPrivateKey(key.get(), chain[0]);
            }
            Instant expiry = CertificateExpiry.earliest(List.of(chain)).orElseThrow();
            Instant now = Instant.now();
            if (expiry.isBefore(now)) {
                return Finding.error("certificates", file + " expired on " + expiry, renew);
            } else if (chain[0].getNotBefore().toInstant().isAfter(now)) {
                return Finding.error(
                        "certificates",
                        file + " is not valid yet",
                        "correct the clock of this host, or " + renew);
            }
            String message = file + " expires on " + expiry;
            return CertificateExpiry.isNear(expiry)
                    ? Finding.warning("certificates", message, renew)
                    : Finding.ok("certificates", message);
        } catch (IOException | GeneralSecurityException e) {
            return Finding.error(
                    "certificates",
                    file + " or its key cannot be used: " + e,
                    "provide a readable PEM certificate and its unencrypted key");
        }
    }

    private void checkStore(List<Component> components) throws IOException, InterruptedException {
        Path store =
                components.stream()
                        .filter(each -> each.pid().equals("io.patchbay.store"))
                        .flatMap(each -> paths(each, "data.dir").stream())
                        .findFirst()
                        .orElse(instance.base().resolve("data/store"));
        if (Files.notExists(store) && Files.notExists(Path.of(store + ".committed"))) {
            findings.add(Finding.ok("store", store + " will be created at the first start"));
        } else if (Files.notExists(store)) {
            findings.add(
                    Finding.error(
                            "store",
                            store + " is missing",
                            "unless another node has the records, see docs/guides/backup-and-upgrade.md"));
        } else if (!Files.getOwner(store).getName().equals(System.getProperty("user.name"))) {
            // Recovery writes files, which the router's account could not open afterwards.
            findings.add(
                    Finding.warning(
                            "store",
                            store + " belongs to another account and was not checked",
                            "run this command as " + Files.getOwner(store).getName()));
        } else {
            Process check =
                    RouterProcess.script(
                                    invocation.environment(),
                                    List.of("store", "check", store.toString()))
                            .redirectErrorStream(true)
                            .start();
            String output = new String(check.getInputStream().readAllBytes(), UTF_8).strip();
            findings.add(
                    check.waitFor() == 0
                            ? Finding.ok("store", output)
                            : Finding.error(
                                    "store",
                                    output,
                                    "run 'patchbay store salvage' or 'patchbay store restore'; see docs/guides/backup-and-upgrade.md"));
        }
    }
}
