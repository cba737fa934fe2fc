package io.patchbay.eventlog;

import io.patchbay.api.config.ConfigException;
import io.patchbay.api.config.ConfigReader;
import io.patchbay.api.session.WampException;
import io.patchbay.json.InvalidJsonException;
import io.patchbay.json.Json;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The stored record of a durable subscription.
 *
 * @param position the acknowledged position, as clients see it
 * @param lastUsedMillis the time of a recent read, in epoch milliseconds
 */
record DurableSubscription(
        String name,
        String authprovider,
        String authid,
        String match,
        String topic,
        String position,
        long lastUsedMillis) {

    /** Decodes a record, or returns empty if it is malformed. */
    static Optional<DurableSubscription> decode(byte[] json) {
        try {
            ConfigReader fields = ConfigReader.of("durable subscription", Json.readSmall(json));
            String position = fields.getString("position");
            return Optional.of(
                    new DurableSubscription(
                            fields.getString("name"),
                            fields.get("authprovider").asString(""),
                            fields.get("authid").asString(""),
                            fields.getString("match"),
                            fields.get("topic").asString(""),
                            Position.parse(position).format(),
                            fields.get("last_used").asLong()));
        } catch (InvalidJsonException | ConfigException | WampException e) {
            return Optional.empty();
        }
    }

    /** Returns the fields in a new, modifiable map. */
    Map<String, Object> toJson() {
        var fields = new LinkedHashMap<String, Object>();
        fields.put("name", name);
        fields.put("authprovider", authprovider);
        fields.put("authid", authid);
        fields.put("match", match);
        fields.put("topic", topic);
        fields.put("position", position);
        fields.put("last_used", lastUsedMillis);
        return fields;
    }

    /** Encodes the successor of a stored record, with the fields that a newer release has added. */
    byte[] encodeReplacing(byte[] stored) {
        var fields = new LinkedHashMap<Object, Object>();
        try {
            if (Json.readSmall(stored) instanceof Map<?, ?> previous) {
                fields.putAll(previous);
            }
        } catch (InvalidJsonException e) {
            // A malformed record has nothing to preserve.
        }
        fields.putAll(toJson());
        return Json.write(fields);
    }

    /** Adds what another record of the same topic has acknowledged; see {@link Position#merge}. */
    DurableSubscription merge(
            DurableSubscription other, Set<Map.Entry<Long, Position.Mark>> ignored) {
        if (!match.equals(other.match) || !topic.equals(other.topic)) {
            return this;
        }
        Position merged = Position.parse(position).merge(Position.parse(other.position), ignored);
        return new DurableSubscription(
                name, authprovider, authid, match, topic, merged.format(), lastUsedMillis);
    }

    boolean isFor(ReadRequest request) {
        return match.equals(request.match().wireName()) && topic.equals(request.topic().toString());
    }
}
