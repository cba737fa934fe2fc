package io.patchbay.store.replication;

import io.patchbay.spi.store.MergeRule;
import io.patchbay.store.replication.replica.ConflictPriority;
import io.patchbay.support.plugin.Providers;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** The registered merge rules, by map name. Thread-safe. */
final class MergeRuleRegistry implements ConflictPriority {
    private static final Logger LOG = LoggerFactory.getLogger(MergeRuleRegistry.class);
    private static final MergeRule DELETE_WINS = Set::of;

    private final Providers<MergeRule> rules = new Providers<>(MergeRule.class);

    void add(MergeRule rule, Map<String, ?> properties) {
        rules.addAll(
                rule,
                properties,
                () -> rule.maps().stream().collect(Collectors.toMap(map -> map, map -> rule)));
    }

    void remove(MergeRule rule) {
        rules.remove(rule);
    }

    @Override
    public int priorityOf(String map, String key, byte @Nullable [] value) {
        MergeRule rule = rules.get(map);
        return (rule == null ? DELETE_WINS : rule).priority(map, key, value);
    }

    @Override
    public byte @Nullable [] merge(String map, String key, List<byte @Nullable []> values) {
        MergeRule rule = rules.get(map);
        try {
            return (rule == null ? DELETE_WINS : rule).merge(map, key, values);
        } catch (RuntimeException | LinkageError e) {
            // Every node merges the same values, so the error would stop the whole cluster.
            LOG.error("The merge rule for {} failed; using the default rule", map, e);
            return DELETE_WINS.merge(map, key, values);
        }
    }
}
