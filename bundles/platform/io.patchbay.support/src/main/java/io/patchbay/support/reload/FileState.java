package io.patchbay.support.reload;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;

/** The attributes that reveal a change of a file. Symbolic links are followed. */
record FileState(long size, String version, boolean isReadable, boolean isWritable) {
    static final FileState ABSENT = new FileState(-1, "", false, false);

    /** Differs from the state of every file. */
    static final FileState UNKNOWN = new FileState(-1, "unknown", false, false);

    private static final FileState BROKEN_LINK = new FileState(-1, "broken link", false, false);

    static FileState of(Path file) {
        try {
            var attributes = Files.readAttributes(file, BasicFileAttributes.class);
            return new FileState(
                    attributes.size(),
                    attributes.lastModifiedTime()
                            + " "
                            + changeTime(file)
                            + " "
                            + attributes.fileKey(),
                    Files.isReadable(file),
                    Files.isWritable(file));
        } catch (IOException e) {
            return Files.isSymbolicLink(file) ? BROKEN_LINK : ABSENT;
        }
    }

    /** Unlike the modification time, {@code cp -p} cannot preserve it. */
    private static Object changeTime(Path file) throws IOException {
        return file.getFileSystem().supportedFileAttributeViews().contains("unix")
                ? Files.getAttribute(file, "unix:ctime")
                : "";
    }
}
