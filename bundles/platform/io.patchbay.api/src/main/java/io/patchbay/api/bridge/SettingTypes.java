package io.patchbay.api.bridge;

import io.patchbay.api.config.Description;
import io.patchbay.api.config.Setting;
import io.patchbay.api.config.SettingKey;
import io.patchbay.api.config.SettingsBinder;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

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

    /**
     * Returns the last name in the key of each {@linkplain Setting#secret secret} setting. The
     * router redacts everything under a key of that name at any depth, in addition to passwords in
     * URLs and keys that look sensitive, such as {@code password}.
     */
    public Set<String> secretNames() {
        return Stream.of(link, sink, source)
                .map(SettingsBinder::keys)
                .flatMap(List::stream)
                .map(SettingKey::setting)
                .filter(Setting::secret)
                .map(setting -> setting.key().replace(".*", ""))
                .map(key -> key.substring(key.lastIndexOf('.') + 1))
                .collect(Collectors.toUnmodifiableSet());
    }
}
