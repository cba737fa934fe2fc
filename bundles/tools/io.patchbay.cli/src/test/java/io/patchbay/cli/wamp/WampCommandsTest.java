package io.patchbay.cli.wamp;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.cli.command.CommandException;
import io.patchbay.cli.command.ExitCode;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class WampCommandsTest {
    @ParameterizedTest
    @CsvSource({
        "wamp.error.no_such_realm, NOT_FOUND, patchbay realm list",
        "wamp.error.authentication_failed, DENIED, patchbay source list --realm shop",
        "wamp.error.unavailable, FAILURE, patchbay doctor"
    })
    void suggestsCommandThatExplainsAbort(String reason, ExitCode exitCode, String command) {
        var abort = new WampErrorException(reason, Arguments.of("text"));

        CommandException error = WampCommands.explainAbort(abort, "shop");

        assertThat(error.exitCode()).isEqualTo(exitCode);
        assertThat(error.hint()).endsWith(command);
    }
}
