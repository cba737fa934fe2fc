package io.patchbay.spi.realm;

import java.util.HashMap;
import java.util.Map;

/**
 * The quotas of a realm. Immutable.
 *
 * @param limits the limits that are set; a rate is at least 1 and a count at least 0. An explicit
 *     {@link #UNLIMITED} overrides an inherited limit
 */
public record RealmQuotas(Map<Quota, Long> limits) {
    public static final long UNLIMITED = Long.MAX_VALUE;
    public static final RealmQuotas NONE = new RealmQuotas(Map.of());

    public RealmQuotas {
        limits = Map.copyOf(limits);
        limits.forEach(
                (quota, limit) -> {
                    if (limit < (quota.isRate() ? 1 : 0)) {
                        throw new IllegalArgumentException(quota.key() + " is " + limit);
                    }
                });
    }

    /** Returns the limit, or the default of the quota, which is mostly {@link #UNLIMITED}. */
    public long limit(Quota quota) {
        Long limit = limits.get(quota);
        return limit == null ? quota.defaultLimit() : limit;
    }

    /** Returns these quotas with unset limits taken from the prototype. */
    public RealmQuotas withFallback(RealmQuotas prototype) {
        var merged = new HashMap<>(prototype.limits);
        merged.putAll(limits);
        return new RealmQuotas(merged);
    }
}
