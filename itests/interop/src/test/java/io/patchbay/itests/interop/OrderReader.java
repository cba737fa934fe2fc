package io.patchbay.itests.interop;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Runs a program of {@code docs/examples/history}, and reads what it prints. Not thread-safe. */
final class OrderReader implements AutoCloseable {
    static final Path EXAMPLES = Path.of("../../distribution/docs/examples/history");

    private final ProcessBuilder command;
    private final Path output;
    private final boolean isDurable;
    private Process process;

    OrderReader(String program, String url, boolean isDurable, Path folder) throws IOException {
        var line = new ArrayList<String>();
        line.add(program.endsWith(".py") ? Runtimes.python() : Runtimes.node());
        line.addAll(List.of(EXAMPLES.resolve(program).toString(), url));
        if (isDurable) {
            line.add(program);
        }
        this.isDurable = isDurable;
        output = folder.resolve(program + (isDurable ? "-by-name" : "-by-position"));
        command = new ProcessBuilder(line).redirectErrorStream(true);
        command.redirectOutput(Redirect.appendTo(output.toFile()));
        command.environment().put("NODE_PATH", Path.of("node_modules").toAbsolutePath().toString());
        command.environment().put("PYTHONUNBUFFERED", "1");
        process = command.start();
    }

    boolean isDurable() {
        return isDurable;
    }

    /** Starts the program again after {@link #close}. Its output is appended. */
    void start() throws IOException {
        process = command.start();
    }

    /** Returns the numbers of a publisher's orders as they were printed, with any duplicates. */
    List<Integer> numbersOf(String publisher) {
        String prefix = "Order: " + publisher + " ";
        return lines().stream()
                .filter(line -> line.startsWith(prefix))
                .map(line -> Integer.valueOf(line.substring(prefix.length())))
                .toList();
    }

    long gaps() {
        return lines().stream().filter("Error: wamp.error.history_gap"::equals).count();
    }

    /** Returns the complete lines, and fails if the program has ended. */
    private List<String> lines() {
        try {
            String text = new String(Files.readAllBytes(output), UTF_8);
            if (!process.isAlive()) {
                throw new IllegalStateException(this + " has ended:\n" + text);
            }
            return text.substring(0, text.lastIndexOf('\n') + 1).lines().toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }

    @Override
    public String toString() {
        return output.getFileName().toString();
    }
}
