package io.patchbay.itests.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.api.config.Description;
import io.patchbay.api.config.SettingKey;
import io.patchbay.api.config.SettingsBinder;
import io.patchbay.api.config.SettingsFile;
import io.patchbay.api.internal.Units;
import io.patchbay.api.outbound.ConnectionSettings;
import io.patchbay.reference.ConfigurationReference;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import java.nio.file.Path;
import java.util.Collection;
import java.util.Map;

/** Checks the rules for names, units and descriptions in every settings record. */
class SettingsRulesTest {
    static Collection<Class<?>> records() throws Exception {
        return ConfigurationReference.records().values();
    }

    @ParameterizedTest
    @MethodSource("records")
    void keysFollowTheNamingRules(Class<?> type) {
        assertThat(SettingsBinder.keys(type))
                .extracting(key -> key.setting().key())
                .doesNotHaveDuplicates()
                // These have the same names as in JSON documents.
                .filteredOn(key -> !ConnectionSettings.KEYS.contains(key.replaceFirst("\\..*", "")))
                .allSatisfy(
                        key ->
                                assertThat(key)
                                        .as(
                                                "lower-case words, which the container image can read from a variable")
                                        .matches("[a-z0-9]+(\\.[a-z0-9]+)*(\\.\\*)?")
                                        .as("no unit")
                                        .doesNotMatch(
                                                "(.*\\.)?(ms|s|secs|seconds|millis|bytes|size|kb|mb)(\\..*)?")
                                        .as("'max' after its subject")
                                        .doesNotStartWith("max.")
                                        .as("no service property")
                                        .doesNotStartWith("patchbay."));
    }

    @ParameterizedTest
    @MethodSource("records")
    void namesImplyTheTypeAndValuesHaveUnits(Class<?> type) {
        for (SettingKey key : SettingsBinder.keys(type)) {
            String name = key.setting().key();
            assertThat(key.setting().writable())
                    .as("named nodes share all paths but these: %s", name)
                    .isEqualTo(name.endsWith(".dir") || name.equals("unix.path"));
            assertThat(key.isSize())
                    .as("exactly the sizes end in limit or threshold: %s", name)
                    .isEqualTo(name.matches(".*\\.(limit|threshold)"));
            if (name.matches("(.*\\.)?(timeout|interval|ttl|lifetime|grace|delay)(\\.max)?")) {
                assertThat(key.isDuration()).as("%s is a duration", name).isTrue();
            }
            if (key.isSize() || key.isDuration()) {
                assertThat(
                                new String[] {
                                    key.setting().byDefault(),
                                    key.setting().min(),
                                    key.setting().max()
                                })
                        .as("the default and bounds of %s", name)
                        .noneMatch(Units::lacksUnit);
            }
        }
    }

    @ParameterizedTest
    @MethodSource("records")
    void describesFileAndKeysWithoutUnits(Class<?> type) {
        assertThat(type.getAnnotation(Description.class).value()).endsWith(".");
        for (SettingKey key : SettingsBinder.keys(type)) {
            assertThat(key.description())
                    .as(key.setting().key())
                    .matches("\\S.*\\.")
                    .doesNotContain(", in milliseconds", ", in seconds", ", in bytes");
        }
    }

    @ParameterizedTest
    @MethodSource("records")
    void fileIsNotNamedAfterClassAndDefaultsAreValid(Class<? extends Record> type) {
        SettingsFile file = type.getAnnotation(SettingsFile.class);
        if (file != null) {
            assertThat(file.pid()).matches("io\\.patchbay(\\.[a-z0-9]+)+");
        }
        if (file == null || file.instances() != SettingsFile.Instances.ZERO_OR_MORE) {
            assertThat(SettingsBinder.bind(type, "defaults", Map.of(), Path.of(""))).isNotNull();
        }
    }
}
