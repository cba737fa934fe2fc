package io.patchbay.gateway.outbound;

import io.patchbay.wamp.Uri;

import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * The specification of an HTTP service and the procedures that expose it.
 *
 * @param baseUrl the base URL including the prefix, without a trailing slash
 * @param timeout the timeout of a single request
 * @param maxRetries the maximum number of retries of an idempotent request
 * @param maxConcurrentRequests the concurrency limit, above which calls are rejected
 * @param auth the authentication settings; empty for none
 */
record ServiceSpec(
        String name,
        String baseUrl,
        Duration timeout,
        int maxRetries,
        int maxConcurrentRequests,
        List<Procedure> procedures,
        ServiceSpecReader auth) {

    /**
     * A WAMP procedure mapped to an HTTP endpoint.
     *
     * @param method the HTTP method in upper case
     */
    record Procedure(Uri realm, Uri uri, String method, PathTemplate path) {}

    /**
     * Parses a specification.
     *
     * @throws IllegalArgumentException if a field is invalid
     */
    static ServiceSpec read(String name, ServiceSpecReader reader) {
        String base = reader.requireString("base_url") + reader.getString("prefix", "");
        URI uri = URI.create(base);
        if (uri.getHost() == null || !List.of("http", "https").contains(uri.getScheme())) {
            throw reader.invalid("base_url", "an http or https URL");
        }
        var procedures = new ArrayList<Procedure>();
        reader.getSection("procedures")
                .getSections()
                .values()
                .forEach(section -> procedures.add(readProcedure(section)));
        if (procedures.isEmpty()) {
            throw reader.invalid("procedures", "at least one procedure");
        }
        return new ServiceSpec(
                name,
                base.endsWith("/") ? base.substring(0, base.length() - 1) : base,
                reader.getDuration("timeout", Duration.ofSeconds(30)),
                reader.getInt("retries", 3, 10),
                reader.getSection("pool").getInt("size", 25, 100_000),
                List.copyOf(procedures),
                reader.getSection("auth"));
    }

    private static Procedure readProcedure(ServiceSpecReader reader) {
        return new Procedure(
                Uri.of(reader.requireString("realm")),
                Uri.of(reader.requireString("uri")),
                reader.getChoice("method", "get", "get", "post", "put", "patch", "delete", "head")
                        .toUpperCase(Locale.ROOT),
                PathTemplate.parse(reader.getString("path", "/")));
    }
}
