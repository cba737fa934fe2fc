package io.patchbay.eventlog;

import io.patchbay.api.management.NodeResults;
import io.patchbay.api.session.WampException;
import io.patchbay.eventlog.EventFormatter.Shape;
import io.patchbay.spi.history.HistoryCall;
import io.patchbay.spi.history.LogId;
import io.patchbay.spi.history.LoggedEvent;
import io.patchbay.spi.realm.Conventions;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.WampError;
import io.patchbay.wamp.format.DecodeBudget;
import io.patchbay.wamp.format.DecodeLimitException;
import io.patchbay.wamp.format.ValueWriter;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

/**
 * Answers a call of {@code wamp.history.read} or {@code wamp.subscription.get_events} from this
 * node's copy of the logs. Runs on the caller's event loop.
 *
 * <p>Specification: Advanced Profile, "Event History".
 */
record ReadProcedures(EventLogService logs, HistoryCall call) {
    void read(ReadRequest request) {
        String after = Objects.requireNonNullElse(request.after(), "");
        int length = request.topic().toString().length() + after.length();
        call.await(length, () -> logs.read(request, call), page -> onPage(request, page));
    }

    private void onPage(ReadRequest request, EventPage page) {
        if (!tryRespond(page, Map.of())) {
            switch (page.events().size()) {
                case 0 -> throw tooLarge();
                case 1 -> throw undeliverableEvent(page.position(), Map.of());
                default -> read(request.withLimit(page.events().size() / 2));
            }
        }
    }

    void read(BackwardRequest request) {
        Position before = request.before();
        int length =
                request.read().topic().toString().length()
                        + (before == null ? 0 : before.format().length());
        if (before == null) {
            // A forward read finds the end of the log, after waiting for the other nodes.
            call.await(
                    length,
                    () -> logs.read(request.read(), call),
                    end -> read(request.withBefore(Position.parse(end.position()))));
        } else {
            call.await(
                    length,
                    () -> logs.read(request, call),
                    page -> onPage(request, before.format(), page));
        }
    }

    private void onPage(BackwardRequest request, String end, EventPage newestFirst) {
        var page =
                new EventPage(
                        newestFirst.events().reversed(),
                        end,
                        false,
                        newestFirst.isTruncated(),
                        newestFirst.unreachableNodes());
        Map<String, Object> earlier = Map.of("earlier", newestFirst.position());
        var fields = new HashMap<String, Object>(page.events().isEmpty() ? Map.of() : earlier);
        fields.put("truncated", page.isTruncated());
        if (!tryRespond(page, fields)) {
            switch (page.events().size()) {
                case 0 -> throw tooLarge();
                case 1 -> throw undeliverableEvent(end, earlier);
                default -> read(request.withCount(page.events().size() / 2));
            }
        }
    }

    private static WampException tooLarge() {
        String text = "the result exceeds the caller's maximum message size or nesting depth";
        return Errors.of(WampError.PAYLOAD_SIZE_EXCEEDED, text);
    }

    /** Returns a gap, which is the one error after which every reader moves on. */
    private static WampException undeliverableEvent(
            String positionAfterEvent, Map<String, Object> otherKeywords) {
        var keywords = new HashMap<>(otherKeywords);
        keywords.put("position", positionAfterEvent);
        keywords.put("oldest", positionAfterEvent);
        return new WampException(
                Errors.GAP,
                Payload.of(
                        List.of("the next event is too large or too deeply nested for the caller"),
                        keywords));
    }

    private boolean tryRespond(EventPage page, Map<String, Object> otherFields) {
        try (DecodeBudget budget = call.openDecodeBudget()) {
            var result = new LinkedHashMap<String, Object>();
            result.put("position", page.position());
            result.put("more", page.hasMore());
            result.put("unreachable", page.unreachableNodes());
            result.putAll(otherFields);
            var formatter = new EventFormatter(call, ReadProcedures::addPageFields, budget);
            if (call.isSerialized()) {
                return call.tryRespond(writer -> writePage(writer, formatter, page, result));
            }
            result.putFirst("events", formatter.toValues(page.events()));
            return call.tryRespond(Dict.EMPTY, Payload.of(result));
        } catch (DecodeLimitException e) {
            // A lack of memory must not make the reader skip the event.
            if (e.isTemporary() && page.events().size() == 1) {
                throw WampException.of(e);
            }
            return false;
        }
    }

    private static void writePage(
            ValueWriter writer,
            EventFormatter formatter,
            EventPage page,
            Map<String, Object> otherFields) {
        writer.beginMap(1 + otherFields.size());
        writer.writeKey("events");
        formatter.write(writer, page.events());
        EventFormatter.writeEntries(writer, otherFields);
        writer.endMap();
    }

    private static void addPageFields(Map<String, Object> fields, LoggedEvent event, Dict details) {
        fields.put("topic", event.topic().toString());
        fields.put("details", details.asMap());
    }

    void getEvents(LogId log, long subscription, MatchPolicy match) {
        boolean isCrossbar = call.realm().rules().conventions() == Conventions.CROSSBAR;
        EventQuery query = EventQuery.of(call, log, isCrossbar);
        Shape shape = isCrossbar ? this::addCrossbarFields : standardShape(subscription, match);
        call.await(0, () -> logs.query(query, call), page -> respond(page, shape, isCrossbar));
    }

    private void respond(EventPage page, Shape shape, boolean isOneList) {
        List<String> missing = page.unreachableNodes();
        Dict details = missing.isEmpty() ? Dict.EMPTY : Dict.of(NodeResults.UNANSWERED, missing);
        try (DecodeBudget budget = call.openDecodeBudget()) {
            List<Object> events = new EventFormatter(call, shape, budget).toValues(page.events());
            Payload result = Payload.of(isOneList ? List.<Object>of(events) : events, Map.of());
            if (!call.tryRespond(details, result)) {
                throw tooLarge();
            }
        } catch (DecodeLimitException e) {
            throw Errors.of(WampException.of(e).error(), e.getMessage() + "; use a lower limit");
        }
    }

    private static Shape standardShape(long subscription, MatchPolicy match) {
        boolean isPattern = match != MatchPolicy.EXACT;
        return (fields, event, details) -> {
            Dict shown = isPattern ? details.with("topic", event.topic().toString()) : details;
            fields.put("subscription", subscription);
            fields.put("details", shown.asMap());
        };
    }

    /** Unlike Crossbar, this names the publisher only if the event disclosed it. */
    @SuppressWarnings("NullAway") // payload maps may contain null
    private void addCrossbarFields(Map<String, Object> fields, LoggedEvent event, Dict details) {
        addPageFields(fields, event, details);
        fields.put("time_ns", TimeUnit.MILLISECONDS.toNanos(event.timeMillis()));
        fields.put("realm", call.realm().uri().toString());
        fields.put("session_id", details.get("publisher"));
        fields.put("authid", details.get("publisher_authid"));
        fields.put("authrole", details.get("publisher_authrole"));
    }
}
