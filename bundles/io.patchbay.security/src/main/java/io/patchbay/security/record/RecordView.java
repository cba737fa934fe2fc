package io.patchbay.security.record;

import io.patchbay.api.config.ConfigException;
import io.patchbay.api.config.ConfigReader;
import io.patchbay.wamp.Uri;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Read access to security records. Lookups treat corrupt or unparsable records as absent. */
public interface RecordView extends UserLookup, RecordLookup {
    /** Returns the stored value, or empty if it is absent or corrupt. */
    Optional<byte[]> bytes(RecordId id);

    /** Visits all records of a map whose keys start with the prefix. */
    void forEach(String map, String prefix, Visitor visitor);

    /** A callback for iterating over records. */
    @FunctionalInterface
    interface Visitor {
        void visit(RecordId id, byte[] value);
    }

    /** A parser for one record type. */
    @FunctionalInterface
    interface Parser<R> {
        R read(ConfigReader json);
    }

    static <R> R parse(RecordId id, byte[] value, Parser<R> parser) {
        String document = id.toString();
        return parser.read(ConfigReader.of(document, RecordJsonCodec.read(document, value)));
    }

    /** Parses a record, or logs the error and returns empty if it is invalid. */
    static <R> Optional<R> read(RecordId id, byte[] value, Parser<R> parser) {
        try {
            return Optional.of(parse(id, value, parser));
        } catch (ConfigException e) {
            log().error("Ignoring invalid security record: {}", e.getMessage());
            return Optional.empty();
        }
    }

    private static Logger log() {
        return LoggerFactory.getLogger(RecordView.class);
    }

    private <R> Optional<R> record(RecordId id, Parser<R> parser) {
        return bytes(id).flatMap(value -> read(id, value, parser));
    }

    @Override
    default Optional<RealmRecord> realm(Uri uri) {
        return record(RecordId.realm(uri), RealmRecord::read);
    }

    @Override
    default Map<String, GroupRecord> groups(Uri realm) {
        var groups = new TreeMap<String, GroupRecord>();
        forEach(
                RecordId.GROUPS,
                RecordId.prefix(realm),
                (id, value) ->
                        read(id, value, GroupRecord::read)
                                .ifPresent(group -> groups.put(group.name(), group)));
        return groups;
    }

    @Override
    default Optional<UserRecord> findUser(Uri realm, String username) {
        return record(RecordId.user(realm, username), UserRecord::readStored);
    }

    @Override
    default boolean hasUser(Uri realm, String username) {
        return bytes(RecordId.user(realm, username)).isPresent();
    }

    @Override
    default Optional<String> alias(Uri realm, String alias) {
        return bytes(RecordId.alias(realm, alias))
                .map(value -> new String(value, StandardCharsets.UTF_8));
    }

    /** Returns whether the stored value equals the given one. */
    default boolean hasValue(RecordId id, byte[] value) {
        return bytes(id).filter(stored -> Arrays.equals(stored, value)).isPresent();
    }
}
