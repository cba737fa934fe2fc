package io.patchbay.itests.brokers;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * A child process that signals readiness in its log. It exits when its standard input closes, so it
 * does not outlive the parent JVM even after a crash.
 */
final class BrokerProcess implements AutoCloseable {
    private static final int START_TIMEOUT_S = 120;
    private static final int POLL_MS = 20;

    private final Process process;

    private BrokerProcess(Process process) {
        this.process = process;
    }

    /** Runs a main class with the broker libraries on the class path; see {@link #start}. */
    static BrokerProcess startJava(String main, Path log, String readyText, String... arguments) {
        var command = new ArrayList<String>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        // The process is short-lived and shares the machine: use a small heap and only the C1
        // compiler.
        command.addAll(List.of("-Xmx512m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"));
        // Most of its time goes into loading classes.
        command.addAll(
                List.of("-XX:+UnlockDiagnosticVMOptions", "-XX:-BytecodeVerificationRemote"));
        command.add("-XX:MetaspaceSize=128m");
        command.add("-Djava.io.tmpdir=" + log.getParent()); // killed before it can clean up
        command.add("-Dorg.slf4j.simpleLogger.defaultLogLevel=warn");
        command.add("-Dorg.slf4j.simpleLogger.log.kafka.server=info");
        command.addAll(List.of("-cp", classPath(), main));
        command.addAll(List.of(arguments));
        return start(command, log, readyText);
    }

    /** Starts a process and waits until its log contains {@code readyText}, which may be empty. */
    static BrokerProcess start(List<String> command, Path log, String readyText) {
        try {
            Process process =
                    new ProcessBuilder(command)
                            .redirectErrorStream(true)
                            .redirectOutput(log.toFile())
                            .start();
            var started = new BrokerProcess(process);
            started.awaitLog(log, readyText);
            return started;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Starts an external program under a shell that kills it when the parent JVM exits. */
    static BrokerProcess startProgram(Path log, String readyText, String... command) {
        var wrapped =
                new ArrayList<>(List.of("sh", "-c", "\"$@\" & cat > /dev/null; kill $!", "sh"));
        wrapped.addAll(List.of(command));
        return start(wrapped, log, readyText);
    }

    /** Waits until the log contains the given text. */
    void awaitLog(Path log, String text) {
        awaitLog(log, text, 0);
    }

    /** Waits until the log contains the given text after its first {@code skip} characters. */
    void awaitLog(Path log, String text, int skip) {
        long deadline = System.nanoTime() + START_TIMEOUT_S * 1_000_000_000L;
        try {
            while (Files.readString(log).indexOf(text, skip) < 0) {
                if (!process.isAlive() || System.nanoTime() > deadline) {
                    close();
                    throw new IllegalStateException(
                            "Broker process did not log '%s':%n%s"
                                    .formatted(text, Files.readString(log)));
                }
                Thread.sleep(POLL_MS);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Writes a command line to the standard input of the process. */
    void sendCommand(String line) {
        try {
            OutputStream in = process.getOutputStream();
            in.write((line + "\n").getBytes(UTF_8));
            in.flush();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Reads commands from the parent process on a daemon thread, and halts this JVM when standard
     * input closes.
     *
     * @param listener receives each line
     */
    static void readParentCommands(Consumer<String> listener) {
        Thread.ofPlatform()
                .daemon()
                .start(
                        () -> {
                            new BufferedReader(new InputStreamReader(System.in, UTF_8))
                                    .lines()
                                    .forEach(listener);
                            Runtime.getRuntime().halt(0);
                        });
    }

    static String classPath() {
        try (InputStream libraries = BrokerProcess.class.getResourceAsStream("libraries.txt")) {
            var codeLocation =
                    BrokerProcess.class.getProtectionDomain().getCodeSource().getLocation();
            return Path.of(codeLocation.toURI())
                    + File.pathSeparator
                    + new String(libraries.readAllBytes(), UTF_8).strip();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (URISyntaxException e) {
            throw new IllegalStateException(e);
        }
    }

    /**
     * Returns the program that {@link #startProgram} has started, or throws if it is not running.
     */
    ProcessHandle child(String program) {
        return process.children()
                .filter(child -> child.info().command().orElse("").endsWith(program))
                .findFirst()
                .orElseThrow();
    }

    /** Sends SIGHUP to the program that {@link #startProgram} has started. */
    void hangUp(String program) throws IOException {
        new ProcessBuilder("sh", "-c", "kill -HUP " + child(program).pid()).start().onExit().join();
    }

    /** Sends SIGTERM and waits until the process has exited. */
    void terminate() {
        // Process.destroy would also close the standard input, which halts the child.
        process.toHandle().destroy();
        process.onExit().join();
    }

    /** Kills the process and its descendants without a graceful shutdown. */
    @Override
    public void close() {
        process.descendants().forEach(ProcessHandle::destroyForcibly);
        process.destroyForcibly().onExit().join();
    }
}
