package io.patchbay.launcher;

import io.patchbay.api.config.ConfigException;

import org.slf4j.LoggerFactory;
import org.slf4j.bridge.SLF4JBridgeHandler;

import java.util.logging.LogManager;

/**
 * The entry point. {@code run} runs the router until it is stopped; {@code check} verifies that all
 * bundles resolve without starting them. The system properties {@code patchbay.home} and {@code
 * patchbay.base} specify the directories.
 */
public final class Main {
    private Main() {}

    public static void main(String... arguments) throws Exception {
        String command = arguments.length == 0 ? "run" : arguments[0];
        String failure =
                command.equals("check") ? "Patchbay check failed: " : "Patchbay failed to start: ";
        initializeLogging(failure, command.equals("run"));
        try {
            var layout = DirectoryLayout.ofSystemProperties();
            switch (command) {
                case "run" -> {
                    ConsoleLogRotation.start(layout.base());
                    Launcher.run(layout);
                }
                case "check" -> System.exit(new InstallationCheck(layout).passes() ? 0 : 1);
                default -> throw new StartupException(command + ": expected run or check");
            }
        } catch (StartupException | ConfigException e) {
            System.err.println(failure + e.getMessage());
            LoggerFactory.getLogger(Main.class).debug("Startup failed", e);
            System.exit(1);
        }
    }

    /**
     * Validates the settings and directories first, because Logback ignores the failure of a
     * configurator.
     */
    private static void initializeLogging(String failure, boolean willRun) {
        try {
            var layout = DirectoryLayout.ofSystemProperties();
            if (willRun) {
                layout.createDirectories();
            }
            if (System.getProperty("logback.configurationFile") == null
                    && LogSettings.read(layout.base()).file()
                    && willRun) {
                DirectoryLayout.createWritable(layout.base().resolve("log"));
            }
        } catch (ConfigException | StartupException e) {
            System.err.println(failure + e.getMessage());
            System.exit(1);
        }
        LogManager.getLogManager().reset();
        SLF4JBridgeHandler.install();
    }
}
