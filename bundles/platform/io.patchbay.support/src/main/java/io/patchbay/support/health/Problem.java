package io.patchbay.support.health;

import io.patchbay.api.internal.MasterRealm;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * A condition of this node that needs an operator.
 *
 * @param subject the affected object, as defined by the kind
 * @param message what is wrong
 * @param since when the problem was first raised
 */
public record Problem(ProblemKind kind, String subject, String message, Instant since) {
    /** Returns the members of the problem in the admin API, as a modifiable map. */
    public Map<String, String> toMap() {
        var json = new LinkedHashMap<String, String>();
        json.put("kind", kind.label());
        json.put("severity", kind.severity().label());
        json.put("subject", MasterRealm.withAlias(subject));
        json.put("message", MasterRealm.withAlias(message));
        json.put("fix", Cause.fixFor(message).orElse(kind.fix()));
        json.put("since", since.truncatedTo(ChronoUnit.SECONDS).toString());
        return json;
    }
}
