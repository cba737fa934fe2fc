package io.patchbay.security.realm;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.security.LoginFixture;
import io.patchbay.security.authentication.LoginService;
import io.patchbay.security.dynamic.AuthProcedureClient;
import io.patchbay.security.dynamic.DynamicAuthorizer;
import io.patchbay.security.password.PasswordHashExecutor;
import io.patchbay.security.password.PasswordOptions;
import io.patchbay.security.record.RecordId;
import io.patchbay.security.record.RecordJsonCodec;
import io.patchbay.security.record.UserRecord;
import io.patchbay.security.record.UserRevision;
import io.patchbay.security.repository.SecurityRepository;
import io.patchbay.spi.store.Change;
import io.patchbay.testsupport.MemoryStore;
import io.patchbay.wamp.Uri;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.Map;
import java.util.Random;

/**
 * Measures lookup time and heap usage outside the store with many users. Run it with {@code
 * -Dscale.users=1000000} for more users.
 */
@Tag("slow")
class UserScaleTest {
    private static final Logger LOG = LoggerFactory.getLogger(UserScaleTest.class);
    private static final int USERS = Integer.getInteger("scale.users", 20_000);
    private static final int LOOKUPS = 10_000;
    private static final Uri REALM = Uri.of("com.example.realm");

    private final MemoryStore store = new MemoryStore();
    private final SecurityRepository repository = new SecurityRepository(store);
    private final Random random = new Random(1);

    private static String name(int number) {
        return "user%08d".formatted(number);
    }

    /** Puts the realm and its users into the store, each with a password for every method. */
    private int populateStore() throws Exception {
        Map<String, Object> password;
        try (var hashExecutor = new PasswordHashExecutor(new PasswordHashExecutor.Limits(1, 1))) {
            password =
                    hashExecutor
                            .hashDeterministic(
                                    "realm",
                                    "user",
                                    "correct horse",
                                    PasswordOptions.DEFAULT.withCra(4096))
                            .toMap();
        }
        var realm =
                RecordId.realm(REALM).put(RecordJsonCodec.write(Map.of("uri", REALM.toString())));
        commit(realm);
        commit(
                RecordId.group(REALM, "customers")
                        .put(RecordJsonCodec.write(Map.of("name", "customers"))));
        int bytes = 0;
        for (int i = 0; i < USERS; i++) {
            var user =
                    new UserRecord(
                            name(i),
                            true,
                            List.of("customers"),
                            List.of(),
                            List.of(),
                            Map.of(),
                            null,
                            password,
                            UserRevision.of(""));
            byte[] value = RecordJsonCodec.write(user.toJson());
            bytes = value.length;
            commit(RecordId.user(REALM, name(i)).put(value));
        }
        return bytes;
    }

    private void commit(Change change) {
        repository.commit(List.of(change)).toCompletableFuture().join();
    }

    @Test
    void findsUsersWithoutCachingThemOnHeap() throws Exception {
        int bytes = populateStore();
        long before = usedHeap();
        long start = System.nanoTime();

        try (var directory =
                new StoredRealmDirectory(
                        repository,
                        new LoginFixture(LoginService.ThrottleSettings.DEFAULT).loginService(),
                        unboundAuthorizer())) {
            long millis = (System.nanoTime() - start) / 1_000_000;
            StoredRealmSecurity security = directory.find(REALM).orElseThrow();
            measureLookup(security);
            long nanosPerLookup = measureLookup(security);
            long heap = usedHeap() - before;
            LOG.info(
                    "{} users of {} bytes: {} ms to load the realm, {} ns per lookup,"
                            + " {} bytes of heap outside the store",
                    USERS,
                    bytes,
                    millis,
                    nanosPerLookup,
                    heap);
            assertThat(bytes).isLessThan(570);
            assertThat(heap).isLessThan(4 << 20);
            assertThat(security.account(name(USERS))).isEmpty();
        }
    }

    /** Returns the mean lookup time in nanoseconds. */
    private long measureLookup(StoredRealmSecurity security) {
        long start = System.nanoTime();
        for (int i = 0; i < LOOKUPS; i++) {
            String name = name(random.nextInt(USERS));
            assertThat(security.account(name)).isPresent();
        }
        return (System.nanoTime() - start) / LOOKUPS;
    }

    private static long usedHeap() {
        System.gc();
        return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
    }

    private static DynamicAuthorizer unboundAuthorizer() {
        return new DynamicAuthorizer(
                new AuthProcedureClient(AuthProcedureClient.Limits.DEFAULT),
                DynamicAuthorizer.CacheSettings.DEFAULT,
                System::nanoTime);
    }
}
