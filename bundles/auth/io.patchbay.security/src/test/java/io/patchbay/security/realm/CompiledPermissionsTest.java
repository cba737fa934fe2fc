package io.patchbay.security.realm;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;

import io.patchbay.api.permission.Action;
import io.patchbay.security.record.GrantRecord;
import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Uri;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;

class CompiledPermissionsTest {
    @ParameterizedTest(name = "{0} {1} covers {2}: {3}")
    @CsvSource({
        "EXACT,com.a,com.a,true",
        "EXACT,com.a,com.a.b,false",
        "PREFIX,com.a,com.a.b,true",
        "PREFIX,com.a,com.ab,true",
        "PREFIX,com.a.,com.ab,false",
        "PREFIX,com.a,com,false",
        "WILDCARD,com..b,com.a.b,true",
        "WILDCARD,com..b,com.b,false",
        "WILDCARD,com..b,com.a.c,false",
        "WILDCARD,com..b,com.a.a.b,false",
        "WILDCARD,..,a.b.c,true",
        "WILDCARD,..,a.b,false",
        "WILDCARD,.b.,a.b.c,true"
    })
    void grantCoversMatchingUris(MatchPolicy match, String uri, String candidate, boolean covered) {
        var grant = new CompiledGrant(false, 1, Uri.of(uri), match);

        assertThat(grant.covers(Uri.of(candidate))).isEqualTo(covered);
    }

    @ParameterizedTest(name = "{0} {1} covers all of {2} {3}: {4}")
    @CsvSource({
        "EXACT,com.a,PREFIX,com.a,false",
        "EXACT,com.a,WILDCARD,com.a,true",
        "EXACT,com.,WILDCARD,com.,false",
        "PREFIX,com.a,PREFIX,com.a,true",
        "PREFIX,com.a,PREFIX,com.a.b,true",
        "PREFIX,com.a.,PREFIX,com.a,false",
        "PREFIX,com.a.,WILDCARD,com.a..c,true",
        "PREFIX,com.a.,WILDCARD,com.a.,true",
        "PREFIX,com.a.b,WILDCARD,com.a..c,false",
        "PREFIX,com.a..,WILDCARD,com.a..c,false",
        "PREFIX,com,WILDCARD,.a,false",
        "PREFIX,'',WILDCARD,.a,true",
        "PREFIX,'',PREFIX,'',true",
        "WILDCARD,com..c,PREFIX,com.a.c,false",
        "WILDCARD,com..c,WILDCARD,com..c,true",
        "WILDCARD,com..c,WILDCARD,com.a.c,true",
        "WILDCARD,com.a.c,WILDCARD,com..c,false",
        "WILDCARD,com..,WILDCARD,com..c,true"
    })
    void allowsPatternOnlyIfFullyCovered(
            MatchPolicy match, String uri, MatchPolicy policy, String pattern, boolean covered) {
        var permissions = new CompiledPermissions(List.of(grant(Action.SUBSCRIBE, uri, match)));

        assertThat(permissions.isAllowed(Action.SUBSCRIBE, Uri.of(pattern), policy))
                .isEqualTo(covered);
        assertThat(permissions.isAllowed(Action.PUBLISH, Uri.of(pattern), policy)).isFalse();
    }

    @ParameterizedTest
    @EnumSource(names = {"PREFIX", "WILDCARD"})
    void patternsIntersectIfSomeUriMatchesBoth(MatchPolicy policy) {
        List<Uri> patterns = uris(List.of("", "a", "ab"));
        List<Uri> uris = uris(List.of("a", "ab", "c"));
        for (Uri first : patterns) {
            for (Uri second : patterns) {
                boolean expected =
                        uris.stream()
                                .anyMatch(
                                        uri ->
                                                policy.matches(first, uri)
                                                        && MatchPolicy.WILDCARD.matches(
                                                                second, uri));

                assertThat(
                                new CompiledGrant(true, 1, first, policy)
                                        .intersects(second, MatchPolicy.WILDCARD))
                        .as("%s and %s", first, second)
                        .isEqualTo(expected);
                assertThat(
                                new CompiledGrant(true, 1, second, MatchPolicy.WILDCARD)
                                        .intersects(first, policy))
                        .as("%s and %s", second, first)
                        .isEqualTo(expected);
            }
        }
    }

    @ParameterizedTest
    @CsvSource({
        "EXACT, a.{authid}",
        "EXACT, a.{authid}.ab",
        "EXACT, a.ab.{authid}",
        "PREFIX, a.{authid}.",
        "PREFIX, a.{authid}.a",
        "PREFIX, a.ab.{authid}.",
        "WILDCARD, a..{authid}",
        "WILDCARD, a.{authid}.",
        "WILDCARD, a.{authid}..ab"
    })
    void perUserGrantDecidesLikeItsExpansion(MatchPolicy match, String pattern) {
        List<Uri> requests =
                uris(List.of("", "a", "ab", "abc", "{", "{authid}")).stream()
                        .flatMap(uri -> Stream.of(uri, Uri.of("a." + uri)))
                        .toList();
        for (String user : List.of("a", "ab", "{authid}")) {
            for (boolean denies : List.of(false, true)) {
                var base = grant(denies ? Action.CALL : Action.PUBLISH, "", MatchPolicy.PREFIX);
                var expansion =
                        new CompiledGrant(
                                denies,
                                1 << Action.CALL.ordinal(),
                                Uri.of(pattern.replace("{authid}", user)),
                                match);
                var expected = new CompiledPermissions(List.of(base, expansion));
                var actual =
                        new CompiledPermissions(List.of(base, stored(denies, pattern, match)))
                                .forUser(user);
                for (MatchPolicy policy : MatchPolicy.values()) {
                    assertThat(requests)
                            .as("%s requests of %s, denies: %s", policy, user, denies)
                            .allMatch(
                                    uri ->
                                            actual.isAllowed(Action.CALL, uri, policy)
                                                    == expected.isAllowed(
                                                            Action.CALL, uri, policy));
                }
            }
        }
    }

    @ParameterizedTest
    @EnumSource
    void indexFindsTheGrantsThatCoverARequest(MatchPolicy match) {
        List<Uri> patterns = uris(List.of("", "a", "ab"));
        for (Uri granted : patterns) {
            var grant = grant(Action.SUBSCRIBE, granted.toString(), match);
            var permissions = new CompiledPermissions(List.of(grant));
            for (MatchPolicy policy : MatchPolicy.values()) {
                assertThat(patterns)
                        .as("%s requests with a grant on %s", policy, granted)
                        .allMatch(
                                uri ->
                                        permissions.isAllowed(Action.SUBSCRIBE, uri, policy)
                                                == grant.covers(uri, policy));
            }
        }
    }

    @ParameterizedTest
    @EnumSource
    void allocatesNothingPerGrantOfUser(MatchPolicy policy) {
        int count = 5_000;
        String user = "%".repeat(254);
        var permissions =
                new CompiledPermissions(
                                IntStream.range(0, count)
                                        .mapToObj(
                                                i ->
                                                        stored(
                                                                false,
                                                                "app.{authid}." + i,
                                                                MatchPolicy.EXACT))
                                        .toList())
                        .forUser(user);
        Uri uri = Uri.of("app." + Uri.toComponent(user) + ".x");
        var threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        assertThat(permissions.isAllowed(Action.CALL, uri, policy)).isFalse();

        long before = threads.getCurrentThreadAllocatedBytes();
        permissions.isAllowed(Action.CALL, uri, policy);

        assertThat(threads.getCurrentThreadAllocatedBytes() - before).isLessThan(8L * count);
    }

    private static CompiledGrant stored(boolean denies, String uri, MatchPolicy match) {
        return CompiledGrant.of(
                new GrantRecord(
                        "all", denies, new TreeSet<>(List.of("wamp.call")), Uri.of(uri), match));
    }

    /** Returns all URIs with two or three of the components. */
    private static List<Uri> uris(List<String> components) {
        return components.stream()
                .flatMap(first -> components.stream().map(second -> first + "." + second))
                .flatMap(
                        two ->
                                Stream.concat(
                                        Stream.of(two),
                                        components.stream().map(third -> two + "." + third)))
                .map(Uri::of)
                .toList();
    }

    @Test
    void deniesByDefault() {
        for (Action action : Action.values()) {
            assertThat(allows(new CompiledPermissions(List.of()), action, "com.a")).isFalse();
        }
    }

    @Test
    void combinesGrants() {
        var permissions =
                new CompiledPermissions(
                        List.of(
                                grant(Action.CALL, "com.", MatchPolicy.PREFIX),
                                grant(Action.PUBLISH, "com.a", MatchPolicy.EXACT),
                                grant(Action.SUBSCRIBE, "", MatchPolicy.PREFIX)));

        assertThat(allows(permissions, Action.CALL, "com.a")).isTrue();
        assertThat(allows(permissions, Action.PUBLISH, "com.a")).isTrue();
        assertThat(allows(permissions, Action.PUBLISH, "com.b")).isFalse();
        assertThat(allows(permissions, Action.SUBSCRIBE, "org.b")).isTrue();
        assertThat(allows(permissions, Action.REGISTER, "com.a")).isFalse();
    }

    @ParameterizedTest(name = "{0} {1} intersects {2} {3}: {4}")
    @CsvSource({
        "EXACT,com.a,PREFIX,com.,true",
        "EXACT,com.a,WILDCARD,com.,true",
        "EXACT,com.a.b,WILDCARD,com.,false",
        "PREFIX,com.a,PREFIX,com,true",
        "PREFIX,com,PREFIX,com.a,true",
        "PREFIX,org,PREFIX,com.a,false",
        "PREFIX,com.a,WILDCARD,.ab.c,true",
        "PREFIX,com.a.b.c.d,WILDCARD,.a.b,false",
        "WILDCARD,.b,PREFIX,com.,true",
        "WILDCARD,.b,PREFIX,com.c,false",
        "WILDCARD,com..c,WILDCARD,.b.,true",
        "WILDCARD,com..c,WILDCARD,.b.d,false",
        "WILDCARD,com..c,WILDCARD,.b,false"
    })
    void deniesPatternThatIntersectsDenyGrant(
            MatchPolicy match, String uri, MatchPolicy policy, String pattern, boolean intersects) {
        var permissions =
                new CompiledPermissions(
                        List.of(
                                grant(Action.SUBSCRIBE, "", MatchPolicy.PREFIX),
                                new CompiledGrant(
                                        true,
                                        1 << Action.SUBSCRIBE.ordinal(),
                                        Uri.of(uri),
                                        match)));

        assertThat(permissions.isAllowed(Action.SUBSCRIBE, Uri.of(pattern), policy))
                .isEqualTo(!intersects);
    }

    @Test
    void denyOverridesAllow() {
        var permissions =
                new CompiledPermissions(
                        List.of(
                                grant(Action.CALL, "", MatchPolicy.PREFIX),
                                grant(Action.CALL, "com.a", MatchPolicy.EXACT),
                                new CompiledGrant(
                                        true,
                                        1 << Action.CALL.ordinal(),
                                        Uri.of("com.a"),
                                        MatchPolicy.PREFIX)));

        assertThat(allows(permissions, Action.CALL, "com.b")).isTrue();
        assertThat(allows(permissions, Action.CALL, "com.a")).isFalse();
        assertThat(allows(permissions, Action.CALL, "com.a.b")).isFalse();
    }

    @Test
    void staysCorrectWhenUrisExceedCacheCapacity() {
        var permissions =
                new CompiledPermissions(List.of(grant(Action.CALL, "com.1", MatchPolicy.PREFIX)));

        for (int round = 0; round < 2; round++) {
            for (int i = 0; i < 10_000; i++) {
                assertThat(allows(permissions, Action.CALL, "com." + i))
                        .isEqualTo(String.valueOf(i).startsWith("1"));
            }
        }
        assertThat(allows(permissions, Action.CALL, "com.1" + "x".repeat(100_000))).isTrue();
    }

    private static boolean allows(CompiledPermissions permissions, Action action, String uri) {
        return permissions.isAllowed(action, Uri.of(uri), MatchPolicy.EXACT);
    }

    private static CompiledGrant grant(Action action, String uri, MatchPolicy match) {
        return new CompiledGrant(false, 1 << action.ordinal(), Uri.of(uri), match);
    }
}
