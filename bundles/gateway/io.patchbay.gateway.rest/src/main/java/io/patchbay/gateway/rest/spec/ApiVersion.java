package io.patchbay.gateway.rest.spec;

import io.patchbay.http.spi.PathPattern;
import io.patchbay.wamp.Uri;

import java.util.List;
import java.util.Map;

/**
 * A compiled version of an API.
 *
 * @param basePaths the alternative prefixes of its paths
 * @param languages the supported languages in order of preference
 * @param weighting its share of traffic on paths that other versions also serve
 * @param source the source definition
 * @param resources one resource per path; populated only during compilation
 */
public record ApiVersion(
        String api,
        Uri realm,
        String name,
        List<PathPattern> basePaths,
        boolean isDeprecated,
        List<String> languages,
        VersionWeight weighting,
        Map<String, Object> info,
        NamedSchemas schemas,
        Map<String, Object> source,
        List<ApiResource> resources) {}
