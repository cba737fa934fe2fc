package io.patchbay.security.operation;

import io.patchbay.security.definition.RealmDefinition;
import io.patchbay.security.definition.RealmReader;
import io.patchbay.security.record.InheritableSettings;
import io.patchbay.security.record.RealmRecord;
import io.patchbay.security.record.RecordId;
import io.patchbay.security.record.RecordView;
import io.patchbay.security.record.UserRecord;
import io.patchbay.security.repository.RecordTransaction;
import io.patchbay.wamp.Uri;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;

/**
 * Creates the master realm, from which other realms are managed, and its administrator. This
 * happens only once, so later changes are preserved. Thread-safe.
 */
public record MasterRealmCreator(OperationExecutor executor) {
    public static final String ADMINISTRATOR = "admin";

    private static final String ADMIN_GROUP = "bondy.administrators";

    private static final List<String> PERMISSIONS =
            List.of(
                    "wamp.register",
                    "wamp.call",
                    "wamp.subscribe",
                    "wamp.publish",
                    "wamp.disclose_caller",
                    "wamp.disclose_publisher",
                    "wamp.disclose_session_info",
                    "wamp.force_reregister",
                    "bondy.issue",
                    "bondy.revoke");

    public boolean isCreated() {
        return executor.records().bytes(RecordId.MASTER_CREATED).isPresent();
    }

    /** Returns the stored master realm, or its initial definition if it does not exist yet. */
    public RealmRecord realm() {
        return executor.records()
                .realm(RealmRecord.MASTER)
                .orElseGet(() -> initialDefinition(executor.records()).realm());
    }

    /**
     * Creates the records that do not exist yet.
     *
     * @param passwordHash the administrator's password hash
     * @return whether the administrator was created with this password
     */
    public CompletionStage<Boolean> create(Map<String, Object> passwordHash) {
        return executor.submitGenerated(
                (transaction, events) -> {
                    if (transaction.contains(RecordId.MASTER_CREATED)) {
                        return false;
                    }
                    boolean isNew = !transaction.hasUser(RealmRecord.MASTER, ADMINISTRATOR);
                    create(transaction, initialDefinition(transaction), passwordHash);
                    transaction.put(RecordId.MASTER_CREATED, new byte[] {'1'});
                    return isNew;
                });
    }

    private static void create(
            RecordTransaction transaction,
            RealmDefinition definition,
            Map<String, Object> passwordHash) {
        Uri uri = definition.realm().uri();
        putIfAbsent(transaction, RecordId.realm(uri), definition.realm().toJson());
        definition.policyRecords().forEach((id, json) -> putIfAbsent(transaction, id, json));
        UserRecord administrator = definition.users().getFirst().user().withPassword(passwordHash);
        putIfAbsent(transaction, RecordId.user(uri, ADMINISTRATOR), administrator.toJson());
    }

    private static void putIfAbsent(
            RecordTransaction transaction, RecordId id, Map<String, Object> json) {
        if (transaction.bytes(id).isEmpty()) {
            transaction.put(id, json);
        }
    }

    private static RealmDefinition initialDefinition(RecordView records) {
        var sources = new ArrayList<Map<String, Object>>();
        for (String method : InheritableSettings.MASTER_AUTHMETHODS) {
            sources.add(Map.of("usernames", "all", "authmethod", method, "cidr", "127.0.0.0/8"));
            sources.add(Map.of("usernames", "all", "authmethod", method, "cidr", "::1/128"));
        }
        var administrator = Map.of("username", ADMINISTRATOR, "groups", List.of(ADMIN_GROUP));
        var grant = Map.of("roles", "group/" + ADMIN_GROUP, "permissions", PERMISSIONS, "uri", "*");
        Map<String, Object> data =
                Map.of(
                        "uri", RealmRecord.MASTER.toString(),
                        "description", "Manages the others",
                        "groups", List.of(Map.of("name", ADMIN_GROUP)),
                        "users", List.of(administrator),
                        "sources", sources,
                        "grants", List.of(grant));
        return new RealmReader(records).realm(RequestData.reader(data));
    }
}
