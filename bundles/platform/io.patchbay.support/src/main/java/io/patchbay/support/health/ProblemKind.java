package io.patchbay.support.health;

import java.util.Locale;

/** The kinds of problems. The comment of each names the subject that identifies an instance. */
public enum ProblemKind {
    /** A file is invalid, and no earlier version of it is in force. Subject: the file name. */
    CONFIG_INVALID(Severity.FATAL, "correct the file"),

    /** A file has become invalid, so that the next start would fail. Subject: the file name. */
    CONFIG_REJECTED(Severity.ERROR, "correct the file, or the next start will fail"),

    /** A changed file is valid, but waits for confirmation. Subject: the file name. */
    CONFIG_PENDING(Severity.WARNING, "run 'patchbay config apply', or revert the edit"),

    /** A listener has no socket. Subject: the listener. */
    BIND_FAILED(
            Severity.FATAL, "change the address of the listener, or stop the process that uses it"),

    /** A certificate is unusable; any previous one stays. Subject: the listener or connection. */
    CERTIFICATE_REJECTED(Severity.ERROR, "replace the certificate and its key"),

    /** A certificate in use expires within 14 days, or has expired. Subject: as above. */
    CERTIFICATE_EXPIRING(Severity.WARNING, "renew the certificate"),

    /** A secret is missing or invalid; any previous value stays. Subject: the connection. */
    SECRET_UNAVAILABLE(Severity.WARNING, "restore the secret, or correct its reference"),

    /** The store cannot commit, for example because its disk is full. Subject: {@code store}. */
    STORE_UNWRITABLE(Severity.ERROR, "free disk space or repair the disk"),

    /** The files of an event log have failed. Subject: the realm and the history rule. */
    HISTORY_UNWRITABLE(Severity.ERROR, "free disk space or repair the disk"),
    /** An event log acknowledges nothing until it reaches another node. Subject: as above. */
    HISTORY_ISOLATED(
            Severity.ERROR,
            "start another member, or run 'patchbay cluster forget NODE' for those that will not return, which gives up the events that are only on their disks"),

    /** Another node has evicted events that the rule keeps. Subject: as above. */
    HISTORY_DIFFERS(
            Severity.WARNING,
            "correct the clock of that node if it is wrong; then, while the others are up, stop it, delete the directory of the log and start it"),

    /** A log keeps higher limits than those of its restored rule. Subject: as above. */
    HISTORY_LIMITS_KEPT(
            Severity.WARNING,
            "give the rule the limits of the log, or confirm the lower ones with 'patchbay realm update REALM --force', which deletes events"),

    /** The node has yet to copy data from others. Subject: history, bridge or store. */
    DATA_INCOMPLETE(
            Severity.WARNING,
            "wait while the data is being copied or compared, and otherwise do as the message says"),

    /**
     * Acknowledged data has had no copy on another running node for a minute. Subject: this node.
     */
    DATA_UNREPLICATED(
            Severity.WARNING,
            "keep the disk of this node until 'patchbay cluster safe' succeeds; start the other nodes, and remove the causes that 'patchbay cluster problems' shows for them"),

    /** Acknowledged data is corrupt or missing on this node. Subject: its kind and owner. */
    DATA_DAMAGED(Severity.ERROR, "check the disk, and start the nodes that have another copy"),

    /** Reads or writes take long, or do not return. Subject: the mount point. */
    DISK_SLOW(Severity.ERROR, "check the disk and what else uses it, or stop the node"),

    /** A realm's events are refused, because its share of a disk is full. Subject: the realm. */
    DISK_SHARE_FULL(
            Severity.ERROR,
            "add disk space, lower the realm's history limits, or drain its queues"),

    /** A realm's share or a whole disk is nearly full. Subject: the realm or the mount point. */
    DISK_SPACE_LOW(
            Severity.WARNING,
            "free or add disk space, or lower the limits of histories and queues"),

    /** The limits of a realm's histories and queues exceed its share. Subject: the realm. */
    DISK_OVERCOMMITTED(Severity.WARNING, "lower their bytes_max, or add disk space"),

    /** Data without an owner will be deleted. Subject: {@code history} or {@code bridge}. */
    DATA_DETACHED(
            Severity.WARNING,
            "restore its rule, mapping or realm, or purge it; see 'patchbay detached list'"),
    /** A repair of the store may have lost changes. Subject: {@code store}. */
    STORE_REPAIRED(
            Severity.WARNING,
            "check the latest changes that were made on this node, above all revocations"),

    /** The stored records of a realm have used most of their quota. Subject: the realm. */
    RECORD_QUOTA_LOW(
            Severity.WARNING,
            "delete records of the realm, start or forget stopped nodes, or increase the heap"),

    /** Stored records cannot be loaded. Subject: their kind, such as {@code relay}. */
    RECORD_QUARANTINED(Severity.WARNING, "delete or replace the records; the log has the reasons"),

    /** A stored gateway API is not served, or only in part. Subject: its ID. */
    API_FAILED(Severity.WARNING, "correct the API, or provide the plug-in or memory that it needs"),

    /** The latest request to an upstream server of an API failed. Subject: the server. */
    UPSTREAM_FAILING(
            Severity.WARNING,
            "check the server and the settings of the APIs that 'patchbay api upstreams' lists for it"),

    /** An HTTP service is not registered, or its latest request failed. Subject: its name. */
    HTTP_SERVICE_FAILING(
            Severity.WARNING,
            "check the service's server and base_url, and that no other callee has its procedures; it continues by itself"),

    /** The latest call of a dynamic authenticator or authorizer failed. Subject: the procedure. */
    AUTH_PROCEDURE_FAILING(Severity.WARNING, "check the client that registers the procedure"),

    /** A bundle was rejected, has failed or cannot start. Subject: its symbolic name. */
    BUNDLE_FAILED(Severity.WARNING, "replace or remove the jar; see 'patchbay bundle list'"),

    /** Another node has run other bundles for some time. Subject: that node. */
    BUNDLES_DIFFER(
            Severity.WARNING, "deploy the same jars and features; see 'patchbay bundle diff'"),

    /** The bundle for a mapping or history rule has not run for a minute. Subject: the bundle. */
    STORAGE_MISSING(
            Severity.ERROR,
            "start the bundle or enable its feature on this node; see 'patchbay bundle list'"),

    /** A bundle hangs, so its services may still be in use. Subject: its symbolic name. */
    RESTART_REQUIRED(Severity.ERROR, "restart the node"),

    /** The node refuses requests for lack of an authorizer. Subject: its bundle. */
    AUTHORIZER_MISSING(Severity.ERROR, "deploy a working version of the bundle"),

    /** The node rejects messages for lack of an interceptor. Subject: its bundle. */
    INTERCEPTOR_MISSING(Severity.ERROR, "deploy a working version of the bundle"),

    /** A bridge link cannot reach its broker. Subject: the link. */
    BRIDGE_LINK_DOWN(Severity.ERROR, "check the broker and the settings of the link"),

    /** A mapping that is not paused fails or makes no progress. Subject: the mapping. */
    BRIDGE_MAPPING_BLOCKED(
            Severity.ERROR,
            "remove the cause that the message names, and the mapping continues by itself; if its destination keeps refusing the same records, 'patchbay bridge skip MAPPING' makes them dead letters"),

    /** A mapping delivers only a part of its data. Subject: the mapping. */
    BRIDGE_MAPPING_DEGRADED(
            Severity.WARNING,
            "remove the cause that 'patchbay bridge status MAPPING' and 'patchbay bridge dead-letter list MAPPING' show; if the destination keeps refusing the same records, 'patchbay bridge skip MAPPING' makes them dead letters"),

    /** An operator has paused a mapping. Subject: the mapping. */
    BRIDGE_MAPPING_PAUSED(Severity.WARNING, "run 'patchbay bridge resume MAPPING'"),

    /** The dead letters of a mapping take half of their limit or more. Subject: the mapping. */
    BRIDGE_DEAD_LETTERS_FILLING(
            Severity.WARNING,
            "run 'patchbay bridge dead-letter replay MAPPING' or 'purge', or raise dead_letters.bytes_max"),

    /** A relay cannot reach its remote router. Subject: the relay and its realm. */
    RELAY_DOWN(Severity.WARNING, "check the remote router and the settings of the relay"),

    /** A router refuses requests of a relay. Subject: the relay and its realm. */
    RELAY_REJECTED(
            Severity.WARNING,
            "check the grants of the relay on the remote router, or narrow its routes"),

    /** The latest fetch from a JWT issuer or OpenID provider failed. Subject: the document. */
    ISSUER_UNAVAILABLE(Severity.WARNING, "check the identity provider and its connection settings"),

    /** This node is being decommissioned. Subject: its name. */
    NODE_LEAVING(
            Severity.WARNING,
            "wait, do as the message says, or run 'patchbay cluster decommission NODE --cancel'"),

    /** Another member of the cluster cannot be reached. Subject: the node. */
    NODE_UNREACHABLE(
            Severity.WARNING,
            "start the node, or run 'patchbay cluster forget NODE', which gives up the data that is only on its disk");

    /** How urgent a problem is, most urgent first. */
    public enum Severity {
        /** The node is not ready. If it is still starting, the process exits with code 1. */
        FATAL,
        /** A function of the node has failed, or will fail at the next start. */
        ERROR,
        /** The node works, but needs attention. */
        WARNING;

        /** Returns the name in metrics and JSON. */
        public String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    private final Severity severity;
    private final String fix;

    ProblemKind(Severity severity, String fix) {
        this.severity = severity;
        this.fix = fix;
    }

    public Severity severity() {
        return severity;
    }

    /** Returns what the operator should do. */
    public String fix() {
        return fix;
    }

    /** Returns the name in metrics and JSON. */
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }
}
