package io.patchbay.core.realm;

import io.patchbay.core.broker.Subscriber;
import io.patchbay.core.dealer.Callee;
import io.patchbay.core.registry.LongMap;
import io.patchbay.core.remote.RegistryEntry;
import io.patchbay.core.session.RouterSession;
import io.patchbay.spi.traffic.SessionCounters;
import io.patchbay.spi.traffic.TrafficMonitor;
import io.patchbay.spi.traffic.TrafficSource;
import io.patchbay.spi.traffic.TrafficSource.Entries;
import io.patchbay.spi.traffic.TrafficSource.Entry;
import io.patchbay.spi.traffic.TrafficSource.SessionView;

import java.util.Iterator;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** Exposes a realm and its sessions to the traffic bundle. Thread-safe. */
public record RealmTrafficView(Realm realm) implements TrafficSource.RealmView {
    /** Returns the service for all realms of a registry. */
    public static TrafficSource sourceOf(RealmRegistry realms) {
        return uri -> realms.find(uri).map(RealmTrafficView::new);
    }

    @Override
    public void setMonitor(TrafficMonitor monitor) {
        realm.policy().setMonitor(monitor);
    }

    @Override
    public int sessionCount() {
        return realm.sessionCount();
    }

    @Override
    public long taskNanos() {
        return realm.policy().counters().taskNanos.sum();
    }

    @Override
    public Iterator<SessionView> sessions() {
        return realm.members().<SessionView>map(MemberView::new).iterator();
    }

    @Override
    public Optional<SessionView> session(long id) {
        return Optional.ofNullable(realm.realmSession(id)).map(MemberView::new);
    }

    @Override
    public Map<String, Object> quotaUsage() {
        return realm.quotas().report();
    }

    private record MemberView(RealmSession member) implements SessionView {
        @Override
        public RouterSession session() {
            return member.session();
        }

        @Override
        public String agent() {
            return session().attributes().get("agent") instanceof String agent ? agent : "";
        }

        @Override
        public boolean isInternal() {
            return session().isTrusted();
        }

        @Override
        public boolean isPaused() {
            return session().isPaused();
        }

        @Override
        public SessionCounters counters() {
            return session().traffic();
        }

        @Override
        public long queuedBytes() {
            return Math.max(0, session().output().pendingBytes());
        }

        @Override
        public int pendingCalls() {
            return member.dealerSession().calls().size();
        }

        @Override
        public int pendingInvocations() {
            return member.dealerSession().invocations().size();
        }

        @Override
        public CompletionStage<Entries> subscriptions(int limit) {
            return CompletableFuture.supplyAsync(
                    () ->
                            entries(
                                    member.brokerSession().subscriptions(),
                                    Subscriber::subscription,
                                    limit),
                    session().loop());
        }

        @Override
        public CompletionStage<Entries> registrations(int limit) {
            return CompletableFuture.supplyAsync(
                    () ->
                            entries(
                                    member.dealerSession().registrations(),
                                    Callee::registration,
                                    limit),
                    session().loop());
        }

        private static <T> Entries entries(
                LongMap<T> all, Function<T, RegistryEntry> entryOf, int limit) {
            return new Entries(
                    all.values().stream()
                            .limit(limit)
                            .map(entryOf)
                            .map(entry -> new Entry(entry.id(), entry.uri(), entry.match()))
                            .toList(),
                    all.size());
        }
    }
}
