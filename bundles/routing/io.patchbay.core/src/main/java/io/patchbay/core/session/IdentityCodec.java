package io.patchbay.core.session;

import io.patchbay.api.session.Authentication;
import io.patchbay.api.session.Identity;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Uri;

import java.util.LinkedHashMap;
import java.util.Map;

/** Converts a complete identity to and from the dictionary that cluster nodes exchange. */
public final class IdentityCodec {
    private IdentityCodec() {}

    public static Map<String, Object> encode(Identity identity) {
        var fields = new LinkedHashMap<String, Object>();
        fields.put("authid", identity.authid());
        fields.put("authrole", identity.authrole());
        fields.put("authmethod", identity.authmethod());
        fields.put("authprovider", identity.authprovider());
        fields.put("authextra", identity.authextra().asMap());
        fields.put("roles", identity.roles());
        Authentication verified = identity.authentication();
        if (verified != null) {
            fields.put("realm", verified.realm().toString());
            fields.put("account", verified.account());
            fields.put("credentials", verified.credentials());
            fields.put("expires_at", verified.expiresAt());
            if (verified.roleLimit() != null) {
                fields.put("role_limit", verified.roleLimit());
            }
        }
        return fields;
    }

    public static Identity decode(Dict fields) {
        return new Identity(
                fields.string("authid", ""),
                fields.string("authrole", ""),
                fields.string("authmethod", ""),
                fields.string("authprovider", ""),
                fields.dict("authextra"),
                fields.strings("roles"),
                fields.has("realm") ? authentication(fields) : null);
    }

    private static Authentication authentication(Dict fields) {
        return new Authentication(
                Uri.of(fields.string("realm", "")),
                fields.string("account", ""),
                fields.string("credentials", ""),
                fields.has("role_limit") ? fields.strings("role_limit") : null,
                fields.get("expires_at") instanceof Long seconds ? seconds : 0);
    }
}
