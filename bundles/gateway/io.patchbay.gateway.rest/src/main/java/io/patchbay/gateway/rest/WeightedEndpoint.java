package io.patchbay.gateway.rest;

import io.patchbay.api.http.HttpRequest;
import io.patchbay.api.http.RequestHandling;
import io.patchbay.gateway.rest.route.PathEndpoint;
import io.patchbay.gateway.rest.spec.ApiVersion;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Splits the traffic for one path between API versions by weighted random selection, unless a
 * request header selects a version. All versions must be added before the first request.
 */
final class WeightedEndpoint implements PathEndpoint {
    private final List<Candidate> candidates = new ArrayList<>();
    private long totalWeight;

    private record Candidate(ApiVersion version, PathEndpoint endpoint) {
        boolean isRequestedBy(HttpRequest head) {
            String header = version.weighting().header();
            return !header.isEmpty() && head.header(header).contains(version.name());
        }
    }

    void add(ApiVersion version, PathEndpoint endpoint) {
        candidates.add(new Candidate(version, endpoint));
        totalWeight += version.weighting().weight();
    }

    @Override
    public RequestHandling accept(HttpRequest head, Map<String, String> bindings) {
        return candidates.stream()
                .filter(candidate -> candidate.isRequestedBy(head))
                .findFirst()
                .orElseGet(this::selectByWeight)
                .endpoint
                .accept(head, bindings);
    }

    private Candidate selectByWeight() {
        long remaining = totalWeight == 0 ? 0 : ThreadLocalRandom.current().nextLong(totalWeight);
        for (Candidate candidate : candidates) {
            remaining -= candidate.version.weighting().weight();
            if (remaining < 0) {
                return candidate;
            }
        }
        return candidates.getFirst();
    }

    @Override
    public boolean isForwarding() {
        return candidates.stream().anyMatch(candidate -> candidate.endpoint.isForwarding());
    }
}
