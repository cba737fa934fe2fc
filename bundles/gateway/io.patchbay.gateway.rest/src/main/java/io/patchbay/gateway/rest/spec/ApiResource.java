package io.patchbay.gateway.rest.spec;

import io.patchbay.http.spi.PathPattern;
import io.patchbay.support.http.CorsPolicy;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * An API path and its operations.
 *
 * @param path the path as written, relative to the base path of the version
 * @param patterns the patterns to which the path expands
 * @param requestPolicy the policy for responses that no operation produces
 * @param source the source definition
 * @param operations the operations by upper-case method; populated only during compilation
 */
public record ApiResource(
        ApiVersion version,
        String path,
        List<PathPattern> patterns,
        boolean isCollection,
        RequestPolicy requestPolicy,
        Optional<CorsPolicy> cors,
        Map<String, Object> source,
        Map<String, ApiOperation> operations) {}
