package io.patchbay.deployer.feature;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.patchbay.api.config.ConfigException;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

class FeatureSelectionTest {
    @TempDir private Path home;

    @BeforeEach
    void writeFeatures() throws IOException {
        Files.createDirectories(home.resolve("features"));
        Files.createDirectories(home.resolve("etc"));
        feature("platform", "'bundles': []");
        feature("core", "'bundles': []");
        feature("bridge", "'default': true, 'bundles': []");
        feature("webhook", "'default': true, 'requires': ['bridge'], 'bundles': []");
        feature("kafka", "'requires': ['bridge'], 'bundles': []");
        feature("broken", "'bundles': [{'id': 'acme:absent:1', 'start-level': 30}]");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "'' | bridge core webhook",
                "kafka = true | bridge core kafka webhook",
                "bridge = false | core",
                "defaults = false | core",
                "defaults = false;kafka = true | bridge core kafka"
            })
    void selectsFeaturesWithDependencies(String lines, String expected) throws IOException {
        assertThat(selection(lines).read()).containsExactly(expected.split(" "));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "kafak = true | the closest valid key is \"kafka\"",
                "platform = false | unknown key",
                "kafka = yes | true or false",
                "core = false | the router requires it",
                "bridge = false;kafka = true | the enabled feature kafka requires it",
                "broken = true | absent-1.jar is missing"
            })
    void rejectsInvalidSelection(String lines, String message) {
        assertThatThrownBy(() -> selection(lines).read())
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining(message);
    }

    @Test
    void editsOnlyTheAffectedLines() throws IOException {
        FeatureSelection selection = selection("# A comment;#kafka = false;bridge=false");

        assertThat(selection.set("kafka", true, changed -> {}))
                .containsExactly("bridge", "kafka", "webhook");
        assertThat(selection.set("webhook", false, changed -> {})).containsExactly("webhook");
        assertThatThrownBy(() -> selection.set("bridge", false, changed -> {}))
                .isInstanceOf(ConfigException.class);

        assertThat(Files.readAllLines(home.resolve("etc/features.properties")))
                .containsExactly("# A comment", "kafka = true", "bridge = true", "webhook = false");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            value = {
                "'bundles': 7 | a list",
                "'bundles': [{'id': 'x', 'start-level': 1}] | group:artifact:version",
                "'bundles': [{'id': 'a:b:1', 'start-level': 100}] | from 1 to 99",
                "'bundles': [], 'require': [] | requires",
                "'bundles': [], 'requires': ['absent'] | the name of a feature",
                "'bundles': [ | cannot be read"
            })
    void rejectsInvalidFeatureFile(String members, String message) throws IOException {
        feature("acme", members);

        assertThatThrownBy(() -> new FeatureCatalog(home))
                .isInstanceOf(ConfigException.class)
                .hasMessageContainingAll("acme.json", message);
    }

    @ParameterizedTest
    @CsvSource({
        "'', local-token, admin-api management http auth-password",
        "console = true, password, admin-api management http auth-password auth-ticket",
        "admin-api = false, local-token, management",
        "admin-api = false, wamp-scram, management auth-scram",
        "admin-api = false, cookie, management auth-cookie auth-ticket"
    })
    void findsFeaturesThatManagementNeeds(String lines, String authmethod, String expected)
            throws IOException {
        for (String method : List.of("password", "ticket", "scram")) {
            feature("auth-" + method, "'default': true, 'bundles': []");
        }
        feature("auth-cookie", "'default': true, 'requires': ['auth-ticket'], 'bundles': []");
        feature("console", "'requires': ['admin-api'], 'bundles': []");
        feature("http", "'bundles': []");
        feature("management", "'default': true, 'bundles': []");
        feature("admin-api", "'default': true, 'requires': ['http', 'management'], 'bundles': []");

        FeatureSelection selection = selection(lines);
        assertThat(new FeatureCatalog(home).selectable())
                .filteredOn(feature -> selection.isNeededForManagement(feature, authmethod))
                .containsExactlyInAnyOrder(expected.split(" "));
    }

    @Test
    void refusesChangeThatRestartOfContainerWouldDiscard() throws IOException {
        FeatureSelection selection = selection("");
        System.setProperty(FeatureSelection.CONTAINER_PROPERTY, "true");
        try {
            assertThatThrownBy(() -> selection.set("webhook", false, changed -> {}))
                    .hasMessageContaining("add '-webhook' to PATCHBAY_FEATURES");
        } finally {
            System.clearProperty(FeatureSelection.CONTAINER_PROPERTY);
        }
        assertThat(selection.read()).contains("webhook");
    }

    private FeatureSelection selection(String lines) throws IOException {
        Files.writeString(home.resolve("etc/features.properties"), lines.replace(';', '\n'));
        return new FeatureSelection(new FeatureCatalog(home), home);
    }

    private void feature(String name, String members) throws IOException {
        String json = "{'description': 'A feature', " + members + "}";
        Files.writeString(home.resolve("features/" + name + ".json"), json.replace('\'', '"'));
    }
}
