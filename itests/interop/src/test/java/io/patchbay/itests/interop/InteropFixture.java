package io.patchbay.itests.interop;

import io.patchbay.itests.brokers.TcpProxy;
import io.patchbay.testsupport.TestCertificate;

import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.opentest4j.TestAbortedException;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;

/** The router and the agents (one per library) that all interop tests share. They start lazily. */
final class InteropFixture implements AutoCloseable {
    private static final Path FOLDER = Path.of("target/interop").toAbsolutePath();
    private static final Namespace NAMESPACE = Namespace.create(InteropFixture.class);

    private final Map<Library, Agent> agents = new EnumMap<>(Library.class);
    private final TestCertificate certificate =
            TestCertificate.create(emptyFolder("certificate"), "localhost");
    private final RunningRouter router;
    private List<Client> sharedClients = List.of();

    private InteropFixture() {
        this.router = start("router");
    }

    /** Injects the shared fixture into test parameters. */
    static final class Extension implements ParameterResolver {
        @Override
        public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
            return parameter.getParameter().getType() == InteropFixture.class;
        }

        @Override
        public InteropFixture resolveParameter(
                ParameterContext parameter, ExtensionContext context) {
            return context.getRoot()
                    .getStore(NAMESPACE)
                    .getOrComputeIfAbsent(
                            InteropFixture.class,
                            key -> new InteropFixture(),
                            InteropFixture.class);
        }
    }

    /** Starts another router in the named directory under {@code target/interop}. */
    RunningRouter start(String name) {
        return RunningRouter.start(emptyFolder(name), certificate);
    }

    private static Path emptyFolder(String name) {
        Path folder = FOLDER.resolve(name);
        try {
            if (Files.exists(folder)) {
                try (Stream<Path> files = Files.walk(folder)) {
                    for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                        Files.delete(file);
                    }
                }
            }
            return Files.createDirectories(folder);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    RunningRouter router() {
        return router;
    }

    /** Returns one long-lived client for each variant whose library is installed. */
    synchronized List<Client> sharedClients() {
        if (sharedClients.isEmpty()) {
            sharedClients = ClientVariant.all().flatMap(this::joinIfInstalled).toList();
        }
        return sharedClients;
    }

    /** Skips a missing library, which its own tests report. */
    private Stream<Client> joinIfInstalled(ClientVariant variant) {
        try {
            return Stream.of(join(variant));
        } catch (TestAbortedException notInstalled) {
            return Stream.empty();
        }
    }

    /** Joins {@code realm1}. */
    Client join(ClientVariant variant) {
        return join(variant, "realm1");
    }

    Client join(ClientVariant variant, String realm) {
        return join(variant, router, realm);
    }

    Client join(ClientVariant variant, RunningRouter target, String realm) {
        return Client.join(agent(variant.library()), variant, target, realm);
    }

    /**
     * Joins as a user.
     *
     * @param login method, authid and secret
     */
    Client join(ClientVariant variant, String realm, Map<String, String> login) {
        return Client.join(agent(variant.library()), variant, router, realm, login);
    }

    Client joinReconnecting(ClientVariant variant, TcpProxy proxy) {
        return Client.joinReconnecting(agent(variant.library()), variant, proxy);
    }

    /**
     * Returns the library's agent, starting it if necessary.
     *
     * @throws org.opentest4j.TestAbortedException if the library's runtime is not installed
     */
    private synchronized Agent agent(Library library) {
        return agents.computeIfAbsent(library, this::startAgent);
    }

    private Agent startAgent(Library library) {
        List<String> command = library.command();
        Path log = FOLDER.resolve(library.name().toLowerCase(Locale.ROOT) + ".log");
        var environment = Map.of("NODE_EXTRA_CA_CERTS", certificate.certificate().toString());
        return Agent.start(library.toString(), command, environment, log);
    }

    @Override
    public void close() {
        agents.values().forEach(Agent::close);
        router.close();
    }
}
