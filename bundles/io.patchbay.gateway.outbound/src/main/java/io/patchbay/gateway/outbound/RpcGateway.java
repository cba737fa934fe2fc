package io.patchbay.gateway.outbound;

import io.patchbay.api.config.SecretProvider;
import io.patchbay.api.listener.ListenerRegistration;
import io.patchbay.api.management.ManagementCall;
import io.patchbay.api.management.ManagementError;
import io.patchbay.api.management.ManagementProcedure;
import io.patchbay.api.management.ManagementProcedures;
import io.patchbay.api.session.LocalSessions;
import io.patchbay.api.store.Change;
import io.patchbay.api.store.Store;
import io.patchbay.json.InvalidJsonException;
import io.patchbay.json.Json;
import io.patchbay.support.http.BoundedHttpClient;
import io.patchbay.support.secret.Secrets;
import io.patchbay.wamp.Payload;

import org.jspecify.annotations.Nullable;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Modified;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/**
 * Exposes external HTTP services as WAMP procedures. Services are defined in {@code
 * etc/io.patchbay.gateway.outbound.cfg}, with the keys of {@code bondy.conf}, or created through
 * the management API and persisted in the store. Thread-safe.
 */
@Component(
        name = RpcGateway.PID,
        configurationPid = RpcGateway.PID,
        immediate = true,
        service = ManagementProcedures.class)
public final class RpcGateway implements ManagementProcedures {
    static final String PID = "io.patchbay.gateway.outbound";

    private static final Logger LOG = LoggerFactory.getLogger(RpcGateway.class);
    private static final String PREFIX = "rpc_gateway.services.";
    private static final String MAP = "rpc_services";
    private static final String NAME = "name";
    private static final String DATA = "data";
    private static final Executor RETRY_EXECUTOR =
            CompletableFuture.delayedExecutor(10, TimeUnit.SECONDS, Thread::startVirtualThread);

    private final LocalSessions sessions;
    private final Store store;
    private final BoundedHttpClient http = new BoundedHttpClient(Duration.ofSeconds(8));
    private final Secrets secrets = new Secrets();
    private final Map<String, RunningService> running = new HashMap<>();
    private final Map<String, String> errors = new HashMap<>();
    private final ListenerRegistration storeRegistration;
    private Map<String, Map<String, Object>> configured;
    private boolean isRetryScheduled;
    private boolean isClosed;

    /** A running service and its JSON specification. */
    private record RunningService(byte[] source, ServiceRegistrations registrations) {}

    @Activate
    public RpcGateway(
            Map<String, Object> properties,
            @Reference LocalSessions sessions,
            @Reference Store store) {
        this.sessions = sessions;
        this.store = store;
        this.configured = parseConfiguration(properties);
        this.storeRegistration =
                store.listen(
                        changes -> {
                            if (changes.stream().anyMatch(change -> change.map().equals(MAP))) {
                                Thread.startVirtualThread(this::reconcile);
                            }
                        });
    }

    /** Starts the services. Runs after the available secret providers have been bound. */
    @Activate
    void start() {
        reconcile();
    }

    @Reference(cardinality = ReferenceCardinality.MULTIPLE, policy = ReferencePolicy.DYNAMIC)
    void addSecrets(SecretProvider provider) {
        secrets.add(provider);
    }

    void removeSecrets(SecretProvider provider) {
        secrets.remove(provider);
    }

    @Modified
    void modified(Map<String, Object> properties) {
        synchronized (this) {
            configured = parseConfiguration(properties);
        }
        reconcile();
    }

    @Deactivate
    synchronized void close() {
        storeRegistration.close();
        running.values().forEach(entry -> entry.registrations.close());
        running.clear();
        isClosed = true;
        http.close();
    }

    /** Converts dotted configuration keys to nested maps, by service name. */
    private static Map<String, Map<String, Object>> parseConfiguration(
            Map<String, Object> properties) {
        var services = new TreeMap<String, Map<String, Object>>();
        new TreeMap<>(properties)
                .forEach(
                        (key, value) -> {
                            if (key.startsWith(PREFIX)) {
                                List<String> path =
                                        Arrays.asList(key.substring(PREFIX.length()).split("\\."));
                                putNested(
                                        services.computeIfAbsent(
                                                path.get(0), segment -> new LinkedHashMap<>()),
                                        path.subList(1, path.size()),
                                        value);
                            }
                        });
        return services;
    }

    @SuppressWarnings("unchecked")
    private static void putNested(Map<String, Object> target, List<String> path, Object value) {
        if (path.size() == 1) {
            target.put(path.get(0), value);
        } else if (!path.isEmpty()) {
            Object nested = target.computeIfAbsent(path.get(0), segment -> new LinkedHashMap<>());
            if (nested instanceof Map<?, ?>) {
                putNested((Map<String, Object>) nested, path.subList(1, path.size()), value);
            }
        }
    }

    /** Starts and stops services to match their specifications. Unchanged services keep running. */
    private synchronized void reconcile() {
        if (isClosed) {
            return;
        }
        var desired = new TreeMap<String, byte[]>();
        store.map(MAP).forEach("", desired::put);
        configured.forEach((name, spec) -> desired.put(name, Json.write(spec)));
        running.entrySet()
                .removeIf(
                        entry -> {
                            byte[] desiredSource = desired.get(entry.getKey());
                            boolean isObsolete =
                                    !Arrays.equals(desiredSource, entry.getValue().source);
                            if (isObsolete) {
                                entry.getValue().registrations.close();
                            }
                            return isObsolete;
                        });
        errors.keySet().retainAll(desired.keySet());
        desired.forEach(this::startService);
        if (!errors.isEmpty() && !isRetryScheduled) {
            isRetryScheduled = true;
            RETRY_EXECUTOR.execute(this::retry);
        }
    }

    /** Retries failed services, because a missing secret may have become available. */
    private synchronized void retry() {
        isRetryScheduled = false;
        reconcile();
    }

    private void startService(String name, byte[] source) {
        if (running.containsKey(name)) {
            return;
        }
        try {
            ServiceSpec service = ServiceSpec.read(name, specReader(name, Json.read(source)));
            var registrations =
                    new ServiceRegistrations(
                            sessions, service, new HttpServiceInvoker(http, service));
            running.put(name, new RunningService(source, registrations));
            errors.remove(name);
        } catch (InvalidJsonException | IllegalArgumentException e) {
            String error = String.valueOf(e.getMessage());
            if (!error.equals(errors.put(name, error))) {
                LOG.error("{}: failed to start HTTP service: {}; retrying", PID, error);
            }
        }
    }

    private ServiceSpecReader specReader(String name, @Nullable Object spec) {
        return new ServiceSpecReader(
                PREFIX + name, spec instanceof Map<?, ?> map ? map : Map.of(), secrets);
    }

    @Override
    public Collection<ManagementProcedure> procedures() {
        return List.of(
                ManagementProcedure.onMaster("rpc_gateway.service.load", this::load, NAME, DATA),
                ManagementProcedure.onMaster("rpc_gateway.service.get", this::get, NAME),
                ManagementProcedure.onMaster("rpc_gateway.service.list", this::list),
                ManagementProcedure.onMaster("rpc_gateway.service.delete", this::delete, NAME));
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
                Secrets.restoreRedacted(call.dictArg(DATA), findStored(name).orElseGet(Map::of));
        try {
            new HttpServiceInvoker(http, ServiceSpec.read(name, specReader(name, data)));
        } catch (IllegalArgumentException e) {
            throw ManagementError.exception(
                    ManagementError.INVALID_VALUE, String.valueOf(e.getMessage()), DATA);
        }
        return store.commit(List.of(Change.put(MAP, name, Json.write(data))))
                .thenApply(done -> Payload.EMPTY);
    }

    private CompletionStage<Payload> get(ManagementCall call) {
        Map<?, ?> found = findStored(call.stringArg(NAME)).orElseThrow(RpcGateway::notFound);
        return CompletableFuture.completedStage(Payload.of(Secrets.redact(found)));
    }

    /** Returns the specification of a service created through the management API. */
    private Optional<Map<?, ?>> findStored(String name) {
        return store.map(MAP).get(name).map(RpcGateway::read);
    }

    private static Map<?, ?> read(byte[] source) {
        try {
            return (Map<?, ?>) Objects.requireNonNull(Json.read(source));
        } catch (InvalidJsonException e) {
            throw new IllegalStateException(e); // only valid JSON is stored
        }
    }

    private synchronized CompletionStage<Payload> list(ManagementCall call) {
        var names = new TreeMap<String, Boolean>();
        store.map(MAP).forEach("", (name, value) -> names.put(name, running.containsKey(name)));
        configured.keySet().forEach(name -> names.put(name, running.containsKey(name)));
        List<Map<String, Object>> services =
                names.entrySet().stream()
                        .map(
                                entry ->
                                        Map.<String, Object>of(
                                                NAME, entry.getKey(), "running", entry.getValue()))
                        .toList();
        return CompletableFuture.completedStage(Payload.of(services));
    }

    private CompletionStage<Payload> delete(ManagementCall call) {
        String name = call.stringArg(NAME);
        if (store.map(MAP).get(name).isEmpty()) {
            throw notFound();
        }
        return store.commit(List.of(Change.remove(MAP, name))).thenApply(done -> Payload.EMPTY);
    }

    private static RuntimeException notFound() {
        return ManagementError.exception(
                ManagementError.NOT_FOUND,
                "no service with that name was created through the management API",
                NAME);
    }
}
