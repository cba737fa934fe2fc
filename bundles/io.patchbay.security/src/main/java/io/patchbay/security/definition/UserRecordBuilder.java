package io.patchbay.security.definition;

import io.patchbay.api.config.ConfigReader;
import io.patchbay.security.record.RealmRecord;
import io.patchbay.security.record.RecordId;
import io.patchbay.security.record.RecordJsonCodec;
import io.patchbay.security.record.UserLookup;
import io.patchbay.security.record.UserRecord;
import io.patchbay.security.record.UserRevision;
import io.patchbay.wamp.Uri;

import org.jspecify.annotations.Nullable;

import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Builds the records to store for a user: the user, its aliases and, with SSO, the user in the SSO
 * realm.
 *
 * @param newId the account ID for a user that does not exist yet
 * @param session the ID of the session that requests the change, or 0
 */
public record UserRecordBuilder(
        UserLookup users, BlockingPasswordHasher hasher, String newId, long session) {
    public UserRecordBuilder(UserLookup users, BlockingPasswordHasher hasher) {
        this(users, hasher, "", 0);
    }

    /**
     * Returns the serialized records of a user. Blocks while hashing the password.
     *
     * @param sso the SSO realm that stores the credentials, or {@code null} without SSO
     */
    public Map<RecordId, byte[]> build(
            RealmRecord realm, UserDefinition user, @Nullable RealmRecord sso) {
        var changes = new LinkedHashMap<RecordId, byte[]>();
        UserRecord record = user.user();
        if (sso == null) {
            put(changes, realm.uri(), withPassword(realm, user));
        } else {
            put(changes, realm.uri(), record.withCredentials(List.of(), Map.of()));
            Optional<UserRecord> existing = users.findUser(sso.uri(), record.username());
            if (existing.isEmpty() || user.hasCredentials()) {
                put(changes, sso.uri(), ssoUser(sso, user, existing));
            }
        }
        return changes;
    }

    private UserRecord ssoUser(
            RealmRecord sso, UserDefinition user, Optional<UserRecord> existing) {
        UserRecord previous =
                existing.orElseGet(
                        () ->
                                UserRecord.read(
                                        ConfigReader.of(Map.of("username", user.username()))));
        List<String> keys = user.user().authorizedKeys();
        return previous.withCredentials(
                keys.isEmpty() ? previous.authorizedKeys() : keys,
                passwordHash(sso, user, previous.passwordHash()));
    }

    private UserRecord withPassword(RealmRecord realm, UserDefinition user) {
        Map<String, Object> previous =
                users.findUser(realm.uri(), user.username())
                        .map(UserRecord::passwordHash)
                        .orElse(Map.of());
        return user.user().withPassword(passwordHash(realm, user, previous));
    }

    private Map<String, Object> passwordHash(
            RealmRecord realm, UserDefinition user, Map<String, Object> previous) {
        String password = user.password();
        return password == null
                ? previous
                : hasher.hashBlocking(user.username(), password, realm, previous);
    }

    private UserRevision revision(Uri realm, UserRecord user) {
        UserRecord previous = users.findUser(realm, user.username()).orElse(null);
        if (previous == null) {
            return UserRevision.of(newId);
        }
        boolean hasSameCredentials =
                previous.passwordHash().equals(user.passwordHash())
                        && previous.authorizedKeys().equals(user.authorizedKeys());
        return hasSameCredentials
                ? previous.revision()
                : new UserRevision(previous.revision().id(), "", session);
    }

    /** Serializes a user with the revision that follows from the stored user. */
    public byte[] encode(Uri realm, UserRecord user) {
        return RecordJsonCodec.write(user.withRevision(revision(realm, user)).toJson());
    }

    private void put(Map<RecordId, byte[]> changes, Uri realm, UserRecord user) {
        changes.put(RecordId.user(realm, user.username()), encode(realm, user));
        for (String alias : user.aliases()) {
            changes.put(
                    RecordId.alias(realm, alias), user.username().getBytes(StandardCharsets.UTF_8));
        }
    }
}
