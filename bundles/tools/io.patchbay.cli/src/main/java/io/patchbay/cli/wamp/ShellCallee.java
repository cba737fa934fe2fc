package io.patchbay.cli.wamp;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.patchbay.cli.command.Values;
import io.patchbay.json.InvalidJsonException;
import io.patchbay.json.Json;

import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Answers invocations by running a shell command. The payload reaches the command only through its
 * standard input, so a caller cannot inject shell syntax.
 *
 * @param timeout the time after which the command is killed; zero for no limit
 */
record ShellCallee(String command, String procedure, Duration timeout)
        implements WampSession.Callee {
    private static final int MAX_OUTPUT_BYTES = 8 << 20;

    @Override
    public Arguments invoke(Map<?, ?> details, Arguments arguments)
            throws IOException, InterruptedException {
        var builder =
                new ProcessBuilder("sh", "-c", command)
                        .redirectError(ProcessBuilder.Redirect.INHERIT);
        builder.environment()
                .keySet()
                .removeAll(List.of("PATCHBAY_PASSWORD", "PATCHBAY_ADMIN_PASSWORD"));
        builder.environment()
                .put(
                        "WAMP_PROCEDURE",
                        details.get("procedure") instanceof String called ? called : procedure);
        Process process = builder.start();
        try {
            Thread.ofPlatform().daemon().start(() -> write(process, arguments));
            var result = new FutureTask<>(() -> read(process));
            Thread.ofPlatform().daemon().start(result);
            return timeout.isZero()
                    ? result.get()
                    : result.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
        } catch (TimeoutException e) {
            throw new WampErrorException(
                    "wamp.error.timeout", Arguments.of("the command did not finish in time"));
        } catch (ExecutionException e) {
            throw new IOException(Objects.requireNonNullElse(e.getCause(), e).getMessage(), e);
        } finally {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly();
        }
    }

    private static void write(Process process, Arguments arguments) {
        try (OutputStream in = process.getOutputStream()) {
            in.write((Values.json(arguments.toJson()) + "\n").getBytes(UTF_8));
        } catch (IOException e) {
            // The command does not read its input.
        }
    }

    private static Arguments read(Process process) throws IOException, InterruptedException {
        byte[] output = process.getInputStream().readNBytes(MAX_OUTPUT_BYTES + 1);
        if (output.length > MAX_OUTPUT_BYTES) {
            throw new IOException("the command printed more than " + MAX_OUTPUT_BYTES + " bytes");
        } else if (process.waitFor() != 0) {
            throw new IOException("the command exited with code " + process.exitValue());
        }
        try {
            return Arguments.of(Json.read(output));
        } catch (InvalidJsonException e) {
            return Arguments.of(new String(output, UTF_8).stripTrailing());
        }
    }
}
