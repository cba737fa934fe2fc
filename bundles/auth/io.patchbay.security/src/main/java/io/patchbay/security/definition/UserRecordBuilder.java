package io.patchbay.security.definition;

import io.patchbay.security.record.RecordId;
import io.patchbay.security.record.RecordJsonCodec;
import io.patchbay.security.record.RecordView;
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
 * @param tenant the realm that is charged for a new user in its SSO realm, or {@code null} if an
 *     operator creates it
 */
public record UserRecordBuilder(
        RecordView users, String newId, long session, @Nullable Uri tenant) {
    public UserRecordBuilder(RecordView users) {
        this(users, "", 0, null);
    }

    /**
     * Returns the serialized records of a user.
     *
     * @param hash the hash of the definition's password; without one, the stored password stays
     * @param sso the SSO realm that stores the credentials, or {@code null} without SSO
     */
    public Map<RecordId, byte[]> build(
            Uri realm, UserDefinition user, Map<String, Object> hash, @Nullable Uri sso) {
        var changes = new LinkedHashMap<RecordId, byte[]>();
        UserRecord record = user.user();
        Optional<UserRecord> existing = users.findUser(sso == null ? realm : sso, user.username());
        UserRecord previous = existing.orElseGet(() -> UserRecord.empty(user.username()));
        Map<String, Object> password = user.password() == null ? previous.passwordHash() : hash;
        if (sso == null) {
            put(changes, realm, record.withPassword(password));
            return changes;
        }
        put(changes, realm, record.withCredentials(List.of(), Map.of()));
        if (existing.isEmpty() || user.hasCredentials()) {
            UserRecord keyOwner = record.authorizedKeys().isEmpty() ? previous : record;
            put(changes, sso, previous.withCredentials(keyOwner.authorizedKeys(), password));
        }
        return changes;
    }

    private UserRevision revision(Uri realm, UserRecord user) {
        UserRecord previous = users.findUser(realm, user.username()).orElse(null);
        if (previous == null) {
            UserRevision first = UserRevision.of(newId);
            return tenant == null || tenant.equals(realm) ? first : first.withCreatedIn(tenant);
        }
        boolean hasSameCredentials =
                previous.passwordHash().equals(user.passwordHash())
                        && previous.authorizedKeys().equals(user.authorizedKeys());
        return hasSameCredentials
                ? previous.revision()
                : previous.revision().withCredentials("", session);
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
