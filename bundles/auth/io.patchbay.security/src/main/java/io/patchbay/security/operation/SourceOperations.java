package io.patchbay.security.operation;

import static io.patchbay.api.management.ManagementError.INVALID_VALUE;
import static io.patchbay.api.management.ManagementError.NOT_FOUND;
import static io.patchbay.security.operation.OperationExecutor.requireRealm;

import io.patchbay.api.management.ManagementError;
import io.patchbay.security.definition.RealmReader;
import io.patchbay.security.record.PrincipalNames;
import io.patchbay.security.record.RealmRecord;
import io.patchbay.security.record.RecordId;
import io.patchbay.security.record.RecordView;
import io.patchbay.security.record.SourceRecord;
import io.patchbay.spi.management.Outcome;
import io.patchbay.spi.transport.Cidr;
import io.patchbay.wamp.Uri;

import org.jspecify.annotations.Nullable;

import java.net.InetAddress;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/**
 * Management operations for a realm's sources, which define the addresses and authentication
 * methods allowed for users. Thread-safe.
 */
public record SourceOperations(OperationExecutor executor) {

    public CompletionStage<List<Map<String, Object>>> add(Uri realm, Map<String, Object> data) {
        return executor.submit(
                (transaction, events) -> {
                    requireRealm(transaction, realm);
                    List<SourceRecord> sources =
                            new RealmReader(transaction).sources(realm, RequestData.reader(data));
                    for (SourceRecord source : sources) {
                        transaction.put(RecordId.source(realm, source), source.toJson());
                        events.add(SecurityEvent.of(realm, "source.added", source.username()));
                    }
                    return sources.stream().map(Views::source).toList();
                });
    }

    /** Removes the sources with the given usernames and CIDR range, for all methods. */
    public CompletionStage<Outcome> remove(Uri realm, Collection<String> usernames, String cidr) {
        return executor.submit(
                (transaction, events) -> {
                    requireRealm(transaction, realm);
                    Cidr range = parseCidr(cidr);
                    var users = new LinkedHashSet<String>();
                    // Selecting by key also finds the sources that cannot be read.
                    for (String name :
                            new LinkedHashSet<>(PrincipalNames.normalize(List.copyOf(usernames)))) {
                        for (RecordId id :
                                transaction.storedIds(
                                        RecordId.SOURCES,
                                        RecordId.sourcePrefix(realm, name, range))) {
                            transaction.remove(id);
                            events.add(SecurityEvent.of(realm, "source.deleted", name));
                            users.add(name);
                        }
                        transaction.revokeScope(
                                RecordId.revocation(
                                        RecordId.SOURCES, realm, name, range.toString()));
                    }
                    if (users.isEmpty()) {
                        find(transaction, realm, usernames, cidr); // throws with the nearest source
                    }
                    return Outcome.ofRemoval(
                            PrincipalNames.normalize(usernames),
                            users,
                            "the deleted sources for " + cidr);
                });
    }

    private static Cidr parseCidr(String cidr) {
        try {
            return Cidr.parse(cidr);
        } catch (IllegalArgumentException e) {
            throw ManagementError.exception(
                    INVALID_VALUE,
                    "cidr is \"%s\", expected an address range".formatted(cidr),
                    "cidr");
        }
    }

    /** Returns the sources with the given usernames and CIDR range. */
    public List<Map<String, Object>> get(Uri realm, Collection<String> usernames, String cidr) {
        return find(executor.records(), realm, usernames, cidr).stream()
                .map(Views::source)
                .toList();
    }

    private static List<SourceRecord> find(
            RecordView records, Uri realm, Collection<String> usernames, String cidr) {
        Cidr range = parseCidr(cidr);
        var names = new HashSet<>(PrincipalNames.normalize(List.copyOf(usernames)));
        List<SourceRecord> found =
                loadAll(records, realm)
                        .filter(source -> source.cidr().equals(range))
                        .filter(source -> names.contains(source.username()))
                        .toList();
        if (found.isEmpty()) {
            String nearest =
                    loadAll(records, realm)
                            .max(
                                    Comparator.comparing(
                                                    (SourceRecord source) ->
                                                            names.contains(source.username()))
                                            .thenComparing(source -> source.cidr().equals(range)))
                            .map(
                                    source ->
                                            "; the nearest is for %s and '%s'"
                                                    .formatted(source.username(), source.cidr()))
                            .orElse("");
            throw ManagementError.exception(
                    NOT_FOUND,
                    "no source exists for users "
                            + usernames
                            + " and CIDR '"
                            + cidr
                            + "'"
                            + nearest);
        }
        return found;
    }

    public List<Map<String, Object>> list(Uri realm) {
        return loadAll(executor.records(), realm).map(Views::source).toList();
    }

    /**
     * Returns the sources that apply to a user, most specific range first.
     *
     * @param address the client address, or {@code null} for any
     */
    public List<Map<String, Object>> match(
            Uri realm, String username, @Nullable InetAddress address) {
        String name = PrincipalNames.normalize(username);
        return loadAll(executor.records(), realm)
                .filter(source -> source.appliesTo(name))
                .filter(source -> address == null || source.cidr().contains(address))
                .sorted(Comparator.comparingInt(source -> -source.cidr().prefixLength()))
                .map(Views::source)
                .toList();
    }

    /**
     * Returns the realm that a lone argument of {@code source.match} names. Bondy's form names a
     * realm there, so this applies in the master realm unless it has a user of that name.
     */
    public Optional<Uri> realmNamedBy(Uri current, String argument) {
        RecordView records = executor.records();
        String name = PrincipalNames.normalize(argument);
        return current.equals(RealmRecord.MASTER) && !records.hasUser(current, name)
                ? records.realm(Uri.of(name)).map(RealmRecord::uri)
                : Optional.empty();
    }

    private static Stream<SourceRecord> loadAll(RecordView records, Uri realm) {
        requireRealm(records, realm);
        return records.sources(realm).stream();
    }
}
