package io.patchbay.itests.docs;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

class DocumentationTest {
    private static final Path ROOT = Path.of("..");
    private static final Path DOCS = ROOT.resolve("distribution/docs");

    @ParameterizedTest
    @ValueSource(
            strings = {
                "io.patchbay.core.Router$Config",
                "io.patchbay.security.SecurityComponent$Config",
                "io.patchbay.auth.jwt.JwtIssuer$Config",
                "io.patchbay.identity.endpoints.LoginEndpointsComponent$Config",
                "io.patchbay.net.EventLoops$Config",
                "io.patchbay.deployer.DeployerComponent$Config",
                "io.patchbay.console.ConsoleComponent$Config",
                "io.patchbay.transport.rawsocket.RawSocketTransport$Config",
                "io.patchbay.transport.websocket.WebSocketTransport$Config",
                "io.patchbay.transport.longpoll.LongPollTransport$Config",
                "io.patchbay.transport.sse.SseTransport$Config",
                "io.patchbay.staticfiles.StaticFilesComponent$Config",
                "io.patchbay.http.server.HttpListener$Config",
                "io.patchbay.store.StoreComponent$Config",
                "io.patchbay.tracing.TracingSettings$Config",
                "io.patchbay.cluster.ClusterComponent$Config",
                "io.patchbay.bridge.config.BridgeSettings$Config",
                "io.patchbay.gateway.rest.GatewayConfiguration$Config"
            })
    void everySettingIsDocumented(String definition) throws Exception {
        String page = Files.readString(DOCS.resolve("reference/configuration.md"));

        for (Method setting : Class.forName(definition).getDeclaredMethods()) {
            String key = setting.getName().replace("$", "").replace('_', '.');
            assertThat(page).contains("`" + key + "`");
        }
    }

    @Test
    void everyMetricIsDocumented() throws IOException {
        String page = Files.readString(DOCS.resolve("reference/metrics.md"));

        assertThat(findMatches(ROOT.resolve("bundles"), "src/main", "\"(patchbay_[a-z_]*[a-z])\""))
                .isNotEmpty()
                .allSatisfy(name -> assertThat(page).contains("`" + name + "`"));
    }

    @Test
    void everyRelativeLinkAndAnchorResolves() throws IOException {
        assertThat(new LinkChecker(ROOT, "distribution/docs").check()).isEmpty();
    }

    private static List<String> findMatches(Path root, String pathFilter, String regex)
            throws IOException {
        var pattern = Pattern.compile(regex);
        try (Stream<Path> files = Files.walk(root)) {
            return files.filter(Files::isRegularFile)
                    .filter(file -> file.toString().contains(pathFilter))
                    .filter(file -> file.toString().matches(".*\\.(java|md)"))
                    .flatMap(file -> pattern.matcher(read(file)).results())
                    .map(result -> result.group(1))
                    .distinct()
                    .toList();
        }
    }

    private static String read(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
