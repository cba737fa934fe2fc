package io.patchbay.store.replication;

import io.patchbay.api.store.MergeRule;
import io.patchbay.store.replication.replica.ConflictPriority;

import org.jspecify.annotations.Nullable;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** The registered merge rules, by map name. Thread-safe. */
final class MergeRuleRegistry implements ConflictPriority {
    private final Map<String, MergeRule> rules = new ConcurrentHashMap<>();

    void add(MergeRule rule) {
        rule.maps().forEach(map -> rules.put(map, rule));
    }

    void remove(MergeRule rule) {
        rule.maps().forEach(map -> rules.remove(map, rule));
    }

    @Override
    public int priorityOf(String map, String key, byte @Nullable [] value) {
        MergeRule rule = rules.get(map);
        return rule == null ? 0 : rule.priority(map, key, value);
    }
}
