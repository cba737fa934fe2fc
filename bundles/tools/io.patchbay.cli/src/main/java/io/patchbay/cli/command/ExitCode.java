package io.patchbay.cli.command;

/** The exit codes that all commands share. */
public enum ExitCode {
    SUCCESS(0, "success"),
    FAILURE(1, "the operation failed"),
    USAGE(2, "invalid arguments"),
    UNREACHABLE(3, "the router is not running or cannot be reached"),
    DENIED(4, "authentication failed, or the action is not permitted"),
    NOT_FOUND(
            5,
            "the realm, procedure or other object does not exist, or there was no access to remove");

    private final int value;
    private final String description;

    ExitCode(int value, String description) {
        this.value = value;
        this.description = description;
    }

    public int value() {
        return value;
    }

    String description() {
        return description;
    }
}
