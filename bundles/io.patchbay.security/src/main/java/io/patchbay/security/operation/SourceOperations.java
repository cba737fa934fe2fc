package io.patchbay.security.operation;

import io.patchbay.security.record.PrincipalNames;
import io.patchbay.security.record.RealmReader;
import io.patchbay.security.record.RecordId;
import io.patchbay.security.record.RecordView;
import io.patchbay.security.record.SourceRecord;
import io.patchbay.support.net.Cidr;
import io.patchbay.wamp.Uri;

import org.jspecify.annotations.Nullable;

import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/**
 * Management operations for a realm's sources, which define the addresses and authentication
 * methods allowed for users. Thread-safe.
 */
public final class SourceOperations {
    private final OperationExecutor executor;

    public SourceOperations(OperationExecutor executor) {
        this.executor = executor;
    }

    public CompletionStage<List<Map<String, Object>>> add(Uri realm, Map<String, Object> data) {
        return executor.submit(
                (transaction, events) -> {
                    List<SourceRecord> sources =
                            new RealmReader(transaction)
                                    .sources(
                                            OperationExecutor.requireRealm(transaction, realm),
                                            OperationExecutor.cursor(data));
                    for (SourceRecord source : sources) {
                        transaction.put(RecordId.source(realm, source), source.toJson());
                        events.add(event(realm, "added", source));
                    }
                    return sources.stream().map(SourceRecord::toJson).toList();
                });
    }

    /** Removes the sources with the given usernames and CIDR range, for all methods. */
    public CompletionStage<Void> remove(Uri realm, Collection<String> usernames, String cidr) {
        return executor.execute(
                (transaction, events) -> {
                    Cidr range = parseCidr(cidr);
                    List<SourceRecord> toRemove =
                            loadAll(transaction, realm)
                                    .filter(source -> source.cidr().equals(range))
                                    .filter(source -> matchesUsername(source, usernames))
                                    .toList();
                    if (toRemove.isEmpty()) {
                        throw notFound(usernames, cidr);
                    }
                    for (SourceRecord source : toRemove) {
                        transaction.remove(RecordId.source(realm, source));
                        events.add(event(realm, "deleted", source));
                    }
                });
    }

    private static Cidr parseCidr(String cidr) {
        try {
            return Cidr.parse(cidr);
        } catch (IllegalArgumentException e) {
            throw new OperationRejectedException(
                    OperationRejectedException.INVALID_VALUE,
                    "cidr is \"%s\", expected an address range".formatted(cidr),
                    "cidr");
        }
    }

    private static boolean matchesUsername(SourceRecord source, Collection<String> usernames) {
        return usernames.stream()
                .map(PrincipalNames::normalize)
                .anyMatch(source.username()::equals);
    }

    /** Returns the sources with the given usernames and CIDR range. */
    public List<Map<String, Object>> get(Uri realm, Collection<String> usernames, String cidr) {
        Cidr range = parseCidr(cidr);
        List<Map<String, Object>> found =
                loadAll(executor.records(), realm)
                        .filter(source -> source.cidr().equals(range))
                        .filter(source -> matchesUsername(source, usernames))
                        .map(SourceRecord::toJson)
                        .toList();
        if (found.isEmpty()) {
            throw notFound(usernames, cidr);
        }
        return found;
    }

    private static OperationRejectedException notFound(Collection<String> usernames, String cidr) {
        return new OperationRejectedException(
                OperationRejectedException.NOT_FOUND,
                "no source exists for users " + usernames + " and CIDR '" + cidr + "'");
    }

    public List<Map<String, Object>> list(Uri realm) {
        return loadAll(executor.records(), realm).map(SourceRecord::toJson).toList();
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
                .filter(
                        source ->
                                source.username().equals(name)
                                        || (source.username().equals(PrincipalNames.ALL)
                                                && !name.equals(PrincipalNames.ANONYMOUS)))
                .filter(source -> address == null || source.cidr().contains(address))
                .sorted(Comparator.comparingInt(source -> -source.cidr().prefixLength()))
                .map(SourceRecord::toJson)
                .toList();
    }

    private static Stream<SourceRecord> loadAll(RecordView records, Uri realm) {
        OperationExecutor.requireRealm(records, realm);
        var sources = new ArrayList<SourceRecord>();
        records.forEach(
                RecordId.SOURCES,
                RecordId.prefix(realm),
                (id, value) ->
                        RecordView.read(id, value, SourceRecord::readStored)
                                .ifPresent(sources::add));
        return sources.stream();
    }

    private static SecurityEvent event(Uri realm, String eventType, SourceRecord source) {
        return new SecurityEvent(
                realm, "bondy.source." + eventType, List.of(realm.toString(), source.username()));
    }
}
