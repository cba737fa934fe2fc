package io.patchbay.cli.connection;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.patchbay.api.config.ComponentConfig;
import io.patchbay.api.internal.NodePaths;
import io.patchbay.cli.command.CommandException;
import io.patchbay.cli.command.Environment;
import io.patchbay.cli.command.ExitCode;
import io.patchbay.cli.command.Invocation;
import io.patchbay.cli.command.Option;
import io.patchbay.launcher.InstanceConfiguration;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * A router instance on this host, which is found through the files in its data directory.
 *
 * @param base the instance directory
 */
public record LocalInstance(Path base) {
    /** Selects one of several nodes that share an installation. */
    public static final Option NODE =
            Option.of(
                    "--name",
                    "NAME",
                    "Local node that was started with this name; its data and logs are in nodes/NAME.");

    private static final String MAIN_CLASS = "io.patchbay.launcher.Main";

    /** Returns the instance that {@link #NODE} selects. */
    public static LocalInstance of(Invocation invocation) {
        return of(invocation.environment(), invocation.find(NODE));
    }

    static LocalInstance of(Environment environment, Optional<String> node) {
        if (node.isPresent() && !node.get().matches("[A-Za-z0-9_-][A-Za-z0-9._-]*")) {
            throw CommandException.usage(
                    "--name " + node.get() + ": expected letters, digits, '.', '_' and '-'");
        }
        Path base = environment.base();
        return new LocalInstance(node.map(base.resolve("nodes")::resolve).orElse(base));
    }

    /** Returns the process ID that the last router recorded, unless it shut down cleanly. */
    public Optional<Long> recordedPid() throws IOException {
        return lines("patchbay.pid").stream()
                .filter(line -> line.matches("\\d{1,18}"))
                .map(Long::valueOf)
                .findFirst();
    }

    /** Returns the process of the running router. */
    public Optional<ProcessHandle> process() throws IOException {
        return recordedPid().flatMap(ProcessHandle::of).filter(LocalInstance::isRouter);
    }

    /** Returns whether the process is a router that has not exited. Process IDs are reused. */
    public static boolean isRouter(ProcessHandle process) {
        try {
            // ProcessHandle truncates long command lines on Linux.
            byte[] arguments = Files.readAllBytes(Path.of("/proc/" + process.pid() + "/cmdline"));
            return new String(arguments, UTF_8).contains(MAIN_CLASS);
        } catch (IOException e) {
            return process.info()
                    .commandLine()
                    .filter(line -> line.contains(MAIN_CLASS))
                    .isPresent();
        }
    }

    public boolean isReady() {
        return Files.exists(base.resolve("data/ready"));
    }

    /** Returns the kind of each endpoint of the running router, by URL. */
    public Map<String, String> endpoints() throws IOException {
        var endpoints = new LinkedHashMap<String, String>();
        for (String line : lines("endpoints").reversed()) {
            String[] fields = line.split(" ", 2);
            endpoints.put(fields[fields.length - 1], fields[0]);
        }
        return endpoints;
    }

    /**
     * Returns the URL of the first of the given kinds that the running router has, preferring one
     * without TLS.
     *
     * @param urlOption the option with which the user can name a URL instead
     */
    public String url(Option urlOption, String... kinds) throws IOException {
        String alternative = "use " + urlOption.name() + " or --context for another router.";
        if (process().isEmpty()) {
            String router = runningNodes().isEmpty() ? "router" : "unnamed router";
            throw new CommandException(
                    ExitCode.UNREACHABLE,
                    "no " + router + " is running in " + base,
                    nodeHint() + alternative);
        }
        var endpoints = new TreeMap<>(endpoints());
        for (String kind : kinds) {
            for (var endpoint : endpoints.entrySet()) {
                if (endpoint.getValue().equals(kind)) {
                    return endpoint.getKey();
                }
            }
        }
        throw new CommandException(
                ExitCode.UNREACHABLE,
                "the local router has no " + kinds[0] + " endpoint on TCP, or is still starting",
                "Check 'patchbay status' and " + base.resolve("log") + ", or " + alternative);
    }

    /** Returns the sorted entries of a subdirectory, or none if it cannot be read. */
    public List<Path> list(String subdirectory) {
        Path directory = base.resolve(subdirectory);
        return Stream.ofNullable(directory.toFile().list())
                .flatMap(Stream::of)
                .sorted()
                .map(directory::resolve)
                .toList();
    }

    /** Returns the names of the running nodes in {@code nodes/}. */
    public List<String> runningNodes() throws IOException {
        var names = new ArrayList<String>();
        for (Path node : list("nodes")) {
            if (Files.isDirectory(node) && new LocalInstance(node).process().isPresent()) {
                names.add(String.valueOf(node.getFileName()));
            }
        }
        return names;
    }

    private String nodeHint() throws IOException {
        List<String> nodes = runningNodes();
        return nodes.isEmpty()
                ? "Run 'patchbay start', or "
                : "Select one of the nodes " + String.join(", ", nodes) + " with --name, or ";
    }

    /** Returns the token with which the router's account logs in to the admin API. */
    public String adminToken() {
        Path file = base.resolve("data/admin-token");
        try {
            return Files.readString(file).strip();
        } catch (IOException e) {
            throw new CommandException(
                    ExitCode.DENIED,
                    file + " cannot be read",
                    "Run this command as the account that runs the router, or log in with --admin-user.");
        }
    }

    /** Returns the file with the default certificate of the admin listener, if it is configured. */
    Optional<Path> adminCertificate(Environment environment) {
        String files =
                ComponentConfig.load(base.resolve("etc/io.patchbay.http-admin.cfg"))
                        .getOrDefault("tls.certificate.file", "");
        String expanded =
                new InstanceConfiguration(environment.home(), base, environment.variables())
                        .expand(files)
                        .replace("${patchbay.base}", base.toString());
        return Optional.of(NodePaths.resolve(base, Path.of(expanded.split(",", 2)[0].strip())))
                .filter(Files::isRegularFile);
    }

    private List<String> lines(String dataFile) throws IOException {
        try {
            return Files.readAllLines(base.resolve("data").resolve(dataFile));
        } catch (NoSuchFileException e) {
            return List.of();
        } catch (AccessDeniedException e) {
            throw new CommandException(
                    ExitCode.DENIED,
                    e.getFile() + ": permission denied",
                    "Run this command as the account that runs the router, or use --url or --admin-url.");
        }
    }
}
