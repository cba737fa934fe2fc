package io.patchbay.itests.hotdeploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.api.bridge.BridgeConnector;

import org.osgi.framework.BundleContext;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Hashtable;
import java.util.List;
import java.util.Map;
import java.util.Properties;

/** Runs inside the framework for {@link SystemBundlesIT}, which passes values through files. */
public final class SystemBundlesProbe {
    /** The file with an operation and the symbolic name of a bundle, separated by a space. */
    static final String COMMAND_FILE = "command";

    /** The file that receives a port per listener, and the number of acknowledged records. */
    static final String STATE_FILE = "state";

    static final String ACKNOWLEDGED = "acknowledged";

    private static final CountingConnector CONNECTOR = new CountingConnector();

    public void registerConnector(BundleContext context) {
        context.registerService(
                BridgeConnector.class,
                CONNECTOR,
                new Hashtable<>(Map.of(BridgeConnector.NAME, "counter")));
    }

    public void writeState(BundleContext context) throws IOException {
        var state = new Properties();
        var plugins = new Plugins(context);
        for (String listener : List.of("http-admin", "http-public")) {
            state.setProperty(listener, Integer.toString(plugins.port(listener)));
        }
        state.setProperty(ACKNOWLEDGED, Long.toString(CONNECTOR.acknowledged()));
        try (var out = Files.newBufferedWriter(file(context, STATE_FILE))) {
            state.store(out, null);
        }
    }

    public void runCommand(BundleContext context) throws Exception {
        String[] command = Files.readString(file(context, COMMAND_FILE)).split(" ");
        var plugins = new Plugins(context);
        switch (command[0]) {
            case "install" -> plugins.add(command[1]);
            case "update" -> plugins.update(command[1]);
            case "stop" -> plugins.stop(command[1]);
            case "remove" -> plugins.remove(command[1]);
            default -> throw new IllegalArgumentException(command[0]);
        }
    }

    public void assertNoClassLoaderLeak(BundleContext context) {
        assertThat(Plugins.removedCount()).isPositive();
        new Plugins(context).awaitLoadersCollected();
    }

    private static Path file(BundleContext context, String name) {
        return Path.of(context.getProperty("patchbay.base")).resolve(name);
    }
}
