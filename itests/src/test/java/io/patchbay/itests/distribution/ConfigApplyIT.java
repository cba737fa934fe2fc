package io.patchbay.itests.distribution;

import static io.patchbay.itests.distribution.RouterProcess.eventually;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.itests.client.Caller;
import io.patchbay.itests.client.Exercises;
import io.patchbay.json.Json;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Tests that the files of realms, APIs, bridges and relays follow one ownership rule. */
class ConfigApplyIT {

    private static final Pattern VERSION = Pattern.compile("(\\w+)\\.invalid");
    private static final String ABSENT = "absent";

    /** A kind of record. Each record has a name and carries a version in a host name. */
    private enum Kind {
        REALM("realms.json", "bondy.realm.create", "bondy.realm.get"),
        API("apis.json", "bondy.http_gateway.api.load", "bondy.http_gateway.api.get"),
        BRIDGE("bridges.json", "bondy.bridge.link.add", "bondy.bridge.link.get"),
        RELAY("io.patchbay.relay.cfg", "bondy.router.bridge.add", "bondy.router.bridge.get");

        final String file;
        final String create;
        final String get;

        Kind(String file, String create, String get) {
            this.file = file;
            this.create = create;
            this.get = get;
        }

        Map<String, Object> record(String name, String version) {
            String host = version + ".invalid";
            return switch (this) {
                case REALM -> Map.of("uri", name, "description", host);
                case API ->
                        Map.of(
                                "id",
                                name,
                                "name",
                                host,
                                "realm_uri",
                                ManagedRouter.REALM,
                                "versions",
                                Map.of());
                case BRIDGE -> Map.of("name", name, "connector", "http", "url", "http://" + host);
                case RELAY ->
                        Map.of(
                                "name",
                                name,
                                "endpoint",
                                host + ":1",
                                "realms",
                                List.of(Map.of("uri", "a")));
            };
        }
    }

    private ManagedRouter router;
    private List<?> initialRealms;

    private void declare(Kind kind, Map<String, String> versions) throws IOException {
        var records = new ArrayList<Object>(kind == Kind.REALM ? initialRealms : List.of());
        versions.forEach((name, version) -> records.add(kind.record(name, version)));
        Path draft = router.process().base().resolve("draft");
        switch (kind) {
            case REALM, API -> Files.write(draft, Json.write(records));
            case BRIDGE -> Files.write(draft, Json.write(Map.of("links", records)));
            case RELAY -> Files.writeString(draft, relayKeys(versions));
        }
        Files.move(draft, router.process().etc(kind.file), StandardCopyOption.ATOMIC_MOVE);
    }

    private static String relayKeys(Map<String, String> versions) {
        String keys = "relay.%1$s.endpoint = %2$s.invalid:1\nrelay.%1$s.realm.a.uri = a\n";
        return versions.entrySet().stream()
                .map(entry -> keys.formatted(entry.getKey(), entry.getValue()))
                .collect(Collectors.joining());
    }

    private void declareAll(Map<String, String> versions) throws IOException {
        for (Kind kind : Kind.values()) {
            declare(kind, versions);
        }
    }

    private String version(Kind kind, String name) throws IOException {
        try (Caller admin = router.admin()) {
            Caller.Response response = admin.call(kind.get, name);
            Matcher matcher = VERSION.matcher(response.args().toString());
            return response.error() == null && matcher.find() ? matcher.group(1) : ABSENT;
        }
    }

    private void awaitVersion(String name, String expected, Kind... kinds) {
        for (Kind kind : kinds) {
            eventually().until(() -> version(kind, name).equals(expected));
        }
    }

    private void awaitPlans(Kind... kinds) {
        List<String> files = List.of(kinds).stream().map(kind -> kind.file).sorted().toList();
        eventually().until(() -> planFiles().equals(files));
    }

    private List<Object> planFiles() throws IOException {
        try (Caller admin = router.admin()) {
            return admin.result("bondy.config.plan.list") instanceof List<?> plans
                    ? plans.stream().map(plan -> Caller.dict(plan).get("file")).toList()
                    : List.of();
        }
    }

    @Test
    @Exercises({"bondy.config.plan.list", "bondy.config.plan.apply"})
    void appliesOwnedEditsAtOnceAndOthersAfterConfirmation(@TempDir Path folder) throws Exception {
        Kind[] all = Kind.values();
        try (ManagedRouter started = ManagedRouter.start(folder)) {
            router = started;
            RouterProcess process = router.process();
            initialRealms = (List<?>) Json.read(Files.readAllBytes(process.etc("realms.json")));
            declareAll(Map.of("owned", "first"));
            awaitVersion("owned", "first", all);
            declareAll(Map.of("owned", "second"));
            awaitVersion("owned", "second", all);

            try (Caller admin = router.admin()) {
                for (Kind kind : all) {
                    Caller.Response created = admin.call(kind.create, kind.record("other", "api"));
                    assertThat(created.error()).as("%s: %s", kind, created).isNull();
                }
            }
            declareAll(Map.of("owned", "third", "other", "file"));
            awaitPlans(all);
            process.kill();
            process.start();
            awaitPlans(all);
            Cli cli = Cli.of(process.base());
            assertThat(cli.run("config apply --dry-run"))
                    .contains("realm other", "API other", "link other", "relay other");
            awaitVersion("owned", "second", all);
            awaitVersion("other", "api", all);

            cli.run("config apply");
            awaitVersion("owned", "third", all);
            awaitVersion("other", "file", all);

            declareAll(Map.of("other", "file"));
            awaitVersion("owned", ABSENT, Kind.API, Kind.BRIDGE, Kind.RELAY);
            awaitPlans(Kind.REALM);
            assertThat(version(Kind.REALM, "owned")).isEqualTo("third");
            try (Caller admin = router.admin()) {
                String apply = "bondy.config.plan.apply";
                ManagedRouter.assertRejected(admin, "bondy.error.not_found", "plan", apply, "old");
                List<?> plans = (List<?>) admin.result("bondy.config.plan.list");
                assertThat(admin.call(apply, Caller.dict(plans.getFirst()).get("id")).error())
                        .isNull();
            }
            awaitVersion("owned", ABSENT, Kind.REALM);
            awaitPlans();
        }
    }
}
