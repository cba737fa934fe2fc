package io.patchbay.migration;

import io.patchbay.api.config.ConfigException;
import io.patchbay.api.config.ConfigReader;

import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;

/** The command {@code bin/patchbay import}. The command line has checked the arguments. */
public final class ImportTool {

    private ImportTool() {}

    public static void main(String... arguments) {
        var options = new HashMap<String, String>();
        for (int i = 2; i + 1 < arguments.length; i += 2) {
            options.put(arguments[i], arguments[i + 1]);
        }

        try {
            run(arguments[0], Path.of(arguments[1]).toAbsolutePath(), options);
        } catch (ConfigException | IOException e) {
            System.err.println(
                    "Import failed: " + (e instanceof ConfigException ? e.getMessage() : e));
            System.exit(1);
        }
    }

    private static void run(String product, Path file, Map<String, String> arguments)
            throws IOException {
        ConfigReader options = ConfigReader.of("command line", arguments);
        Path directory = Path.of(options.getString("--output", "patchbay-import")).toAbsolutePath();
        ImportResult result =
                product.equals("bondy")
                        ? BondyImporter.translate(file, System.getenv())
                        : CrossbarImporter.translate(
                                file,
                                options.getInt("--worker", -1, -1, Integer.MAX_VALUE),
                                System.getenv());

        result.write(directory, Path.of(System.getProperty("patchbay.home", ".")));
        System.out.print(result.report());
        System.out.printf(
                "%nWrote %s. Review the report in %s and docs/guides/migrating-from-%s.md, then run:%n  PATCHBAY_BASE=%s patchbay run%n",
                directory, ImportResult.REPORT_FILE, product, directory);
    }
}
