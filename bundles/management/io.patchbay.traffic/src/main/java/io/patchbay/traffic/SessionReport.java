package io.patchbay.traffic;

import static io.patchbay.api.management.Parameter.keyword;
import static io.patchbay.api.management.Schema.BOOLEAN;
import static io.patchbay.api.management.Schema.INTEGER;
import static io.patchbay.api.management.Schema.STRING;
import static io.patchbay.traffic.Rows.LIMIT;
import static io.patchbay.traffic.Rows.MAX_LIMIT;
import static io.patchbay.traffic.Rows.NODE;
import static io.patchbay.traffic.Rows.NUMBER;
import static io.patchbay.traffic.Rows.REALM;
import static io.patchbay.traffic.Rows.SEARCH;
import static io.patchbay.traffic.Rows.SORT;

import io.patchbay.api.management.ManagementCall;
import io.patchbay.api.management.NodeResults;
import io.patchbay.api.management.Parameter;
import io.patchbay.api.management.Schema;
import io.patchbay.api.session.Session;
import io.patchbay.spi.traffic.SessionCounters;
import io.patchbay.spi.traffic.SessionCounters.Measure;
import io.patchbay.spi.traffic.TrafficSource.SessionView;
import io.patchbay.support.log.LogFields;
import io.patchbay.wamp.Dict;

import java.util.Comparator;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The sessions with the largest value in a column. A bounded heap selects them in one scan. */
final class SessionReport implements Report {
    static final Schema ROW =
            Schema.object("SessionTraffic")
                    .required(INTEGER, "session")
                    .required(STRING, REALM, NODE, "authid", "authrole", "address", "transport")
                    .optional(STRING, "agent")
                    .required(BOOLEAN, "internal", "paused")
                    .required(NUMBER, Rows.namesOf(Column.values()).toArray(String[]::new));

    private static final String SESSIONS = "sessions";
    private static final String TOTAL = "total";
    private static final String CALLER = "caller";
    private static final int DEFAULT_LIMIT = 20;

    /** The messages per second below which an internal session is not listed. */
    private static final double MIN_INTERNAL_RATE = 0.5;

    /** The numbers of a session. */
    private enum Column {
        RATE_IN,
        RATE_OUT,
        BYTE_RATE_IN,
        BYTE_RATE_OUT,
        MESSAGES_IN,
        MESSAGES_OUT,
        BYTES_IN,
        BYTES_OUT,
        QUEUE_BYTES,
        DROPPED,
        PENDING_CALLS,
        PENDING_INVOCATIONS,
        AGE;

        boolean isRate() {
            return this == RATE_IN
                    || this == RATE_OUT
                    || this == BYTE_RATE_IN
                    || this == BYTE_RATE_OUT;
        }

        double of(SessionView view, long now) {
            SessionCounters counters = view.counters();
            return switch (this) {
                case RATE_IN -> counters.rate(Measure.MESSAGES_IN, now);
                case RATE_OUT -> counters.rate(Measure.MESSAGES_OUT, now);
                case BYTE_RATE_IN -> counters.rate(Measure.BYTES_IN, now);
                case BYTE_RATE_OUT -> counters.rate(Measure.BYTES_OUT, now);
                case MESSAGES_IN -> (double) counters.total(Measure.MESSAGES_IN);
                case MESSAGES_OUT -> (double) counters.total(Measure.MESSAGES_OUT);
                case BYTES_IN -> (double) counters.total(Measure.BYTES_IN);
                case BYTES_OUT -> (double) counters.total(Measure.BYTES_OUT);
                case QUEUE_BYTES -> (double) view.queuedBytes();
                case DROPPED -> (double) counters.dropped();
                case PENDING_CALLS -> view.pendingCalls();
                case PENDING_INVOCATIONS -> view.pendingInvocations();
                case AGE -> (double) counters.ageSeconds(now);
            };
        }
    }

    private record Candidate(double value, SessionView view) {}

    @Override
    public String name() {
        return SESSIONS;
    }

    @Override
    public String summary() {
        return "List the busiest or slowest sessions";
    }

    @Override
    public List<Parameter> parameters() {
        return List.of(
                keyword(SORT, Rows.enumOf(Rows.namesOf(Column.values()))),
                Parameter.limit(MAX_LIMIT),
                Parameter.SEARCH);
    }

    @Override
    public Schema resultType() {
        return Rows.resultType("TopSessions")
                .required(ROW.list(), SESSIONS)
                .required(INTEGER, TOTAL);
    }

    @Override
    public Map<String, Object> parse(ManagementCall call) {
        return Map.of(
                SORT,
                        Rows.choice(
                                call,
                                SORT,
                                Rows.namesOf(Column.values()),
                                Rows.nameOf(Column.RATE_IN)),
                LIMIT, call.longKwarg(LIMIT, MAX_LIMIT, DEFAULT_LIMIT),
                SEARCH, call.stringKwarg(SEARCH, ""),
                CALLER, call.caller().id());
    }

    @Override
    public Map<String, Object> answer(Scope scope, Dict arguments) {
        var column = Column.valueOf(arguments.string(SORT, "").toUpperCase(Locale.ROOT));
        long limit = arguments.integer(LIMIT, DEFAULT_LIMIT);
        long now = SessionCounters.now();
        Predicate<SessionView> filter = filter(arguments, now);
        var largest = new PriorityQueue<>(Comparator.comparingDouble(Candidate::value));
        long total = 0;
        for (RealmTraffic realm : scope.realms()) {
            for (Iterator<SessionView> all = realm.view.sessions(); all.hasNext(); ) {
                SessionView view = all.next();
                if (filter.test(view)) {
                    total++;
                    offer(largest, new Candidate(column.of(view, now), view), limit);
                }
            }
        }
        return Map.of(
                TOTAL,
                total,
                SESSIONS,
                largest.stream().map(candidate -> row(candidate.view, now)).toList());
    }

    private static void offer(PriorityQueue<Candidate> largest, Candidate candidate, long limit) {
        if (largest.size() < limit) {
            largest.add(candidate);
        } else if (candidate.value > largest.element().value) {
            largest.remove();
            largest.add(candidate);
        }
    }

    private static Predicate<SessionView> filter(Dict arguments, long now) {
        long caller = arguments.integer(CALLER, 0);
        Predicate<SessionView> isListed =
                view -> view.session().id() != caller && (!view.isInternal() || isBusy(view, now));
        String search = arguments.string(SEARCH, "");
        Predicate<String> contains = ManagementCall.searchFilter(search);
        return search.isEmpty()
                ? isListed
                : isListed.and(view -> searchableValues(view).anyMatch(contains));
    }

    /**
     * One pending invocation does not count, because this query is one for the management session.
     */
    private static boolean isBusy(SessionView view, long now) {
        return Column.RATE_IN.of(view, now) + Column.RATE_OUT.of(view, now) >= MIN_INTERNAL_RATE
                || view.pendingInvocations() > 1
                || view.queuedBytes() > 0;
    }

    private static Stream<String> searchableValues(SessionView view) {
        Session session = view.session();
        return Stream.of(
                Long.toString(session.id()),
                session.identity().authid(),
                session.identity().authrole(),
                LogFields.address(session.connection()),
                view.agent());
    }

    /** Returns a modifiable row, which lacks the node. */
    static Map<String, Object> row(SessionView view, long now) {
        Session session = view.session();
        var row = new LinkedHashMap<String, Object>();
        row.put("session", session.id());
        row.put(REALM, session.realm().toString());
        row.put("authid", Rows.abbreviate(session.identity().authid()));
        row.put("authrole", Rows.abbreviate(session.identity().authrole()));
        row.put("address", LogFields.address(session.connection()));
        row.put("transport", session.connection().transport());
        if (!view.agent().isEmpty()) {
            row.put("agent", Rows.abbreviate(view.agent()));
        }
        row.put("internal", view.isInternal());
        row.put("paused", view.isPaused());
        for (Column column : Column.values()) {
            double value = column.of(view, now);
            row.put(
                    Rows.nameOf(column),
                    column.isRate() ? (Object) Rows.round(value) : (Object) (long) value);
        }
        return row;
    }

    @Override
    public Map<String, Object> merge(NodeResults answers, Dict arguments) {
        return Map.of(
                TOTAL,
                        answers.byNode().values().stream()
                                .mapToLong(answer -> answer.integer(TOTAL, 0))
                                .sum(),
                SESSIONS,
                        Rows.ofAllNodes(answers, SESSIONS)
                                .sorted(Rows.descendingBy(arguments.string(SORT, "")))
                                .limit(arguments.integer(LIMIT, DEFAULT_LIMIT))
                                .toList());
    }
}
