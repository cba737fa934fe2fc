package io.patchbay.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.util.LogbackMDCAdapter;
import ch.qos.logback.core.AppenderBase;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

class LogSetupTest {
    private final LoggerContext logging = new LoggerContext();

    @TempDir Path base;

    @AfterEach
    void stop() {
        logging.stop();
    }

    @Test
    void logsKeyValuePairs() throws IOException {
        configure("");

        logging.getLogger("acme").atInfo().addKeyValue("realm", "realm1").log("joined");

        assertThat(logLines()).singleElement().asString().contains("acme - joined", "realm1");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "format = json"})
    void limitsEntriesAndPreventsForgedLines(String settings) throws IOException {
        configure(settings);
        String input = "a\nforged\rforged\u001b[2J" + "x".repeat(1 << 20);

        logging.getLogger("acme").warn("Invalid name {}", input, new IllegalStateException(input));

        assertThat(logLines()).noneMatch(line -> line.startsWith("forged"));
        assertThat(String.join("", logLines())).doesNotContain("\u001b").hasSizeLessThan(70_000);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void reopensRenamedFile(boolean isReplaced) throws IOException {
        configure("");
        Path file = base.resolve("log/patchbay.log");
        logging.getLogger("acme").info("before");

        Files.move(file, base.resolve("log/old"));
        if (isReplaced) {
            Files.createFile(file);
        }
        logging.getLogger("acme").info("after");

        assertThat(logLines()).singleElement().asString().contains("after");
    }

    @Test
    void rotatesFileDuringBurst() throws IOException {
        configure("file.limit = 1MiB");
        var logger = logging.getLogger("io.patchbay.audit");

        for (int i = 0; i < 1500; i++) {
            logger.info("x".repeat(1000));
        }

        assertThat(Files.size(base.resolve("log/audit.log"))).isLessThan(1 << 20);
        assertThat(base.resolve("log/audit.1.log.gz")).exists();
    }

    @Test
    void supportsJsonFormat() throws IOException {
        configure("format = json");

        logging.getLogger("acme").atInfo().addKeyValue("realm", "realm1").log("joined");

        assertThat(logLines())
                .singleElement()
                .asString()
                .startsWith("{\"time\":\"2")
                .endsWith("\"message\":\"joined\",\"realm\":\"realm1\"}");
    }

    @Test
    void omitsMessagesBelowLevel() throws IOException {
        configure("level = ERROR\nlevel.acme = DEBUG");

        logging.getLogger("other").warn("unheard");
        logging.getLogger("acme").debug("heard");

        assertThat(logLines()).singleElement().asString().contains("heard");
    }

    @Test
    void writesAuditLogToSeparateFile() throws IOException {
        configure("format = json");

        logging.getLogger("io.patchbay.audit").info("{\"who\":\"ann\"}");
        logging.getLogger("io.patchbay.audit.overflow").info("excess");

        assertThat(Files.readAllLines(base.resolve("log/audit.log")))
                .containsExactly("{\"who\":\"ann\"}");
        assertThat(logLines()).isEmpty();
    }

    @Test
    void jsonLineHasFormattedMessageNumbersAndException() throws IOException {
        configure("format = json");

        logging.getLogger("acme")
                .atWarn()
                .addKeyValue("bytes", 7)
                .setCause(new IOException("broken"))
                .log("got {}", "a\"\nb");

        assertThat(logLines())
                .singleElement()
                .asString()
                .contains("\"message\":\"got a\\\"\\nb\"", "IOException: broken\\n", "\"bytes\":7");
    }

    @Test
    void rootLevelNeitherDisablesAuditLogNorEnablesAccessLog() throws IOException {
        configure("level = ERROR\nlevel.io.patchbay.core = DEBUG");
        assertThat(logging.getLogger("io.patchbay.audit").isInfoEnabled()).isTrue();

        new LogLevels(logging).put("ROOT", "TRACE");
        assertThat(logging.getLogger("io.patchbay.access").isInfoEnabled()).isFalse();
    }

    @Test
    void removingOverrideRestoresConfiguredLevel() throws IOException {
        configure("level.acme = WARN");
        var levels = new LogLevels(logging);
        Map<String, String> configured = Map.copyOf(levels);

        levels.put("acme", "DEBUG");
        levels.put("acme", "TRACE");
        levels.put("other", "OFF");
        assertThat(logging.getLogger("acme.child").isTraceEnabled()).isTrue();
        List.of("acme", "other", "ROOT").forEach(levels::remove);

        assertThat(Map.copyOf(levels)).containsEntry("acme", "WARN").isEqualTo(configured);
    }

    @Test
    void createsNoFileWhenDisabled() throws IOException {
        configure("file = false");

        assertThat(base.resolve("log")).doesNotExist();
    }

    private void configure(String settings) throws IOException {
        Path etc = Files.createDirectory(base.resolve("etc"));
        Files.writeString(etc.resolve("logging.properties"), settings);
        logging.setMDCAdapter(new LogbackMDCAdapter());
        var setup = new LogSetup();
        setup.setContext(logging);
        setup.configure(logging, base, Long.MAX_VALUE);
    }

    private List<String> logLines() throws IOException {
        return Files.readAllLines(base.resolve("log/patchbay.log"));
    }

    @Test
    void dropsAndCountsEntriesWhileOutputHangs() {
        var resumed = new CompletableFuture<Void>();
        var warning = new CompletableFuture<String>();
        var output =
                new AppenderBase<ILoggingEvent>() {
                    @Override
                    protected void append(ILoggingEvent event) {
                        resumed.join();
                        if (!event.getMessage().isEmpty()) {
                            warning.complete(event.getFormattedMessage());
                        }
                    }
                };
        output.start();
        var appender = new BoundedWaitAppender(output, 1);
        appender.setContext(logging);
        appender.start();
        logging.setMDCAdapter(new LogbackMDCAdapter());
        logging.getLogger("ROOT").addAppender(appender);

        for (int i = 0; i < 4100; i++) {
            logging.getLogger("acme").info("");
        }
        resumed.complete(null);

        assertThat(warning.join()).startsWith("Dropped 4 entries");
    }
}
