package io.patchbay.core.cluster;

import io.patchbay.api.transport.EventLoopExecutor;
import io.patchbay.core.broker.RetainedVersion;
import io.patchbay.core.realm.Realm;
import io.patchbay.wamp.Uri;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Compares the retained events of this node and one peer, when they connect and periodically, and
 * fetches those that are missing. Confined to the control channel's event loop unless noted
 * otherwise.
 *
 * <p>Each node announces a digest per realm. If it differs, the other node pages through the
 * versions of the events and fetches those that it lacks. It does so with one peer at a time, so
 * that it receives each event once. Realms are identified by name, because an exchange must also
 * end if its realm is removed.
 */
final class RetainedEventExchange {
    /** The approximate size of a page of versions. */
    private static final int PAGE_BYTES = 64 << 10;

    private static final int VERSION_BYTES = 24;

    static final Duration PERIOD = Duration.ofSeconds(5);

    /** Any remaining realms are announced in later rounds. */
    private static final int REALMS_PER_ROUND = 1_000;

    /** Bounds the average cost of a busy realm, whose digests differ by the events in flight. */
    private static final int VERSIONS_PER_ROUND = 20_000;

    /** The pause for digests that a fetch has left different, for example because of a limit. */
    private static final int UNCHANGED_ROUNDS = 60;

    private final PeerChannel channel;

    /** This node's unfinished fetches. */
    private final Map<Uri, Fetch> fetches = new ConcurrentHashMap<>();

    /** The latest finished fetch of each realm, for as long as it can postpone the next. */
    private final Map<Uri, Fetch> finished = new HashMap<>();

    /** The topics that have yet to be offered to the peer. */
    private final Map<Uri, Iterator<Uri>> offers = new HashMap<>();

    /** When each of the offers began. */
    private final Map<Uri, Long> offerNanos = new HashMap<>();

    /** The latest time at which the peer is known to have had all events. Thread-safe. */
    private final Map<Realm, Long> sharedNanos = Collections.synchronizedMap(new WeakHashMap<>());

    private Iterator<Realm> realms = Collections.emptyIterator();
    private EventLoopExecutor.@Nullable Timer timer;

    private static final class Fetch {
        /** Completing it gives the next peer its turn. */
        final CompletableFuture<Void> turn = new CompletableFuture<>();

        final long peerDigest;

        /** Whether a node that is catching up must wait for this fetch. */
        volatile boolean isInitial;

        long versions;
        long resultingDigest;

        /** Counts down after the fetch, to zero when its cost is paid and then further. */
        long pauseRounds;

        Fetch(long peerDigest) {
            this.peerDigest = peerDigest;
        }

        boolean postpones(long peer, long local) {
            return pauseRounds > 0 || (peer == peerDigest && local == resultingDigest);
        }
    }

    RetainedEventExchange(PeerChannel channel) {
        this.channel = channel;
    }

    void start() {
        timer =
                channel.loop()
                        .schedule(this::runRound, channel.protocol.peerNodes.scalePeriod(PERIOD));
    }

    void stop() {
        if (timer != null) {
            timer.cancel();
        }
        onUnresponsive();
    }

    private void runRound() {
        finished.values().removeIf(fetch -> --fetch.pauseRounds < -UNCHANGED_ROUNDS);
        if (!realms.hasNext()) {
            realms = channel.protocol.realms.all().iterator();
        }
        if (!channel.isSuspended() && !channel.flow.isCongested()) {
            for (int i = 0; i < REALMS_PER_ROUND && realms.hasNext(); i++) {
                announce(realms.next());
            }
        }
        start();
    }

    /** Returns whether this node has what the peer announced with its routes. Thread-safe. */
    boolean isSynced() {
        return fetches.values().stream().noneMatch(fetch -> fetch.isInitial);
    }

    /**
     * Returns whether the peer has the events that were retained before a {@link System#nanoTime}.
     * Thread-safe.
     */
    boolean isShared(Realm realm, long nanos) {
        Long shared = sharedNanos.get(realm);
        return shared != null && shared - nanos > 0;
    }

    /** Sends the digest of a realm, unless it has no retained events. */
    void announce(Realm realm) {
        long digest = realm.broker().retainedDigest();
        if (digest != 0) {
            channel.writer.sendRetainedDigest(realm, digest);
        }
    }

    void onDigest(Realm realm, long digest) {
        Uri name = realm.clusterName();
        long now = System.nanoTime();
        long local = realm.broker().retainedDigest();
        if (digest == local) {
            sharedNanos.put(realm, now);
        }
        boolean isInitial = !channel.advertiser.isSynced();
        Fetch previous = finished.get(name);
        if (digest == local
                || (!isInitial && previous != null && previous.postpones(digest, local))) {
            return;
        }
        boolean isRunning = fetches.containsKey(name);
        Fetch fetch = fetches.computeIfAbsent(name, key -> new Fetch(digest));
        if (isInitial) {
            fetch.isInitial = true;
        }
        if (!isRunning) {
            channel.protocol.afterEarlierFetches(
                    name, fetch.turn, () -> channel.loop().execute(() -> startFetch(name, digest)));
        }
    }

    private void startFetch(Uri name, long digest) {
        Realm realm = channel.protocol.realm(name);
        if (realm == null || digest == realm.broker().retainedDigest()) {
            endFetch(name);
        } else if (!channel.peerNode.isClosed()) {
            channel.writer.sendRetainedFetch(name, List.of());
        }
    }

    /** Requests the events of a page that this node lacks. An empty page is the last. */
    void onOffer(Uri name, List<RetainedVersion> page) {
        Realm realm = channel.protocol.realm(name);
        if (page.isEmpty()) {
            endFetch(name);
            return;
        }
        Fetch fetch = fetches.get(name);
        if (fetch != null) {
            fetch.versions += page.size();
            if (fetch.isInitial) {
                channel.protocol.peerNodes.comparedRetainedEvents.add(page.size());
            }
        }
        List<Uri> topics =
                page.stream()
                        .filter(version -> realm != null && realm.broker().lacksRetained(version))
                        .map(RetainedVersion::topic)
                        .distinct()
                        .toList();
        channel.writer.sendRetainedFetch(name, topics);
    }

    private void endFetch(Uri name) {
        Fetch fetch = fetches.remove(name);
        if (fetch == null) {
            return;
        }
        fetch.turn.complete(null);
        Realm realm = channel.protocol.realm(name);
        if (realm != null) {
            fetch.resultingDigest = realm.broker().retainedDigest();
            fetch.pauseRounds = fetch.versions / VERSIONS_PER_ROUND;
            finished.put(name, fetch);
        }
    }

    /** Lets the other peers go ahead. The fetches continue if the channel resumes. */
    void onUnresponsive() {
        fetches.values().forEach(fetch -> fetch.turn.complete(null));
    }

    /** Sends the requested events, followed by the next page of versions. */
    void onFetch(Uri name, List<Uri> topics) {
        Iterator<Uri> remaining = topics.iterator();
        // The name on the channel includes the realm's generation.
        Realm requested = channel.protocol.realm(name);
        channel.sendInBatches(
                requested == null ? name : requested.uri(),
                () -> {
                    Realm realm = channel.protocol.realm(name);
                    boolean hasMore = realm != null && sendEvents(realm, remaining);
                    if (!hasMore) {
                        channel.writer.sendRetainedOffer(name, nextPage(name, realm));
                    }
                    return hasMore;
                });
    }

    /** Sends events until the channel is congested, and returns whether more remain. */
    private boolean sendEvents(Realm realm, Iterator<Uri> topics) {
        while (topics.hasNext() && !channel.flow.isCongested()) {
            realm.broker()
                    .retained(topics.next(), channel.loop().nanoTime())
                    .forEach(event -> channel.writer.send(realm.clusterName(), 0, event));
        }
        return topics.hasNext();
    }

    private List<RetainedVersion> nextPage(Uri name, @Nullable Realm realm) {
        var page = new ArrayList<RetainedVersion>();
        if (realm != null) {
            offerNanos.putIfAbsent(name, System.nanoTime());
            Iterator<Uri> topics =
                    offers.computeIfAbsent(name, key -> realm.broker().retainedTopics());
            int bytes = 0;
            while (bytes < PAGE_BYTES && topics.hasNext()) {
                Uri topic = topics.next();
                List<RetainedVersion> versions =
                        realm.broker().retainedVersions(topic, channel.loop().nanoTime());
                page.addAll(versions);
                bytes += versions.size() * (VERSION_BYTES + topic.toString().length());
            }
        }
        if (page.isEmpty()) {
            offers.remove(name);
            Long began = offerNanos.remove(name);
            if (realm != null && began != null) {
                sharedNanos.put(realm, began);
            }
        }
        return page;
    }
}
