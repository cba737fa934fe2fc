package io.patchbay.gateway.outbound;

import static io.patchbay.api.management.ManagementProcedure.onMaster;
import static io.patchbay.api.management.Parameter.required;
import static io.patchbay.api.management.Schema.BOOLEAN;
import static io.patchbay.api.management.Schema.OBJECT;
import static io.patchbay.api.management.Schema.STRING;
import static io.patchbay.api.management.Schema.object;

import io.patchbay.api.config.ConfigException;
import io.patchbay.api.config.ConfigReader;
import io.patchbay.api.listener.ListenerRegistration;
import io.patchbay.api.management.ManagementCall;
import io.patchbay.api.management.ManagementError;
import io.patchbay.api.management.ManagementProcedure;
import io.patchbay.api.management.ManagementProcedures;
import io.patchbay.api.management.Parameter;
import io.patchbay.api.outbound.ConnectionSettings;
import io.patchbay.api.outbound.Outbound;
import io.patchbay.api.session.LocalSessions;
import io.patchbay.spi.store.Store;
import io.patchbay.support.concurrent.InFlightCounter;
import io.patchbay.support.concurrent.Threads;
import io.patchbay.support.reload.LiveSettings;
import io.patchbay.support.spec.SecretReferences;
import io.patchbay.support.spec.SpecConfiguration;
import io.patchbay.support.spec.SpecRepository;
import io.patchbay.wamp.Payload;

import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Modified;
import org.osgi.service.component.annotations.Reference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Exposes external HTTP services as WAMP procedures. Services are defined in {@code
 * etc/io.patchbay.gateway.outbound.cfg} or created through the management API and persisted in the
 * store. Thread-safe.
 */
@Component(
        name = RpcGateway.PID,
        configurationPid = RpcGateway.PID,
        immediate = true,
        service = ManagementProcedures.class)
public final class RpcGateway implements ManagementProcedures {
    static final String PID = "io.patchbay.gateway.outbound";

    private static final Logger LOG = LoggerFactory.getLogger(RpcGateway.class);
    private static final String NAME = "name";
    private static final String DATA = "data";
    private static final Duration DRAIN_TIMEOUT = Duration.ofSeconds(5);
    private static final int RETRY_INTERVAL_S = 2;

    /** The client, the session and the trusted certificates of an idle service. */
    private static final long SERVICE_BYTES = 12 * 1024;

    private final LocalSessions sessions;
    private final Store store;
    private final Outbound outbound;
    private final Map<String, RunningService> running = new HashMap<>();
    private final ListenerRegistration storeRegistration;
    private final SpecRepository<ServiceDefinition> specs = newRepository();
    private final LiveSettings<RpcGatewaySettings> settings =
            new LiveSettings<>(RpcGatewaySettings.class);
    private final SpecConfiguration configuration;
    private final InFlightCounter inFlight = new InFlightCounter();
    private final ScheduledExecutorService timer =
            Executors.newSingleThreadScheduledExecutor(Threads.factory("patchbay-http-services"));
    private boolean isClosed;

    /** A running service and its specification. */
    private record RunningService(
            ServiceDefinition spec, ServiceProcedureRegistrar registrations) {}

    @Activate
    public RpcGateway(
            Map<String, Object> properties,
            @Reference LocalSessions sessions,
            @Reference Store store,
            @Reference Outbound outbound) {
        this.outbound = outbound;
        this.sessions = sessions;
        this.store = store;
        this.configuration =
                new SpecConfiguration(
                        store, specs, PID + ".cfg", "services.", RpcGatewaySettings::toDocuments);
        configure(properties);
        this.storeRegistration =
                specs.listen(store, () -> Thread.startVirtualThread(this::reconcile));
    }

    @Activate
    void start() {
        reconcile();
        timer.scheduleWithFixedDelay(
                this::retry, RETRY_INTERVAL_S, RETRY_INTERVAL_S, TimeUnit.SECONDS);
    }

    private synchronized void retry() {
        try {
            running.values().forEach(entry -> entry.registrations.retry());
        } catch (RuntimeException e) {
            LOG.error("Failed to register the HTTP services; retrying", e);
        }
    }

    @Modified
    void modified(Map<String, Object> properties) {
        configure(properties);
        reconcile();
    }

    @Deactivate
    synchronized void close() {
        timer.shutdownNow();
        settings.close();
        configuration.close();
        specs.quarantine().close();
        storeRegistration.close();
        running.values().forEach(entry -> entry.registrations.unregister());
        int remaining = inFlight.await(DRAIN_TIMEOUT);
        if (remaining > 0) {
            LOG.warn("Stopping the RPC gateway; canceling {} calls still in flight", remaining);
        }
        running.values().forEach(entry -> entry.registrations.close());
        running.clear();
        isClosed = true;
    }

    /** Starts and stops services to match their specifications. Unchanged services keep running. */
    private synchronized void reconcile() {
        if (isClosed) {
            return;
        }
        specs.refresh(store);
        Map<String, ServiceDefinition> desired = specs.all();
        running.entrySet()
                .removeIf(
                        entry -> {
                            boolean isObsolete =
                                    !entry.getValue().spec.equals(desired.get(entry.getKey()));
                            if (isObsolete) {
                                entry.getValue().registrations.close();
                            }
                            return isObsolete;
                        });
        desired.forEach(this::startService);
    }

    private void startService(String name, ServiceDefinition service) {
        if (!running.containsKey(name)) {
            var invoker = new HttpServiceInvoker(outbound, name, service);
            var registrations =
                    new ServiceProcedureRegistrar(
                            sessions, name, service.spec(), invoker, inFlight);
            running.put(name, new RunningService(service, registrations));
        }
    }

    /** Checks the files and secrets, which a service from the store only reports as problems. */
    private void validate(ServiceDefinition service, Map<String, Object> document) {
        outbound.validate(ConfigReader.of("HTTP service", connectionKeys(document)));
        try {
            service.spec().auth().ifPresent(auth -> ServiceAuthenticator.validate(auth, outbound));
        } catch (IllegalArgumentException e) {
            throw new ConfigException("/auth is invalid: " + e.getMessage());
        }
    }

    /** Omits the timeout, which Bondy allows without a unit. */
    private static Map<String, Object> connectionKeys(Map<String, Object> document) {
        var keys = new HashMap<>(document);
        keys.remove(ConnectionSettings.TIMEOUT);
        return keys;
    }

    @Override
    public Collection<ManagementProcedure> procedures() {
        Parameter name = required(NAME, STRING);
        Parameter data = required(DATA, OBJECT);
        return List.of(
                onMaster("rpc_gateway.service.load", "Add or replace an HTTP service", name, data)
                        .replicated()
                        .handledBy(this::load),
                onMaster("rpc_gateway.service.get", "Get an HTTP service", name)
                        .replicated()
                        .returns(OBJECT)
                        .readOnly()
                        .handledBy(this::get),
                onMaster("rpc_gateway.service.list", "List the HTTP services and their state")
                        .onNode()
                        .returns(
                                object().required(STRING, NAME)
                                        .required(BOOLEAN, "running")
                                        .optional(STRING, "error")
                                        .list())
                        .readOnly()
                        .handledBy(this::list),
                onMaster("rpc_gateway.service.delete", "Delete an HTTP service", name)
                        .replicated()
                        .handledBy(this::delete));
    }

    /**
     * Validates and stores a service specification. An invalid one is rejected without changing
     * anything.
     */
    private CompletionStage<Payload> load(ManagementCall call) {
        String name = call.stringArg(NAME);
        if (!name.matches("[a-z0-9_-]{1,64}")) {
            throw ManagementError.exception(
                    ManagementError.INVALID_VALUE,
                    "'name' must consist of 1 to 64 lower-case letters, digits, _ or -",
                    NAME);
        }
        Map<String, Object> data =
                SecretReferences.restoreRedacted(
                        call.dictArg(DATA), findStored(name).orElseGet(Map::of));
        specs.parse(data, DATA, service -> validate(service, data));
        return apply(specs.put(store, name, data));
    }

    private CompletionStage<Payload> get(ManagementCall call) {
        String name = call.stringArg(NAME);
        Map<?, ?> found = findStored(name).orElseThrow(() -> specs.notFound(name));
        return CompletableFuture.completedStage(
                Payload.of(
                        SecretReferences.redact(found, ConnectionSettings.SECRET_KEYS::contains)));
    }

    private Optional<Map<?, ?>> findStored(String name) {
        return specs.documents().get(name) instanceof Map<?, ?> json
                ? Optional.of(json)
                : Optional.empty();
    }

    private synchronized CompletionStage<Payload> list(ManagementCall call) {
        var names = new TreeSet<>(specs.all().keySet());
        names.addAll(specs.quarantine().names());
        List<?> services = names.stream().map(this::status).toList();
        return CompletableFuture.completedStage(Payload.of(services));
    }

    private Map<String, Object> status(String name) {
        RunningService service = running.get(name);
        return service != null
                ? service.registrations.status()
                : Map.of(
                        NAME,
                        name,
                        "running",
                        false,
                        "error",
                        specs.errors().getOrDefault(name, "it is quarantined"));
    }

    private CompletionStage<Payload> delete(ManagementCall call) {
        return apply(specs.remove(store, call.stringArg(NAME)));
    }

    private CompletionStage<Payload> apply(CompletionStage<Void> commit) {
        return commit.thenRunAsync(this::reconcile, Thread::startVirtualThread)
                .thenApply(ignored -> Payload.EMPTY);
    }

    static SpecRepository<ServiceDefinition> newRepository() {
        return new SpecRepository<>("HTTP service", "rpc_services", ServiceDefinition::read)
                .limitedBy(SERVICE_BYTES);
    }

    private void configure(Map<String, Object> properties) {
        settings.update(properties, it -> configuration.update(it.keys(), properties));
    }
}
