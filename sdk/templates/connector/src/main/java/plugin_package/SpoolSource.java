package plugin_package;

import io.patchbay.api.bridge.BridgeRecord;
import io.patchbay.api.bridge.RecordHandler;
import io.patchbay.api.bridge.Source;
import io.patchbay.wamp.Dict;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Polls a topic's directory and passes the records to the router, one at a time. */
final class SpoolSource implements Source {
    private static final long POLL_INTERVAL_MS = 100;

    private final Path directory;
    private final String topic;
    private final RecordHandler handler;
    private final ScheduledExecutorService poller =
            Executors.newSingleThreadScheduledExecutor(
                    Thread.ofPlatform().name("plugin-name-source").daemon().factory());
    private final CompletableFuture<Void> closed = new CompletableFuture<>();
    private volatile boolean paused;
    private volatile Optional<String> error = Optional.empty();

    SpoolSource(Path spool, String topic, RecordHandler handler) {
        this.directory = spool.resolve(topic);
        this.topic = topic;
        this.handler = handler;
        poller.scheduleWithFixedDelay(this::poll, 0, POLL_INTERVAL_MS, TimeUnit.MILLISECONDS);
    }

    private void poll() {
        try {
            // A listing can miss a file that is created meanwhile, yet include a later one. The
            // second listing is complete up to the last file of the first.
            List<Path> first = list();
            for (Path file : first.isEmpty() ? first : list()) {
                if (paused || closed.isDone() || file.compareTo(first.getLast()) > 0) {
                    break;
                }
                if (!consume(file)) {
                    break;
                }
            }
            error = Optional.empty();
        } catch (IOException | RuntimeException e) {
            error = Optional.of("cannot read the spool directory: " + e);
        }
    }

    private List<Path> list() throws IOException {
        if (Files.notExists(directory)) {
            return List.of();
        }
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(file -> file.toString().endsWith(SpoolFile.SUFFIX))
                    .sorted()
                    .toList();
        }
    }

    /** Returns whether the router took the record, and only then removes the file. */
    private boolean consume(Path file) throws IOException {
        BridgeRecord record;
        try {
            record = SpoolFile.read(file, topic);
        } catch (IllegalArgumentException e) {
            return deadLetter(file);
        }
        return succeeds(handler.accept(record)) && Files.deleteIfExists(file);
    }

    private boolean deadLetter(Path file) throws IOException {
        String name = file.getFileName().toString();
        var empty = new BridgeRecord(name, topic, null, List.of(), null, null, 0, Dict.EMPTY);
        if (!succeeds(handler.deadLetter(empty, "the spool file is malformed"))) {
            return false;
        }
        Files.move(file, file.resolveSibling(name + ".malformed"));
        return true;
    }

    /** Waits until the stage completes or the source is closed. */
    private boolean succeeds(CompletionStage<Void> stage) {
        CompletableFuture<Void> result = stage.toCompletableFuture();
        CompletableFuture.anyOf(result, closed).exceptionally(failure -> false).join();
        return result.isDone() && !result.isCompletedExceptionally();
    }

    @Override
    public void pause() {
        paused = true;
    }

    @Override
    public void resume() {
        paused = false;
    }

    @Override
    public Optional<String> currentError() {
        return error;
    }

    /** Waits for the thread to end: a leftover thread would keep the bundle's classes in memory. */
    @Override
    public void close() {
        closed.complete(null);
        poller.close();
    }
}
