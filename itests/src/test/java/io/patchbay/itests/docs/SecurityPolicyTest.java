package io.patchbay.itests.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.testsupport.SourceTree;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/** Checks that the claims of SECURITY.md have tests, and those about the shipped files. */
class SecurityPolicyTest {
    private static final Path ROOT = Path.of("..");
    private static final Path TABLE = Path.of("defenses.md");
    private static final Path ETC = ROOT.resolve("distribution/src/main/etc");

    @Test
    void everyDefenseIsInTheTable() throws IOException {
        String policy = Files.readString(ROOT.resolve("SECURITY.md"));
        String defenses =
                policy.substring(
                        policy.indexOf("### Defenses"), policy.indexOf("### What is not defended"));

        assertThat(find("(?m)^\\| ([A-Z][^|]*) \\|", Files.readString(TABLE)))
                .containsAll(find("(?m)^\\*\\*(.+?)\\.\\*\\*", defenses));
    }

    @Test
    void everyTestInTheTableExists() throws IOException {
        List<Path> sources = testSources();
        var missing = new ArrayList<String>();
        for (String test : find("`(\\w+(?:Test|IT)(?:#\\w+)?)`", Files.readString(TABLE))) {
            String[] names = test.split("#", -1);
            boolean exists = false;
            for (Path source : sources) {
                exists |=
                        source.endsWith(names[0] + ".java")
                                && (names.length == 1
                                        || Files.readString(source)
                                                .contains("void " + names[1] + "("));
            }
            if (!exists) {
                missing.add(test);
            }
        }
        assertThat(missing).isEmpty();
    }

    @Test
    void exampleRealmAdmitsOnlyLoopbackClients() throws IOException {
        assertThat(find("\"cidr\": \"([^\"]+)\"", Files.readString(ETC.resolve("realms.json"))))
                .containsExactly("127.0.0.0/8", "::1/128");
    }

    @Test
    void shippedConfigurationTrustsOnlyThisHost() throws IOException {
        for (String listener : List.of("http-admin", "cluster")) {
            assertThat(values(listener, "host"))
                    .singleElement()
                    .asString()
                    .endsWith("default=127.0.0.1]");
        }
        for (String transport : List.of("websocket", "longpoll", "sse")) {
            assertThat(values("transport." + transport, "origins")).containsExactly("loopback");
        }
        for (String listener :
                List.of("http-admin", "http-public", "transport.rawsocket-default")) {
            assertThat(values(listener, "(?:proxy.trusted|allowed.hosts)")).isEmpty();
        }
    }

    private static List<String> values(String component, String key) throws IOException {
        Path file = ETC.resolve("io.patchbay." + component + ".cfg");
        return find("(?m)^" + key + " *= *(.*)$", Files.readString(file));
    }

    private static List<String> find(String regex, String text) {
        return Pattern.compile(regex).matcher(text).results().map(match -> match.group(1)).toList();
    }

    private static List<Path> testSources() throws IOException {
        var sources = new ArrayList<>(SourceTree.sources("test"));
        sources.addAll(SourceTree.sources(ROOT.resolve("itests"), "test"));
        return sources;
    }
}
