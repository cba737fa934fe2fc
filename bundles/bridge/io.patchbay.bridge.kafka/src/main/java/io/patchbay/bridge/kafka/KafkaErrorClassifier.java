package io.patchbay.bridge.kafka;

import io.patchbay.api.bridge.SendResult;
import io.patchbay.api.outbound.OutboundException;

import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.errors.InvalidTimestampException;
import org.apache.kafka.common.errors.InvalidTopicException;
import org.apache.kafka.common.errors.RecordBatchTooLargeException;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.errors.SerializationException;
import org.apache.kafka.common.errors.SslAuthenticationException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.errors.UnknownServerException;
import org.apache.kafka.common.errors.UnsupportedForMessageFormatException;

import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.stream.Stream;

/** Translates Kafka client exceptions to send results and descriptions. */
final class KafkaErrorClassifier {
    private static final int MAX_CAUSES = 20;

    private KafkaErrorClassifier() {}

    static SendResult.Failure classify(String topic, Throwable failure) {
        Throwable cause = unwrap(failure);
        // In a transaction, the records of other topics fail with the same exception.
        if (cause instanceof TopicAuthorizationException denied
                && (denied.unauthorizedTopics().isEmpty()
                        || denied.unauthorizedTopics().contains(topic))) {
            return SendResult.refused("not authorized to write to topic " + topic);
        }
        String message =
                cause instanceof SslAuthenticationException
                        ? describe(cause)
                        : cause.getClass().getSimpleName() + ": " + cause.getMessage();
        String text = "topic " + topic + ": " + message;
        if (isPermanent(cause)) {
            return SendResult.invalid(text);
        }
        return cause instanceof UnknownServerException
                ? SendResult.failed(text)
                : SendResult.unavailable(text);
    }

    /**
     * Returns whether the broker has not written a record only because another in its batch is
     * invalid. The client has no exception type for that.
     */
    static boolean isCausedByOtherRecord(Exception failure) {
        return failure.getClass() == KafkaException.class
                && String.valueOf(failure.getMessage()).contains("it was part of a batch");
    }

    /** Returns whether the failure is specific to the record and would recur on a retry. */
    private static boolean isPermanent(Throwable cause) {
        return cause instanceof RecordTooLargeException
                || cause instanceof RecordBatchTooLargeException
                || cause instanceof InvalidTopicException
                || cause instanceof InvalidTimestampException
                || cause instanceof InvalidRecordException
                || cause instanceof SerializationException
                || cause instanceof UnsupportedForMessageFormatException;
    }

    /** Returns a description of the failure for logs and status output. */
    static String describe(Throwable failure) {
        Throwable cause = unwrap(failure);
        if (cause instanceof SslAuthenticationException && cause.getCause() != null) {
            return "the TLS handshake failed: %s; check that the port is a Kafka listener with TLS, and the certificates"
                    .formatted(cause.getCause().getMessage());
        }
        // A listener for another protocol often closes the connection without an answer.
        return cause instanceof TimeoutException
                ? "timed out waiting for a Kafka broker; check that it is running, and that the"
                        + " port is a Kafka listener that matches the tls and sasl settings"
                : String.valueOf(cause.getMessage());
    }

    /** Adds the root cause to the failure to create a client, whose own message names none. */
    static RuntimeException withCause(RuntimeException failure) {
        return failure.getClass() == KafkaException.class && failure.getCause() != null
                ? new KafkaException(
                        failure.getMessage() + ": " + OutboundException.of(failure).getMessage(),
                        failure)
                : failure;
    }

    /**
     * Returns the error, such as a codec that cannot be loaded, that caused the failure, if any.
     */
    static Optional<Throwable> findError(Throwable failure) {
        return Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                .limit(MAX_CAUSES)
                .filter(Error.class::isInstance)
                .findFirst();
    }

    /** Removes wrapper exceptions, stopping at an authentication failure. */
    static Throwable unwrap(Throwable failure) {
        Throwable cause = failure;
        while (cause.getCause() != null
                && !(cause instanceof AuthenticationException)
                && (cause instanceof ExecutionException
                        || cause instanceof CompletionException
                        || cause.getClass() == KafkaException.class)) {
            cause = cause.getCause();
        }
        return cause;
    }
}
