package io.patchbay.eventlog;

import io.patchbay.spi.history.HistoryCall;
import io.patchbay.spi.history.LoggedEvent;
import io.patchbay.wamp.DecodedPayload;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.format.DecodeBudget;
import io.patchbay.wamp.format.Format;
import io.patchbay.wamp.format.ValueReader;
import io.patchbay.wamp.format.ValueWriter;

import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** Turns the stored events of one result into values, or writes them. Not thread-safe. */
final class EventFormatter {
    private static final DateTimeFormatter TIMESTAMP =
            new DateTimeFormatterBuilder().appendInstant(3).toFormatter();

    /** The heap size of the fields of an event in a result, in addition to its body. */
    private static final int FIELD_BYTES = 512;

    private final Shape shape;
    private final DecodeBudget budget;
    private final Function<LoggedEvent, HistoryCall.Content> decoder;
    private final Map<Instant, String> timestamps = new HashMap<>();
    private final Map<Format, ValueReader> readers = new HashMap<>();

    /** The shape of an event in a result. */
    interface Shape {
        /** Adds the fields that not all shapes have. */
        void addFields(Map<String, Object> fields, LoggedEvent event, Dict details);
    }

    EventFormatter(HistoryCall call, Shape shape, DecodeBudget budget) {
        this.shape = shape;
        this.budget = budget;
        this.decoder = call.decoder(budget);
    }

    /** Decodes the events, and charges them to the budget. */
    List<Object> toValues(List<LoggedEvent> events) {
        var values = new ArrayList<Object>(events.size());
        for (LoggedEvent logged : events) {
            budget.charge(FIELD_BYTES);
            HistoryCall.Content event = decoder.apply(logged);
            DecodedPayload payload = event.payload().decode(budget, this::readerOf);
            Map<String, Object> fields = fieldsOf(logged, event.details());
            fields.put("args", payload.args());
            fields.put("kwargs", payload.kwargs());
            values.add(fields);
        }
        return values;
    }

    /** Writes the list that {@link #toValues} returns, without decoding the payloads. */
    void write(ValueWriter writer, List<LoggedEvent> events) {
        writer.beginList(events.size());
        for (LoggedEvent logged : events) {
            HistoryCall.Content event = decoder.apply(logged);
            Map<String, Object> fields = fieldsOf(logged, event.details());
            writer.beginMap(fields.size() + 2);
            writeEntries(writer, fields);
            writePayload(writer, event.payload());
            writer.endMap();
        }
        writer.endList();
    }

    static void writeEntries(ValueWriter writer, Map<String, Object> entries) {
        for (Map.Entry<String, Object> entry : entries.entrySet()) {
            writer.writeKey(entry.getKey());
            writer.write(entry.getValue());
        }
    }

    /**
     * Copies value by value also within one format, because the stored bytes may be valid only for
     * its {@linkplain Format#lenientVariant lenient variant}, or too deeply nested for a result.
     */
    private void writePayload(ValueWriter writer, Payload payload) {
        Format format = payload.format();
        if (format == null) {
            DecodedPayload values = payload.values();
            writer.writeKey("args");
            writer.write(values.args());
            writer.writeKey("kwargs");
            writer.write(values.kwargs());
            return;
        }
        ValueReader reader = readerOf(format);
        reader.resetToTail(payload.bytes(), payload.offset(), payload.length(), payload.count());
        writer.writeKey("args");
        reader.hasNext();
        reader.copyTo(writer);
        writer.writeKey("kwargs");
        if (reader.hasNext()) {
            reader.copyTo(writer);
        } else {
            writer.write(Map.of());
        }
    }

    private Map<String, Object> fieldsOf(LoggedEvent event, Dict details) {
        Instant time = Instant.ofEpochMilli(event.timeMillis());
        var fields = new LinkedHashMap<String, Object>();
        fields.put("timestamp", timestamps.computeIfAbsent(time, TIMESTAMP::format));
        fields.put("publication", event.publication());
        shape.addFields(fields, event, details);
        return fields;
    }

    private ValueReader readerOf(Format format) {
        return readers.computeIfAbsent(format, Format::newReader);
    }
}
