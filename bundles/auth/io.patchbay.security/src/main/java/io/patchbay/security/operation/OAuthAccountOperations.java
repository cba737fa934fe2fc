package io.patchbay.security.operation;

import static io.patchbay.api.management.ManagementError.ALREADY_EXISTS;
import static io.patchbay.api.management.ManagementError.NOT_FOUND;

import io.patchbay.api.management.ManagementError;
import io.patchbay.api.session.WampException;
import io.patchbay.spi.token.TokenAccount;
import io.patchbay.support.crypto.RandomSecrets;
import io.patchbay.wamp.Uri;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;

/**
 * CRUD operations for OAuth 2 clients or resource owners, which are the realm users in a designated
 * group. The group is created on demand. Thread-safe.
 *
 * @param group the group name
 * @param idField the name of the field that holds the username
 * @param secretField the name of the field that holds the password
 * @param generatesCredentials whether a missing ID or secret is generated
 */
public record OAuthAccountOperations(
        UserOperations users,
        GroupOperations groups,
        String group,
        String idField,
        String secretField,
        boolean generatesCredentials) {
    private static final int SECRET_BYTES = 32;

    /** Returns the operations for OAuth 2 clients. */
    public static OAuthAccountOperations clients(UserOperations users, GroupOperations groups) {
        return new OAuthAccountOperations(
                users, groups, TokenAccount.CLIENTS_GROUP, "client_id", "client_secret", true);
    }

    /** Returns the operations for resource owners. */
    public static OAuthAccountOperations owners(UserOperations users, GroupOperations groups) {
        return new OAuthAccountOperations(
                users, groups, TokenAccount.OWNERS_GROUP, "username", "password", false);
    }

    /** See {@link UserOperations#forCaller}. */
    public OAuthAccountOperations forCaller(long session, Uri realm) {
        UserOperations restricted = users.forCaller(session, realm);
        return new OAuthAccountOperations(
                restricted, groups, group, idField, secretField, generatesCredentials);
    }

    /** Adds an account. A generated secret is returned only in this result. */
    public CompletionStage<Map<String, Object>> add(Uri realm, Map<String, Object> data) {
        var fields = new LinkedHashMap<>(data);
        var generated = new LinkedHashMap<String, Object>();
        if (generatesCredentials) {
            fields.computeIfAbsent(idField, key -> UUID.randomUUID().toString());
            if (fields.get(secretField) == null
                    && !TokenAccount.isPublicClient(fields.get("meta"))) {
                generated.put(secretField, RandomSecrets.base64Url(SECRET_BYTES));
                fields.putAll(generated);
            }
        }
        Map<String, Object> user = toUserData(fields);
        user.put("groups", withGroup(fields.get("groups")));
        return ensureGroup(realm)
                .thenCompose(ignored -> users.add(realm, user))
                .thenApply(
                        added -> {
                            Map<String, Object> result = view(added);
                            result.putAll(generated);
                            return result;
                        });
    }

    /** Renames the ID and secret fields to the names that the user operations expect. */
    private Map<String, Object> toUserData(Map<String, Object> data) {
        var user = new LinkedHashMap<>(data);
        rename(user, idField, "username");
        rename(user, secretField, "password");
        return user;
    }

    private Map<String, Object> view(Map<String, Object> user) {
        var view = new LinkedHashMap<>(user);
        rename(view, "username", idField);
        return view;
    }

    private static void rename(Map<String, Object> map, String from, String to) {
        Object value = map.remove(from);
        if (value != null) {
            map.put(to, value);
        }
    }

    /**
     * Adds the designated group to a list. Other values are passed through for validation to
     * reject.
     */
    private Object withGroup(@Nullable Object value) {
        if (value != null && !(value instanceof List<?>)) {
            return value;
        }
        var names = new ArrayList<Object>(value instanceof List<?> list ? list : List.of());
        if (!names.contains(group)) {
            names.add(group);
        }
        return names;
    }

    private CompletionStage<?> ensureGroup(Uri realm) {
        return groups.add(realm, Map.of("name", group))
                .exceptionally(OAuthAccountOperations::ignoreAlreadyExists);
    }

    private static Map<String, Object> ignoreAlreadyExists(Throwable failure) {
        Throwable cause = WampException.unwrap(failure);
        if (cause instanceof WampException rejection && rejection.error().equals(ALREADY_EXISTS)) {
            return Map.of();
        }
        throw new CompletionException(cause);
    }

    public CompletionStage<Map<String, Object>> update(
            Uri realm, String name, Map<String, Object> data) {
        get(realm, name);
        Map<String, Object> user = toUserData(data);
        if (user.containsKey("groups")) {
            user.put("groups", withGroup(user.get("groups")));
        }
        return users.update(realm, name, user).thenApply(this::view);
    }

    public CompletionStage<Void> remove(Uri realm, String name) {
        get(realm, name);
        return users.remove(realm, name);
    }

    /**
     * Returns the public view of an account.
     *
     * @throws WampException if the user does not exist or is not in the group
     */
    public Map<String, Object> get(Uri realm, String name) {
        Map<String, Object> user = users.get(realm, name);
        if (!(user.get("groups") instanceof List<?> names && names.contains(group))) {
            throw ManagementError.exception(
                    NOT_FOUND, "user '" + name + "' is not a member of group '" + group + "'");
        }
        return view(user);
    }

    /**
     * Returns a page of accounts in ascending name order.
     *
     * @param after the name after which the page starts; empty for the first page
     */
    public List<Map<String, Object>> list(Uri realm, String after, int limit) {
        return users.list(realm, after, limit, user -> user.groups().contains(group)).stream()
                .map(this::view)
                .toList();
    }
}
