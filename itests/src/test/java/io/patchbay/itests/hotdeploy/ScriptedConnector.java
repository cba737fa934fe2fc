package io.patchbay.itests.hotdeploy;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardOpenOption.APPEND;

import io.patchbay.api.bridge.BridgeConnector;
import io.patchbay.api.bridge.BridgeRecord;
import io.patchbay.api.bridge.BrokerConnection;
import io.patchbay.api.bridge.SendResult;
import io.patchbay.api.bridge.Sink;
import io.patchbay.api.config.ConfigReader;

import org.osgi.framework.BundleActivator;
import org.osgi.framework.BundleContext;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ServiceConfigurationError;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Semaphore;

/**
 * The activator and component of a connector bundle that appends records to a file. The manifest
 * header {@code Fault} selects a fault and its place, such as {@code hang open}.
 */
public final class ScriptedConnector
        implements BundleActivator, BridgeConnector, BrokerConnection, Sink {
    /** The file in {@code patchbay.base} with the payload of each delivered record. */
    static final String DELIVERED = "delivered";

    /** The file with the version of each bundle that has delivered or has reached its fault. */
    static final String PROGRESS = "progress";

    private Path base;
    private String fault;
    private String version;

    public ScriptedConnector() {}

    public ScriptedConnector(BundleContext context) throws Exception {
        configure(context);
        enter("constructor");
    }

    private void configure(BundleContext context) {
        base = Path.of(context.getProperty("patchbay.base"));
        fault = context.getBundle().getHeaders().get("Fault");
        version = context.getBundle().getVersion().toString();
    }

    @Override
    public void start(BundleContext context) throws Exception {
        configure(context);
        enter("activator");
    }

    @Override
    public void stop(BundleContext context) {}

    @Override
    public BrokerConnection open(String name, ConfigReader settings) throws Exception {
        enter("open");
        return this;
    }

    @Override
    public Sink sink(String mapping, ConfigReader options) {
        return this;
    }

    @Override
    public CompletionStage<SendResult> send(BridgeRecord record) {
        try {
            enter("send");
            if (Thread.currentThread().getContextClassLoader() != getClass().getClassLoader()) {
                throw new IllegalStateException("wrong context class loader");
            }
            append(DELIVERED, new String(record.payload(), UTF_8));
            append(PROGRESS, version);
            return CompletableFuture.completedStage(SendResult.ACCEPTED);
        } catch (IOException | InterruptedException e) {
            return CompletableFuture.failedStage(e);
        }
    }

    @Override
    public void close() {}

    private void enter(String place) throws IOException, InterruptedException {
        if (!fault.endsWith(place)) {
            return;
        }
        append(PROGRESS, version);
        if (fault.startsWith("hang")) {
            new Semaphore(0).acquire();
        } else if (fault.startsWith("block")) {
            new Semaphore(0).acquireUninterruptibly();
        }
        throw new ServiceConfigurationError(fault);
    }

    private void append(String file, String line) throws IOException {
        Files.writeString(base.resolve(file), line + "\n", APPEND);
    }
}
