import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.TreeSet;

/** Prints the missing prerequisites that tests recorded in the file given as the argument. */
final class SkipSummary {
    private SkipSummary() {}

    public static void main(String[] arguments) throws IOException {
        Path report = Path.of(arguments[0]);
        if (!Files.exists(report)) {
            System.out.println("No tests were skipped because of a missing prerequisite.");
            return;
        }
        System.out.println("SKIPPED TESTS (these fail the build with CI=true):");
        new TreeSet<>(Files.readAllLines(report))
                .forEach(line -> System.out.println("  - " + line));
    }
}
