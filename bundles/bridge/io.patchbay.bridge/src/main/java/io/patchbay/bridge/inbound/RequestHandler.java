package io.patchbay.bridge.inbound;

import io.patchbay.api.bridge.BridgeRecord;
import io.patchbay.api.bridge.RecordHandler;
import io.patchbay.api.bridge.Responder;
import io.patchbay.api.bridge.SendResult;
import io.patchbay.api.session.LocalSession;
import io.patchbay.api.session.WampException;
import io.patchbay.bridge.convert.ConversionException;
import io.patchbay.bridge.convert.InboundConverter;
import io.patchbay.bridge.convert.ReplyConverter;
import io.patchbay.bridge.mapping.RealmSessionTracker;
import io.patchbay.bridge.support.BufferAccount;
import io.patchbay.bridge.support.ConnectorException;
import io.patchbay.bridge.support.ConversionMemory;
import io.patchbay.bridge.support.ErrorMessages;
import io.patchbay.bridge.support.MappingStats;
import io.patchbay.support.concurrent.InFlightCounter;
import io.patchbay.support.concurrent.Threads;
import io.patchbay.support.memory.MemoryPolicy;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.WampError;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/**
 * Answers the requests of a source with one call each, and passes all other records to the
 * publisher. Requests run concurrently and are never retried. Instead of applying back-pressure,
 * the handler answers excess requests with an error. Thread-safe.
 *
 * <p>A request is counted as received together with its outcome, so it is never counted as queued.
 */
final class RequestHandler implements RecordHandler, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(RequestHandler.class);

    /** How long calls may still complete after {@link #close}. */
    private static final Duration DRAIN_TIMEOUT = Duration.ofSeconds(2);

    private static final long MAX_RESPONSE_BYTES = MemoryPolicy.BRIDGE_OUTBOUND.bytes();
    private static final long READY_POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(50);
    private static final Uri RUNTIME_ERROR = Uri.of("wamp.error.runtime_error");

    private final InboundPublisher publisher;
    private final InboundConverter converter;
    private final ReplyConverter replies;
    private final RealmSessionTracker sessionTracker;
    private final MappingStats stats;
    private final BooleanSupplier isRoutingReady;
    private final InFlightCounter unanswered = new InFlightCounter();
    private final Set<Exchange> pending = new HashSet<>();
    private final BufferAccount memory = new BufferAccount("the pending requests of a mapping");
    private final BufferAccount responses = new BufferAccount("the pending replies of a mapping");

    /** Runs conversions, which may block. Its thread ends when it is idle. */
    private final Executor executor =
            new ThreadPoolExecutor(
                    0,
                    1,
                    1,
                    TimeUnit.SECONDS,
                    new LinkedBlockingQueue<>(),
                    Threads.factory("bridge-requests"));

    RequestHandler(
            InboundPublisher publisher,
            InboundConverter converter,
            ReplyConverter replies,
            RealmSessionTracker sessionTracker,
            MappingStats stats,
            BooleanSupplier isRoutingReady) {
        this.publisher = publisher;
        this.converter = converter;
        this.replies = replies;
        this.sessionTracker = sessionTracker;
        this.stats = stats;
        this.isRoutingReady = isRoutingReady;
    }

    @Override
    public CompletionStage<Void> accept(BridgeRecord record) {
        return publisher.accept(record);
    }

    @Override
    public CompletionStage<Void> deadLetter(BridgeRecord record, String cause) {
        return publisher.deadLetter(record, cause);
    }

    @Override
    public void withdraw(Collection<? extends CompletionStage<Void>> records) {
        publisher.withdraw(records);
    }

    @Override
    public void reportLoss(long count, String cause) {
        publisher.reportLoss(count, cause);
    }

    @Override
    public boolean isFull() {
        return publisher.isFull();
    }

    @Override
    public boolean tryReserve(long bytes, Runnable onAvailable) {
        return publisher.tryReserve(bytes, onAvailable);
    }

    @Override
    public boolean answersRequests() {
        return true;
    }

    @Override
    public CompletionStage<Void> request(BridgeRecord record, Responder responder) {
        publisher.tryReserve(0, () -> {}); // requests have their own buffer

        if (publisher.isClosed()) {
            return stopped();
        }
        try {
            replies.checkReplyTopic(record, responder.replyTopic());
        } catch (ConversionException e) {
            return publisher.reject(record, String.valueOf(e.getMessage()));
        }
        var exchange = new Exchange(record, responder);
        if (!admit(exchange)) {
            return exchange.drop(stats.droppedFull, "too many requests are pending");
        }
        return unanswered.track(
                CompletableFuture.completedFuture(exchange)
                        .thenComposeAsync(Exchange::run, executor)
                        .whenComplete((done, failure) -> release(exchange)));
    }

    private synchronized boolean admit(Exchange exchange) {
        if (pending.size() >= replies.maxPending()
                || memory.isFull(InboundBuffer.MAX_BYTES)
                || memory.isExhausted(BufferAccount.sizeOf(exchange.record))) {
            return false;
        }
        pending.add(exchange);
        charge(
                exchange,
                BufferAccount.sizeOf(exchange.record) + exchange.record.options().heapSize());
        return true;
    }

    private synchronized void charge(Exchange exchange, long bytes) {
        exchange.chargedBytes += bytes;
        memory.add(bytes);
    }

    private synchronized boolean admitResponse(Exchange exchange, long bytes) {
        if (exchange.outcome.isDone()
                || responses.isFull(MAX_RESPONSE_BYTES)
                || responses.isExhausted(bytes)) {
            return false;
        }
        exchange.responseBytes = bytes;
        responses.add(bytes);
        return true;
    }

    private synchronized void release(Exchange exchange) {
        responses.add(-exchange.responseBytes);
        pending.remove(exchange);
        charge(exchange, -exchange.chargedBytes);
    }

    private static CompletionStage<Void> stopped() {
        return CompletableFuture.failedStage(new IOException("the mapping has stopped"));
    }

    /** One request. Each method's stage completes when the request may be acknowledged. */
    private final class Exchange {
        private final BridgeRecord record;
        private final Responder responder;
        private final long deadlineNanos = System.nanoTime() + replies.timeout().toNanos();
        private final CompletableFuture<Payload> outcome = new CompletableFuture<>();
        private long chargedBytes;
        private long responseBytes;

        /** Cleared on the response, because the call would keep a discarded result alive. */
        private volatile LocalSession.@Nullable Call activeCall;

        Exchange(BridgeRecord record, Responder responder) {
            this.record = record;
            this.responder = responder;
        }

        CompletionStage<Void> run() {
            Optional<LocalSession> session = awaitSession();
            if (publisher.isClosed()) {
                count(stats.returned);
                return stopped();
            }
            if (session.isEmpty()) {
                return drop(stats.droppedExpired, "the realm was not available within the timeout");
            }
            try (var conversion = ConversionMemory.inbound()) {
                CompletionStage<Void> answered = convertAndCall(session.get(), conversion);
                conversion.keepOverdraftUntil(answered);
                return answered;
            }
        }

        private CompletionStage<Void> convertAndCall(
                LocalSession session, ConversionMemory conversion) {
            InboundConverter.Request request;
            try {
                synchronized (converter) {
                    request = converter.convert(record, conversion);
                }
            } catch (ConversionException | StackOverflowError e) {
                return reject(Objects.toString(e.getMessage(), InboundPublisher.TOO_DEEP));
            } catch (RuntimeException | LinkageError e) {
                stats.recordError(ErrorMessages.describe(e));
                return drop(stats.droppedAtMostOnce, "the request cannot be converted at present");
            }
            if (request == null) {
                stats.received.increment(); // the converter has counted the outcome
                return CompletableFuture.completedStage(null);
            }
            return InboundPublisher.isTooDeep(request.payload())
                    ? reject(InboundPublisher.TOO_DEEP)
                    : call(session, request);
        }

        private CompletionStage<Void> reject(String cause) {
            return publisher
                    .reject(record, cause)
                    .thenCompose(
                            stored -> sendError(WampError.INVALID_ARGUMENT, Payload.of(cause)));
        }

        /** Blocks until calls can be routed. Returns empty after the deadline or when closed. */
        private Optional<LocalSession> awaitSession() {
            while (!publisher.isClosed() && System.nanoTime() - deadlineNanos < 0) {
                sessionTracker.reopenIfEnded();
                Optional<LocalSession> session = sessionTracker.session();
                if (session.isPresent() && isRoutingReady.getAsBoolean()) {
                    return session;
                }
                LockSupport.parkNanos(READY_POLL_NANOS);
            }
            return Optional.empty();
        }

        private CompletionStage<Void> call(LocalSession session, InboundConverter.Request request) {
            charge(this, request.payload().heapSize() + request.options().heapSize());
            count(stats.delivered);
            LocalSession.Call call = request.startCall(session);
            activeCall = call;
            call.result()
                    .whenComplete(
                            (result, failure) ->
                                    onResponse(failure == null ? result.payload() : null, failure));
            return outcome.orTimeout(deadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS)
                    .handleAsync(
                            (result, failure) ->
                                    failure == null ? sendResult(result) : sendFailure(failure),
                            executor)
                    .thenCompose(sent -> sent);
        }

        /** Keeps the callee's response until it is sent, unless too many are waiting. */
        private void onResponse(@Nullable Payload result, @Nullable Throwable failure) {
            activeCall = null;
            Payload payload =
                    failure != null && ErrorMessages.unwrap(failure) instanceof WampException error
                            ? error.payload()
                            : Objects.requireNonNullElse(result, Payload.EMPTY);
            if (!admitResponse(this, payload.heapSize())) {
                outcome.completeExceptionally(
                        new WampException(
                                WampError.UNAVAILABLE,
                                Payload.of(
                                        "the result was discarded: too many replies are pending")));
            } else if (failure == null) {
                outcome.complete(payload);
            } else {
                outcome.completeExceptionally(failure);
            }
        }

        private CompletionStage<Void> sendFailure(Throwable failure) {
            Throwable cause = ErrorMessages.unwrap(failure);
            if (cause instanceof WampException error) {
                return sendError(error.error(), error.payload());
            }
            LocalSession.Call call = activeCall;
            if (call != null) {
                call.cancel();
            }
            return cause instanceof TimeoutException
                    ? sendError(WampError.TIMEOUT, Payload.of("the call timed out"))
                    : sendError(WampError.CANCELED, Payload.of("the call was interrupted"));
        }

        private CompletionStage<Void> sendResult(Payload result) {
            BridgeRecord reply;
            try {
                synchronized (converter) {
                    reply = replies.result(responder.replyTopic(), result, converter.encoding());
                }
            } catch (ConnectorException e) {
                return sendError(WampError.UNAVAILABLE, Payload.of(ErrorMessages.describe(e)));
            } catch (ConversionException | StackOverflowError | LinkageError e) {
                stats.recordError("failed to convert a result: " + ErrorMessages.describe(e));
                return sendError(RUNTIME_ERROR, Payload.of("the result cannot be encoded"));
            }
            return sendOrSubstitute(reply, stats.resultReplies);
        }

        private CompletionStage<Void> sendError(Uri error, Payload details) {
            if (error.isReserved()) {
                stats.recordError("a request failed with " + error);
            }
            return sendOrSubstitute(
                    ReplyConverter.error(responder.replyTopic(), error, details),
                    stats.errorReplies);
        }

        CompletionStage<Void> drop(LongAdder counter, String reason) {
            count(counter);
            return sendError(WampError.UNAVAILABLE, Payload.of(reason));
        }

        /** Sends a reply, or a short error if the broker rejects it, for example for its size. */
        private CompletionStage<Void> sendOrSubstitute(BridgeRecord reply, LongAdder counter) {
            return responder
                    .respond(reply)
                    .thenCompose(
                            result -> {
                                if (!(result instanceof SendResult.Failure rejected)
                                        || rejected.kind() != SendResult.Kind.INVALID) {
                                    countReply(result, counter);
                                    return CompletableFuture.completedStage(null);
                                }
                                Payload reason =
                                        Payload.of("the reply was rejected: " + rejected.cause());
                                return responder
                                        .respond(
                                                ReplyConverter.error(
                                                        reply.topic(), RUNTIME_ERROR, reason))
                                        .thenAccept(
                                                second -> countReply(second, stats.errorReplies));
                            });
        }

        private void countReply(SendResult result, LongAdder counter) {
            if (result instanceof SendResult.Failure failure) {
                stats.failedReplies.increment();
                stats.recordError("failed to send a reply: " + failure.cause());
            } else {
                counter.increment();
            }
        }

        private void count(LongAdder outcomeCounter) {
            stats.received.increment();
            outcomeCounter.increment();
        }
    }

    /**
     * Waits briefly for the calls in progress, and answers the remaining ones with an error. Call
     * this after closing the publisher and before closing the source.
     */
    @Override
    public void close() {
        if (unanswered.await(DRAIN_TIMEOUT) > 0) {
            List<Exchange> remaining;
            synchronized (this) {
                remaining = List.copyOf(pending);
            }
            LOG.warn("Stopping a mapping; failing {} calls still in flight", remaining.size());
            remaining.forEach(exchange -> exchange.outcome.cancel(false));
            unanswered.await(DRAIN_TIMEOUT);
        }
    }
}
