package io.patchbay.gateway.rest.action;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.patchbay.api.http.TargetUri;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

class UpstreamPoolTest {
    private long now;

    private UpstreamPool pool(String... urls) {
        return new UpstreamPool(List.of(urls), List.of(), () -> now);
    }

    private static String selectSix(UpstreamPool pool) {
        return Stream.generate(() -> pool.select(List.of()).base.getHost())
                .limit(6)
                .collect(Collectors.joining());
    }

    @Test
    void avoidsFailedServerUntilTrialRequestSucceeds() {
        UpstreamPool pool = pool("http://a", "http://b", "http://c");
        UpstreamPool.Server first = pool.servers().getFirst();
        assertThat(selectSix(pool)).isEqualTo("abcabc");

        pool.report(first, true);
        assertThat(selectSix(pool)).isEqualTo("bcbcbc");
        now += UpstreamPool.TRIAL_INTERVAL.toNanos();
        assertThat(selectSix(pool)).isEqualTo("abcbcb");

        pool.report(first, false);
        assertThat(selectSix(pool)).isEqualTo("cabcab");
    }

    @ParameterizedTest
    @CsvSource({
        "http://api.example.com/x,true",
        "http://a.b.example.org/x,true",
        "http://example.org/x,false",
        "http://api.example.com.evil.net/x,false"
    })
    void allowsOnlyListedHosts(String url, boolean isAllowed) {
        List<String> urls = List.of("http://api.example.com", url);
        List<String> allowed = List.of("API.example.com", "*.example.org");

        assertThat(catchThrowable(() -> new UpstreamPool(urls, allowed, () -> 0)) == null)
                .isEqualTo(isAllowed);
    }

    /** The client has requested {@code https://api/shop/items/1}. */
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "/shop/items/1|http://a:81/shop/items/1/?x=a b#c|https://api/shop/items/1/?x=a b#c",
                "/shop/items/1|HTTPS://A:81|https://api",
                "/shop/items/1|//b/login|https://api/login",
                "/shop/items/1|https://b:443/login|https://api/login",
                "/shop/items/1|http://api:81/login|https://api/login",
                "/shop/items/1|5; url='http://a:81/x'|5; url='https://api/x'",
                "/v2/items/1|http://a:81/v2/items/2|https://api/shop/items/2",
                "/v2/items/1|http://a:81/v20|https://api/v20",
                "/items/1|http://a:81/login|https://api/shop/login",
                "/items/1|http://a:82/other|http://a:82/other",
                "/items/1|http://a:81@evil/|http://a:81@evil/",
                "/items/1|https://id/?to=http://a:81/|https://id/?to=http://a:81/",
                "/items/1|/login|/login"
            })
    void rewritesUrlsOfItsServers(String upstreamPath, String location, String expected) {
        var inbound = new TargetUri("https", "api", 443, "/shop/items/1", "");
        var rewriter =
                new RedirectRewriter(pool("http://a:81", "http://b"), inbound, upstreamPath, "api");

        assertThat(rewriter.rewrite(location)).isEqualTo(expected);
    }
}
