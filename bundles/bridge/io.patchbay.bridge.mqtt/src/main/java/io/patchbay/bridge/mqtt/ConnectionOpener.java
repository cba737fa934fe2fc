package io.patchbay.bridge.mqtt;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Opens connections for one MQTT session, trying each address of the link once. Thread-safe. */
record ConnectionOpener(
        MqttBrokerSettings broker, MqttSessionOptions session, MqttListener listener) {
    private static final Logger LOG = LoggerFactory.getLogger(ConnectionOpener.class);

    /**
     * Starts connecting. If the caller completes or cancels the future first, no further address is
     * tried, and a connection that is established later is closed.
     */
    CompletableFuture<PahoConnection> open() {
        var result = new CompletableFuture<PahoConnection>();
        if (broker.needsTokenAsPassword()) {
            broker.client()
                    .fetchAccessToken()
                    .thenApply(
                            token ->
                                    new ConnectionOpener(
                                            broker.withPassword(token), session, listener))
                    .thenAcceptAsync(opener -> opener.start(result), Thread::startVirtualThread)
                    .exceptionally(
                            failure -> {
                                result.completeExceptionally(failure);
                                return null;
                            });
        } else {
            start(result);
        }
        return result;
    }

    private void start(CompletableFuture<PahoConnection> result) {
        attempt(broker.endpoints().inOrder(), needsBridgeMode(), "", result);
    }

    private boolean needsBridgeMode() {
        return session.mirrorsRetained() && !broker.isMqtt5();
    }

    /**
     * Connects to the first of the endpoints.
     *
     * @param errors the failures of the preceding endpoints
     */
    private void attempt(
            List<MqttEndpoint> endpoints,
            boolean isBridgeMode,
            String errors,
            CompletableFuture<PahoConnection> result) {
        MqttEndpoint endpoint = endpoints.getFirst();
        PahoConnection connection;
        try {
            connection =
                    broker.isMqtt5()
                            ? new Mqtt5Connection(this, endpoint)
                            : new Mqtt3Connection(this, endpoint, isBridgeMode);
        } catch (Exception | LinkageError e) {
            result.completeExceptionally(new IOException("failed to create the MQTT client", e));
            return;
        }
        connection
                .connect()
                .whenComplete(
                        (connected, failure) -> {
                            if (failure == null) {
                                complete(result, connection, errors);
                            } else if (isBridgeMode
                                    && connection.hasReachedBroker()
                                    && !result.isDone()) {
                                attempt(endpoints, false, errors, result);
                            } else {
                                tryNext(endpoints, errors, failure, result);
                            }
                        });
    }

    private void complete(
            CompletableFuture<PahoConnection> result, PahoConnection connection, String errors) {
        if (!result.complete(connection)) {
            connection.disconnect();
        } else if (!errors.isEmpty()) {
            LOG.info(
                    "MQTT client {} failed over to {} after {}",
                    session.clientId(),
                    connection.endpoint,
                    errors);
        }
    }

    private void tryNext(
            List<MqttEndpoint> endpoints,
            String earlierErrors,
            Throwable failure,
            CompletableFuture<PahoConnection> result) {
        MqttEndpoint failed = endpoints.getFirst();
        broker.endpoints().onConnectFailed(failed);
        String error = failed + ": " + MqttErrorClassifier.describe(failure);
        String errors = earlierErrors.isEmpty() ? error : earlierErrors + "; " + error;
        if (endpoints.size() > 1 && !result.isDone()) {
            attempt(endpoints.subList(1, endpoints.size()), needsBridgeMode(), errors, result);
        } else {
            result.completeExceptionally(
                    earlierErrors.isEmpty() ? failure : new IOException(errors));
        }
    }
}
