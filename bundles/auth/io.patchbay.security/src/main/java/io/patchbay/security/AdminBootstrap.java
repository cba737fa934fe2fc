package io.patchbay.security;

import static io.patchbay.security.password.PasswordHashExecutor.MAX_PASSWORD_LENGTH;
import static io.patchbay.security.password.PasswordHashExecutor.MIN_PASSWORD_LENGTH;

import io.patchbay.security.authentication.RealmPasswordHasher;
import io.patchbay.security.operation.MasterRealmCreator;
import io.patchbay.security.password.Kdf;
import io.patchbay.security.password.PasswordHashExecutor;
import io.patchbay.security.password.PasswordOptions;
import io.patchbay.security.password.PasswordRecord;
import io.patchbay.spi.store.StoreException;
import io.patchbay.support.crypto.RandomSecrets;
import io.patchbay.support.disk.PrivateFiles;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.UnaryOperator;

/**
 * Creates the master realm and its administrator on the router's first start. The password comes
 * from the environment or a file; otherwise one is generated and written to a file that only its
 * owner can read. Not thread-safe; blocks on the store.
 */
final class AdminBootstrap {
    /** The environment variable for the password of the administrator. */
    static final String PASSWORD_ENV_VAR = "PATCHBAY_ADMIN_PASSWORD";

    private static final Logger LOG = LoggerFactory.getLogger(AdminBootstrap.class);
    private static final int RANDOM_BYTES = 18;

    /** A cheap hash suffices for a password of 144 random bits. The first login rehashes it. */
    private static final PasswordOptions GENERATED_PASSWORD_OPTIONS =
            new PasswordOptions(
                    Kdf.PBKDF2,
                    Kdf.PBKDF2.iterations().min(),
                    0,
                    PasswordOptions.CRA_ITERATIONS.min());

    private final MasterRealmCreator master;
    private final Path generatedPasswordFile;

    /** Reused by retries, because a failed commit may still take effect after a restart. */
    private final String generatedPassword = RandomSecrets.base64Url(RANDOM_BYTES);

    private final UnaryOperator<@Nullable String> environment;
    private volatile Optional<String> notReadyReason;

    /**
     * @param generatedPasswordFile receives the password if none is configured
     * @param environment returns the value of an environment variable, or {@code null} if it is
     *     unset
     */
    AdminBootstrap(
            MasterRealmCreator master,
            Path generatedPasswordFile,
            UnaryOperator<@Nullable String> environment) {
        this.master = master;
        this.generatedPasswordFile = generatedPasswordFile;
        this.environment = environment;
        this.notReadyReason =
                master.isCreated()
                        ? Optional.empty()
                        : Optional.of("the initial administrator has not been created yet");
    }

    /** A condition that prevents bootstrapping. The message never contains the password. */
    private static final class BootstrapException extends Exception {
        private static final long serialVersionUID = 1;

        BootstrapException(String message) {
            super(message);
        }
    }

    /**
     * Creates the administrator unless that is done already. A failure is logged once and retried
     * on the next call.
     */
    void runIfNeeded(Optional<Path> file, PasswordHashExecutor hashExecutor) {
        if (notReadyReason.isEmpty()) {
            return;
        }
        try {
            createAdmin(configuredPassword(file), hashExecutor);
            notReadyReason = Optional.empty();
        } catch (BootstrapException e) {
            Optional<String> reason = Optional.of(String.valueOf(e.getMessage()));
            if (!notReadyReason.equals(reason)) {
                LOG.warn("Cannot create the initial administrator: {}; will retry", reason.get());
                notReadyReason = reason;
            }
        }
    }

    private void createAdmin(Optional<String> configured, PasswordHashExecutor hashExecutor)
            throws BootstrapException {
        String password = configured.orElse(generatedPassword);
        if (configured.isEmpty()) {
            writeGeneratedPassword(); // first, so that a crash cannot lose the password
        }
        CompletionStage<Map<String, Object>> passwordHash =
                configured.isPresent()
                        ? new RealmPasswordHasher(hashExecutor).hash(password, master.realm())
                        : hashExecutor
                                .hash(master.realm().uri(), password, GENERATED_PASSWORD_OPTIONS)
                                .thenApply(PasswordRecord::toMap);
        boolean isNew;
        try {
            isNew = passwordHash.thenCompose(master::create).toCompletableFuture().join();
        } catch (CompletionException e) {
            if (e.getCause() instanceof StoreException failure) {
                throw new BootstrapException(String.valueOf(failure.getMessage()));
            }
            throw e;
        }
        if (configured.isPresent()) {
            return;
        }
        if (isNew) {
            LOG.info(
                    "Created administrator '{}' in realm {}; its generated password is in {}",
                    MasterRealmCreator.ADMINISTRATOR,
                    master.realm().uri(),
                    generatedPasswordFile.toAbsolutePath().normalize());
        } else {
            deleteGeneratedPassword();
        }
    }

    private void writeGeneratedPassword() throws BootstrapException {
        try {
            PrivateFiles.writeAtomically(
                    generatedPasswordFile,
                    (generatedPassword + "\n").getBytes(StandardCharsets.UTF_8));
        } catch (IOException e) {
            throw new BootstrapException(
                    generatedPasswordFile
                            + " cannot be written ("
                            + e.getClass().getSimpleName()
                            + ")");
        }
    }

    private void deleteGeneratedPassword() {
        try {
            Files.deleteIfExists(generatedPasswordFile);
        } catch (IOException e) {
            LOG.warn(
                    "Cannot delete {}; the password in it is not in use", generatedPasswordFile, e);
        }
    }

    private Optional<String> configuredPassword(Optional<Path> file) throws BootstrapException {
        String variable = environment.apply(PASSWORD_ENV_VAR);
        if (variable != null && !variable.isEmpty()) {
            return Optional.of(validate(variable, "the environment variable " + PASSWORD_ENV_VAR));
        }
        return file.isEmpty() ? Optional.empty() : Optional.of(readPassword(file.get()));
    }

    private static String readPassword(Path file) throws BootstrapException {
        try {
            return validate(Files.readString(file).strip(), file.toString());
        } catch (IOException e) {
            throw new BootstrapException(
                    file + " cannot be read (" + e.getClass().getSimpleName() + ")");
        }
    }

    private static String validate(String password, String source) throws BootstrapException {
        if (password.length() < MIN_PASSWORD_LENGTH || password.length() > MAX_PASSWORD_LENGTH) {
            String problem = "%s is invalid, expected a password of %d to %d characters";
            throw new BootstrapException(
                    problem.formatted(source, MIN_PASSWORD_LENGTH, MAX_PASSWORD_LENGTH));
        }
        return password;
    }

    /** Returns why bootstrapping is incomplete, or empty once it is complete. Thread-safe. */
    Optional<String> unmetCondition() {
        return notReadyReason;
    }
}
