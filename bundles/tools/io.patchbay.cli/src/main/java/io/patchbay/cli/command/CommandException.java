package io.patchbay.cli.command;

/** Ends a command with an exit code, a message and optionally a hint on how to fix the problem. */
public final class CommandException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final ExitCode exitCode;
    private final String hint;

    public CommandException(ExitCode exitCode, String message) {
        this(exitCode, message, "");
    }

    public CommandException(ExitCode exitCode, String message, String hint) {
        super(message);
        this.exitCode = exitCode;
        this.hint = hint;
    }

    public static CommandException usage(String message) {
        return new CommandException(ExitCode.USAGE, message);
    }

    public static CommandException failure(String message) {
        return new CommandException(ExitCode.FAILURE, message);
    }

    public ExitCode exitCode() {
        return exitCode;
    }

    /** Returns the hint, or an empty string. */
    public String hint() {
        return hint;
    }

    @Override
    public String getMessage() {
        return String.valueOf(super.getMessage());
    }
}
