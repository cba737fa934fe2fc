package io.patchbay.security.realm;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.api.permission.Action;
import io.patchbay.security.RealmFixture;
import io.patchbay.security.record.GrantRecord;
import io.patchbay.security.record.GroupRecord;
import io.patchbay.security.record.RealmRecord;
import io.patchbay.testkit.TestClient;
import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Uri;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.lang.management.ManagementFactory;
import java.lang.ref.Reference;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/** Tests that sessions and realms do not multiply the records that the quota counts once. */
@Tag("slow")
class PolicyMemoryTest {
    private final List<String> names = IntStream.range(0, 2_000).mapToObj(i -> "g" + i).toList();
    private final RealmRecord realm =
            new RealmFixture("[{\"uri\": \"shop\"}]").security("shop").policy().state().realm();
    private final RealmSnapshot large =
            RealmSnapshot.of(
                    realm,
                    names.stream().map(name -> new GroupRecord(name, List.of(), Map.of())).toList(),
                    List.of(),
                    names.stream().map(PolicyMemoryTest::grant).toList());

    private static GrantRecord grant(String group) {
        return new GrantRecord(
                "group/" + group,
                false,
                new TreeSet<>(List.of("wamp.call")),
                Uri.of("app." + group),
                MatchPolicy.EXACT);
    }

    @Test
    void realmsShareGroupsAndGrantsOfPrototype() {
        RealmSnapshot empty = RealmSnapshot.of(realm, List.of(), List.of(), List.of());
        IntFunction<Object> child =
                i -> {
                    var policy = new EffectiveRealmPolicy(empty, large);
                    policy.permissions("", names, names);
                    return policy;
                };

        assertThat(retainedBytesEach(50, child)).isLessThan(100_000);
    }

    @Test
    void roleSetTakesLessThanOneReferencePerRole() {
        var policy = new EffectiveRealmPolicy(large, null);

        assertThat(retainedBytesEach(1_000, i -> policy.permissions("", List.of("g" + i), names)))
                .isLessThan(2L * names.size());
    }

    @Test
    void keepsFrequentRoleSetWhileOthersComeAndGo() {
        var policy = new EffectiveRealmPolicy(large, null);
        CompiledPermissions frequent = policy.permissions("", List.of(), List.of());

        for (String name : names) {
            policy.permissions("", List.of(name), List.of());
            assertThat(policy.permissions("", List.of(), List.of())).isSameAs(frequent);
        }
    }

    @Test
    void roleSetsShareCacheButNoDecisions() {
        var policy = new EffectiveRealmPolicy(large, null);

        for (int i = 0; i < 10_000; i++) {
            List<String> groups = List.of("g" + i % 2, "g" + (2 + i % 1_997));
            CompiledPermissions granted = policy.permissions("", groups, groups);
            assertThat(granted.isAllowed(Action.CALL, Uri.of("app.g0"), MatchPolicy.EXACT))
                    .isEqualTo(i % 2 == 0);
        }
    }

    @Test
    void pendingLoginKeepsNoCopyOfLargeUser() {
        String json =
                """
                [{"uri": "shop", "users": [{"username": "ann", "meta": {"x": %s}, "authorized_keys": %s}]}]
                """
                        .formatted(
                                Collections.nCopies(900, "{}"),
                                IntStream.range(0, 100)
                                        .mapToObj(i -> "\"%064d\"".formatted(i))
                                        .toList());
        StoredRealmSecurity security = new RealmFixture(json).security("shop");

        assertThat(retainedBytesEach(1_000, i -> security.login("ann", TestClient.local())))
                .isLessThan(5_000);
    }

    private static long retainedBytesEach(int count, IntFunction<Object> factory) {
        Object first = factory.apply(count); // builds what is shared
        long before = liveBytes();
        List<Object> instances = IntStream.range(0, count).mapToObj(factory).toList();
        long growth = liveBytes() - before;
        Reference.reachabilityFence(List.of(first, instances, factory));
        return growth / count;
    }

    private static long liveBytes() {
        System.gc();
        return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
    }
}
