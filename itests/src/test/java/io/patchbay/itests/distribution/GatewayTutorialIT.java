package io.patchbay.itests.distribution;

import static io.patchbay.itests.distribution.AdminClient.PASSWORD;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Runs the commands of the tutorial in {@code docs/guides/gateway.md}. */
@Tag("extended")
class GatewayTutorialIT {
    private static final Path HOME = Path.of(System.getProperty("patchbay.distribution"));
    private static final Path PAGE = HOME.resolve("docs/guides/gateway.md");

    private static final Pattern BLOCK = Pattern.compile("```(sh|text)\n(.*?)```", Pattern.DOTALL);

    @TempDir private Path folder;

    @Test
    void tutorialCommandsProduceDocumentedOutput() throws Exception {
        try (RouterProcess router =
                RouterProcess.in(folder).withEnv("PATCHBAY_ADMIN_PASSWORD", PASSWORD).start()) {
            AdminClient admin = AdminClient.of(router);
            RouterProcess.eventually()
                    .until(() -> admin.send("GET", "/api_specs").statusCode() == 200);
            String page = Files.readString(PAGE);
            Matcher blocks = BLOCK.matcher(page.substring(0, page.indexOf("## Manage APIs")));
            String output = "";
            int compared = 0;
            while (blocks.find()) {
                if (blocks.group(1).equals("text")) {
                    assertThat(output).contains(blocks.group(2).strip());
                    compared++;
                } else if (!blocks.group(2).contains("bin/patchbay start")) {
                    output = run(blocks.group(2), router);
                }
            }
            assertThat(compared).isEqualTo(2);
        }
    }

    private String run(String commands, RouterProcess router)
            throws IOException, InterruptedException {
        String script =
                commands.replace("127.0.0.1:18080", "127.0.0.1:" + router.port("http-public"))
                        .replace("bin/patchbay", "\"$LAUNCHER\"");
        var builder = new ProcessBuilder("bash", "-euc", script).directory(folder.toFile());
        builder.environment().put("LAUNCHER", HOME.resolve("bin/patchbay").toString());
        builder.environment().put("PATCHBAY_BASE", router.base().toString());
        builder.environment().put("XDG_CONFIG_HOME", folder.toString());
        builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
        Process process = builder.redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as("%s%n%s", commands, output).isZero();
        return output;
    }
}
