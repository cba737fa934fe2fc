package io.patchbay.core.meta;

import io.patchbay.api.permission.Action;
import io.patchbay.api.session.WampException;
import io.patchbay.core.realm.Realm;
import io.patchbay.core.realm.RealmMetaApi;
import io.patchbay.core.runtime.LoopState;
import io.patchbay.core.session.OutboundQueue;
import io.patchbay.core.session.RouterSession;
import io.patchbay.core.session.SessionMemory;
import io.patchbay.spi.presence.RealmPresence;
import io.patchbay.spi.presence.RealmPresence.Entry;
import io.patchbay.support.memory.MemoryAccount;
import io.patchbay.support.memory.MemoryBudget.Use;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Message;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.ValueFormatter;
import io.patchbay.wamp.WampError;
import io.patchbay.wamp.format.DecodeBudget;

import org.jspecify.annotations.Nullable;

import java.util.Collection;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Authorizes the calls of the presence procedures, and passes them to the presence service. The
 * entries of the sessions are kept here, so that they outlast an update of its bundle. The
 * procedures run on the caller's loop.
 *
 * <p>Memory is released by a task on the service's loop, behind the work for which it was charged.
 * That also bounds the tasks that a session can queue there.
 */
final class PresenceAccess {
    /** The inter-node procedure that reads the sessions of one node. */
    static final Uri READ_LOCAL = Uri.of("wamp.presence.read_local");

    /** The heap size of the data, which is kept decoded. */
    private static final int MAX_DATA_BYTES = 4096;

    /** Far below the limits of the serializers, so that no member can make a list unreadable. */
    private static final int MAX_DATA_DEPTH = 8;

    private static final int MAX_POSITION_LENGTH = 64;

    /** The size of a waiting read, and then of its page, whose members are shared. */
    private static final int READ_BYTES = 4096;

    private final Realm realm;
    private final Supplier<@Nullable PresenceBinding> binding;
    private final Map<RouterSession, SessionState> bySession = new ConcurrentHashMap<>();

    /** Guarded by this. */
    private @Nullable PresenceHost host;

    private static final class SessionState {
        final RouterSession session;

        /** Changed on the session's loop, and read on that of the service. */
        final Map<Uri, Entry> entries = new ConcurrentSkipListMap<>();

        final Map<Long, CompletableFuture<Dict>> reads = new TreeMap<>();
        final RecentTopics readTopics;

        /** The last call to enter each topic, while it waits for a dynamic authorizer. */
        final Map<Uri, MetaCall> authorizing = new TreeMap<>();

        volatile boolean isClosed;

        SessionState(RouterSession session) {
            this.session = session;
            this.readTopics = new RecentTopics(session);
        }

        /** Passes on the current state instead of a change, so that the order does not matter. */
        void sync(RealmPresence presence, Uri topic) {
            Entry entry = isClosed ? null : entries.get(topic);
            if (entry == null) {
                presence.leave(topic, session.id());
            } else {
                presence.enter(topic, entry);
            }
        }
    }

    PresenceAccess(Realm realm, Supplier<@Nullable PresenceBinding> binding) {
        this.realm = realm;
        this.binding = binding;
    }

    Map<Uri, MetaProcedure> byUri() {
        return Map.of(
                Uri.of("wamp.presence.enter"), this::enter,
                Uri.of("wamp.presence.leave"), this::leave,
                Uri.of("wamp.presence.read"), this::read);
    }

    /** Closes the host if its service or the realm has gone, and returns the current binding. */
    synchronized @Nullable PresenceBinding closeOutdatedHost() {
        PresenceBinding current = realm.isClosed() ? null : binding.get();
        if (host != null && !host.binding.equals(current)) {
            host.close();
            host = null;
        }
        return current;
    }

    /** Returns the host of the current service, which is opened on first use. */
    private synchronized @Nullable PresenceHost currentHost() {
        PresenceBinding current = closeOutdatedHost();
        if (host == null && current != null) {
            PresenceHost opened = new PresenceHost(realm, current);
            host = opened;
            Iterator<SessionState> sessions = bySession.values().iterator();
            opened.execute(() -> opened.forEach(sessions, it -> syncAll(opened, it, () -> {})));
        }
        return host;
    }

    private static void syncAll(PresenceHost host, SessionState state, Runnable onComplete) {
        Iterator<Uri> topics = state.entries.keySet().iterator();
        host.forEach(topics, topic -> state.sync(host.presence, topic), onComplete);
    }

    private PresenceHost requireHost(Uri error) {
        PresenceHost current = currentHost();
        if (current == null) {
            throw new MetaCallException(error, PresenceHost.NOT_RUNNING);
        }
        return current;
    }

    private void enter(MetaCall call) {
        Uri topic = topic(call, 2);
        Dict data = MetaCall.dict("data", call.get(1));
        if (data.heapSize() > MAX_DATA_BYTES || !fitsDepth(data.asMap(), MAX_DATA_DEPTH)) {
            throw new MetaCallException(
                    WampError.PAYLOAD_SIZE_EXCEEDED,
                    "the data needs more than %d bytes of memory, or has more than %d levels"
                            .formatted(MAX_DATA_BYTES, MAX_DATA_DEPTH));
        }
        if (call.passes(it -> it.validateOrReject(topic) && it.checkUnreservedOrReject(topic))) {
            stateOf(call.caller()).authorizing.put(topic, call);
            Action action = RealmMetaApi.actionToEnter(call.caller().permissions(), topic);
            call.whenAuthorizationReady(
                    action,
                    topic,
                    MatchPolicy.EXACT,
                    Dict.EMPTY,
                    () -> enter(call, action, topic, data));
        }
    }

    private void enter(MetaCall call, Action action, Uri topic, Dict data) {
        RouterSession session = call.caller();
        SessionState state = stateOf(session);
        if (!state.authorizing.remove(topic, call)) {
            throw new MetaCallException(
                    WampError.CANCELED, "a later call has entered or left the topic");
        }
        if (!call.passes(it -> it.authorizeOrReject(action, topic))) {
            return;
        }
        if (!realm.policy().mayDisclosePublishers()) {
            throw new MetaCallException(
                    WampError.DISCLOSE_ME_DISALLOWED, "this realm never discloses publishers");
        }
        requireHost(WampError.UNAVAILABLE);
        long time = session.context().clock().next();
        var entry = new Entry(session.id(), session.identity().authid(), data, time);
        reserve(session.memory().account(), sizeOf(topic, entry), Use.STATE);
        onChanged(state, topic, state.entries.put(topic, entry));
        call.respond();
    }

    private static boolean fitsDepth(@Nullable Object value, int depth) {
        Object children = value instanceof Map<?, ?> map ? map.values() : value;
        return !(children instanceof Collection<?> all)
                || (depth > 0 && all.stream().allMatch(child -> fitsDepth(child, depth - 1)));
    }

    /** Counts the topic twice, because the service may keep the copy of an earlier call. */
    private static long sizeOf(Uri topic, Entry entry) {
        return RealmPresence.ENTRY_BYTES
                + 2 * topic.heapSize()
                + DecodeBudget.sizeOf(entry.authid())
                + entry.data().heapSize();
    }

    private static void reserve(MemoryAccount account, long bytes, Use use) {
        if (!account.tryReserve(bytes, use)) {
            throw new MetaCallException(WampError.UNAVAILABLE, SessionMemory.EXHAUSTED);
        }
    }

    private void leave(MetaCall call) {
        Uri topic = topic(call, 1);
        stateOf(call.caller()).authorizing.remove(topic);
        leave(call.caller(), topic);
        call.respond();
    }

    void leave(RouterSession session, Uri topic) {
        SessionState state = bySession.get(session);
        Entry removed = state == null ? null : state.entries.remove(topic);
        if (state != null && removed != null) {
            onChanged(state, topic, removed);
        }
    }

    private void onChanged(SessionState state, Uri topic, @Nullable Entry previous) {
        MemoryAccount account = state.session.memory().account();
        long freed = previous == null ? 0 : sizeOf(topic, previous);
        PresenceHost current = currentHost();
        if (current == null) {
            account.adjust(-freed);
        } else {
            current.execute(() -> state.sync(current.presence, topic));
            current.post(() -> account.adjust(-freed));
        }
    }

    void forEachEntry(BiConsumer<Uri, Entry> action) {
        bySession.values().forEach(state -> state.entries.forEach(action));
    }

    Iterator<Uri> enteredTopics(RouterSession session) {
        SessionState state = bySession.get(session);
        return state == null ? Collections.emptyIterator() : state.entries.keySet().iterator();
    }

    private SessionState stateOf(RouterSession session) {
        SessionState existing = bySession.get(session);
        if (existing != null) {
            return existing;
        }
        var state = new SessionState(session);
        bySession.put(session, state);
        session.addCloseListener(() -> onSessionClosed(state));
        return state;
    }

    private void onSessionClosed(SessionState state) {
        state.isClosed = true;
        bySession.remove(state.session);
        Runnable release = state.session.memory().account().retain();
        Iterator<CompletableFuture<Dict>> reads = List.copyOf(state.reads.values()).iterator();
        PresenceHost current = currentHost();
        if (current == null) {
            release.run();
        } else {
            current.post(
                    () ->
                            current.forEach(
                                    reads,
                                    page -> page.cancel(false),
                                    () -> syncAll(current, state, release)));
        }
    }

    private void read(MetaCall call) {
        Uri topic = topic(call, 1, "after");
        String after = call.string("after", MAX_POSITION_LENGTH);
        if (call.passes(it -> it.validateOrReject(topic))) {
            HistoryAccess.whenAuthorized(
                    call, MatchPolicy.EXACT, topic, () -> read(call, topic, after));
        }
    }

    private void read(MetaCall call, Uri topic, @Nullable String after) {
        PresenceHost current = requireHost(WampError.UNAVAILABLE);
        RouterSession caller = call.caller();
        SessionState state = stateOf(caller);
        Map<Long, CompletableFuture<Dict>> reads = state.reads;
        long request = call.validator().id();
        if (reads.size() >= caller.limits().maxPendingCalls()) {
            throw new MetaCallException(
                    WampError.UNAVAILABLE,
                    "pending call limit reached: this session has %d pending reads"
                            .formatted(reads.size()));
        }
        if (reads.containsKey(request)) {
            throw new MetaCallException(
                    WampError.INVALID_ARGUMENT,
                    "request id " + request + " is in use by a pending call");
        }
        state.readTopics.add(topic);
        CompletableFuture<Dict> page =
                await(
                        call,
                        topic,
                        current,
                        caller.memory().account(),
                        result -> {
                            reads.remove(request);
                            if (caller.isOpen()) {
                                respondToClient(call, topic, result);
                            }
                        });
        reads.put(request, page);
        current.startRead(page, () -> current.presence.read(topic, after, page));
    }

    private void respondToClient(MetaCall call, Uri topic, CompletableFuture<Dict> page) {
        RouterSession caller = call.caller();
        if (page.isCancelled()) {
            throw new MetaCallException(WampError.CANCELED, "the call was canceled");
        }
        HistoryAccess.checkStillGranted(realm, caller, MatchPolicy.EXACT, topic);
        Map<String, Object> result = join(page, WampError.UNAVAILABLE);
        var message = new Message.Result(call.validator().id(), Dict.EMPTY, Payload.of(result));
        if (caller.queue().offer(OutboundQueue.Kind.META_RESULT, message, caller).isRefused()) {
            throw new MetaCallException(WampError.UNAVAILABLE, SessionMemory.EXHAUSTED);
        }
        call.respond(result);
    }

    /** Answers another node, which takes {@code no_such_procedure} for a node without members. */
    void readLocal(MetaCall call) {
        Uri topic = Uri.of(call.string(0, "topic"));
        String after = call.string("after", MAX_POSITION_LENGTH);
        PresenceHost current = requireHost(WampError.NO_SUCH_PROCEDURE);
        CompletableFuture<Dict> page =
                await(
                        call,
                        topic,
                        current,
                        current.memory,
                        result -> call.respond(join(result, WampError.NO_SUCH_PROCEDURE)));
        current.startRead(page, () -> current.presence.readLocal(topic, after, page));
    }

    /**
     * Charges a read, and returns a future whose completion runs a handler on the caller's loop.
     */
    @SuppressWarnings("FutureReturnValueIgnored") // the callback only queues a task
    private CompletableFuture<Dict> await(
            MetaCall call,
            Uri topic,
            PresenceHost current,
            MemoryAccount account,
            Consumer<CompletableFuture<Dict>> handler) {
        call.end();
        long bytes = READ_BYTES + topic.heapSize();
        reserve(account, bytes, Use.TRAFFIC);
        var page = new CompletableFuture<Dict>();
        BooleanSupplier respond =
                () -> {
                    try {
                        handler.accept(page);
                    } catch (MetaCallException e) {
                        call.reject(e.error, String.valueOf(e.getMessage()));
                    } finally {
                        current.post(() -> account.adjust(-bytes));
                    }
                    return false;
                };
        LoopState loop = call.caller().loopState();
        page.whenCompleteAsync(
                (result, failure) -> loop.incrementalTasks().add(realm.uri(), respond),
                call.caller().loop());
        return page;
    }

    private static Map<String, Object> join(CompletableFuture<Dict> page, Uri error) {
        if (page.isCompletedExceptionally()) {
            throw new MetaCallException(error, ((WampException) page.exceptionNow()).text());
        }
        return page.join().asMap();
    }

    /** Ends a read with {@code wamp.error.canceled}, if it is still waiting. */
    void cancel(RouterSession caller, long request) {
        SessionState state = bySession.get(caller);
        CompletableFuture<Dict> page = state == null ? null : state.reads.get(request);
        if (page != null) {
            page.cancel(false);
        }
    }

    /** Returns the first argument, and rejects unknown ones, which would otherwise be ignored. */
    private static Uri topic(MetaCall call, int argumentCount, String... keywords) {
        if (call.get(argumentCount) != null) {
            throw new MetaCallException(
                    WampError.INVALID_ARGUMENT,
                    "too many arguments, expected at most " + argumentCount);
        }
        for (String keyword : call.keywords()) {
            if (!List.of(keywords).contains(keyword)) {
                String known = keywords.length == 0 ? "none" : String.join(" or ", keywords);
                throw new MetaCallException(
                        WampError.INVALID_ARGUMENT,
                        "keyword argument %s is unknown, expected %s"
                                .formatted(ValueFormatter.format(keyword, 40), known));
            }
        }
        return Uri.of(call.string(0, "topic"));
    }
}
