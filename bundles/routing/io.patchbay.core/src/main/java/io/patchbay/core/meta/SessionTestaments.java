package io.patchbay.core.meta;

import static io.patchbay.core.meta.MetaCallException.invalidArgument;

import io.patchbay.api.permission.Action;
import io.patchbay.core.broker.Broker;
import io.patchbay.core.remote.RemoteRealm;
import io.patchbay.core.session.ClientRole;
import io.patchbay.core.session.Passthru;
import io.patchbay.core.session.RouterSession;
import io.patchbay.spi.realm.Feature;
import io.patchbay.support.memory.SizeEstimator;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Message.Publish;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** All testaments of one session. Confined to the session's event loop. */
final class SessionTestaments {
    /**
     * Each change replicates all testaments, so adding them takes quadratic time in a cluster. They
     * are also published in one step.
     */
    static final int MAX_COUNT = 100;

    private static final int MAX_TOTAL_BYTES = 64 << 10;
    private static final int TESTAMENT_BYTES = 256;

    /**
     * The testament scope. Session resumption is not supported, so both scopes are published when
     * the session ends, in declaration order.
     */
    enum Scope {
        DETACHED,
        DESTROYED;

        static Scope of(MetaCall call) {
            Object scope = call.get("scope");
            if (scope == null || scope.equals("destroyed")) {
                return DESTROYED;
            }
            if (scope.equals("detached")) {
                return DETACHED;
            }
            throw invalidArgument("scope", scope, "\"detached\" or \"destroyed\"");
        }
    }

    private record Testament(Publish message, long bytes, long heapBytes) {}

    final RouterSession session;
    private final Broker broker;
    private final Map<Scope, List<Testament>> testaments = new EnumMap<>(Scope.class);

    /** The peer that publishes the testaments if this node fails, or {@code null}. */
    @Nullable RemoteRealm backup;

    SessionTestaments(Broker broker, RouterSession session) {
        this.broker = broker;
        this.session = session;
    }

    /**
     * Adds a testament, or returns {@code false} if it would exceed a limit or the memory budget.
     */
    boolean add(Scope scope, Publish message) {
        long bytes =
                SizeEstimator.encodedSizeOf(message.topic().toString())
                        + SizeEstimator.encodedSizeOf(message.options().asMap())
                        + SizeEstimator.encodedSize(message.payload());
        long heapBytes = TESTAMENT_BYTES + message.heapSize();
        boolean fits =
                all().count() < MAX_COUNT
                        && bytes + all().mapToLong(Testament::bytes).sum() <= MAX_TOTAL_BYTES
                        && tryCharge(heapBytes);
        if (fits) {
            testaments
                    .computeIfAbsent(scope, key -> new ArrayList<>())
                    .add(new Testament(message, bytes, heapBytes));
        }
        return fits;
    }

    /** A replica is never refused, and {@link Testaments} charges it as a whole. */
    private boolean tryCharge(long bytes) {
        return session.output() instanceof SurrogateSession || session.tryChargeState(bytes);
    }

    void flush(Scope scope) {
        List<Testament> removed = testaments.remove(scope);
        if (removed != null) {
            session.memory().release(removed.stream().mapToLong(Testament::heapBytes).sum());
        }
    }

    long heapBytes() {
        return all().mapToLong(Testament::heapBytes).sum();
    }

    private Stream<Testament> all() {
        return testaments.values().stream().flatMap(List::stream);
    }

    /**
     * Publishes the testaments in order, subject to current permissions and realm features.
     *
     * @param onComplete runs on the session's event loop once they are stored. It gets the encoded
     *     testaments that the backup must publish instead, because this node is stopping and can no
     *     longer authorize or store them
     */
    void publishAll(Consumer<List<Object>> onComplete) {
        List<Publish> supported = List.of();
        if (session.policy().isEnabled(Feature.TESTAMENT_META_API)) {
            supported = all().map(Testament::message).filter(this::isSupported).toList();
            session.counters().publishesRejected.add(all().count() - supported.size());
        }
        publish(supported.iterator(), new ArrayList<>(), onComplete);
    }

    private boolean isSupported(Publish message) {
        return Passthru.isAllowed(session, ClientRole.PUBLISHER, message.options().custom());
    }

    /** A testament, and whether this node has dealt with it. */
    private record Outcome(Publish message, CompletableFuture<Void> stored) {}

    private void publish(
            Iterator<Publish> messages, List<Outcome> outcomes, Consumer<List<Object>> onComplete) {
        while (messages.hasNext()) {
            var published = new CompletableFuture<Boolean>();
            Publish message = messages.next();
            session.authorization()
                    .whenReady(
                            Action.PUBLISH,
                            message.topic(),
                            MatchPolicy.EXACT,
                            message.options(),
                            () -> {
                                outcomes.add(new Outcome(message, publish(message)));
                                published.complete(true);
                            });
            if (!published.isDone()) {
                published.thenRun(() -> publish(messages, outcomes, onComplete));
                return;
            }
        }
        CompletableFuture<Void> stored =
                CompletableFuture.allOf(
                        outcomes.stream()
                                .map(Outcome::stored)
                                .toArray(CompletableFuture<?>[]::new));
        session.loopState()
                .executeAfter(
                        session.realm(),
                        stored,
                        () -> onComplete.accept(encodeForBackup(outcomes)));
    }

    private CompletableFuture<Void> publish(Publish message) {
        return mayLeaveToBackup()
                        && !session.authorization()
                                .allows(Action.PUBLISH, message.topic(), MatchPolicy.EXACT)
                ? CompletableFuture.failedFuture(new IllegalStateException("not authorized here"))
                : broker.publishTestament(session, message);
    }

    private boolean mayLeaveToBackup() {
        return backup != null && session.context().isDraining();
    }

    private List<Object> encodeForBackup(List<Outcome> outcomes) {
        return outcomes.stream()
                .filter(outcome -> mayLeaveToBackup() && outcome.stored.isCompletedExceptionally())
                .map(outcome -> encode(outcome.message))
                .toList();
    }

    /** Encodes the testaments for replication. */
    List<Object> encode() {
        return all().map(Testament::message).map(SessionTestaments::encode).toList();
    }

    private static Object encode(Publish message) {
        return List.of(
                message.topic().toString(),
                message.options().asMap(),
                message.payload().values().args(),
                message.payload().values().kwargs());
    }

    /** Adds the testaments produced by {@link #encode} on another node, preserving their order. */
    void decode(List<?> encoded) {
        for (Object item : encoded) {
            List<?> fields = (List<?>) item;
            Uri topic = Uri.of((String) fields.get(0));
            Dict options = Dict.copyOf((Map<?, ?>) fields.get(1));
            List<Object> args = new ArrayList<>((List<?>) fields.get(2));
            Dict kwargs = Dict.copyOf((Map<?, ?>) fields.get(3));
            add(Scope.DESTROYED, message(topic, options, args, kwargs));
        }
    }

    /**
     * Builds the PUBLISH message without {@code acknowledge}, because the session will have ended.
     */
    static Publish message(Uri topic, Dict options, List<Object> args, Dict kwargs) {
        Payload payload = Payload.of(args, kwargs.asMap());
        return new Publish(1, options.without("acknowledge"), topic, payload);
    }
}
