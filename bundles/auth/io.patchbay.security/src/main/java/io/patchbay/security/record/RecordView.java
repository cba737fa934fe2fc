package io.patchbay.security.record;

import io.patchbay.api.config.ConfigException;
import io.patchbay.api.config.ConfigReader;
import io.patchbay.spi.token.TokenRecord;
import io.patchbay.spi.token.TokenRecords;
import io.patchbay.support.spec.Quarantine;
import io.patchbay.wamp.Uri;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Function;

/** Read access to security records. Lookups treat corrupt or unparsable records as absent. */
public interface RecordView {
    /** A view without records. */
    RecordView EMPTY =
            new RecordView() {
                @Override
                public Optional<byte[]> bytes(RecordId id) {
                    return Optional.empty();
                }

                @Override
                public void forEach(
                        String map, String prefix, BiConsumer<RecordId, byte[]> visitor) {}
            };

    /** Returns the stored value, or empty if it is absent or corrupt. */
    Optional<byte[]> bytes(RecordId id);

    /** Visits all records of a map whose keys start with the prefix. */
    void forEach(String map, String prefix, BiConsumer<RecordId, byte[]> visitor);

    /**
     * Parses a record.
     *
     * @throws ConfigException if it is too large or invalid
     */
    static <R> R parse(RecordId id, byte[] value, Function<ConfigReader, R> parser) {
        String document = id.toString();
        return Quarantine.attempt(
                () ->
                        parser.apply(
                                ConfigReader.of(
                                        document, RecordJsonCodec.readStored(document, value))));
    }

    /** Parses a record, or logs the error and returns empty if it is invalid. */
    static <R> Optional<R> read(RecordId id, byte[] value, Function<ConfigReader, R> parser) {
        return new RecordDecoder().read(id, value, parser);
    }

    /** Returns the parsed record with the given ID. */
    default <R> Optional<R> find(RecordId id, Function<ConfigReader, R> parser) {
        return bytes(id).flatMap(value -> read(id, value, parser));
    }

    /** Returns a modifiable list of the parsed records whose keys start with the prefix. */
    default <R> List<R> findAll(String map, String prefix, Function<ConfigReader, R> parser) {
        var found = new ArrayList<R>();
        var decoder = new RecordDecoder();
        forEach(map, prefix, (id, value) -> decoder.read(id, value, parser).ifPresent(found::add));
        return found;
    }

    /** Returns the IDs of the records whose keys start with the prefix. */
    default List<RecordId> ids(String map, String prefix) {
        var ids = new ArrayList<RecordId>();
        forEach(map, prefix, (id, value) -> ids.add(id));
        return ids;
    }

    default boolean contains(RecordId id) {
        return bytes(id).isPresent();
    }

    /** Returns whether the ticket or OAuth 2 grant has been removed or replaced. */
    default boolean isRevoked(TokenRecord token) {
        return find(RecordId.of(token), json -> json.get("id").asString())
                .filter(token.id()::equals)
                .isEmpty();
    }

    /**
     * Returns the time, in seconds since the epoch, until which the sessions of a replaced ticket
     * may present its successor; 0 if there is none.
     */
    default long renewalDeadline(TokenRecord token) {
        return find(
                        RecordId.of(token),
                        json ->
                                json.has(TokenRecords.REPLACED)
                                        ? json.get(TokenRecords.REPLACED)
                                                .getLong(token.id(), 0, 0, Long.MAX_VALUE)
                                        : 0L)
                .orElse(0L);
    }

    default List<SourceRecord> sources(Uri realm) {
        return findAll(RecordId.SOURCES, RecordId.prefix(realm), SourceRecord::readStored);
    }

    default List<GrantRecord> grants(Uri realm) {
        return findAll(RecordId.GRANTS, RecordId.prefix(realm), GrantRecord::readStored);
    }

    default Optional<RealmRecord> realm(Uri uri) {
        return find(RecordId.realm(uri), RealmRecord::read);
    }

    /** Returns the settings of a realm, completed by those of its prototype and the defaults. */
    default InheritableSettings effectiveSettings(RealmRecord realm) {
        return Optional.ofNullable(realm.prototypeUri())
                .flatMap(this::realm)
                .map(prototype -> realm.inheritable().withFallback(prototype.inheritable()))
                .orElse(realm.inheritable())
                .withFallback(InheritableSettings.defaults(realm.uri()));
    }

    /** Returns the realm's own groups by name, excluding those of its prototype. */
    default Map<String, GroupRecord> groups(Uri realm) {
        var groups = new TreeMap<String, GroupRecord>();
        findAll(RecordId.GROUPS, RecordId.prefix(realm), GroupRecord::read)
                .forEach(group -> groups.put(group.name(), group));
        return groups;
    }

    default Optional<UserRecord> findUser(Uri realm, String username) {
        return find(RecordId.user(realm, username), UserRecord::readStored);
    }

    /** Looks up a user by its normalized username or alias. */
    default Optional<UserRecord> findUserOrAlias(Uri realm, String name) {
        return findUser(realm, name)
                .or(() -> alias(realm, name).flatMap(owner -> findUser(realm, owner)));
    }

    /** Returns the usernames of a realm. Slow for large realms; must not run on an event loop. */
    default List<String> usernames(Uri realm) {
        return ids(RecordId.USERS, RecordId.prefix(realm)).stream().map(RecordId::name).toList();
    }

    /** Returns whether a user is stored, but cannot be read and may therefore be disabled. */
    default boolean isUnreadableUser(Uri realm, String username) {
        return hasUser(realm, username) && findUser(realm, username).isEmpty();
    }

    default boolean hasUser(Uri realm, String username) {
        return contains(RecordId.user(realm, username));
    }

    /** Resolves an alias to a username. */
    default Optional<String> alias(Uri realm, String alias) {
        return bytes(RecordId.alias(realm, alias))
                .map(value -> new String(value, StandardCharsets.UTF_8));
    }

    /** Returns whether the stored value equals the given one. */
    default boolean hasValue(RecordId id, byte[] value) {
        return bytes(id).filter(stored -> Arrays.equals(stored, value)).isPresent();
    }
}
