import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.stream.Stream;

/** Writes {@code SHA256SUMS} for the files of a directory, in the format of {@code sha256sum}. */
final class Checksums {
    private Checksums() {}

    public static void main(String[] arguments) throws Exception {
        Path directory = Path.of(arguments[0]);
        var lines = new StringBuilder();
        try (Stream<Path> files = Files.list(directory)) {
            for (Path file : files.sorted().toList()) {
                byte[] hash = MessageDigest.getInstance("SHA-256").digest(Files.readAllBytes(file));
                lines.append(HexFormat.of().formatHex(hash) + "  " + file.getFileName() + "\n");
            }
        }
        Files.writeString(directory.resolve("SHA256SUMS"), lines);
    }
}
