package io.patchbay.itests.chaos;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** A small file system on a loop device for each node. Not thread-safe. */
final class Volumes implements AutoCloseable {
    private final List<Path> mounts = new ArrayList<>();

    /** Mounts the volume of the next node. */
    void mount(Path directory) throws IOException {
        mounts.add(Files.createDirectories(directory));
        run(
                mounts.size() - 1,
                "truncate -s 256M \"$1.img\" && mkfs.ext4 -q -m0 \"$1.img\" && mount -o loop \"$1.img\" \"$1\"");
    }

    /** Blocks writes repeatedly. The shell thaws the volume even if the test is killed. */
    void freeze(int node, int times, int seconds) throws IOException {
        run(
                node,
                "for i in $(seq %d); do fsfreeze -f \"$1\" || exit; sleep %d; fsfreeze -u \"$1\"; sleep 0.05; done"
                        .formatted(times, seconds));
    }

    void fill(int node) throws IOException {
        // A failed allocation keeps what it got, and the write takes the remaining blocks.
        run(node, "fallocate -l 1G \"$1/filler\"; ! cat /dev/zero >>\"$1/filler\"");
    }

    void free(int node) throws IOException {
        Files.delete(mounts.get(node).resolve("filler"));
    }

    void erase(int node) throws IOException {
        run(node, "find \"$1\" -mindepth 1 -delete");
    }

    /** Returns the files with content whose relative paths match a regular expression, in order. */
    List<Path> files(int node, String pattern) throws IOException {
        // Unlike Files.walk, find continues if the node deletes a file meanwhile.
        return run(node, "find \"$1\" -type f -size +0 -printf '%P\\n' 2>/dev/null; true")
                .lines()
                .filter(name -> name.matches(pattern))
                .sorted()
                .map(mounts.get(node)::resolve)
                .toList();
    }

    private String run(int node, String script) throws IOException {
        Process process =
                new ProcessBuilder("sh", "-c", script, "sh", mounts.get(node).toString())
                        .redirectErrorStream(true)
                        .start();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        if (process.onExit().join().exitValue() != 0) {
            throw new IOException(script + ": " + output);
        }
        return output;
    }

    @Override
    public void close() throws IOException {
        for (int node = 0; node < mounts.size(); node++) {
            run(node, "umount -l \"$1\"; true");
        }
    }
}
