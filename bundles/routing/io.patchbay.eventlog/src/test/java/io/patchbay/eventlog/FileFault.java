package io.patchbay.eventlog;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;

/** What a bad disk or an operator does to a file. */
enum FileFault {
    DELETE,
    EMPTY,
    TRUNCATE,
    FLIP_BIT;

    void apply(Path file) throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        switch (this) {
            case DELETE -> Files.delete(file);
            case EMPTY -> Files.write(file, new byte[0]);
            case TRUNCATE -> Files.write(file, Arrays.copyOf(bytes, bytes.length / 2));
            case FLIP_BIT -> {
                bytes[bytes.length / 2] ^= 1;
                Files.write(file, bytes);
            }
        }
    }
}
