package io.patchbay.security.merge;

import io.patchbay.api.config.ConfigException;
import io.patchbay.api.config.ConfigReader;
import io.patchbay.security.record.GroupRecord;
import io.patchbay.security.record.RealmRecord;
import io.patchbay.security.record.RecordId;
import io.patchbay.security.record.RecordJsonCodec;
import io.patchbay.security.record.RecordView;
import io.patchbay.security.record.UserRecord;
import io.patchbay.support.spec.UnknownFields;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;

/** The facts of a realm, user or group, by name. Mutable and not thread-safe. */
public final class RecordFacts {

    private static final Set<String> MAPS =
            Set.of(RecordId.REALMS, RecordId.USERS, RecordId.GROUPS);

    private static final List<String> REFERENCE_FIELDS =
            List.of(Fact.GROUPS, Fact.ALIASES, Fact.PROTOTYPE, Fact.SSO, Fact.AUTHENTICATORS);

    private final RecordId id;
    private final Map<String, Fact> byName = new TreeMap<>();

    public RecordFacts(RecordId id) {
        this.id = id;
    }

    /** Returns whether a map holds records that consist of facts and can have children. */
    public static boolean appliesTo(String map) {
        return MAPS.contains(map);
    }

    /**
     * Splits a record into facts; empty if it is invalid. The fields of a newer release are facts
     * too, so that edits and merges preserve them.
     */
    public static Optional<RecordFacts> of(RecordId id, RecordEnvelope envelope) {
        return parse(id, envelope, reader -> normalize(id, reader));
    }

    /** Like {@link #of}, but with only the fields that this release can read and write. */
    public static Optional<RecordFacts> known(RecordId id, RecordEnvelope envelope) {
        return parse(id, envelope, reader -> knownFields(id, reader));
    }

    private static Optional<RecordFacts> parse(
            RecordId id,
            RecordEnvelope envelope,
            Function<ConfigReader, Map<String, Object>> parser) {
        Map<String, Object> json;
        try {
            json = RecordView.parse(id, envelope.payload(), parser);
        } catch (ConfigException e) {
            return Optional.empty(); // reported by the code that uses the record
        }
        var facts = new RecordFacts(id);
        json.forEach(facts::addField);
        facts.addTargets(envelope);
        return Optional.of(facts);
    }

    /** Returns the facts that refer to other records. Cheaper than {@link #of}, for lookups. */
    public static List<Fact> references(RecordId id, RecordEnvelope envelope) {
        var facts = new RecordFacts(id);
        try {
            if (RecordJsonCodec.readStored(id.map(), envelope.payload())
                    instanceof Map<?, ?> json) {
                for (String field : REFERENCE_FIELDS) {
                    Object value = json.get(field);
                    // Resolving a membership reads the realm, so one in a realm would recurse.
                    boolean isMisplaced =
                            field.equals(Fact.GROUPS) && id.map().equals(RecordId.REALMS);
                    if (value != null && !isMisplaced) {
                        facts.addField(field, value);
                    }
                }
            }
        } catch (ConfigException e) {
            return List.of(); // reported by the code that uses the record
        }
        facts.addTargets(envelope);
        return facts.all();
    }

    private void addTargets(RecordEnvelope envelope) {
        envelope.targets()
                .forEach(
                        (name, target) ->
                                byName.computeIfPresent(
                                        name, (key, fact) -> fact.withTarget(target)));
    }

    /** Returns the current persisted form, so that differences in notation are not changes. */
    private static Map<String, Object> normalize(RecordId id, ConfigReader record) {
        return UnknownFields.restore(record, knownFields(id, record));
    }

    private static Map<String, Object> knownFields(RecordId id, ConfigReader record) {
        return switch (id.map()) {
            case RecordId.REALMS -> RealmRecord.read(record).toJson();
            case RecordId.USERS -> UserRecord.readStored(record).toJson();
            default -> GroupRecord.read(record).toJson();
        };
    }

    private void addField(String field, Object value) {
        if (Fact.OBJECT_FIELDS.contains(field) && value instanceof Map<?, ?> members) {
            members.forEach((key, member) -> put(new Fact(field, key.toString(), member, 0)));
            return;
        }
        if (Fact.SET_FIELDS.contains(field) && value instanceof List<?> elements) {
            set(field, elements.stream().map(RecordFacts::memberOf).toList());
            // Of two history rules for one pattern, the first is in force.
            elements.reversed()
                    .forEach(element -> put(new Fact(field, memberOf(element), element, 0)));
        } else {
            set(field, value);
        }
    }

    /** Identifies an element. A history rule stays the same when its limits change. */
    private static String memberOf(@Nullable Object element) {
        return element instanceof Map<?, ?> rule
                ? rule.get("match") + " " + rule.get("uri")
                : String.valueOf(element);
    }

    private List<Object> elementValues(String field) {
        return elements(field).stream()
                .map(member -> Objects.requireNonNull(value(Fact.name(field, member))))
                .toList();
    }

    public Set<String> names() {
        return byName.keySet();
    }

    public List<Fact> all() {
        return List.copyOf(byName.values());
    }

    public @Nullable Fact get(String name) {
        return byName.get(name);
    }

    public @Nullable Object value(String name) {
        Fact fact = byName.get(name);
        return fact == null ? null : fact.value();
    }

    public void put(Fact fact) {
        byName.put(fact.name(), fact);
    }

    public void set(String field, Object value) {
        put(new Fact(field, null, value, 0));
    }

    public void remove(String name) {
        byName.remove(name);
    }

    /** Returns the elements of a set in their recorded order. */
    List<String> elements(String field) {
        var present = new LinkedHashSet<String>();
        for (Fact fact : byName.values()) {
            if (fact.field().equals(field) && fact.member() != null) {
                present.add(fact.member());
            }
        }
        var ordered = new LinkedHashSet<String>();
        if (value(field) instanceof List<?> order) {
            order.stream().map(Object::toString).filter(present::contains).forEach(ordered::add);
        }
        ordered.addAll(present);
        return List.copyOf(ordered);
    }

    /**
     * Returns the record's persisted form.
     *
     * @throws ConfigException if the facts do not form a valid record
     */
    public byte[] payload() {
        var json = new HashMap<String, Object>();
        var objects = new HashMap<String, Map<String, @Nullable Object>>();
        for (Fact fact : byName.values()) {
            if (Fact.SET_FIELDS.contains(fact.field())) {
                json.computeIfAbsent(fact.field(), this::elementValues);
            } else if (fact.member() != null) {
                objects.computeIfAbsent(fact.field(), field -> new HashMap<>())
                        .put(fact.member(), fact.value());
            } else if (fact.value() != null) {
                json.put(fact.field(), fact.value());
            }
        }
        json.putAll(objects);
        byte[] combined = RecordJsonCodec.write(json);
        return RecordJsonCodec.write(
                RecordView.parse(id, combined, reader -> normalize(id, reader)));
    }

    public RecordEnvelope toEnvelope(RecordEnvelope.Lineage lineage, FactHistory history) {
        var targets = new HashMap<String, Long>();
        byName.forEach((name, fact) -> targets.put(name, fact.target()));
        targets.values().removeIf(target -> target == 0);
        return new RecordEnvelope(lineage, targets, history.prune(names()), 0, payload());
    }
}
