package io.patchbay.security.record;

import io.patchbay.api.config.ConfigReader;
import io.patchbay.spi.realm.Quota;
import io.patchbay.spi.realm.RealmQuotas;

import java.util.EnumMap;
import java.util.Map;
import java.util.TreeMap;

/** The JSON codec for a realm's quotas. */
public final class RealmQuotasCodec {
    public static final String FIELD = "quotas";

    private static final String UNLIMITED = "unlimited";

    /** The largest integer that every JSON parser reads exactly. */
    private static final long MAX_LIMIT = 1L << 53;

    private RealmQuotasCodec() {}

    static RealmQuotas read(ConfigReader realm) {
        ConfigReader section = realm.getSection(FIELD);
        var limits = new EnumMap<Quota, Long>(Quota.class);
        for (Quota quota : Quota.values()) {
            if (section.has(quota.key())) {
                limits.put(quota, limit(section, quota));
            }
        }
        return new RealmQuotas(limits);
    }

    private static long limit(ConfigReader section, Quota quota) {
        String key = quota.key();
        if (UNLIMITED.equals(section.value(key))) {
            return RealmQuotas.UNLIMITED;
        }
        if (section.value(key) instanceof String text && text.isBlank()) {
            throw section.invalid(key, "an integer or \"" + UNLIMITED + "\"");
        }
        return switch (quota) {
            case BYTE_RATE, SESSION_BYTE_RATE -> section.getSize(key, 1, 1, MAX_LIMIT);
            case MESSAGE_RATE, SESSION_MESSAGE_RATE -> messageRate(section.get(key));
            default -> section.getLong(key, 0, MAX_LIMIT);
        };
    }

    /** Reads a plain number. {@code getLong} would accept a duration, as the key ends in "s". */
    private static long messageRate(ConfigReader value) {
        long rate = value.asLong();
        if (rate < 1 || rate > MAX_LIMIT) {
            throw value.invalid("an integer from 1 to " + MAX_LIMIT);
        }
        return rate;
    }

    static void write(RealmQuotas quotas, Map<String, Object> json) {
        var limits = new TreeMap<String, Object>();
        quotas.limits()
                .forEach(
                        (quota, limit) ->
                                limits.put(
                                        quota.key(),
                                        limit == RealmQuotas.UNLIMITED ? UNLIMITED : limit));
        if (!limits.isEmpty()) {
            json.put(FIELD, limits);
        }
    }
}
