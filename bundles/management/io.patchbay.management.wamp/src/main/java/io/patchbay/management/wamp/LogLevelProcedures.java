package io.patchbay.management.wamp;

import static io.patchbay.api.management.ManagementProcedure.onMaster;
import static io.patchbay.api.management.Parameter.required;
import static io.patchbay.api.management.Schema.STRING;
import static io.patchbay.api.management.Schema.enumOf;
import static io.patchbay.api.management.Schema.object;

import io.patchbay.api.management.ManagementCall;
import io.patchbay.api.management.ManagementError;
import io.patchbay.api.management.ManagementProcedure;
import io.patchbay.api.management.ManagementProcedures;
import io.patchbay.api.management.Parameter;
import io.patchbay.api.management.Schema;
import io.patchbay.api.session.WampException;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.format.LetterCase;

import org.jspecify.annotations.Nullable;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.slf4j.Logger;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.regex.Pattern;

/** Provides the {@code bondy.log.level.*} procedures, which act on this node until it restarts. */
@Component
public final class LogLevelProcedures implements ManagementProcedures {
    private static final String LOGGER = "logger";
    private static final String LEVEL = "level";
    private static final List<String> LEVELS =
            List.of("TRACE", "DEBUG", "INFO", "WARN", "ERROR", "OFF");
    private static final Pattern LOGGER_NAME = Pattern.compile("(?!\\.)[\\w.$-]{1,200}(?<!\\.)");

    private final Map<String, String> levels;
    private final boolean lacksLauncher;

    /**
     * @param levels the launcher's view of the log levels by logger name, in which removing an
     *     entry restores the configured level; {@code null} in a framework without the launcher
     */
    @Activate
    @SuppressWarnings("unchecked") // DS would inject the service properties into a Map parameter
    public LogLevelProcedures(
            @Reference(
                            service = Map.class,
                            target = "(patchbay.logging=levels)",
                            cardinality = ReferenceCardinality.OPTIONAL)
                    @Nullable Object levels) {
        this.lacksLauncher = levels == null;
        this.levels = levels == null ? Map.of() : (Map<String, String>) levels;
    }

    @Override
    public Collection<ManagementProcedure> procedures() {
        if (lacksLauncher) {
            return List.of();
        }
        Parameter logger = required(LOGGER, STRING);
        Schema level = enumOf(LEVELS.toArray(String[]::new));
        Schema entry = object("LogLevel").required(STRING, LOGGER).required(level, LEVEL);
        return List.of(
                onMaster("log.level.list", "List the loggers that have a level")
                        .onNode()
                        .returns(entry.list())
                        .route("GET /log_levels")
                        .handledBy(this::list),
                onMaster(
                                "log.level.set",
                                "Set a log level until this node restarts",
                                logger,
                                required(LEVEL, level))
                        .onNode()
                        .returns(entry)
                        .route("PUT /log_levels/{logger}")
                        .answers(this::set),
                onMaster("log.level.reset", "Restore the configured log level", logger)
                        .onNode()
                        .route("DELETE /log_levels/{logger}")
                        .runs(
                                call ->
                                        CompletableFuture.completedStage(
                                                levels.remove(logger(call)))));
    }

    private CompletionStage<Payload> list(ManagementCall call) {
        List<?> entries =
                levels.entrySet().stream()
                        .map(entry -> view(entry.getKey(), entry.getValue()))
                        .toList();
        return CompletableFuture.completedStage(call.listResult(entries));
    }

    private Object set(ManagementCall call) {
        String logger = logger(call);
        String level = LetterCase.upper(call.stringArg(LEVEL));
        if (!LEVELS.contains(level)) {
            throw invalid(LEVEL, "one of " + LEVELS);
        }
        levels.put(logger, level);
        return view(logger, level);
    }

    private static String logger(ManagementCall call) {
        String name = call.stringArg(LOGGER);
        if (!LOGGER_NAME.matcher(name).matches()) {
            throw invalid(LOGGER, "a logger name such as io.patchbay.core, or ROOT");
        }
        if (name.startsWith(AuditLog.LOGGER_NAME)) {
            throw invalid(LOGGER, "allowed: the audit log cannot be changed at runtime");
        }
        return name.equalsIgnoreCase(Logger.ROOT_LOGGER_NAME) ? Logger.ROOT_LOGGER_NAME : name;
    }

    private static Object view(String logger, String level) {
        return Map.of(LOGGER, logger, LEVEL, level);
    }

    private static WampException invalid(String argument, String expected) {
        return ManagementError.exception(
                ManagementError.INVALID_VALUE,
                "argument '" + argument + "' is not " + expected,
                argument);
    }
}
