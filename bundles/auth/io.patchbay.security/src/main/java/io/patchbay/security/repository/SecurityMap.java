package io.patchbay.security.repository;

import io.patchbay.api.config.ConfigException;
import io.patchbay.security.merge.Fact;
import io.patchbay.security.merge.RecordEnvelope;
import io.patchbay.security.merge.RecordFacts;
import io.patchbay.security.record.RealmRecord;
import io.patchbay.security.record.RecordId;
import io.patchbay.security.record.RecordLimits;
import io.patchbay.security.record.RecordView;
import io.patchbay.security.record.UserRevision;
import io.patchbay.spi.store.RecordCharge;
import io.patchbay.spi.store.Store;
import io.patchbay.spi.store.StoredMap;

import org.jspecify.annotations.Nullable;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/** Tells the store what the records of a security map cost, and which writes revoke access. */
record SecurityMap(String name) implements StoredMap {
    /** The decoded size up to which a record that is not cached costs only its stored bytes. */
    private static final int TYPICAL_DECODED_BYTES = 4096;

    /** The entry of a public key in the index that logins without an authid use. */
    private static final int KEY_INDEX_BYTES = 320;

    /** The hexadecimal digits, quotes and comma of a public key. */
    private static final int KEY_JSON_LENGTH = 67;

    /** The policy and the empty routing tables of an open realm. */
    private static final int OPEN_REALM_BYTES = 24 * 1024;

    /** The subscription and the empty log of a history rule. */
    private static final int HISTORY_RULE_BYTES = 3 * 1024;

    /** A field that each stored history rule has. */
    private static final Pattern HISTORY_RULE = Pattern.compile("\"is_durable\":");

    /** The entries of a deleted realm in the {@link ChangeFeed} and in the store's accounts. */
    private static final int DELETED_REALM_BYTES = 400;

    /** The value of a revocation marker, and what its key adds to that of a record in its scope. */
    private static final int MARKER_BYTES = 128;

    private static final Set<String> SWITCHES = Set.of(Fact.ENABLED, Fact.ALLOW_CONNECTIONS);

    static void declareAll(Store store) {
        store.declare(new SecurityMap(RecordId.REALMS));
        RecordId.REALM_CONTENT_MAPS.forEach(map -> store.declare(new SecurityMap(map)));
    }

    @Override
    public long derivedBytes(String key, byte[] value) {
        byte[] payload = RecordEnvelope.payloadOf(value);
        if (payload.length == 0) {
            return name.equals(RecordId.REALMS) ? DELETED_REALM_BYTES : 0;
        }
        long decoded = RecordLimits.heapSize(new RecordId(name, key), payload);
        long listed = Math.max(0, decoded - TYPICAL_DECODED_BYTES);
        return switch (name) {
            case RecordId.REALMS ->
                    decoded + OPEN_REALM_BYTES + HISTORY_RULE_BYTES * countHistoryRules(payload);
            case RecordId.USERS -> listed + KEY_INDEX_BYTES * countKeys(payload);
            case RecordId.ALIASES -> 0;
            case RecordId.SOURCES -> decoded + markerBytes(key);
            case RecordId.TICKETS, RecordId.TOKENS -> listed + markerBytes(key);
            // Plug-ins keep a document and what they have compiled from it.
            case RecordId.DOCUMENTS -> 2 * decoded;
            default -> decoded;
        };
    }

    /** Charges a tenant for the users, tickets and revocations that it adds to its SSO realm. */
    @Override
    public Optional<String> chargedRealm(String key, byte @Nullable [] value) {
        var id = new RecordId(name, key);
        return name.equals(RecordId.USERS) && value != null
                ? createdIn(id, value)
                : id.requestingRealm();
    }

    private static Optional<String> createdIn(RecordId id, byte[] value) {
        String field = UserRevision.CREATED_IN;
        byte[] payload = RecordEnvelope.payloadOf(value);
        // Most users lack the field, and need not be decoded.
        if (!new String(payload, StandardCharsets.ISO_8859_1).contains('"' + field + '"')) {
            return Optional.empty();
        }
        try {
            return Optional.of(
                    RecordView.parse(id, payload, json -> RealmRecord.readUri(json.get(field)))
                            .toString());
        } catch (ConfigException e) {
            return Optional.empty(); // reported by the code that uses the record
        }
    }

    /** Charges the marker of a revocation in advance, so that it fits into a full realm. */
    private static long markerBytes(String key) {
        return RecordCharge.ofKey(key) + MARKER_BYTES;
    }

    private static long countHistoryRules(byte[] payload) {
        return HISTORY_RULE
                .matcher(new String(payload, StandardCharsets.ISO_8859_1))
                .results()
                .count();
    }

    /** Returns the number of a user's authorized keys without decoding the record. */
    private static long countKeys(byte[] payload) {
        var json = new String(payload, StandardCharsets.ISO_8859_1);
        int start = json.indexOf('"' + Fact.KEYS + "\":[");
        return start < 0 ? 0 : Math.max(0, json.indexOf(']', start) - start) / KEY_JSON_LENGTH;
    }

    @Override
    public Admission admission(String key, byte @Nullable [] previous, byte[] value) {
        var id = new RecordId(name, key);
        if (!RecordFacts.appliesTo(name)) {
            return previous != null || id.isDenyGrant() ? Admission.RESERVE : Admission.QUOTA;
        }
        RecordEnvelope after = RecordEnvelope.decode(value);
        if (after.isDeleted()) {
            return Admission.ALWAYS;
        }
        RecordEnvelope before = previous == null ? null : RecordEnvelope.decode(previous);
        if (before == null || before.isDeleted()) {
            return Admission.QUOTA;
        }
        return onlyRevokes(id, before, after) ? Admission.ALWAYS : Admission.RESERVE;
    }

    /**
     * Returns whether a change removes list elements or disables the record, and adds nothing but
     * the history of that.
     */
    private static boolean onlyRevokes(RecordId id, RecordEnvelope before, RecordEnvelope after) {
        RecordFacts old = RecordFacts.of(id, before).orElse(null);
        RecordFacts next = RecordFacts.of(id, after).orElse(null);
        if (old == null || next == null) {
            return false;
        }
        List<Fact> written =
                next.all().stream().filter(fact -> !fact.equals(old.get(fact.name()))).toList();
        boolean removesElement =
                old.all().stream()
                        .anyMatch(fact -> fact.isOfSet() && next.get(fact.name()) == null);
        boolean recordsAbsentFact =
                after.history().byFact().keySet().stream()
                        .filter(fact -> old.get(fact) == null && next.get(fact) == null)
                        .filter(fact -> !fact.equals(Fact.assignmentOf(fact)))
                        .anyMatch(
                                fact ->
                                        !after.history()
                                                .of(fact)
                                                .equals(before.history().of(fact)));
        return (removesElement || written.stream().anyMatch(SecurityMap::disables))
                && written.stream().allMatch(fact -> disables(fact) || isBookkeeping(fact))
                && !recordsAbsentFact;
    }

    private static boolean disables(Fact fact) {
        return SWITCHES.contains(fact.field()) && Boolean.FALSE.equals(fact.value());
    }

    /** Returns whether a fact is the order of a set or the revision of credentials. */
    private static boolean isBookkeeping(Fact fact) {
        return (fact.isOfSet() && fact.member() == null)
                || UserRevision.CREDENTIAL_FIELDS.contains(fact.field());
    }
}
