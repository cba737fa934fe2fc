package io.patchbay.security.operation;

import io.patchbay.security.record.PrincipalNames;
import io.patchbay.security.record.RealmRecord;
import io.patchbay.security.record.RecordId;
import io.patchbay.security.record.RecordView;
import io.patchbay.security.record.SourceRecord;
import io.patchbay.security.repository.RecordTransaction;
import io.patchbay.spi.transport.Cidr;
import io.patchbay.wamp.Uri;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * Opens a realm without sources when a management request disables its security, because Bondy then
 * accepts every client. The sources are stored instead of implied, so that a realm is never opened
 * by an upgrade, by the deletion of its last source or by incomplete replication.
 */
final class UnsecuredRealmSources {
    private static final List<Cidr> ALL_ADDRESSES =
            List.of(Cidr.parse("0.0.0.0/0"), Cidr.parse("::/0"));
    private static final Map<String, Object> META =
            Map.of(SourceRecord.WHILE_SECURITY_DISABLED, true);

    private UnsecuredRealmSources() {}

    /** Adds or removes the sources if the request data sets {@code security_enabled}. */
    static void update(
            RecordTransaction transaction,
            List<SecurityEvent> events,
            RealmRecord realm,
            Map<String, Object> data) {
        if (!(data.get("security_enabled") instanceof Boolean isSecured)) {
            return;
        }
        if (isSecured || data.containsKey("sources") || hasRegularSources(transaction, realm)) {
            remove(transaction, events, realm.uri());
        } else if (!realm.isPrototype()) {
            authmethods(transaction, realm)
                    .forEach(method -> add(transaction, events, realm.uri(), method));
        }
    }

    private static boolean hasRegularSources(RecordView records, RealmRecord realm) {
        return Stream.concat(Stream.of(realm.uri()), Stream.ofNullable(realm.prototypeUri()))
                .flatMap(uri -> records.sources(uri).stream())
                .anyMatch(source -> !source.requiresDisabledSecurity());
    }

    private static List<String> authmethods(RecordView records, RealmRecord realm) {
        return Objects.requireNonNullElse(
                records.effectiveSettings(realm).authmethods(), List.of());
    }

    private static void add(
            RecordTransaction transaction, List<SecurityEvent> events, Uri realm, String method) {
        String username = method.equals(PrincipalNames.ANONYMOUS) ? method : PrincipalNames.ALL;
        for (Cidr range : ALL_ADDRESSES) {
            var source = new SourceRecord(username, method, range, META);
            transaction.put(RecordId.source(realm, source), source.toJson());
            events.add(SecurityEvent.of(realm, "source.added", source.username()));
        }
    }

    private static void remove(
            RecordTransaction transaction, List<SecurityEvent> events, Uri realm) {
        for (SourceRecord source : transaction.sources(realm)) {
            if (source.requiresDisabledSecurity()) {
                transaction.remove(RecordId.source(realm, source));
                events.add(SecurityEvent.of(realm, "source.deleted", source.username()));
            }
        }
    }
}
