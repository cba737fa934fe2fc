package io.patchbay.core.cluster;

import io.patchbay.core.broker.RetainedVersion;
import io.patchbay.core.realm.Realm;
import io.patchbay.wamp.Uri;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Exchanges the retained events that this node and one peer have missed while they were not
 * connected, that an overloaded channel has dropped, or that a failed node has sent to only one of
 * them. Confined to the control channel's event loop unless noted otherwise.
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

    private final PeerChannel channel;

    /** This node's unfinished fetches. Completing a future gives the next peer its turn. */
    private final Map<Uri, CompletableFuture<Void>> fetches = new ConcurrentHashMap<>();

    /** The digests that arrived during a fetch, which may have passed the changed topics. */
    private final Map<Uri, Long> deferredDigests = new HashMap<>();

    /** The realms with a retained event that was not sent to the peer. Any thread adds to them. */
    private final Set<Realm> realmsWithDrops = ConcurrentHashMap.newKeySet();

    /** The topics that have yet to be offered to the peer. */
    private final Map<Uri, Iterator<Uri>> offers = new HashMap<>();

    RetainedEventExchange(PeerChannel channel) {
        this.channel = channel;
    }

    /** Returns whether this node has fetched everything that the peer announced. Thread-safe. */
    boolean isSynced() {
        return fetches.isEmpty();
    }

    /** Sends the digest of a realm, unless it has no retained events. */
    void announce(Realm realm) {
        long digest = realm.broker().retainedDigest();
        if (digest != 0) {
            channel.writer.sendRetainedDigest(realm, digest);
        }
    }

    /** Records that a retained event was not sent to the peer. Thread-safe. */
    void onDropped(Realm realm) {
        realmsWithDrops.add(realm);
    }

    /** Lets the peer fetch the retained events that were dropped. */
    void announceDrops() {
        for (Realm realm : realmsWithDrops) {
            realmsWithDrops.remove(realm);
            announce(realm);
        }
    }

    void onDigest(Realm realm, long digest) {
        Uri name = realm.clusterName();
        if (fetches.containsKey(name)) {
            deferredDigests.put(name, digest);
        } else if (digest != realm.broker().retainedDigest()) {
            var turn = new CompletableFuture<Void>();
            fetches.put(name, turn);
            channel.protocol.afterEarlierFetches(
                    name, turn, () -> channel.loop().execute(() -> startFetch(name, digest)));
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
        List<Uri> topics =
                page.stream()
                        .filter(version -> realm != null && realm.broker().lacksRetained(version))
                        .map(RetainedVersion::topic)
                        .distinct()
                        .toList();
        channel.writer.sendRetainedFetch(name, topics);
    }

    private void endFetch(Uri name) {
        CompletableFuture<Void> turn = fetches.remove(name);
        if (turn != null) {
            turn.complete(null);
        }
        Long digest = deferredDigests.remove(name);
        Realm realm = channel.protocol.realm(name);
        if (digest != null && realm != null) {
            onDigest(realm, digest);
        }
    }

    /** Lets the other peers go ahead. The fetches continue if the channel resumes. */
    void onUnresponsive() {
        fetches.values().forEach(turn -> turn.complete(null));
    }

    /** Sends the requested events, followed by the next page of versions. */
    void onFetch(Uri name, List<Uri> topics) {
        Iterator<Uri> remaining = topics.iterator();
        channel.sendInBatches(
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
        }
        return page;
    }
}
