package io.patchbay.http.server;

import static io.patchbay.api.config.SettingsBinder.require;

import io.patchbay.api.config.Description;
import io.patchbay.api.config.Setting;
import io.patchbay.api.config.SettingsFile;
import io.patchbay.http.message.AllowedHosts;
import io.patchbay.http.message.ForwardedHeaders;
import io.patchbay.net.ListenerOptions;
import io.patchbay.net.ListenerSettings;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;

/** The settings of one HTTP listener. */
@SettingsFile(pid = HttpListener.PID, instances = SettingsFile.Instances.ZERO_OR_MORE)
@Description("An HTTP listener. Each file defines one. See docs/guides/http.md.")
record HttpSettings(
        @Setting(key = "host", byDefault = "127.0.0.1") @Description("Address to listen on.")
                String host,
        @Setting(key = "port", byDefault = "18080", min = "-1", max = "65535")
                @Description("TCP port. 0 selects a free port, which is logged; -1 disables TCP.")
                int port,
        ListenerOptions listener,
        @Setting(key = "proxy.headers", byDefault = "x-forwarded")
                @Description(
                        "Headers in which trusted proxies report the client's address:"
                                + " `x-forwarded` or `forwarded`.")
                ProxyHeaders proxyHeaders,
        AllowedHosts allowedHosts,
        HttpLimits limits,
        @Setting(key = "body.memory.limit", byDefault = "64MiB")
                @Description(
                        "Memory for all buffered request bodies, separately for authenticated and"
                                + " unauthenticated requests. An unauthenticated body of up to 1/1024 of"
                                + " this is limited only by `unauthenticated.limit`.")
                long bodyMemoryLimitBytes,
        @Setting(key = "header.x.frame.options", byDefault = "SAMEORIGIN")
                @Description(
                        "`X-Frame-Options` header of responses that do not set it. If empty, the"
                                + " header is omitted.")
                Optional<String> frameOptions,
        @Setting(key = "header.content.security.policy")
                @Description(
                        "`Content-Security-Policy` header of responses that do not set it. If"
                                + " empty, the header is omitted.")
                Optional<String> contentSecurityPolicy,
        @Setting(key = "header.strict.transport.security", byDefault = "0", max = "3650d")
                @Description(
                        "`max-age` of the `Strict-Transport-Security` header on TLS listeners."
                                + " Browsers apply it to all ports of the host. 0 omits the header.")
                Duration strictTransportSecurity) {

    enum ProxyHeaders {
        X_FORWARDED,
        FORWARDED
    }

    HttpSettings {
        listener.requireSocket(port);
        requirePrintable("header.x.frame.options", frameOptions);
        requirePrintable("header.content.security.policy", contentSecurityPolicy);
    }

    private static void requirePrintable(String key, Optional<String> value) {
        require(value.orElse("").matches("[ -~]*"), key, "printable ASCII");
    }

    ListenerSettings socketSettings(String name, String source) {
        List<String> alpn =
                limits.streamsMax() == 0 ? List.of() : ProtocolNegotiator.ALPN_PROTOCOLS;
        return listener.toSettings(name, source, host, port, alpn);
    }

    ConnectionSettings connectionSettings(ListenerSettings socket) {
        var headers = new LinkedHashMap<String, String>();
        headers.put("x-content-type-options", "nosniff");
        frameOptions.ifPresent(value -> headers.put("x-frame-options", value));
        contentSecurityPolicy.ifPresent(value -> headers.put("content-security-policy", value));
        if (socket.tls().isPresent() && strictTransportSecurity.isPositive()) {
            headers.put(
                    "strict-transport-security", "max-age=" + strictTransportSecurity.toSeconds());
        }
        var forwarded =
                new ForwardedHeaders(socket.proxies(), proxyHeaders == ProxyHeaders.FORWARDED);
        return new ConnectionSettings(socket.name(), limits, forwarded, allowedHosts, headers);
    }
}
