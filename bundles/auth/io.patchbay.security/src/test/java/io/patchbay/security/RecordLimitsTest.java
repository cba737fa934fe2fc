package io.patchbay.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.patchbay.security.record.RecordId;
import io.patchbay.security.record.RecordJsonCodec;
import io.patchbay.spi.store.Change;
import io.patchbay.wamp.Uri;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

class RecordLimitsTest {
    private static final Uri REALM = Uri.of("shop");

    private final SecurityHarness harness =
            new SecurityHarness(
                    """
            [{"uri": "shop", "authmethods": ["trust"],
              "users": [{"username": "ann"}, {"username": "bob"}],
              "groups": [{"name": "staff"}],
              "sources": [{"usernames": "all", "authmethod": "trust", "cidr": "127.0.0.0/8"}]}]
            """);

    @AfterEach
    void close() {
        harness.close();
    }

    private boolean call(String procedure, Map<String, Object> arguments) {
        var ann = harness.login(REALM, "ann", "trust", "").orElseThrow();
        return harness.call(ann, procedure, arguments).isPresent();
    }

    private static List<String> names(String prefix, int count) {
        return IntStream.range(0, count).mapToObj(i -> prefix + i).toList();
    }

    private static Object nested(int depth) {
        return depth == 0 ? 1 : List.of(nested(depth - 1));
    }

    private static Map<String, Object> source(List<String> usernames, Object meta) {
        return Map.of("usernames", usernames, "authmethod", "tls", "cidr", "::1/128", "meta", meta);
    }

    private static Map<String, Object> grant(int roles, int permissions, int resources) {
        return Map.of(
                "data",
                Map.of(
                        "roles",
                        Collections.nCopies(roles, "bob"),
                        "permissions",
                        names("com.example.p", permissions),
                        "resources",
                        names("r", resources).stream().map(uri -> Map.of("uri", uri)).toList()));
    }

    private static Arguments limit(
            String procedure, int largest, IntFunction<Map<String, Object>> request) {
        return arguments(procedure, largest, request);
    }

    private static Stream<Arguments> metaLimits(int largest, IntFunction<Object> meta) {
        return Stream.of(
                limit(
                        "user.add",
                        largest,
                        n -> Map.of("data", Map.of("username", "new", "meta", meta.apply(n)))),
                limit(
                        "user.update",
                        largest,
                        n -> Map.of("username", "bob", "data", Map.of("meta", meta.apply(n)))),
                limit(
                        "group.add",
                        largest,
                        n -> Map.of("data", Map.of("name", "new", "meta", meta.apply(n)))),
                limit(
                        "group.update",
                        largest,
                        n -> Map.of("name", "staff", "data", Map.of("meta", meta.apply(n)))),
                limit(
                        "source.add",
                        largest,
                        n -> Map.of("data", source(List.of("bob"), meta.apply(n)))));
    }

    static Stream<Arguments> limits() {
        Map<String, Object> nineKib = Map.of("x", "x".repeat(9 * 1024));
        return Stream.of(
                        metaLimits(999, n -> Map.of("x", Collections.nCopies(n, Map.of()))),
                        metaLimits(16_383, n -> Map.of("x", ",".repeat(n))),
                        metaLimits(15, n -> Map.of("x", nested(n))),
                        metaLimits(
                                100,
                                n ->
                                        names("k", n).stream()
                                                .collect(Collectors.toMap(key -> key, key -> 1))),
                        Stream.of(
                                limit(
                                        "source.add",
                                        1_000,
                                        n ->
                                                Map.of(
                                                        "data",
                                                        source(
                                                                Collections.nCopies(n, "bob"),
                                                                Map.of()))),
                                limit(
                                        "source.add",
                                        100,
                                        n ->
                                                Map.of(
                                                        "data",
                                                        source(
                                                                Collections.nCopies(n, "bob"),
                                                                nineKib))),
                                limit("grant.create", 10, n -> grant(n, 10, 10)),
                                limit("grant.create", 10, n -> grant(10, 10, n)),
                                limit("grant.create", 100, n -> grant(1, n, 1))))
                .flatMap(limits -> limits);
    }

    @ParameterizedTest(name = "{0} up to {1}")
    @MethodSource("limits")
    void rejectsRequestsAboveALimit(
            String procedure, int largest, IntFunction<Map<String, Object>> request) {
        assertThat(call(procedure, request.apply(largest + 1))).isFalse();
        assertThat(call(procedure, request.apply(largest))).isTrue();
    }

    /** Stores groups without validation, as a merge does. */
    private void storeGroups(
            int count, IntFunction<List<String>> parents, Map<String, Object> meta) {
        commit(
                IntStream.range(0, count)
                        .mapToObj(
                                i ->
                                        RecordId.group(REALM, "g" + i)
                                                .put(
                                                        RecordJsonCodec.write(
                                                                Map.of(
                                                                        "name",
                                                                        "g" + i,
                                                                        "groups",
                                                                        parents.apply(i),
                                                                        "meta",
                                                                        meta))))
                        .toList());
    }

    private void commit(List<Change> changes) {
        SecurityHarness.done(harness.realms.repository().commit(changes));
    }

    @Test
    void limitsMembershipsAcrossCalls() {
        storeGroups(257, i -> List.of(), Map.of());

        assertThat(call("user.add_groups", Map.of("username", "bob", "groups", names("g", 256))))
                .isTrue();
        assertThat(call("user.add_groups", Map.of("username", "bob", "groups", "g256"))).isFalse();
        assertThat(call("group.add_groups", Map.of("name", "staff", "groups", names("g", 256))))
                .isTrue();
        assertThat(call("group.add_groups", Map.of("name", "staff", "groups", "g256"))).isFalse();
    }

    @Test
    void limitsTheGroupsOfARealmAndIgnoresALongCycle() {
        storeGroups(1_998, i -> List.of("g" + (i + 1) % 1_998), Map.of());

        assertThat(harness.realms.security("shop").policy().expandGroups(List.of("g0")))
                .containsExactly("g0");
        assertThat(call("group.add", Map.of("data", Map.of("name", "last")))).isTrue();
        assertThat(call("group.add", Map.of("data", Map.of("name", "excess")))).isFalse();
    }

    @Test
    void refusesALoginWhoseMergedMetaIsTooLarge() {
        storeGroups(12, i -> List.of(), Map.of("x", names("v", 900)));

        call("user.add_groups", Map.of("username", "bob", "groups", names("g", 11)));
        assertThat(harness.login(REALM, "bob", "trust", "")).isPresent();
        call("user.add_groups", Map.of("username", "bob", "groups", "g11"));
        assertThat(harness.login(REALM, "bob", "trust", "")).isEmpty();
    }

    @Test
    void disablesAUserWhomAMergeTookAboveTheLimits() {
        storeGroups(300, i -> List.of(), Map.of());
        Object bob =
                Map.of(
                        "username",
                        "bob",
                        "groups",
                        names("g", 300),
                        "meta",
                        Map.of("x", names("v", 1_500)));
        commit(List.of(RecordId.user(REALM, "bob").put(RecordJsonCodec.write(bob))));

        assertThat(call("user.disable", Map.of("username", "bob"))).isTrue();
    }

    @Test
    void rejectsNamesThatTheStoreCannotHold() {
        Object grant = Map.of("roles", "bob", "permissions", List.of("p".repeat(1024)), "uri", "a");

        assertThat(call("grant.create", Map.of("data", grant))).isFalse();
        assertThat(call("group.add", Map.of("data", Map.of("name", "\ud800")))).isFalse();
    }
}
