package io.patchbay.support.reload;

import io.patchbay.api.config.ConfigException;
import io.patchbay.api.health.ReadyCheck;
import io.patchbay.json.InvalidJsonException;
import io.patchbay.support.health.ProblemKind;
import io.patchbay.support.health.ProblemReporter;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.CompletionException;

/**
 * Loads a configuration file whenever it changes. After a failure, the last valid configuration
 * stays in force; if there is none, {@link #unmetCondition} reports the error. Either is a problem
 * of the node until it is corrected or this is closed. One thread at a time may poll.
 */
public final class FileReloader implements ReadyCheck, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(FileReloader.class);

    private final ProblemReporter problems = new ProblemReporter();
    private final Path file;
    private final FileWatch watch;
    private final Loader loader;
    private volatile Optional<String> startupError;
    private String lastError = "";
    private boolean isRetryDue;

    /** Validates the whole file and only then applies it. */
    @FunctionalInterface
    public interface Loader {
        /**
         * Loads the file, which may not exist.
         *
         * @throws Exception if the file is rejected. An {@link IOException} or {@link
         *     CompletionException} is retried at the next poll, any other when the file changes.
         */
        void load(Path file) throws Exception;
    }

    public FileReloader(Path file, Loader loader) {
        this.file = file;
        this.watch = new FileWatch(file);
        this.loader = loader;
        this.startupError = Optional.of(file + " has not been loaded yet");
    }

    /** Returns whether no file was provided. A broken symbolic link is an unreadable file. */
    public static boolean isAbsent(Path file) {
        return Files.notExists(file, LinkOption.NOFOLLOW_LINKS);
    }

    /**
     * Checks a file that the operator has configured. Only a default file may be absent.
     *
     * @param key the configuration key that names the file
     * @throws ConfigException if the file does not exist
     */
    public static void requireExists(Path file, String key) {
        if (Files.notExists(file)) {
            throw new ConfigException(
                    file
                            + ": no such file, expected an existing file for the setting '"
                            + key
                            + "'");
        }
    }

    /** Loads the file on the first call and after each change. Blocks, and logs any failure. */
    public void poll() {
        if (!watch.hasChanged() && !isRetryDue) {
            return;
        }
        boolean wasRetry = isRetryDue;
        isRetryDue = false;
        try {
            loader.load(file);
            startupError = Optional.empty();
            lastError = "";
            clearProblems();
        } catch (Exception e) {
            isRetryDue = e instanceof IOException || e instanceof CompletionException;
            String error = describe(e);
            if (!wasRetry || !error.equals(lastError)) {
                LOG.error(
                        "Failed to load {}; {}",
                        error,
                        startupError.isPresent()
                                ? "the router is not ready until the file is corrected"
                                : "keeping the previous configuration");
            }
            lastError = error;
            if (startupError.isPresent()) {
                startupError = Optional.of(error);
            }
            // The store may recover, and its failure is not the fault of the file.
            boolean isFatal = startupError.isPresent() && !(e instanceof CompletionException);
            problems.raise(
                    isFatal ? ProblemKind.CONFIG_INVALID : ProblemKind.CONFIG_REJECTED,
                    name(),
                    error);
        }
    }

    private String describe(Exception failure) {
        String message = failure.getMessage();
        String cause = isRetryDue || message == null ? failure.toString() : message;
        boolean namesFile = cause.startsWith(file.toString()) || cause.contains(name() + ":");
        return namesFile ? cause : file + ": " + cause;
    }

    private String name() {
        return String.valueOf(file.getFileName());
    }

    private void clearProblems() {
        problems.clear(ProblemKind.CONFIG_INVALID, name());
        problems.clear(ProblemKind.CONFIG_REJECTED, name());
    }

    /** Records that a valid version is in force, so that a failure no longer ends the startup. */
    public void markLoaded() {
        startupError = Optional.empty();
    }

    /** Makes the next poll load a rejected file again, for example after a plug-in was added. */
    public void retryIfRejected() {
        isRetryDue = !lastError.isEmpty();
        problems.clear(ProblemKind.CONFIG_INVALID, name()); // undecided until that poll
    }

    /** Makes the next poll load the file even if it is unchanged. */
    public void reloadAtNextPoll() {
        isRetryDue = true;
    }

    @Override
    public void close() {
        problems.close();
    }

    @Override
    public Optional<String> unmetCondition() {
        return startupError;
    }

    /**
     * Runs a loader once if the file exists, to validate it.
     *
     * @throws ConfigException with the name of the file, if it is invalid or unreadable
     */
    public static void validate(Path file, Loader loader) {
        try {
            if (!isAbsent(file)) {
                loader.load(file);
            }
        } catch (ConfigException | InvalidJsonException e) {
            throw new ConfigException(file + ": " + e.getMessage());
        } catch (Exception e) {
            throw new ConfigException(file + ": cannot be loaded: " + e);
        }
    }
}
