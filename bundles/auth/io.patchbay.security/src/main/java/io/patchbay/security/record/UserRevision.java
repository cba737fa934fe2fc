package io.patchbay.security.record;

import io.patchbay.api.config.ConfigReader;
import io.patchbay.wamp.Uri;

import org.jspecify.annotations.Nullable;

import java.util.Map;
import java.util.Set;

/**
 * The fields of a stored user that the router maintains. Clients can neither read nor set them.
 *
 * @param id distinguishes the user from earlier users of the same name. Empty for the first user of
 *     a name that the realm file creates, which must yield the same record on every node
 * @param nameOwnedSince the time in epoch milliseconds before which the name may have belonged to
 *     another user, or 0
 * @param credentials the credential version from before the password was rehashed, or empty
 * @param changedBy the ID of the session that last changed the credentials, or 0
 * @param createdIn for an SSO user that a tenant has created, the realm of that tenant, which is
 *     charged for the record
 */
public record UserRevision(
        String id,
        long nameOwnedSince,
        String credentials,
        long changedBy,
        @Nullable Uri createdIn) {
    public static final String ID = "account_id";
    public static final String NAME_OWNED_SINCE = "name_owned_since";
    public static final String CREATED_IN = "created_in";
    private static final String CREDENTIALS = "credentials_version";
    private static final String CHANGED_BY = "credentials_changed_by";

    /** The fields that are valid only for the credentials with which they were written. */
    public static final Set<String> CREDENTIAL_FIELDS = Set.of(CREDENTIALS, CHANGED_BY);

    public static UserRevision of(String id) {
        return new UserRevision(id, 0, "", 0, null);
    }

    /** Returns a revision of the same account. */
    public UserRevision withCredentials(String version, long session) {
        return new UserRevision(id, nameOwnedSince, version, session, createdIn);
    }

    public UserRevision withCreatedIn(Uri realm) {
        return new UserRevision(id, nameOwnedSince, credentials, changedBy, realm);
    }

    static UserRevision read(ConfigReader user) {
        return new UserRevision(
                user.get(ID).asString(""),
                user.has(NAME_OWNED_SINCE) ? user.get(NAME_OWNED_SINCE).asLong() : 0,
                user.get(CREDENTIALS).asString(""),
                user.has(CHANGED_BY) ? user.get(CHANGED_BY).asLong() : 0,
                RealmRecord.readOptionalUri(user.get(CREATED_IN)));
    }

    public void write(Map<String, Object> user) {
        if (!id.isEmpty()) {
            user.put(ID, id);
        }
        if (nameOwnedSince != 0) {
            user.put(NAME_OWNED_SINCE, nameOwnedSince);
        }
        if (!credentials.isEmpty()) {
            user.put(CREDENTIALS, credentials);
        }
        if (changedBy != 0) {
            user.put(CHANGED_BY, changedBy);
        }
        if (createdIn != null) {
            user.put(CREATED_IN, createdIn.toString());
        }
    }
}
