package io.patchbay.api.internal;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/**
 * Resolves the relative paths of files that a node reads. A node that was started with a name has
 * the base directory {@code nodes/<name>}. While it shares {@code etc/} with the other nodes, it
 * must also share the files to which that configuration refers. The methods may block.
 */
public final class NodePaths {
    private NodePaths() {}

    /** Returns the directory whose {@code etc/} the node with the given base directory uses. */
    public static Path sharedBase(Path base) {
        Path outer = base.resolve("../..").normalize();
        try {
            return base.resolve("..").normalize().endsWith("nodes")
                            && Files.isSameFile(base.resolve("etc"), outer.resolve("etc"))
                    ? outer
                    : base;
        } catch (IOException notShared) {
            return base;
        }
    }

    /** Resolves a path against {@link #sharedBase}, unless every node has its first directory. */
    public static Path resolve(Path base, Path path) {
        boolean isOwn =
                Stream.of("etc", "deploy", "data", "log").anyMatch(path.normalize()::startsWith);
        return (isOwn ? base : sharedBase(base)).resolve(path);
    }
}
