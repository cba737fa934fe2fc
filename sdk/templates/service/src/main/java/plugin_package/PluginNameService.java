package plugin_package;

import io.patchbay.api.config.SettingsBinder;
import io.patchbay.api.listener.ListenerRegistration;
import io.patchbay.api.session.Identity;
import io.patchbay.api.session.LocalSession;
import io.patchbay.api.session.LocalSessions;
import io.patchbay.api.session.WampException;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.WampError;

import org.jspecify.annotations.Nullable;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Offers a procedure from inside the router, whenever its realm exists. */
@Component(
        immediate = true,
        service = {},
        configurationPid = PluginNameService.PID)
public final class PluginNameService implements LocalSessions.RealmListener {
    /** The name of the configuration file in {@code etc/}, without {@code .cfg}. */
    static final String PID = "plugin_package";

    private static final Logger LOG = LoggerFactory.getLogger(PluginNameService.class);
    private static final Uri PROCEDURE = Uri.of("plugin_package.greet");

    /** A trusted session needs no grants. Its callers do. */
    private static final Identity IDENTITY =
            new Identity("plugin-name", Identity.TRUSTED, "local", "static", Dict.EMPTY);

    /** A shared registration lets every node of a cluster run the service. */
    private static final Dict SHARED = Dict.of("invoke", "roundrobin");

    private final LocalSessions sessions;
    private final Uri realm;
    private final ListenerRegistration watch;
    private volatile @Nullable LocalSession session;

    @Activate
    public PluginNameService(@Reference LocalSessions sessions, Map<String, Object> properties) {
        this.sessions = sessions;
        this.realm = Uri.of(SettingsBinder.bind(PluginNameSettings.class, properties).realm());
        this.watch = sessions.watch(this);
    }

    @Override
    public void opened(Uri uri) {
        if (uri.equals(realm)) {
            sessions.open(realm, IDENTITY).ifPresent(this::register);
        }
    }

    private void register(LocalSession opened) {
        session = opened;
        opened.register(PROCEDURE, SHARED, PluginNameService::greet)
                .whenComplete(
                        (registration, failure) -> {
                            if (failure != null) {
                                LOG.error("Failed to register {} in {}", PROCEDURE, realm, failure);
                            }
                        });
    }

    /** The router has already closed the realm's sessions. */
    @Override
    public void closed(Uri uri) {}

    /** Runs on an event loop. For blocking work, return a stage of your own executor. */
    static CompletionStage<Payload> greet(Dict details, Payload payload) {
        List<Object> args = payload.args();
        if (args.size() == 1 && args.getFirst() instanceof String name) {
            return CompletableFuture.completedStage(Payload.of("Hello, " + name));
        }
        return CompletableFuture.failedStage(
                new WampException(WampError.INVALID_ARGUMENT, Payload.of("expected one name")));
    }

    @Deactivate
    void deactivate() {
        watch.close();
        LocalSession current = session;
        if (current != null) {
            current.close();
        }
    }
}
