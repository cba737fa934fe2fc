package io.patchbay.presence;

import io.patchbay.api.session.WampException;
import io.patchbay.api.transport.EventLoopExecutor;
import io.patchbay.spi.presence.PresenceContext;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.WampError;
import io.patchbay.wamp.format.DecodeBudget;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;

/**
 * A compacted log of members, which is read by long polling. It holds only the latest change of
 * each key, so reading it from the start yields the list, and continuing yields the changes without
 * a gap. A reader whose position cannot be continued starts again, and is told so by {@code reset}.
 *
 * <p>The owner charges the members. Confined to the thread of the context.
 */
final class ChangeLog {
    /** Shorter than the 30 seconds after which a query to another node times out. */
    static final Duration MAX_WAIT = Duration.ofSeconds(20);

    /** The heap size of the changes at which a page ends. */
    private static final int PAGE_BYTES = 256 << 10;

    /** The size of the tombstones that are kept per member, which is part of its charge. */
    private static final int TOMBSTONE_BYTES_PER_MEMBER = 512;

    private static final int TOMBSTONE_BYTES = 200;
    private static final long MIN_INTERVAL_MILLIS = 100;
    private static final long MAX_INTERVAL_MILLIS = 2000;

    /**
     * The position of a reader that knows no members. It is valid in every log, so that an empty
     * log can be discarded between two reads without making the second one return at once.
     */
    private static final String EMPTY = "empty";

    private final PresenceContext context;
    private final Consumer<ChangeLog> onUnused;

    /** Distinguishes the positions of this log from those of other topics, nodes and times. */
    private final String id = Long.toHexString(ThreadLocalRandom.current().nextLong());

    private final Map<String, Change> byKey = new TreeMap<>();
    private final NavigableMap<Long, Change> changes = new TreeMap<>();
    private final NavigableMap<Long, Change> tombstones = new TreeMap<>();
    private Set<Reader> waiting = new LinkedHashSet<>();

    /** Includes the readers that are being woken. */
    private int readerCount;

    private long tombstoneBytes;
    private long version;

    /** The version up to which changes end a wait. It lags behind, which coalesces them. */
    private long announcedVersion;

    /** The version of the newest tombstone that has been discarded. */
    private long purgedVersion;

    private @Nullable WampException failure;
    private boolean isStarted;
    private boolean isAnnouncing;

    /** A change whose member is {@code null} is a tombstone. */
    private record Change(long version, String key, @Nullable Object member, long bytes) {}

    /**
     * @param after the version of the last change that the reader has
     * @param base the version at which it started. It never got the members removed before that
     */
    private record Position(long after, long base) {}

    private record Reader(@Nullable String after, CompletableFuture<Dict> page) {}

    /**
     * @param onUnused called when the last member or reader has gone
     */
    ChangeLog(PresenceContext context, Consumer<ChangeLog> onUnused) {
        this.context = context;
        this.onUnused = onUnused;
    }

    /** Starts answering reads. */
    void start() {
        isStarted = true;
        wakeReaders();
    }

    boolean hasReaders() {
        return readerCount > 0;
    }

    private int memberCount() {
        return changes.size() - tombstones.size();
    }

    void put(String key, Map<String, Object> member) {
        Change previous = byKey.get(key);
        if (previous == null || !member.equals(previous.member)) {
            append(new Change(++version, key, member, DecodeBudget.sizeOf(member)));
        }
    }

    void remove(String key) {
        Change previous = byKey.get(key);
        if (previous == null || previous.member == null) {
            return;
        }
        append(new Change(++version, key, null, TOMBSTONE_BYTES + 2L * key.length()));
        while (tombstoneBytes > (long) memberCount() * TOMBSTONE_BYTES_PER_MEMBER) {
            Change oldest = Objects.requireNonNull(tombstones.firstEntry()).getValue();
            purgedVersion = oldest.version;
            discard(oldest);
        }
        reportIfUnused();
    }

    private void append(Change change) {
        Change previous = byKey.get(change.key);
        if (previous != null) {
            discard(previous);
        }
        byKey.put(change.key, change);
        changes.put(change.version, change);
        if (change.member == null) {
            tombstones.put(change.version, change);
            tombstoneBytes += change.bytes;
        }
        if (!hasReaders() && !isAnnouncing) {
            announcedVersion = version; // spares a topic without readers the timer
        } else if (!isAnnouncing) {
            isAnnouncing = true;
            context.execute(this::announce);
        }
    }

    private void discard(Change change) {
        byKey.remove(change.key);
        changes.remove(change.version);
        if (tombstones.remove(change.version) != null) {
            tombstoneBytes -= change.bytes;
        }
    }

    /** Wakes the readers, and then pauses for a millisecond per reader to limit the total rate. */
    private void announce() {
        isAnnouncing = announcedVersion < version;
        if (isAnnouncing) {
            announcedVersion = version;
            long millis = Math.clamp(readerCount, MIN_INTERVAL_MILLIS, MAX_INTERVAL_MILLIS);
            context.schedule(this::announce, Duration.ofMillis(millis));
            wakeReaders();
        }
    }

    private void wakeReaders() {
        if (!waiting.isEmpty()) {
            context.forEach(waiting.iterator(), this::answerOrWait);
            waiting = new LinkedHashSet<>();
        }
    }

    /** Discards the members, and fails all reads from now on. */
    void fail(String text) {
        failure = unavailable(text);
        byKey.clear();
        changes.clear();
        tombstones.clear();
        wakeReaders();
    }

    /** Completes the future with the next page, as soon as there is one or the wait has ended. */
    @SuppressWarnings("FutureReturnValueIgnored") // the callback only queues a task
    void read(@Nullable String after, CompletableFuture<Dict> page) {
        var reader = new Reader(after, page);
        readerCount++;
        EventLoopExecutor.Timer timeout = context.schedule(() -> onTimeout(reader), MAX_WAIT);
        page.whenComplete((result, error) -> context.execute(() -> onEnded(reader, timeout)));
        answerOrWait(reader);
    }

    private void onTimeout(Reader reader) {
        if (isStarted && failure == null) {
            reader.page.complete(page(parse(reader.after)));
        } else {
            reader.page.completeExceptionally(unavailable("a node has not sent its members"));
        }
    }

    private static WampException unavailable(String text) {
        return new WampException(WampError.UNAVAILABLE, Payload.of(text));
    }

    private void onEnded(Reader reader, EventLoopExecutor.Timer timeout) {
        timeout.cancel();
        waiting.remove(reader);
        readerCount--;
        reportIfUnused();
    }

    private void reportIfUnused() {
        if (memberCount() == 0 && !hasReaders()) {
            onUnused.accept(this);
        }
    }

    private void answerOrWait(Reader reader) {
        if (reader.page.isDone()) {
            return;
        }
        Position position = parse(reader.after);
        boolean hasNews =
                position == null
                        ? memberCount() > 0 || !EMPTY.equals(reader.after)
                        : position.after < Math.max(announcedVersion, position.base);
        if (failure != null) {
            reader.page.completeExceptionally(failure);
        } else if (isStarted && hasNews) {
            reader.page.complete(page(position));
        } else {
            waiting.add(reader);
        }
    }

    /** Returns {@code null} if the reader has to start again. */
    private @Nullable Position parse(@Nullable String text) {
        String[] parts = text == null ? new String[0] : text.split(":", -1);
        if (parts.length != 3 || !parts[0].equals(id)) {
            return null;
        }
        try {
            var position = new Position(Long.parseLong(parts[1]), Long.parseLong(parts[2]));
            long newest = Math.max(position.after, position.base);
            return newest >= purgedVersion && newest <= version ? position : null;
        } catch (NumberFormatException e) {
            return null;
        }
    }

    private Dict page(@Nullable Position position) {
        long after = position == null ? 0 : position.after;
        long base = position == null ? version : position.base;
        var members = new ArrayList<Object>();
        var left = new ArrayList<Object>();
        Iterator<Change> rest = changes.tailMap(after, false).values().iterator();
        for (long bytes = 0; bytes < PAGE_BYTES && rest.hasNext(); ) {
            Change change = rest.next();
            after = change.version;
            bytes += change.bytes;
            if (change.member != null) {
                members.add(change.member);
            } else if (change.version > base) {
                left.add(change.key);
            }
        }
        boolean hasMore = rest.hasNext();
        String next =
                memberCount() == 0 ? EMPTY : id + ":" + (hasMore ? after : version) + ":" + base;
        return Dict.of(
                Map.of(
                        "reset", position == null,
                        "members", members,
                        "left", left,
                        "more", hasMore,
                        "position", next));
    }
}
