package io.patchbay.bench;

import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;

import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

import java.io.File;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;

import javax.net.ssl.SSLException;

/**
 * Runs the bare relay, which shows the cost of the network I/O of a Java router. It forwards
 * length-prefixed frames between connections on one event loop, with one flush per read and no WAMP
 * processing. Listens on loopback only, until the process is killed.
 */
@Command(name = "relay", description = "Runs the bare relay as the baseline for router benchmarks.")
public final class RelayCommand implements Callable<Integer> {
    private static final int PORT = 19150;

    @Mixin private BaselineServer server = new BaselineServer();

    @Option(
            names = "--tls",
            arity = "2",
            paramLabel = "FILE",
            description = "enable TLS with this certificate and private key (PEM)")
    private List<File> tlsFiles = new ArrayList<>();

    public static void main(String... arguments) {
        CommandLine commandLine = new CommandLine(new RelayCommand());
        commandLine.setCaseInsensitiveEnumValuesAllowed(true);
        System.exit(commandLine.execute(arguments));
    }

    @Override
    public Integer call() throws InterruptedException, SSLException {
        RelayPeers peers = new RelayPeers();
        if (tlsFiles.isEmpty()) {
            return server.run("relay", PORT, pipeline -> pipeline.addLast(new RelayHandler(peers)));
        }
        SslContext tls = SslContextBuilder.forServer(tlsFiles.get(0), tlsFiles.get(1)).build();
        return server.run(
                "relay+tls",
                PORT,
                pipeline ->
                        pipeline.addLast(
                                tls.newHandler(pipeline.channel().alloc()),
                                new RelayHandler(peers)));
    }
}
