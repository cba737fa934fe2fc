package io.patchbay.http.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.patchbay.api.config.ConfigException;
import io.patchbay.api.config.SettingsBinder;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;

/** Tests the defense against DNS rebinding. */
class AllowedHostsTest {
    private static String get(ListenerFixture fixture, String host, String headers)
            throws IOException {
        return fixture.exchange(
                "GET /echo HTTP/1.1\r\nconnection: close\r\nhost: "
                        + host
                        + "\r\n"
                        + headers
                        + "\r\n");
    }

    @Test
    void allowsOnlyLocalNamesAddressesAndListedHosts() throws IOException {
        try (var fixture = new ListenerFixture("allowed.hosts", "A.example, *.b.example")) {
            fixture.mountEcho("/echo");

            String allowed =
                    "localhost LOCALHOST.:9 app.localhost node1 127.0.0.1:9 192.0.2.1 [::1]:9"
                            + " [::ffff:127.0.0.1] a.example a.example.:9 x.y.b.example";
            for (String host : allowed.split(" ", -1)) {
                assertThat(get(fixture, host, "")).as(host).startsWith("HTTP/1.1 200 ");
            }
            String refused =
                    "evil.example localhost.evil.example 127.0.0.1.evil.example evil.notlocalhost"
                            + " x.a.example b.example xb.example evil.";
            for (String host : refused.split(" ", -1)) {
                assertThat(get(fixture, host, ""))
                        .as(host)
                        .startsWith("HTTP/1.1 421 ")
                        .contains("allowed.hosts", "proxy.trusted");
            }
        }
    }

    @ParameterizedTest
    @CsvSource({
        "127.0.0.1, '', evil.example, x-forwarded-for: 192.0.2.1, 421",
        "127.0.0.1, '', evil.example, upgrade: websocket|connection: upgrade, 421",
        "0.0.0.0, '', evil.example, accept: */*, 421",
        "0.0.0.0, '', public.example, x-forwarded-for: 192.0.2.1, 200",
        "127.0.0.1, 127.0.0.1, public.example, x-forwarded-for: 192.0.2.1, 200",
        "127.0.0.1, 127.0.0.1, evil.example, accept: */*, 421",
        "127.0.0.1, 127.0.0.1, evil.example, x-forwarded-for: 127.0.0.1, 421",
        "127.0.0.1, 127.0.0.1, evil.example, x-forwarded-host: localhost|x-forwarded-proto: https, 421",
        "127.0.0.1, 127.0.0.1, localhost, x-forwarded-host: evil.example, 421",
    })
    void checksHostUnlessClientIsRemote(
            String address, String trusted, String host, String headers, int status)
            throws IOException {
        try (var fixture = new ListenerFixture("host", address, "proxy.trusted", trusted)) {
            fixture.mountEcho("/echo");

            assertThat(get(fixture, host, headers.replace("|", "\r\n") + "\r\n"))
                    .startsWith("HTTP/1.1 " + status);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"example.com:80", "https://example.com", "a*.example.com"})
    void rejectsInvalidPattern(String pattern) {
        assertThatThrownBy(
                        () ->
                                SettingsBinder.bind(
                                        HttpSettings.class,
                                        ListenerFixture.properties("allowed.hosts", pattern)))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining("allowed.hosts");
    }
}
