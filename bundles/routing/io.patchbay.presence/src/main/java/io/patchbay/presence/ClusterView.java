package io.patchbay.presence;

import io.patchbay.spi.presence.PresenceContext;
import io.patchbay.spi.presence.RealmPresence;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.format.DecodeBudget;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;

/**
 * The users of a topic on all nodes, kept while this node has readers of it. Follows the sessions
 * of each node by long polling. A lost link fails the pending query, which removes that node's
 * sessions. If the view cannot be complete, it fails its readers and closes.
 *
 * <p>Charged to the realm. Confined to the thread of the context.
 */
final class ClusterView {
    /** How often the view looks for nodes that have joined or returned. */
    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);

    /** The number of checks without a read after which the view closes. */
    private static final int MAX_IDLE_CHECKS = 10;

    /** Includes the read of the local sessions. The context charges the queries to other nodes. */
    private static final int VIEW_BYTES = 4096;

    /** The size of a session and its user in all collections, without its authid and data. */
    private static final int SESSION_BYTES = 1536;

    private static final String INCOMPLETE =
            "the members cannot be listed: the realm has reached its memory limit on a node";

    /** Does not depend on the order of arrival, so that all nodes select the same data. */
    private static final Comparator<Copy> OLDEST_FIRST =
            Comparator.<Copy>comparingLong(copy -> copy.session.time())
                    .thenComparing(copy -> copy.session.id())
                    .thenComparingLong(Copy::sequence);

    private final PresenceContext context;
    private final RealmPresence local;
    private final Uri topic;
    private final Runnable onClosed;
    private final ChangeLog users;
    private final Map<String, NavigableSet<Copy>> sessionsByUser = new TreeMap<>();
    private final Follower localFollower = new Follower(null);
    private final Map<String, Follower> followers = new HashMap<>();

    /** The followers without which the first page would be incomplete. */
    private final Set<Follower> awaited = new HashSet<>();

    private @Nullable CompletableFuture<Dict> localRead;
    private long chargedBytes;
    private long lastSequence;
    private int idleChecks;
    private boolean isClosed;

    /** A session can have two copies while the list of its node is replaced. */
    private record Copy(Session session, long sequence, long bytes) {}

    ClusterView(PresenceContext context, RealmPresence local, Uri topic, Runnable onClosed) {
        this.context = context;
        this.local = local;
        this.topic = topic;
        this.onClosed = onClosed;
        this.users = new ChangeLog(context, unused -> {});
    }

    void start() {
        if (chargeOrClose(VIEW_BYTES + topic.heapSize())) {
            localFollower.poll(null);
            check();
            awaited.add(localFollower);
            awaited.addAll(followers.values());
        }
    }

    void read(@Nullable String after, CompletableFuture<Dict> page) {
        idleChecks = 0;
        users.read(after, page);
    }

    private void check() {
        idleChecks = users.hasReaders() ? 0 : idleChecks + 1;
        if (isClosed || idleChecks > MAX_IDLE_CHECKS) {
            close();
            return;
        }
        for (String node : context.reachableNodes()) {
            if (!followers.containsKey(node)) {
                var follower = new Follower(node);
                followers.put(node, follower);
                follower.poll(null);
            }
        }
        context.schedule(this::check, CHECK_INTERVAL);
    }

    private boolean chargeOrClose(long bytes) {
        if (!isClosed && context.tryReserve(bytes)) {
            chargedBytes += bytes;
            return true;
        }
        close();
        return false;
    }

    private void close() {
        if (!isClosed) {
            isClosed = true;
            onClosed.run();
            users.fail(INCOMPLETE);
            if (localRead != null) {
                localRead.cancel(false);
                localRead = null;
            }
            // The queries to other nodes keep this view reachable until they are answered.
            sessionsByUser.clear();
            localFollower.forget();
            followers.values().forEach(Follower::forget);
            context.release(chargedBytes);
        }
    }

    private void add(Copy copy) {
        String authid = copy.session.authid();
        NavigableSet<Copy> copies =
                sessionsByUser.computeIfAbsent(authid, key -> new TreeSet<>(OLDEST_FIRST));
        copies.add(copy);
        update(authid, copies);
    }

    private void remove(@Nullable Copy copy) {
        if (copy != null && !isClosed) {
            String authid = copy.session.authid();
            NavigableSet<Copy> copies = Objects.requireNonNull(sessionsByUser.get(authid));
            copies.remove(copy);
            update(authid, copies);
            chargedBytes -= copy.bytes;
            context.release(copy.bytes);
        }
    }

    private void update(String authid, NavigableSet<Copy> copies) {
        if (copies.isEmpty()) {
            sessionsByUser.remove(authid);
            users.remove(authid);
        } else {
            users.put(
                    authid, Map.of("authid", authid, "data", copies.last().session.data().asMap()));
        }
    }

    /** Copies the sessions of one node. */
    private final class Follower implements PresenceContext.QueryHandler {
        /** Null for the local node. */
        private final @Nullable String node;

        private Map<String, Copy> sessions = new TreeMap<>();

        /** The list before a reset. It stays until the new one is complete, to avoid flicker. */
        private Map<String, Copy> replaced = new TreeMap<>();

        Follower(@Nullable String node) {
            this.node = node;
        }

        @SuppressWarnings(
                "FutureReturnValueIgnored") // the local read fails only when it is canceled
        void poll(@Nullable String after) {
            if (node != null) {
                context.query(node, topic, after, this);
                return;
            }
            var page = new CompletableFuture<Dict>();
            localRead = page;
            page.thenAccept(result -> context.execute(() -> onPage(result)));
            local.readLocal(topic, after, page);
        }

        @Override
        public void onPage(Dict page) {
            if (page.bool("reset", false)) {
                removeAll(replaced);
                replaced = sessions;
                sessions = new TreeMap<>();
            }
            for (Object member : (List<?>) Objects.requireNonNull(page.get("members"))) {
                Session session = Session.decode(Dict.copyOf((Map<?, ?>) member));
                long bytes = SESSION_BYTES + DecodeBudget.sizeOf(member);
                if (!chargeOrClose(bytes)) {
                    return;
                }
                var copy = new Copy(session, ++lastSequence, bytes);
                add(copy);
                remove(sessions.put(session.id(), copy));
            }
            page.strings("left").forEach(id -> remove(sessions.remove(id)));
            if (!page.bool("more", false)) {
                removeAll(replaced);
                replaced = new TreeMap<>();
                stopAwaiting();
            }
            if (!isClosed) {
                poll(page.string("position"));
            }
        }

        @Override
        public void onAbsent() {
            followers.remove(node);
            removeAll(sessions);
            removeAll(replaced);
            stopAwaiting();
        }

        @Override
        public void onFailure() {
            close();
        }

        void forget() {
            sessions = new TreeMap<>();
            replaced = new TreeMap<>();
        }

        private void removeAll(Map<String, Copy> copies) {
            if (!copies.isEmpty()) {
                context.forEach(copies.values().iterator(), ClusterView.this::remove);
            }
        }

        private void stopAwaiting() {
            if (awaited.remove(this) && awaited.isEmpty()) {
                users.start();
            }
        }
    }
}
