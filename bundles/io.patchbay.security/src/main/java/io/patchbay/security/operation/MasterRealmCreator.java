package io.patchbay.security.operation;

import io.patchbay.security.record.GrantRecord;
import io.patchbay.security.record.GroupRecord;
import io.patchbay.security.record.RealmDefinition;
import io.patchbay.security.record.RealmReader;
import io.patchbay.security.record.RealmRecord;
import io.patchbay.security.record.RecordId;
import io.patchbay.security.record.RecordTransaction;
import io.patchbay.security.record.RecordView;
import io.patchbay.security.record.SourceRecord;
import io.patchbay.security.record.UserDefinition;
import io.patchbay.wamp.Uri;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;

/**
 * Creates the master realm, from which other realms are managed, and its administrator. This
 * happens only once, so later changes are preserved. Thread-safe.
 */
public final class MasterRealmCreator {
    public static final String ADMINISTRATOR = "admin";

    private static final String ADMIN_GROUP = "bondy.administrators";

    private static final List<String> METHODS =
            List.of("password", "wampcra", "wamp-scram", "cryptosign", "ticket");
    private static final List<String> PERMISSIONS =
            List.of(
                    "wamp.register",
                    "wamp.unregister",
                    "wamp.call",
                    "wamp.cancel",
                    "wamp.subscribe",
                    "wamp.unsubscribe",
                    "wamp.publish",
                    "wamp.disclose_caller",
                    "wamp.disclose_publisher",
                    "wamp.disclose_session_info",
                    "wamp.force_reregister",
                    "bondy.issue",
                    "bondy.revoke");

    private final OperationExecutor executor;

    public MasterRealmCreator(OperationExecutor executor) {
        this.executor = executor;
    }

    public boolean isCreated() {
        return executor.records().bytes(RecordId.MASTER_CREATED).isPresent();
    }

    /** Returns the stored master realm, or its initial definition if it does not exist yet. */
    public RealmRecord realm() {
        return executor.records()
                .realm(RealmRecord.MASTER)
                .orElseGet(() -> initialTree(executor.records()).realm());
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
                    boolean hadAdministrator =
                            transaction.bytes(RecordId.MASTER_CREATED).isPresent()
                                    || transaction.hasUser(RealmRecord.MASTER, ADMINISTRATOR);
                    if (transaction.bytes(RecordId.MASTER_CREATED).isEmpty()) {
                        create(transaction, initialTree(transaction), passwordHash);
                        transaction.put(RecordId.MASTER_CREATED, new byte[] {'1'});
                    }
                    return !hadAdministrator;
                });
    }

    private static void create(
            RecordTransaction transaction, RealmDefinition tree, Map<String, Object> passwordHash) {
        Uri uri = tree.realm().uri();
        putIfAbsent(transaction, RecordId.realm(uri), tree.realm().toJson());
        for (GroupRecord group : tree.groups()) {
            putIfAbsent(transaction, RecordId.group(uri, group.name()), group.toJson());
        }
        for (UserDefinition user : tree.users()) {
            putIfAbsent(
                    transaction,
                    RecordId.user(uri, user.user().username()),
                    user.user().withPassword(passwordHash).toJson());
        }
        for (SourceRecord source : tree.sources()) {
            putIfAbsent(transaction, RecordId.source(uri, source), source.toJson());
        }
        for (GrantRecord grant : GrantRecord.splitByPermission(tree.grants())) {
            putIfAbsent(transaction, RecordId.grant(uri, grant), grant.toJson());
        }
    }

    private static void putIfAbsent(
            RecordTransaction transaction, RecordId id, Map<String, Object> json) {
        if (transaction.bytes(id).isEmpty()) {
            transaction.put(id, json);
        }
    }

    private static RealmDefinition initialTree(RecordView records) {
        var sources = new ArrayList<Map<String, Object>>();
        for (String method : METHODS) {
            sources.add(Map.of("usernames", "all", "authmethod", method, "cidr", "0.0.0.0/0"));
            sources.add(Map.of("usernames", "all", "authmethod", method, "cidr", "::/0"));
        }
        Map<String, Object> data =
                Map.of(
                        "uri", RealmRecord.MASTER.toString(),
                        "description", "Manages the others",
                        "groups", List.of(Map.of("name", ADMIN_GROUP)),
                        "users",
                                List.of(
                                        Map.of(
                                                "username",
                                                ADMINISTRATOR,
                                                "groups",
                                                List.of(ADMIN_GROUP))),
                        "sources", sources,
                        "grants",
                                List.of(
                                        Map.of(
                                                "roles",
                                                List.of("group/" + ADMIN_GROUP),
                                                "permissions",
                                                PERMISSIONS,
                                                "uri",
                                                "",
                                                "match",
                                                "prefix")));
        return new RealmReader(records).read(List.of(OperationExecutor.cursor(data))).get(0);
    }
}
