package io.patchbay.spi.token;

import io.patchbay.api.config.ConfigReader;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/**
 * The part of a stored OAuth 2 grant that tells a repeated refresh, whose response was lost, from
 * the reuse of a stolen token. Immutable.
 *
 * @param generation the number of times that a code or refresh token was exchanged for its
 *     successor
 * @param times the times of the latest exchanges, newest first, in seconds since the epoch
 * @param redemption identifies the request that redeemed the authorization code; empty for none
 */
public record GrantRotation(long generation, List<Long> times, String redemption) {
    /** The state of a new grant. */
    public static final GrantRotation INITIAL = new GrantRotation(0, List.of(), "");

    /** Not configurable, because all nodes must merge concurrent refreshes alike. */
    private static final long REPEAT_WINDOW_S = 60;

    private static final int MAX_TIMES = 8;

    public GrantRotation {
        times = List.copyOf(times);
    }

    /**
     * Reads the fields that {@link #write} has added to a record.
     *
     * @throws io.patchbay.api.config.ConfigException if they are malformed
     */
    public static GrantRotation read(ConfigReader json) {
        return new GrantRotation(
                json.get("generation").asLong(),
                json.get("rotated_at").optionalItems("a list of times").stream()
                        .map(ConfigReader::asLong)
                        .toList(),
                json.get("redemption").asString(""));
    }

    /** Adds the fields to a record. */
    public void write(Map<String, Object> json) {
        json.put("generation", generation);
        json.put("rotated_at", times);
        json.put("redemption", redemption);
    }

    /** Returns the state after the current refresh token was exchanged at the given time. */
    public GrantRotation refreshed(long now) {
        var latest = new ArrayList<>(times.subList(0, Math.min(times.size(), MAX_TIMES - 1)));
        latest.addFirst(now);
        return new GrantRotation(generation + 1, latest, redemption);
    }

    /** Returns the state after the authorization code was redeemed, which cannot be repeated. */
    public GrantRotation redeemed(long now) {
        return new GrantRotation(generation + 1, List.of(now), UUID.randomUUID().toString());
    }

    /** Returns whether a refresh token was first used within a minute, and its successor never. */
    public boolean isRepeatable(long tokenGeneration, long now) {
        return tokenGeneration == generation - 1
                && !times.isEmpty()
                && now - times.getFirst() <= REPEAT_WINDOW_S;
    }

    /**
     * Returns whether this state and a concurrent one of the same grant prove that a code or token
     * was reused. If they are too many generations apart to tell, the next use of the older state's
     * token proves it.
     */
    public boolean conflictsWith(GrantRotation other) {
        if (other.generation > generation) {
            return other.conflictsWith(this);
        }
        if (!redemption.equals(other.redemption) || times.isEmpty()) {
            return true;
        }
        for (int i = 0; i < other.times.size(); i++) {
            long index = generation - other.generation + i;
            long time = other.times.get(i);
            // A forgotten exchange preceded the oldest one that is remembered.
            long gap =
                    index < times.size()
                            ? Math.abs(time - times.get((int) index))
                            : time - times.getLast();
            if (gap > REPEAT_WINDOW_S) {
                return true;
            }
        }
        return false;
    }
}
