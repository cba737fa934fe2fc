package io.patchbay.bridge.mqtt;

import io.patchbay.api.bridge.SendResult;
import io.patchbay.api.outbound.OutboundException;
import io.patchbay.api.session.WampException;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Translates MQTT client exceptions to send results and descriptions. */
final class MqttErrorClassifier {
    private static final int RESPONSE_TIMEOUT_S = 25;

    private MqttErrorClassifier() {}

    static SendResult.Failure classify(String topic, Throwable failure) {
        Throwable cause = unwrap(failure);
        if (cause instanceof MqttRejectedException rejection) {
            return rejection.toFailure("topic " + topic + ": " + describe(cause));
        }
        return cause instanceof IllegalArgumentException
                ? SendResult.invalid(describe(cause))
                : SendResult.unavailable(describe(cause));
    }

    /** Returns whether only this message has failed, and the broker has not published it. */
    static boolean isDeclined(SendResult.Failure failure) {
        return failure.kind() == SendResult.Kind.INVALID || failure.isRefused();
    }

    /** Returns a description of the failure for logs and status output. */
    static String describe(Throwable failure) {
        Throwable cause = unwrap(failure);
        Throwable nestedCause = cause.getCause();
        if (cause instanceof OutboundException || nestedCause instanceof OutboundException) {
            return OutboundException.of(cause).getMessage();
        }
        String description = cause.getMessage();
        if (nestedCause != null && isGenericMessage(description)) {
            String message = nestedCause.getMessage();
            return nestedCause.getClass().getSimpleName() + (message == null ? "" : ": " + message);
        }
        if (description == null) {
            description =
                    cause instanceof TimeoutException
                            ? "timed out waiting for the MQTT broker"
                            : cause.toString();
        }
        return nestedCause == null
                        || nestedCause.getMessage() == null
                        || nestedCause instanceof ExecutionException
                ? description
                : description + ": " + nestedCause.getMessage();
    }

    /** Returns whether the message is a Paho placeholder that does not describe the cause. */
    private static boolean isGenericMessage(@Nullable String description) {
        return description == null
                || description.startsWith("Untranslated")
                || description.equals("MqttException");
    }

    /**
     * Waits for the stage and converts a failure or timeout to an {@link IOException} with a
     * readable message.
     */
    static <T> T await(CompletionStage<T> future) throws IOException, InterruptedException {
        try {
            return future.toCompletableFuture().get(RESPONSE_TIMEOUT_S, TimeUnit.SECONDS);
        } catch (ExecutionException | TimeoutException e) {
            throw new IOException(describe(e), e);
        }
    }

    /** Waits for the stage and returns its failure or a timeout, or {@code null} on success. */
    static @Nullable Throwable awaitFailure(CompletionStage<?> future) throws InterruptedException {
        try {
            future.toCompletableFuture().get(RESPONSE_TIMEOUT_S, TimeUnit.SECONDS);
            return null;
        } catch (ExecutionException | TimeoutException e) {
            return unwrap(e);
        }
    }

    private static Throwable unwrap(Throwable failure) {
        return Objects.requireNonNull(WampException.unwrap(failure));
    }
}
