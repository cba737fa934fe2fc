package io.patchbay.traffic;

import io.patchbay.support.log.ClientFailure;
import io.patchbay.support.log.ClientFailure.Kind;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.IntSupplier;
import java.util.function.Supplier;

/**
 * The latest failures of a realm's clients. Equal failures are merged. Each kind has its own
 * capacity, and a source that fills a quarter of it displaces its own entries first, so that one
 * failing client does not hide the others. A throttled login is counted with the failure that
 * caused it, for the same reason. Thread-safe.
 */
final class RecentFailures {
    private static final int MAX_REASON_LENGTH = 1024;

    /** Limits the time that the denials of one realm take from all others. */
    private static final int MAX_EXPLANATIONS_AT_ONCE = 25;

    /** The age up to which a failed login is taken as the cause of a throttled one. */
    private static final long MAX_CAUSE_AGE_MILLIS = 5 * 60_000;

    private final IntSupplier capacity;
    private final ExplanationBudget budget = new ExplanationBudget(System::nanoTime);

    /** Oldest first. Keys are compared only with a bounded number of others. */
    private final Map<Kind, Map<Map<String, String>, Entry>> byKind = new EnumMap<>(Kind.class);

    private final long[] totals = new long[Kind.values().length];

    /** Guarded by the enclosing instance. */
    private static final class Entry {
        final long firstTime;
        long time;
        long count;

        /** The logins that were throttled since the first failure. */
        long throttled;

        long session;
        Object source = "";
        @Nullable Supplier<String> pendingExplanation;
        @Nullable String explanation;

        Entry(long firstTime) {
            this.firstTime = firstTime;
        }
    }

    RecentFailures(IntSupplier capacity) {
        this.capacity = capacity;
    }

    /**
     * @param time in epoch milliseconds
     */
    void add(ClientFailure failure, long time) {
        var fields = new HashMap<>(failure.fields());
        fields.replaceAll((name, value) -> Rows.abbreviate(value));
        boolean isThrottled = fields.remove(ClientFailure.THROTTLED) != null;
        Object source =
                failure.kind() == Kind.DENIAL
                        ? (Object) failure.session()
                        : fields.getOrDefault("address", "");
        synchronized (this) {
            totals[failure.kind().ordinal()]++;
            var entries = byKind.computeIfAbsent(failure.kind(), kind -> new LinkedHashMap<>());
            if (isThrottled && addToCause(entries, fields, time)) {
                return;
            }
            Entry entry =
                    Objects.requireNonNullElseGet(entries.remove(fields), () -> new Entry(time));
            makeRoom(entries.values(), source);
            entry.time = time;
            entry.count++;
            entry.session = failure.session();
            entry.source = source;
            entry.pendingExplanation = failure.explanation();
            entries.put(fields, entry);
        }
    }

    /** Returns {@code false} if the client has no recent login that failed for another reason. */
    private static boolean addToCause(
            Map<Map<String, String>, Entry> logins, Map<String, String> throttled, long time) {
        Entry cause = null;
        for (Map.Entry<Map<String, String>, Entry> login : logins.entrySet()) {
            if (isSameClient(login.getKey(), throttled) && !login.getKey().equals(throttled)) {
                cause = login.getValue();
            }
        }
        if (cause == null || time - cause.time > MAX_CAUSE_AGE_MILLIS) {
            return false;
        }
        cause.throttled++;
        return true;
    }

    private static boolean isSameClient(Map<String, String> first, Map<String, String> second) {
        return Objects.equals(first.get("address"), second.get("address"))
                && Objects.equals(first.get("authid"), second.get("authid"));
    }

    private void makeRoom(Collection<Entry> entries, Object source) {
        int limit = capacity.getAsInt();
        if (entries.size() < limit) {
            return;
        }
        List<Entry> own = entries.stream().filter(entry -> entry.source.equals(source)).toList();
        entries.remove(own.size() > limit / 4 ? own.getFirst() : entries.iterator().next());
    }

    /** Returns the number of failures of a kind so far. */
    synchronized long total(Kind kind) {
        return totals[kind.ordinal()];
    }

    /**
     * Computes the explanations of the latest denials and discards the other pending ones, which
     * would retain outdated grants. Also applies a smaller capacity. Must be called on the worker
     * thread.
     */
    void compact() {
        var pending = new LinkedHashMap<Entry, Supplier<String>>();
        synchronized (this) {
            for (Map<Map<String, String>, Entry> entries : byKind.values()) {
                while (entries.size() > capacity.getAsInt()) {
                    entries.remove(entries.keySet().iterator().next());
                }
                for (Entry entry : entries.values()) {
                    if (entry.pendingExplanation != null) {
                        pending.put(entry, entry.pendingExplanation);
                        entry.pendingExplanation = null;
                    }
                }
            }
        }
        pending.reversed().entrySet().stream()
                .limit(MAX_EXPLANATIONS_AT_ONCE)
                .forEach(
                        each ->
                                budget.tryCompute(each.getValue())
                                        .ifPresent(text -> explain(each.getKey(), text)));
    }

    private synchronized void explain(Entry entry, String explanation) {
        entry.explanation = Rows.abbreviate(explanation, MAX_REASON_LENGTH);
    }

    /**
     * Returns a modifiable row for each entry, newest first within a kind. Must be called on the
     * worker thread.
     */
    List<Map<String, Object>> rows() {
        compact();
        var rows = new ArrayList<Map<String, Object>>();
        synchronized (this) {
            byKind.forEach(
                    (kind, entries) ->
                            entries.forEach((fields, entry) -> rows.add(row(kind, fields, entry))));
        }
        return rows.reversed();
    }

    private static Map<String, Object> row(Kind kind, Map<String, String> fields, Entry entry) {
        var row = new TreeMap<String, Object>(fields);
        row.put(Rows.KIND, Rows.nameOf(kind));
        row.put("time", entry.time);
        row.put("first_time", entry.firstTime);
        row.put("count", entry.count);
        if (entry.session != 0) {
            row.put("session", entry.session);
        }
        if (entry.explanation != null) {
            row.put(ClientFailure.REASON, entry.explanation);
        }
        if (entry.throttled > 0) {
            String note = " (further attempts throttled: " + entry.throttled + ")";
            row.put(ClientFailure.REASON, row.get(ClientFailure.REASON) + note);
        }
        return row;
    }
}
