package io.patchbay.itests.distribution;

import static io.patchbay.itests.distribution.RouterProcess.eventually;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.patchbay.itests.client.Caller;
import io.patchbay.json.Json;
import io.patchbay.support.memory.MemoryPolicy;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/** Fills the record quotas and the budgets of several tenants of one node at the same time. */
@Tag("load")
class FullTenantsIT {
    private static final long HEAP_BYTES = 256 << 20;
    private static final String UNAVAILABLE = "wamp.error.unavailable";
    private static final List<String> TENANTS = List.of("first", "second", "third");

    /** One character beyond Latin-1 doubles the size of a string. */
    private static final String TEXT = "€" + "x".repeat(15_000);

    private static final String REALM =
            """
            {"uri": "%s", "authmethods": ["trust"], "users": [{"username": "boss"}],
             "sources": [{"usernames": "all", "authmethod": "trust", "cidr": "127.0.0.0/8"}],
             "grants": [{"roles": ["boss"], "uri": "", "match": "prefix",
               "permissions": ["wamp.call", "wamp.subscribe"]}]}
            """;

    @Test
    void leavesRoomForWorkInProgress(@TempDir Path folder) throws Exception {
        var tenants = new ArrayList<Caller>();
        try (var router = ManagedRouter.start(folder, "PATCHBAY_OPTS", "-Xmx256m");
                Caller admin = router.admin()) {
            for (String realm : TENANTS) {
                admin.result(
                        "bondy.realm.create", Json.read(REALM.formatted(realm).getBytes(UTF_8)));
                Caller tenant = router.caller(realm, "boss");
                tenants.add(tenant);
                eventually().until(() -> tenant.call("bondy.ping").error() == null);
                fillRecords(tenant);
            }
            for (Caller tenant : tenants) {
                fillBudget(tenant);
            }

            RouterProcess process = router.process();
            assertThat(process.metric("patchbay_replication_charged_bytes"))
                    .isGreaterThan(MemoryPolicy.STORED_RECORDS.of(HEAP_BYTES) * 0.8);
            assertThat(process.metric("patchbay_memory_bytes"))
                    .isGreaterThan(MemoryPolicy.NODE.of(HEAP_BYTES) * 0.6);
            // Large messages, password hashes and an API import may each take this share.
            assertThat(process.liveHeapBytes())
                    .isLessThan(HEAP_BYTES - 3 * MemoryPolicy.DOCUMENT.of(HEAP_BYTES));
            admin.result(
                    "bondy.user.add",
                    ManagedRouter.MASTER,
                    Map.of("username", "operator", "password", "correct horse"));
            try (Caller newcomer = router.operator()) {
                assertThat(newcomer.call("bondy.ping").error()).isNull();
            }
        } finally {
            for (Caller tenant : tenants) {
                tenant.close();
            }
        }
    }

    /** Adds sources, because the node also keeps them decoded. */
    private static void fillRecords(Caller tenant) throws IOException {
        Caller.Response response;
        int count = 0;
        do {
            String cidr = "10.%d.%d.0/24".formatted(count / 256, count % 256);
            count++;
            var source = new HashMap<String, Object>();
            source.put("usernames", "all");
            source.put("authmethod", "trust");
            source.put("cidr", cidr);
            source.put("meta", Map.of("text", TEXT));
            response = tenant.call("bondy.source.add", source);
        } while (response.error() == null);
        assertThat(response.error()).as("%s", response).isEqualTo(UNAVAILABLE);
    }

    private static void fillBudget(Caller tenant) throws IOException {
        List<Object> errors = List.of();
        for (int batch = 0; errors.isEmpty(); batch++) {
            String prefix = TEXT.substring(0, 990) + batch + ".";
            errors =
                    tenant.subscribeErrors(
                            IntStream.range(0, 200).mapToObj(i -> prefix + i).toList());
        }
        assertThat(errors).containsOnly(UNAVAILABLE);
    }
}
