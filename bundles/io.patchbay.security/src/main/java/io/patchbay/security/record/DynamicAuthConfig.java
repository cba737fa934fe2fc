package io.patchbay.security.record;

import io.patchbay.api.config.ConfigReader;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.UriRule;

import org.jspecify.annotations.Nullable;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The procedure URIs of a realm's dynamic authenticators and authorizer.
 *
 * @param authenticators the authenticators by authentication method
 * @param authorizer the procedure that must also approve granted actions, or {@code null} for none
 */
public record DynamicAuthConfig(Map<String, Uri> authenticators, @Nullable Uri authorizer) {
    private static final String AUTHENTICATORS = "dynamic_authenticators";
    private static final String AUTHORIZER = "dynamic_authorizer";
    private static final List<String> METHODS =
            List.of("cryptosign", "password", "ticket", "wampcra");

    public DynamicAuthConfig {
        authenticators = Map.copyOf(authenticators);
    }

    static DynamicAuthConfig read(ConfigReader realm) {
        ConfigReader authenticators = realm.get(AUTHENTICATORS);
        ConfigReader authorizer = realm.get(AUTHORIZER);
        var byMethod = new LinkedHashMap<String, Uri>();
        for (String method : authenticators.asMap().keySet()) {
            ConfigReader procedure = authenticators.get(method);
            if (!METHODS.contains(method)) {
                String supported = String.join(", ", METHODS);
                throw procedure.invalid(
                        "no value (dynamic authenticators support only " + supported + ")");
            }
            byMethod.put(method, procedure(procedure));
        }
        return new DynamicAuthConfig(
                byMethod, authorizer.value() == null ? null : procedure(authorizer));
    }

    private static Uri procedure(ConfigReader reader) {
        Uri uri = Uri.of(reader.asString());
        if (!uri.isValid(UriRule.LOOSE) || uri.isReserved()) {
            throw reader.invalid("the URI of a procedure, such as \"com.example.authenticate\"");
        }
        return uri;
    }

    void write(Map<String, Object> json) {
        if (!authenticators.isEmpty()) {
            json.put(AUTHENTICATORS, authenticators);
        }
        if (authorizer != null) {
            json.put(AUTHORIZER, authorizer);
        }
    }
}
