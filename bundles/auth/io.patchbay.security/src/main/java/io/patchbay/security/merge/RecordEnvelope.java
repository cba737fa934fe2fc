package io.patchbay.security.merge;

import io.patchbay.api.config.ConfigException;
import io.patchbay.api.config.ConfigReader;
import io.patchbay.security.record.RecordId;
import io.patchbay.security.record.RecordJsonCodec;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;

/**
 * A record with its merge metadata. The encoding is the byte 1, a JSON header, a line feed and the
 * payload. A value without a header counts as the first generation, with no history.
 *
 * @param lineage the incarnations of the record and its parents
 * @param targets the generation of the group or realm that each fact refers to, unless it is 0; for
 *     a record without facts, the epoch of each of its {@link RecordId#revocationScopes}
 * @param history the changes of the facts since the record was created
 * @param deletedAt the deletion time in epoch milliseconds if this is a deletion marker, or else 0
 * @param payload the value that readers see; empty in a deletion marker
 */
@SuppressWarnings("ArrayRecordComponent") // envelopes are never compared
public record RecordEnvelope(
        Lineage lineage,
        Map<String, Long> targets,
        FactHistory history,
        long deletedAt,
        byte[] payload) {

    private static final byte HEADER_START = 1;
    private static final byte HEADER_END = '\n';

    /**
     * Identifies the incarnation to which a record belongs. A generation increases whenever a name
     * is deleted and used again.
     *
     * @param realm the generation of the containing realm
     * @param owner the generation of the user or group that owns the record, or {@link #NO_OWNER}
     * @param generation the record's own generation if it is a realm, user or group, the epoch of a
     *     revocation marker, or for a source the time of the marker that its writer knew
     * @param predecessors for a user, the generation below which its creator knew all namesakes to
     *     be deleted
     */
    public record Lineage(long realm, long owner, long generation, long predecessors) {
        /** The owner of a ticket whose holder is not a user of the realm, among others. */
        public static final long NO_OWNER = -1;

        static final Lineage INITIAL = new Lineage(0, NO_OWNER, 0);

        /** Orders records by incarnation, with the newest last. */
        static final Comparator<Lineage> ORDER =
                Comparator.comparingLong(Lineage::realm)
                        .thenComparingLong(lineage -> Math.max(0, lineage.owner))
                        .thenComparingLong(Lineage::generation);

        public Lineage(long realm, long owner, long generation) {
            this(realm, owner, generation, 0);
        }
    }

    public static RecordEnvelope of(Lineage lineage, byte[] payload) {
        return new RecordEnvelope(lineage, Map.of(), FactHistory.EMPTY, 0, payload);
    }

    public static RecordEnvelope deletionMarker(Lineage lineage, long millis) {
        return new RecordEnvelope(
                lineage, Map.of(), FactHistory.EMPTY, Math.max(1, millis), new byte[0]);
    }

    public boolean isDeleted() {
        return deletedAt != 0;
    }

    /** Returns whether the header could not be decoded, which makes the payload unparsable too. */
    public boolean isMalformed() {
        return hasHeader(payload);
    }

    public static boolean hasHeader(byte[] stored) {
        return stored.length > 0 && stored[0] == HEADER_START;
    }

    public static RecordEnvelope decode(byte[] stored) {
        if (!hasHeader(stored)) {
            return of(Lineage.INITIAL, stored);
        }
        int end = headerEnd(stored);
        try {
            Object header =
                    RecordJsonCodec.readStored("header", Arrays.copyOfRange(stored, 1, end));
            return read(ConfigReader.of("header", header), payloadOf(stored));
        } catch (ConfigException e) {
            return of(Lineage.INITIAL, stored); // reported by the code that parses the payload
        }
    }

    /** Decodes a value without its history, which can take 100 KiB and only writers need. */
    public static RecordEnvelope decodeWithoutHistory(byte[] stored) {
        return decode(cutHeader(stored, FactHistory.FIELD));
    }

    /** Like {@link #decodeWithoutHistory}, but also omits the targets. */
    public static RecordEnvelope decodeLineage(byte[] stored) {
        return decode(cutHeader(cutHeader(stored, "targets"), FactHistory.FIELD));
    }

    /** Removes an object and all later fields from the header, without parsing it. */
    private static byte[] cutHeader(byte[] stored, String field) {
        if (!hasHeader(stored)) {
            return stored;
        }
        var text = new String(stored, StandardCharsets.ISO_8859_1);
        int end = text.indexOf(HEADER_END);
        int cut = end < 0 ? -1 : text.indexOf('"' + field + "\":{", 0, end);
        if (cut < 0) {
            return stored;
        }
        String kept = text.substring(0, text.charAt(cut - 1) == ',' ? cut - 1 : cut);
        return (kept + "}" + text.substring(end)).getBytes(StandardCharsets.ISO_8859_1);
    }

    /** Returns the payload of a stored value without decoding its header. */
    public static byte[] payloadOf(byte[] stored) {
        return hasHeader(stored)
                ? Arrays.copyOfRange(
                        stored, Math.min(headerEnd(stored) + 1, stored.length), stored.length)
                : stored;
    }

    private static int headerEnd(byte[] stored) {
        int end = 1;
        while (end < stored.length && stored[end] != HEADER_END) {
            end++;
        }
        return end;
    }

    private static RecordEnvelope read(ConfigReader header, byte[] payload) {
        var targets = new HashMap<String, Long>();
        ConfigReader storedTargets = header.get("targets");
        storedTargets
                .asMap()
                .keySet()
                .forEach(fact -> targets.put(fact, storedTargets.get(fact).asLong()));
        var lineage =
                new Lineage(
                        number(header, "realm", 0),
                        number(header, "owner", Lineage.NO_OWNER),
                        number(header, "generation", 0),
                        number(header, "predecessors", 0));
        return new RecordEnvelope(
                lineage,
                targets,
                FactHistory.read(header),
                number(header, "deleted_at", 0),
                payload);
    }

    static long number(ConfigReader header, String key, long defaultValue) {
        return header.has(key) ? header.get(key).asLong() : defaultValue;
    }

    public byte[] encode() {
        var header = new HashMap<String, Object>();
        header.put("realm", lineage.realm());
        header.put("generation", lineage.generation());
        header.put("predecessors", lineage.predecessors());
        header.put("deleted_at", deletedAt);
        header.values().removeIf(Long.valueOf(0)::equals);
        if (lineage.owner() != Lineage.NO_OWNER) {
            header.put("owner", lineage.owner());
        }
        if (!targets.isEmpty()) {
            header.put("targets", targets);
        }
        history.write(header);
        if (isMalformed()) {
            return payload;
        }
        byte[] json = RecordJsonCodec.write(header);
        return ByteBuffer.allocate(json.length + payload.length + 2)
                .put(HEADER_START)
                .put(json)
                .put(HEADER_END)
                .put(payload)
                .array();
    }
}
