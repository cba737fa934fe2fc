package io.patchbay.api.bridge;

import org.osgi.annotation.versioning.ConsumerType;

import java.util.concurrent.CompletionStage;

/**
 * Sends the reply to one {@linkplain RecordHandler#request request}. Implemented by connectors
 * whose protocol has request/response, such as MQTT 5. Called from any thread; must not block.
 */
@ConsumerType
public interface Responder {
    /** Returns the broker topic that the requester chose for the reply. It is untrusted input. */
    String replyTopic();

    /**
     * Sends a reply to {@link #replyTopic} with the correlation data of the request. The request
     * has been processed by then, so the connector may acknowledge it first. A reply is never
     * retried, but after {@link SendResult#invalid} the bridge may send an error reply instead.
     *
     * @return a stage that completes within a bounded time
     */
    CompletionStage<SendResult> respond(BridgeRecord reply);
}
