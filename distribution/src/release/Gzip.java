import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.Deflater;
import java.util.zip.GZIPOutputStream;

/**
 * Compresses files like {@code gzip -9n}, as Debian policy requires for manual pages and
 * changelogs. The arguments are the output directory and the files.
 */
final class Gzip {
    /** The offset of the extra flags in the header, and their value; see RFC 1952. */
    private static final int XFL = 8;

    private static final byte MAXIMUM_COMPRESSION = 2;

    private Gzip() {}

    public static void main(String[] arguments) throws IOException {
        for (int i = 1; i < arguments.length; i++) {
            Path file = Path.of(arguments[i]);
            var buffer = new ByteArrayOutputStream();
            try (var gzip =
                    new GZIPOutputStream(buffer) {
                        {
                            def.setLevel(Deflater.BEST_COMPRESSION);
                        }
                    }) {
                Files.copy(file, gzip);
            }
            byte[] compressed = buffer.toByteArray();
            compressed[XFL] = MAXIMUM_COMPRESSION;
            Files.write(Path.of(arguments[0], file.getFileName() + ".gz"), compressed);
        }
    }
}
