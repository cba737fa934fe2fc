package io.patchbay.staticfiles;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.List;
import java.util.Optional;

/**
 * Resolves request paths to files inside one directory. All methods block.
 *
 * @param instance the router's instance directory, whose own files are never served
 */
record DocumentRoot(Path directory, Path instance) {
    private static final List<String> PRIVATE_DIRECTORIES =
            List.of("etc", "data", "deploy", "log", "nodes");

    /** Returns the regular file or directory at a decoded relative path, if it may be served. */
    Optional<StaticFile> find(String relativePath) throws IOException {
        try {
            Path requested = Path.of(relativePath);
            if (requested.isAbsolute() || relativePath.contains("\\") || isHidden(requested)) {
                return Optional.empty();
            }
            Path root = directory.toRealPath();
            Path file = root.resolve(requested).toRealPath();
            if (!file.startsWith(root)
                    || isHidden(root.relativize(file))
                    || belongsToRouter(root, file)) {
                return Optional.empty();
            }
            var attributes = Files.readAttributes(file, BasicFileAttributes.class, NOFOLLOW_LINKS);
            return (attributes.isRegularFile() || attributes.isDirectory())
                            && Files.isReadable(file)
                    ? Optional.of(new StaticFile(root, file, attributes))
                    : Optional.empty();
        } catch (FileSystemException | InvalidPathException notFound) {
            return Optional.empty();
        }
    }

    /** Matches the whole instance directory if it is below the root, else its private parts. */
    private boolean belongsToRouter(Path root, Path file) throws IOException {
        if (isInside(file, instance) && !isInside(root, instance)) {
            return true;
        }
        for (String name : PRIVATE_DIRECTORIES) {
            if (isInside(file, instance.resolve(name))) {
                return true;
            }
        }
        return false;
    }

    private static boolean isInside(Path realPath, Path directory) throws IOException {
        return Files.exists(directory) && realPath.startsWith(directory.toRealPath());
    }

    /** Also matches the dot segments. */
    private static boolean isHidden(Path path) {
        for (Path name : path) {
            if (name.toString().startsWith(".") && !name.toString().equals(".well-known")) {
                return true;
            }
        }
        return false;
    }
}
