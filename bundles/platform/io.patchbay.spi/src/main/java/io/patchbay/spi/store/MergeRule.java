package io.patchbay.spi.store;

import org.jspecify.annotations.Nullable;
import org.osgi.annotation.versioning.ConsumerType;

import java.util.List;
import java.util.Set;

/**
 * Resolves conflicts between concurrent changes to a record on different nodes. A change that
 * causally follows the others always wins, regardless of this rule.
 *
 * <p>Implement {@link #priority} to select one of the changes, or {@link #merge} to combine them.
 * Both must be pure functions that are identical on all nodes.
 *
 * <p>Registered as an OSGi service; must be thread-safe. In maps without a rule, a removal wins,
 * and otherwise the latest change.
 */
@ConsumerType
public interface MergeRule {

    /** Returns the names of the maps to which this rule applies. The result must be constant. */
    Set<String> maps();

    /**
     * Returns the priority of a change. The highest priority wins, and ties go to the latest
     * change. By default, a removal has priority 1 and a value has priority 0.
     *
     * @param value the value, or {@code null} for a removal
     */
    default int priority(String map, String key, byte @Nullable [] value) {
        return value == null ? 1 : 0;
    }

    /**
     * Returns the value that readers see until the record is written again. The store keeps the
     * concurrent values, so the result is never passed back to this method unless it is written.
     *
     * @param values at least two concurrent values in timestamp order, with {@code null} for a
     *     removal. They must not be modified. The order depends on the clocks of the nodes
     * @return the merged value, or {@code null} if the record is absent
     */
    default byte @Nullable [] merge(String map, String key, List<byte @Nullable []> values) {
        byte[] winner = values.getFirst();
        for (byte[] value : values) {
            if (priority(map, key, value) >= priority(map, key, winner)) {
                winner = value;
            }
        }
        return winner;
    }
}
