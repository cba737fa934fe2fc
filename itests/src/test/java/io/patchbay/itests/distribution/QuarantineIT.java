package io.patchbay.itests.distribution;

import static io.patchbay.itests.distribution.RouterProcess.eventually;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.patchbay.store.backup.BackupFile;
import io.patchbay.store.file.StoredRecord;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.zip.GZIPOutputStream;

/** Starts a router whose store has records of every type that cannot be loaded. */
class QuarantineIT {
    private static final String MASTER = "com.leapsight.bondy";

    @TempDir private Path folder;

    /** A record, with {@code |} between the parts of its key, and the call that deletes it. */
    private record Case(String map, String key, String procedure, Object... args) {}

    private static List<Case> cases(String name) {
        String range = "10.0.0." + (int) name.charAt(0) + "/32";
        Object denial =
                Map.of(
                        "roles",
                        "all",
                        "effect",
                        "deny",
                        "permissions",
                        List.of("wamp.call"),
                        "uri",
                        name);
        return List.of(
                new Case("security.realms", name, "realm.delete", name),
                new Case("security.users", "shop|u" + name, "user.delete", "shop", "u" + name),
                new Case("security.groups", "shop|" + name, "group.delete", "shop", name),
                new Case("security.groups", MASTER + "|" + name, "group.delete", MASTER, name),
                new Case(
                        "security.sources",
                        "shop|all|" + range + "|password",
                        "source.delete",
                        "shop",
                        "all",
                        range),
                new Case(
                        "security.grants",
                        "shop|all|deny|exact|" + name + "|wamp.call",
                        "grant.revoke",
                        "shop",
                        denial),
                new Case("gateway.apis", name, "http_gateway.api.delete", name),
                new Case("bridge.links", name, "bridge.link.remove", name),
                new Case("bridge.mappings", name, "bridge.remove", name),
                new Case("relays", name, "router.bridge.remove", name),
                new Case("rpc_services", name, "rpc_gateway.service.delete", name));
    }

    private static Map<String, byte[]> values() throws IOException {
        var bomb = new ByteArrayOutputStream();
        try (var out = new GZIPOutputStream(bomb)) {
            for (int i = 0; i < 200; i++) {
                out.write(new byte[1 << 20]);
            }
        }
        return Map.of(
                "wide", ("{\"meta\":[" + "{},".repeat(300_000) + "{}]}").getBytes(UTF_8),
                "deep", ("[".repeat(1000) + "]".repeat(1000)).getBytes(UTF_8),
                "garbage", new byte[] {-1},
                "compressed", bomb.toByteArray());
    }

    @Test
    void becomesReadyAndDeletesEveryUnreadableRecord() throws Exception {
        var cases = new ArrayList<Case>();
        var records = new ArrayList<StoredRecord>();
        String shop =
                """
            {"uri": "shop", "history": [{"uri": "news", "is_durable": true}]}""";
        records.add(StoredRecord.of("security.realms", "shop", shop.getBytes(UTF_8)));
        values().forEach(
                        (name, value) -> {
                            for (Case each : cases(name)) {
                                cases.add(each);
                                records.add(
                                        StoredRecord.of(
                                                each.map, each.key.replace('|', '\0'), value));
                            }
                            // These are skipped when they are read, and are deleted with their
                            // realm or when they expire.
                            for (String map : List.of("aliases", "tickets", "tokens", "renewed")) {
                                records.add(
                                        StoredRecord.of("security." + map, "shop\0" + name, value));
                            }
                            records.add(
                                    StoredRecord.of(
                                            "history.subscriptions",
                                            "shop " + name + "0".repeat(32),
                                            value));
                        });
        Path backup = folder.resolve("backup");
        BackupFile.write(backup, "1".repeat(16), Instant.EPOCH, records, Optional.empty());

        try (var router =
                RouterProcess.in(folder, "-Xmx128m")
                        .withEnv("PATCHBAY_ADMIN_PASSWORD", AdminClient.PASSWORD)) {
            ProcessBuilder restore = router.script("store");
            restore.command()
                    .addAll(
                            List.of(
                                    "restore",
                                    Files.createDirectories(router.base().resolve("data/store"))
                                            .toString(),
                                    backup.toString()));
            Process process = restore.start();
            String output = new String(process.getInputStream().readAllBytes(), UTF_8);
            assertThat(process.waitFor()).as(output).isZero();

            router.start();

            // Users are not decoded at startup, so only the oversized one is counted.
            int reported = cases.size() - 3;
            assertThat(countReported(router)).as(router.log()).isEqualTo(reported);
            String token = Files.readString(router.base().resolve("data/admin-token")).strip();
            AdminClient admin = AdminClient.of(router);
            assertThat(admin.send("GET", "/realms").statusCode())
                    .as("a password login to the locked master realm")
                    .isGreaterThan(400);
            for (Case each : cases) {
                Object call =
                        Map.of("procedure", "bondy." + each.procedure, "args", List.of(each.args));
                var response = admin.send("POST", "/services/call", token, call);
                assertThat(response.statusCode())
                        .as("%s: %s", call, response.body())
                        .isEqualTo(200);
            }
            eventually().until(() -> countReported(router) == 0);
            assertThat(
                            admin.send(
                                            "POST",
                                            "/services/call",
                                            token,
                                            Map.of("procedure", "bondy.realm.list"))
                                    .body())
                    .contains("shop");
        }
    }

    private static int countReported(RouterProcess router) throws Exception {
        return router.problems("api_failed").size()
                + router.problems("record_quarantined").values().stream()
                        .mapToInt(message -> Integer.parseInt(message.split(" ")[0]))
                        .sum();
    }
}
