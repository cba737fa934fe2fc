package io.patchbay.gateway.rest.spec;

import io.patchbay.api.config.ConfigReader;

/**
 * The share of traffic that a version receives on paths served by several versions of an API.
 *
 * @param weight the weight relative to the other versions
 * @param header the request header that selects a version by name, or empty for none
 */
public record VersionWeight(long weight, String header) {
    private static final long DEFAULT_WEIGHT = 100;

    static VersionWeight of(ConfigReader node) {
        return new VersionWeight(
                node.getLong("weight", DEFAULT_WEIGHT, 0, Long.MAX_VALUE),
                node.get("header").asString(""));
    }
}
