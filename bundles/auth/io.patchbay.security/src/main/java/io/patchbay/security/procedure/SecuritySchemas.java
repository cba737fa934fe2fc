package io.patchbay.security.procedure;

import static io.patchbay.api.management.Schema.ANY;
import static io.patchbay.api.management.Schema.BOOLEAN;
import static io.patchbay.api.management.Schema.OBJECT;
import static io.patchbay.api.management.Schema.STRING;
import static io.patchbay.api.management.Schema.anyOf;
import static io.patchbay.api.management.Schema.enumOf;
import static io.patchbay.api.management.Schema.object;

import io.patchbay.api.management.Schema;

/** The types of the security records, which the operations of several classes share. */
final class SecuritySchemas {
    /** One name or a list of names. */
    static final Schema NAMES = anyOf(STRING, STRING.list());

    static final Schema MATCH = enumOf("exact", "prefix", "wildcard");

    static final Schema USER =
            object("User")
                    .optional(STRING, "username")
                    .optional(STRING.with("writeOnly", true), "password")
                    .optional(
                            STRING.list()
                                    .describedAs("Ed25519 public keys (64 hexadecimal digits)"),
                            "authorized_keys")
                    .optional(STRING.list(), "groups", "aliases")
                    .optional(BOOLEAN, "enabled")
                    .optional(anyOf(STRING, ANY.with("type", "null")), "sso_realm_uri")
                    .optional(OBJECT, "meta")
                    .optional(BOOLEAN.readOnly(), "has_password", "has_authorized_keys")
                    .optional(STRING.readOnly(), "type", "version");

    static final Schema USER_DETAILS =
            USER.extend("UserDetails")
                    .required(STRING, "username")
                    .required(STRING.list(), "groups");

    static final Schema GROUP =
            object("Group")
                    .optional(STRING, "name")
                    .optional(STRING.list(), "groups")
                    .optional(OBJECT, "meta")
                    .optional(STRING.readOnly(), "type", "version");

    static final Schema SOURCE =
            object("Source")
                    .optional(NAMES, "usernames")
                    .required(STRING, "authmethod", "cidr")
                    .optional(STRING, "listener", "role", "username")
                    .optional(OBJECT, "meta")
                    .optional(STRING.readOnly(), "type", "version");

    private static final Schema RESOURCE =
            object().required(STRING, "uri").optional(MATCH, "match");

    static final Schema GRANT =
            object("Grant")
                    .required(NAMES, "roles")
                    .required(STRING.list(), "permissions")
                    .optional(STRING, "uri")
                    .optional(MATCH, "match")
                    .optional(RESOURCE.list(), "resources")
                    .optional(enumOf("allow", "deny"), "effect")
                    .optional(RESOURCE.readOnly(), "resource");

    private SecuritySchemas() {}
}
