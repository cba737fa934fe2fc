package io.patchbay.api.store;

import org.jspecify.annotations.Nullable;
import org.osgi.annotation.versioning.ConsumerType;

import java.util.Set;

/**
 * Resolves conflicts between concurrent changes to a record on different nodes. A change that
 * causally follows the others always wins, regardless of this rule.
 *
 * <p>Registered as an OSGi service; must be thread-safe. Maps without a rule use last-writer-wins.
 */
@ConsumerType
public interface MergeRule {
    /** Returns the names of the maps to which this rule applies. The result must be constant. */
    Set<String> maps();

    /**
     * Returns the priority of a change. The highest priority wins, and ties go to the latest
     * change. Must be a pure function that is identical on all nodes.
     *
     * @param value the value, or {@code null} for a removal
     */
    int priority(String map, String key, byte @Nullable [] value);
}
