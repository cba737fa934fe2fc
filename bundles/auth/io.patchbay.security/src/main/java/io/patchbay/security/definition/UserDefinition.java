package io.patchbay.security.definition;

import static io.patchbay.security.password.PasswordHashExecutor.MAX_PASSWORD_LENGTH;
import static io.patchbay.security.password.PasswordHashExecutor.MIN_PASSWORD_LENGTH;

import io.patchbay.api.config.ConfigReader;
import io.patchbay.security.record.UserRecord;

import org.jspecify.annotations.Nullable;

/**
 * A user as defined in a request or the realm file.
 *
 * @param password the clear-text password, or {@code null} if unspecified; never exposed
 */
public record UserDefinition(UserRecord user, @Nullable String password) {
    public static UserDefinition read(ConfigReader user) {
        UserRecord record = UserRecord.read(user);
        ConfigReader password = user.get("password");
        return new UserDefinition(record, password.value() == null ? null : readPassword(password));
    }

    /** Parses and validates a clear-text password. */
    public static String readPassword(ConfigReader reader) {
        if (reader.value() instanceof String text
                && text.length() >= MIN_PASSWORD_LENGTH
                && text.length() <= MAX_PASSWORD_LENGTH) {
            return text;
        }
        throw reader.invalidSecret(
                "a string of %d to %d characters"
                        .formatted(MIN_PASSWORD_LENGTH, MAX_PASSWORD_LENGTH));
    }

    public boolean hasCredentials() {
        return password != null || !user.authorizedKeys().isEmpty();
    }

    @Override
    public String toString() {
        return "UserDefinition[" + user.username() + "]";
    }

    public String username() {
        return user.username();
    }
}
