package io.patchbay.gateway.rest.spec;

import io.patchbay.wamp.Uri;

import java.util.List;
import java.util.Map;

/**
 * A compiled API specification. Immutable.
 *
 * @param host the host pattern, or {@code _} for any host
 * @param versions the active versions
 * @param ignoredFields the JSON Pointers of ignored fields
 * @param source the source document without {@code versions}
 * @param estimatedBytes see {@link ApiCompiler#estimateBytes}
 */
public record CompiledApi(
        String id,
        String name,
        String host,
        Uri realm,
        List<ApiVersion> versions,
        List<String> ignoredFields,
        Map<String, Object> source,
        long estimatedBytes) {}
