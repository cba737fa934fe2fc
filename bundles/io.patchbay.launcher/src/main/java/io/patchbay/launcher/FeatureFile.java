package io.patchbay.launcher;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParseException;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.json.JsonReadFeature;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * Parses the supported subset of an OSGi Feature Service file (chapter 159): bundles and their
 * {@code start-level}. Metadata is ignored; any other key is rejected, because it would affect what
 * is started.
 */
final class FeatureFile {
    static final int DEFAULT_START_LEVEL = 20;
    static final int HIGHEST_START_LEVEL = 99;

    private static final JsonFactory JSON =
            JsonFactory.builder().enable(JsonReadFeature.ALLOW_JAVA_COMMENTS).build();
    private static final Set<String> METADATA_KEYS =
            Set.of(
                    "feature-resource-version",
                    "id",
                    "name",
                    "description",
                    "docURL",
                    "license",
                    "SCM",
                    "vendor",
                    "categories",
                    "complete");

    private final Path file;
    private final List<BundleFeature.Entry> bundles = new ArrayList<>();

    private FeatureFile(Path file) {
        this.file = file;
    }

    static BundleFeature read(Path file) {
        var reader = new FeatureFile(file);
        try (JsonParser json = JSON.createParser(Files.newInputStream(file))) {
            reader.parseFeature(json);
        } catch (NoSuchFileException e) {
            throw new StartupException(file + ": no such feature file", e);
        } catch (JsonParseException e) {
            throw new StartupException(
                    "%s: line %d: invalid JSON: %s"
                            .formatted(file, e.getLocation().getLineNr(), e.getOriginalMessage()),
                    e);
        } catch (IOException e) {
            throw new StartupException("%s: cannot be read: %s".formatted(file, e), e);
        }
        return new BundleFeature(nameOf(file), List.copyOf(reader.bundles));
    }

    private static String nameOf(Path file) {
        return String.valueOf(file.getFileName()).replaceFirst("\\.json$", "");
    }

    private void parseFeature(JsonParser json) throws IOException {
        expect(json, json.nextToken(), JsonToken.START_OBJECT, "feature", "an object");
        while (json.nextToken() == JsonToken.FIELD_NAME) {
            String key = json.currentName();
            if (key.equals("bundles")) {
                expect(json, json.nextToken(), JsonToken.START_ARRAY, key, "a list");
                parseBundles(json);
            } else if (METADATA_KEYS.contains(key)) {
                json.nextToken();
                json.skipChildren();
            } else {
                throw unknownKey(key, "bundles, " + String.join(", ", METADATA_KEYS));
            }
        }
    }

    private void parseBundles(JsonParser json) throws IOException {
        while (json.nextToken() != JsonToken.END_ARRAY) {
            String key = "bundles[" + bundles.size() + "]";
            expect(json, json.currentToken(), JsonToken.START_OBJECT, key, "an object");
            bundles.add(parseBundle(json, key));
        }
    }

    private BundleFeature.Entry parseBundle(JsonParser json, String key) throws IOException {
        BundleCoordinates id = null;
        int startLevel = DEFAULT_START_LEVEL;
        while (json.nextToken() == JsonToken.FIELD_NAME) {
            String name = json.currentName();
            JsonToken value = json.nextToken();
            switch (name) {
                case "id" -> id = parseId(json, value, key + ".id");
                case "start-level" -> startLevel = parseStartLevel(json, value, key + "." + name);
                default -> throw unknownKey(key + "." + name, "id, start-level");
            }
        }
        if (id == null) {
            throw StartupException.invalid(
                    file, key + ".id", "(missing)", "group:artifact:version");
        }
        return new BundleFeature.Entry(id, startLevel);
    }

    private BundleCoordinates parseId(JsonParser json, JsonToken token, String key)
            throws IOException {
        String expectation = "group:artifact:version or group:artifact:jar:classifier:version";
        expect(json, token, JsonToken.VALUE_STRING, key, expectation);
        String text = json.getText();
        return BundleCoordinates.parse(text)
                .orElseThrow(() -> StartupException.invalid(file, key, text, expectation));
    }

    private int parseStartLevel(JsonParser json, JsonToken token, String key) throws IOException {
        String expectation = "an integer from 1 to " + HIGHEST_START_LEVEL;
        expect(json, token, JsonToken.VALUE_NUMBER_INT, key, expectation);
        long level = json.getLongValue();
        if (level < 1 || level > HIGHEST_START_LEVEL) {
            throw StartupException.invalid(file, key, level, expectation);
        }
        return (int) level;
    }

    private void expect(
            JsonParser json, JsonToken actual, JsonToken expected, String key, String expectation)
            throws IOException {
        if (actual != expected) {
            String value = actual == null ? "(nothing)" : json.getText();
            throw StartupException.invalid(file, key, value, expectation);
        }
    }

    private StartupException unknownKey(String key, String supportedKeys) {
        return new StartupException(
                "%s: %s: unknown key; supported keys are %s".formatted(file, key, supportedKeys));
    }
}
