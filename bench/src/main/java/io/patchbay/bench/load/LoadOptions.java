package io.patchbay.bench.load;

import io.patchbay.bench.net.EventLoop;
import io.patchbay.bench.net.Target;
import io.patchbay.bench.wire.Format;
import io.patchbay.bench.wire.WireProtocolException;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;

/**
 * Command-line options common to all workloads, with the code that sets up a run and writes its
 * report.
 */
final class LoadOptions {
    private static final int MAX_RUN_SECONDS = 600;

    @Spec(Spec.Target.MIXEE)
    private @Nullable CommandSpec command;

    @Option(
            names = "--url",
            required = true,
            description =
                    "rs://host:port, ws://host:port/path, the same over TLS as rss:// and wss://,"
                            + " relay[+tls]://host:port and nats[+tls]://host:port (not all workloads),"
                            + " or mqtt://host:port (mqtt only)")
    private String url = "";

    @Option(
            names = "--far-url",
            description =
                    "URL of another cluster node for callees or subscribers; default:"
                            + " same as --url")
    private @Nullable String receiverUrl;

    @Option(names = "--allow-remote", description = "permit a host other than loopback")
    private boolean allowRemote;

    @Option(names = "--deflate", description = "use permessage-deflate (WebSocket only)")
    private boolean deflate;

    @Option(names = "--realm", defaultValue = "realm1", description = "default: ${DEFAULT-VALUE}")
    private String realm = "";

    @Option(
            names = "--user",
            description = "user name for password authentication; default: anonymous")
    private @Nullable String user;

    @Option(names = "--password", defaultValue = "", description = "password for --user")
    private String password = "";

    @Option(
            names = "--serializer",
            defaultValue = "json",
            description = "json, msgpack or cbor; default: ${DEFAULT-VALUE}")
    private Format format = Format.JSON;

    @Option(
            names = "--warmup",
            defaultValue = "2",
            description = "seconds before measuring; default: ${DEFAULT-VALUE}")
    private double warmupSeconds;

    @Option(
            names = "--seconds",
            defaultValue = "4",
            description = "seconds to measure; default: ${DEFAULT-VALUE}")
    private double seconds;

    @Option(
            names = "--connect-seconds",
            defaultValue = "40",
            description = "connection and setup timeout in seconds; default: ${DEFAULT-VALUE}")
    private double connectSeconds;

    @Option(
            names = "--pid",
            description =
                    "process ID of the router, for measuring CPU and memory usage"
                            + " including child processes")
    private long pid;

    @Option(
            names = "--tag",
            paramLabel = "NAME=TEXT",
            description = "copied into the result; repeatable")
    private Map<String, String> tags = new LinkedHashMap<>();

    @Option(names = "--out", description = "file to append the result to, besides printing it")
    private @Nullable Path out;

    /** Runs the workload, prints its report and returns the exit code. */
    int run(String name, Workload workload) {
        Target target = target(url);
        Target receiverTarget = receiverUrl == null ? target : target(receiverUrl);
        Report report = new Report();
        report.put("workload", name).put("url", url).put("serializer", lowerCaseName(format));
        report.putAll(tags);
        if (deflate) {
            report.put("extension", "permessage-deflate");
        }
        if (receiverUrl != null) {
            report.put("far_url", receiverUrl);
        }
        try (EventLoop loop = new EventLoop()) {
            workload.run(
                    new LoadRun(this, target, receiverTarget, loop, report, RouterProcess.of(pid)));
            writeReport(report);
            return 0;
        } catch (LoadRunException | WireProtocolException e) {
            writeReport(report.put("failure", String.valueOf(e.getMessage())));
            return 1;
        }
    }

    Target target(String url) {
        if (warmupSeconds + seconds > MAX_RUN_SECONDS || connectSeconds > MAX_RUN_SECONDS) {
            throw usageError(
                    "--warmup plus --seconds, and --connect-seconds, must not exceed "
                            + MAX_RUN_SECONDS
                            + " s");
        }
        try {
            Target target = deflate ? Target.of(url).withDeflate() : Target.of(url);
            if (!target.isLoopback() && !allowRemote) {
                throw usageError("--allow-remote is required for non-loopback URL " + url);
            }
            return target;
        } catch (IllegalArgumentException e) {
            throw usageError("--url: " + e.getMessage());
        }
    }

    /** Creates the exception for an invalid combination of options. */
    ParameterException usageError(String message) {
        if (command == null) {
            throw new IllegalStateException(message);
        }
        return new ParameterException(command.commandLine(), message);
    }

    private void writeReport(Report report) {
        String line = report.toJson();
        System.out.println(line);
        if (out == null) {
            return;
        }
        try {
            Files.writeString(
                    out, line + "\n", StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static String lowerCaseName(Enum<?> value) {
        return value.name().toLowerCase(Locale.ROOT);
    }

    String realm() {
        return realm;
    }

    Format format() {
        return format;
    }

    ClientCredentials credentials() {
        return user == null
                ? ClientCredentials.ANONYMOUS
                : new ClientCredentials(user, "password", password);
    }

    long warmupNanos() {
        return nanos(warmupSeconds);
    }

    long measuredNanos() {
        return nanos(seconds);
    }

    long connectNanos() {
        return nanos(connectSeconds);
    }

    static long nanos(double seconds) {
        return (long) (seconds * 1e9);
    }

    /** The workload-specific part of a run. */
    interface Workload {
        void run(LoadRun run);
    }
}
