package io.patchbay.api.bridge;

import io.patchbay.api.config.Description;
import io.patchbay.api.config.Setting;

import java.util.Map;

/**
 * The records of {@link Setting}s that a connector reads. From them, the router validates changes,
 * redacts secrets and builds the forms of the console. A form shows the first setting of a record
 * and the required ones, and the others on request.
 *
 * <p>The constructors of the records must have no side effects and must not block.
 *
 * @param link the settings of a link, of which the first should be the address of the broker
 * @param sink the {@code options} in the action of an outbound mapping. An option that is a
 *     template is absent, because it is passed with each record
 * @param source the {@code from} object of an inbound mapping
 */
public record SettingTypes(
        Class<? extends Record> link,
        Class<? extends Record> sink,
        Class<? extends Record> source) {
    /** Accepts no keys. */
    public record None() {}

    /** Accepts all keys. */
    public record Any(
            @Setting(key = "*") @Description("The connector defines the keys.")
                    Map<String, Object> values) {}
}
