package io.patchbay.bench;

import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

import java.util.concurrent.Callable;

/**
 * Runs the bare relay, which gives an upper bound for the performance of a Java router. It forwards
 * length-prefixed frames between connections on one event loop, with one flush per read and no WAMP
 * processing. Listens on loopback only, until the process is killed.
 */
@Command(name = "relay", description = "Runs the bare relay as the baseline for router benchmarks.")
public final class RelayCommand implements Callable<Integer> {
    private static final int PORT = 19150;

    @Mixin private BaselineServer server = new BaselineServer();

    public static void main(String... arguments) {
        CommandLine commandLine = new CommandLine(new RelayCommand());
        commandLine.setCaseInsensitiveEnumValuesAllowed(true);
        System.exit(commandLine.execute(arguments));
    }

    @Override
    public Integer call() throws InterruptedException {
        RelayPeers peers = new RelayPeers();
        return server.run("relay", PORT, pipeline -> pipeline.addLast(new RelayHandler(peers)));
    }
}
