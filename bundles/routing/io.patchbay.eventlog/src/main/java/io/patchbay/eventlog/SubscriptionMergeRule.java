package io.patchbay.eventlog;

import io.patchbay.spi.store.MergeRule;

import org.jspecify.annotations.Nullable;
import org.osgi.service.component.annotations.Component;

import java.util.List;
import java.util.Set;

/**
 * Merges concurrent acknowledgements of a durable subscription per origin. A deletion wins, and the
 * latest record decides between different topics or logs.
 */
@Component(name = SubscriptionMergeRule.NAME, immediate = true)
public final class SubscriptionMergeRule implements MergeRule {
    static final String NAME = "io.patchbay.eventlog.merge";

    @Override
    public Set<String> maps() {
        return Set.of(DurableSubscriptions.MAP);
    }

    @Override
    public byte @Nullable [] merge(String map, String key, List<byte @Nullable []> values) {
        DurableSubscription merged = null;
        byte[] latest = {};
        for (byte[] value : values.reversed()) {
            if (value == null) {
                return null;
            }
            DurableSubscription decoded = DurableSubscription.decode(value).orElse(null);
            if (merged == null) {
                merged = decoded;
                latest = value;
            } else if (decoded != null) {
                merged = merged.merge(decoded, Set.of());
            }
        }
        return merged == null ? latest : merged.encodeReplacing(latest);
    }
}
