package plugin_package;

import io.patchbay.api.bridge.BridgeRecord;
import io.patchbay.api.bridge.SendResult;
import io.patchbay.api.bridge.Sink;

import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Writes each record to a new file. The file names sort in the order of writing. */
final class SpoolSink implements Sink {
    private final Path directory;
    private long sequence;

    SpoolSink(Path directory) {
        this.directory = directory;
    }

    /** Called sequentially. Blocking is allowed and delays only this mapping. */
    @Override
    public CompletionStage<SendResult> send(BridgeRecord record) {
        return CompletableFuture.completedStage(store(record));
    }

    private SendResult store(BridgeRecord record) {
        if (!SpoolFile.isValidTopic(record.topic())) {
            return SendResult.invalid("the topic is not a valid directory name");
        }
        try {
            writeDurably(record);
            // The bridge now discards its copy of the record.
            return SendResult.ACCEPTED;
        } catch (IOException e) {
            return SendResult.unavailable("cannot write to the spool directory: " + e);
        }
    }

    private void writeDurably(BridgeRecord record) throws IOException {
        Path topic = directory.resolve(record.topic());
        if (!Files.isDirectory(topic)) {
            Files.createDirectory(topic);
            sync(directory);
        }
        sequence = Math.max(sequence + 1, System.currentTimeMillis() * 1000);
        String name = sequence + "-" + UUID.randomUUID();
        Path temporary = topic.resolve(name + ".tmp");
        try (var out = new FileOutputStream(temporary.toFile())) {
            SpoolFile.write(record, out);
            out.getFD().sync();
            Files.move(
                    temporary,
                    topic.resolve(name + SpoolFile.SUFFIX),
                    StandardCopyOption.ATOMIC_MOVE);
        } finally {
            Files.deleteIfExists(temporary);
        }
        sync(topic);
    }

    private static void sync(Path directory) throws IOException {
        try (var channel = FileChannel.open(directory)) {
            channel.force(true);
        }
    }
}
