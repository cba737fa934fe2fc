package io.patchbay.bridge;

import io.patchbay.api.config.ConfigException;
import io.patchbay.bridge.config.BridgeSpecRepository;
import io.patchbay.bridge.spec.BridgeSpecFile;
import io.patchbay.bridge.spec.LinkSpec;
import io.patchbay.bridge.spec.MappingSpec;
import io.patchbay.json.InvalidJsonException;
import io.patchbay.support.health.Problem;
import io.patchbay.support.health.ProblemKind;
import io.patchbay.support.health.ProblemReporter;
import io.patchbay.support.reload.FileReloader;
import io.patchbay.support.reload.LiveSettings;
import io.patchbay.support.spec.Declaration;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Loads and validates the settings and the bridge file, and passes the file's links and mappings to
 * the {@link BridgeSpecRepository}. One thread at a time may change it; any thread may read it or
 * recheck it.
 */
final class BridgeConfiguration implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(BridgeConfiguration.class);

    private final Path base;
    private final BridgeSpecRepository specs;
    private final SpecValidator validator;
    private final SpecRedactor redactor;
    private final LiveSettings<BridgeSettings> liveSettings;

    // Errors in the configuration in force that a plug-in found when it was installed.
    private final ProblemReporter connectorProblems = new ProblemReporter();
    private final ProblemReporter converterProblems = new ProblemReporter();

    private volatile FileReloader reloader;
    private volatile BridgeSpecFile file = BridgeSpecFile.EMPTY;
    private boolean hasChanged = true;

    BridgeConfiguration(
            LiveSettings<BridgeSettings> liveSettings,
            Path base,
            BridgeSpecRepository specs,
            SpecValidator validator,
            SpecRedactor redactor) {
        this.liveSettings = liveSettings;
        this.redactor = redactor;
        this.base = base;
        this.specs = specs;
        this.validator = validator;
        this.reloader = new FileReloader(liveSettings.get().file(), this::loadFile);
    }

    BridgeSettings settings() {
        return liveSettings.get();
    }

    /** Loads the file if it was edited, and returns whether the configuration has changed. */
    boolean poll() {
        reloader.poll();
        if (!hasChanged) {
            return false;
        }
        hasChanged = false;
        if (!connectorProblems.problems().isEmpty()) {
            checkWithConnectors();
        }
        if (!converterProblems.problems().isEmpty()) {
            checkWithConverters();
        }
        return true;
    }

    private void declare(LinkSpec link, Map<String, Declaration> declarations) {
        declarations.put(
                specs.linkRepository().key(link.name()),
                new Declaration(link.toJson(), link.toJson(), () -> redactor.redact(link)));
    }

    private void declare(MappingSpec mapping, Map<String, Declaration> declarations) {
        Supplier<Map<String, Object>> redacted =
                () -> redactor.redact(mapping, specs.linkRepository().all().get(mapping.link()));
        declarations.put(
                specs.mappingRepository().key(mapping.name()),
                new Declaration(mapping.json(), mapping.json(), redacted));
    }

    /** Replaces the settings if they are valid. They take effect with the next {@link #poll}. */
    void update(Map<String, Object> properties) {
        if (liveSettings.update(properties, this::prepare)) {
            reloader.reloadAtNextPoll(); // the file may have become required
            hasChanged = true;
        }
    }

    private void prepare(BridgeSettings changed) {
        if (!changed.file().equals(settings().file())) {
            changed.requireFile(base);
            reloader.close();
            reloader = new FileReloader(changed.file(), this::loadFile);
        }
    }

    private void loadFile(Path path) throws IOException, InvalidJsonException {
        specs.withdrawFile();
        settings().requireFile(base);
        if (FileReloader.isAbsent(path)) {
            if (specs.hasFileDeclarations()) {
                LOG.warn(
                        "Bridge file {} no longer exists; its links and mappings stay until they"
                                + " are removed through the management API",
                        path);
            }
            file = BridgeSpecFile.EMPTY;
            hasChanged = true;
            return;
        }
        BridgeSpecFile loaded = BridgeSpecFile.read(Files.readAllBytes(path));
        validate(loaded, validator::validateMapping);
        if (!loaded.equals(file)) {
            LOG.info("Loaded bridge file {} with {} mappings", path, loaded.mappings().size());
        }
        file = loaded;
        var declarations = new HashMap<String, Declaration>();
        loaded.links().forEach(link -> declare(link, declarations));
        loaded.mappings().forEach(mapping -> declare(mapping, declarations));
        specs.declareFile(String.valueOf(path.getFileName()), declarations);
        hasChanged = true;
    }

    private interface MappingCheck {
        void validate(MappingSpec mapping, @Nullable LinkSpec link);
    }

    private void validate(BridgeSpecFile candidate, MappingCheck mappingCheck) {
        var links = new HashMap<>(specs.linkRepository().all());
        for (LinkSpec link : candidate.links()) {
            validator.validateLink(link);
            links.put(link.name(), link);
        }
        // What the management API has replaced must not conflict with its replacement.
        List<MappingSpec> effective =
                candidate.mappings().stream().filter(it -> !specs.isSuperseded(it)).toList();
        effective.forEach(it -> mappingCheck.validate(it, links.get(it.link())));
        // The candidate replaces the mappings of the current file, and stored ones of its names.
        var mappings = new HashMap<>(specs.mappingRepository().all());
        file.mappings().forEach(mapping -> mappings.remove(mapping.name()));
        effective.forEach(mapping -> mappings.put(mapping.name(), mapping));
        validator.validateClientIds(mappings.values(), links, effective::contains);
    }

    /** Validates the configuration in force with the connectors that are installed now. */
    synchronized void checkWithConnectors() {
        report(connectorProblems, () -> validate(file, validator::validateOptions));
    }

    /** Like {@link #checkWithConnectors}. May take seconds, because converters compile schemas. */
    void checkWithConverters() {
        report(converterProblems, () -> file.mappings().forEach(validator::validateConverters));
    }

    private void report(ProblemReporter problems, Runnable validation) {
        String name = String.valueOf(settings().file().getFileName());
        try {
            validation.run();
            problems.replaceAll(ProblemKind.CONFIG_INVALID, Map.of());
        } catch (ConfigException e) {
            String error =
                    "Invalid bridge configuration in " + settings().file() + ": " + e.getMessage();
            LOG.error("{}; the router is not ready until it is corrected", error);
            problems.raise(ProblemKind.CONFIG_INVALID, name, error);
        }
    }

    /** Returns whether a version of the bridge file has been accepted, or none exists. */
    boolean isLoaded() {
        return reloader.unmetCondition().isEmpty();
    }

    /** Returns why the configuration in force is incomplete or invalid. */
    Optional<String> error() {
        return reloader.unmetCondition().or(this::pluginError);
    }

    private Optional<String> pluginError() {
        return Stream.of(connectorProblems, converterProblems)
                .flatMap(reporter -> reporter.problems().stream())
                .map(Problem::message)
                .findFirst();
    }

    @Override
    public void close() {
        reloader.close();
        liveSettings.close();
        connectorProblems.close();
        converterProblems.close();
    }
}
