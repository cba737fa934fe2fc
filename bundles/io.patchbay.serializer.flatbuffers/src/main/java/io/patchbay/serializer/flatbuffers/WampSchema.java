package io.patchbay.serializer.flatbuffers;

import io.patchbay.serializer.flatbuffers.FieldType.Bool;
import io.patchbay.serializer.flatbuffers.FieldType.Enumeration;
import io.patchbay.serializer.flatbuffers.FieldType.Role;
import io.patchbay.serializer.flatbuffers.FieldType.StringMap;
import io.patchbay.serializer.flatbuffers.FieldType.Table;
import io.patchbay.serializer.flatbuffers.FieldType.Text;
import io.patchbay.serializer.flatbuffers.FieldType.Unsigned;
import io.patchbay.serializer.flatbuffers.FieldType.Vector;
import io.patchbay.wamp.Message;
import io.patchbay.wamp.codec.ProtocolViolationException;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The table layouts of all messages, following the FlatBuffers schema of AutobahnPython. Where its
 * names differ from WAMP's, the WAMP names are used.
 */
final class WampSchema {
    /** The placeholder for the options or details element of a message. */
    static final String OPTIONS = "{}";

    static final String ARGS = "args";
    static final String KWARGS = "kwargs";

    /** The field that replaces the arguments in payload passthru mode. */
    static final String PAYLOAD = "payload";

    static final String PPT_SCHEME = "ppt_scheme";

    private static final FieldType ID = new Unsigned(Long.BYTES);
    private static final FieldType INT = new Unsigned(Integer.BYTES);
    private static final FieldType SHORT = new Unsigned(Short.BYTES);
    private static final FieldType BOOL = new Bool();
    private static final FieldType TEXT = new Text();
    private static final FieldType BYTES = new FieldType.Bytes();
    private static final FieldType IDS = new Vector(ID);
    private static final FieldType STRING_LIST = new Vector(TEXT);
    private static final FieldType STRING_MAP = new StringMap();
    private static final FieldType AUTH_METHOD =
            new Enumeration("anonymous", "ticket", "wampcra", "wamp-scram", "cryptosign");
    private static final FieldType MATCH = new Enumeration("exact", "prefix", "wildcard");
    private static final FieldType INVOKE =
            new Enumeration("single", "first", "last", "roundrobin", "random");
    private static final FieldType CANCEL_MODE = new Enumeration("skip", "kill", "killnowait");
    private static final FieldType SCHEME =
            new Enumeration(List.of("", "wamp", "mqtt", "xbr", "opaque"), 4);
    private static final FieldType PAYLOAD_SERIALIZER =
            new Enumeration(
                    List.of(
                            "",
                            "json",
                            "msgpack",
                            "cbor",
                            "ubjson",
                            "opaque",
                            "flatbuffers",
                            "flexbuffers"),
                    5);
    private static final FieldType CIPHER = new Enumeration("", "xsalsa20poly1305", "aes256gcm");

    private static final FieldType FORWARD_FOR =
            new Vector(
                    new Table(
                            TableSchema.EMPTY
                                    .with(ID, "session")
                                    .with(TEXT, "authid", "authrole")));

    private static final FieldType BROKER =
            role(
                    "publisher_identification",
                    "publisher_exclusion",
                    "subscriber_blackwhite_listing",
                    "pattern_based_subscription",
                    "publication_trustlevels",
                    "subscription_revocation",
                    "session_meta_api",
                    "subscription_meta_api",
                    "event_retention",
                    "event_history",
                    "acknowledge_event_received",
                    "acknowledge_subscriber_received",
                    "payload_passthru_mode",
                    "payload_encryption_cryptobox");

    private static final FieldType DEALER =
            role(
                    "caller_identification",
                    "call_trustlevels",
                    "call_timeout",
                    "call_canceling",
                    "progressive_call_results",
                    "registration_revocation",
                    "pattern_based_registration",
                    "shared_registration",
                    "session_meta_api",
                    "registration_meta_api",
                    "testament_meta_api",
                    "payload_passthru_mode",
                    "payload_encryption_cryptobox");

    private static final FieldType PUBLISHER =
            role(
                    "publisher_identification",
                    "publisher_exclusion",
                    "subscriber_blackwhite_listing",
                    "acknowledge_event_received",
                    "payload_passthru_mode",
                    "payload_encryption_cryptobox");

    private static final FieldType SUBSCRIBER =
            role(
                    "publisher_identification",
                    "pattern_based_subscription",
                    "publication_trustlevels",
                    "subscription_revocation",
                    "event_history",
                    "acknowledge_subscriber_received",
                    "payload_passthru_mode",
                    "payload_encryption_cryptobox");

    private static final FieldType CALLER =
            role(
                    "caller_identification",
                    "call_timeout",
                    "call_canceling",
                    "progressive_call_results",
                    "payload_passthru_mode",
                    "payload_encryption_cryptobox");

    private static final FieldType CALLEE =
            role(
                    "caller_identification",
                    "call_trustlevels",
                    "call_timeout",
                    "call_canceling",
                    "progressive_call_results",
                    "registration_revocation",
                    "pattern_based_registration",
                    "shared_registration",
                    "payload_passthru_mode",
                    "payload_encryption_cryptobox");

    private static final TableSchema CLIENT_ROLES =
            TableSchema.EMPTY
                    .with(PUBLISHER, "publisher")
                    .with(SUBSCRIBER, "subscriber")
                    .with(CALLER, "caller")
                    .with(CALLEE, "callee");

    private static final TableSchema ROUTER_ROLES =
            TableSchema.EMPTY.with(BROKER, "broker").with(DEALER, "dealer");

    /**
     * The leading session field of every table. It is meant for router-to-router links and ignored
     * for clients, which have only one session.
     */
    private static final TableSchema BASE = TableSchema.EMPTY.with(ID, "");

    private static final TableSchema REQUEST = BASE.with(ID, "request");

    private static final Map<Integer, MessageSchema> MESSAGES = new TreeMap<>();

    static {
        add(
                Message.HELLO,
                "realm {}",
                BASE.with(new TableSchema.Field("roles", new Table(CLIENT_ROLES), allRoles()))
                        .with(TEXT, "realm")
                        .with(new Vector(AUTH_METHOD), "authmethods")
                        .with(TEXT, "authid", "authrole")
                        .with(STRING_MAP, "authextra")
                        .with(BOOL, "resumable")
                        .with(ID, "resume_session")
                        .with(TEXT, "resume_token"));
        add(
                Message.WELCOME,
                "session {}",
                TableSchema.EMPTY
                        .with(ID, "session")
                        .with(new Table(ROUTER_ROLES), "roles")
                        .with(TEXT, "realm", "authid", "authrole")
                        .with(AUTH_METHOD, "authmethod")
                        .with(TEXT, "authprovider")
                        .with(STRING_MAP, "authextra")
                        .with(BOOL, "resumed", "resumable")
                        .with(TEXT, "resume_token"));
        add(Message.ABORT, "{} reason", BASE.with(TEXT, "reason", "message"));
        add(
                Message.CHALLENGE,
                "method extra",
                BASE.with(AUTH_METHOD, "method").with(STRING_MAP, "extra"));
        add(
                Message.AUTHENTICATE,
                "signature extra",
                BASE.with(TEXT, "signature").with(STRING_MAP, "extra"));
        add(
                Message.GOODBYE,
                "{} reason",
                BASE.with(TEXT, "reason", "message").with(BOOL, "resumable"));
        add(
                Message.ERROR,
                "request_type request {} error",
                payload(BASE.with(SHORT, "request_type").with(ID, "request").with(TEXT, "error"))
                        .with(FORWARD_FOR, "forward_for"));
        addPubSubMessages();
        addRpcMessages();
    }

    private WampSchema() {}

    private static void addPubSubMessages() {
        add(
                Message.PUBLISH,
                "request {} topic",
                payload(REQUEST.with(TEXT, "topic"))
                        .with(BOOL, "acknowledge", "exclude_me")
                        .with(IDS, "exclude")
                        .with(STRING_LIST, "exclude_authid", "exclude_authrole")
                        .with(IDS, "eligible")
                        .with(STRING_LIST, "eligible_authid", "eligible_authrole")
                        .with(BOOL, "retain")
                        .with(TEXT, "transaction_hash")
                        .with(FORWARD_FOR, "forward_for"));
        add(Message.PUBLISHED, "request publication", REQUEST.with(ID, "publication"));
        add(
                Message.SUBSCRIBE,
                "request {} topic",
                REQUEST.with(TEXT, "topic").with(MATCH, "match").with(BOOL, "get_retained"));
        add(Message.SUBSCRIBED, "request subscription", REQUEST.with(ID, "subscription"));
        add(Message.UNSUBSCRIBE, "request subscription", REQUEST.with(ID, "subscription"));
        add(
                Message.UNSUBSCRIBED,
                "request {}",
                REQUEST.with(ID, "subscription").with(TEXT, "reason"));
        add(
                Message.EVENT,
                "subscription publication {}",
                payload(BASE.with(ID, "subscription", "publication"))
                        .with(ID, "publisher")
                        .with(TEXT, "publisher_authid", "publisher_authrole", "topic")
                        .with(BOOL, "retained")
                        .with(TEXT, "transaction_hash")
                        .with(BOOL, "acknowledge")
                        .with(FORWARD_FOR, "forward_for"));
        add(
                Message.EVENT_RECEIVED,
                "publication",
                BASE.with(ID, "publication").with(FORWARD_FOR, "forward_for"));
    }

    private static void addRpcMessages() {
        add(
                Message.CALL,
                "request {} procedure",
                caller(
                        payload(REQUEST.with(TEXT, "procedure"))
                                .with(INT, "timeout")
                                .with(BOOL, "receive_progress")));
        add(
                Message.CANCEL,
                "request {}",
                REQUEST.with(new TableSchema.Field("mode", CANCEL_MODE, "skip"))
                        .with(FORWARD_FOR, "forward_for"));
        add(Message.RESULT, "request {}", callee(payload(REQUEST).with(BOOL, "progress")));
        add(
                Message.REGISTER,
                "request {} procedure",
                REQUEST.with(TEXT, "procedure")
                        .with(MATCH, "match")
                        .with(INVOKE, "invoke")
                        .with(SHORT, "concurrency")
                        .with(BOOL, "force_reregister"));
        add(Message.REGISTERED, "request registration", REQUEST.with(ID, "registration"));
        add(Message.UNREGISTER, "request registration", REQUEST.with(ID, "registration"));
        add(
                Message.UNREGISTERED,
                "request {}",
                REQUEST.with(ID, "registration").with(TEXT, "reason"));
        add(
                Message.INVOCATION,
                "request registration {}",
                caller(
                        payload(REQUEST.with(ID, "registration"))
                                .with(TEXT, "procedure")
                                .with(INT, "timeout")
                                .with(BOOL, "receive_progress")));
        add(
                Message.INTERRUPT,
                "request {}",
                REQUEST.with(new TableSchema.Field("mode", CANCEL_MODE, "kill"))
                        .with(TEXT, "reason")
                        .with(FORWARD_FOR, "forward_for"));
        add(Message.YIELD, "request {}", callee(payload(REQUEST).with(BOOL, "progress")));
    }

    private static void add(int type, String elements, TableSchema table) {
        MESSAGES.put(type, MessageSchema.of(elements, table));
    }

    /** Returns the default for a HELLO without roles, which is all client roles. */
    private static Map<String, Object> allRoles() {
        var roles = new LinkedHashMap<String, Object>();
        CLIENT_ROLES
                .fields()
                .forEach(role -> roles.put(role.name(), Map.of(Role.FEATURES, Map.of())));
        return Collections.unmodifiableMap(roles);
    }

    private static FieldType role(String... features) {
        return new Role(new Table(TableSchema.EMPTY.with(BOOL, features)));
    }

    private static TableSchema payload(TableSchema base) {
        return base.with(BYTES, ARGS, KWARGS, PAYLOAD)
                .with(SCHEME, PPT_SCHEME)
                .with(PAYLOAD_SERIALIZER, "ppt_serializer")
                .with(CIPHER, "ppt_cipher")
                .with(TEXT, "ppt_keyid");
    }

    private static TableSchema caller(TableSchema base) {
        return base.with(TEXT, "transaction_hash")
                .with(ID, "caller")
                .with(TEXT, "caller_authid", "caller_authrole")
                .with(FORWARD_FOR, "forward_for");
    }

    private static TableSchema callee(TableSchema base) {
        return base.with(ID, "callee")
                .with(TEXT, "callee_authid", "callee_authrole")
                .with(FORWARD_FOR, "forward_for");
    }

    /** Returns the schema of a message type. */
    static MessageSchema of(int type) {
        MessageSchema schema = MESSAGES.get(type);
        if (schema == null) {
            throw new ProtocolViolationException("unknown message type " + type);
        }
        return schema;
    }
}
