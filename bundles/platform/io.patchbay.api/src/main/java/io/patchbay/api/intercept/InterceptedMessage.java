package io.patchbay.api.intercept;

import io.patchbay.api.session.Session;
import io.patchbay.wamp.DecodedPayload;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.OpaquePayload;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.format.DecodeBudget;

import org.jspecify.annotations.Nullable;

/**
 * A message as an {@link Interceptor} sees it.
 *
 * @param session the publisher, or the caller, also for a result or an error
 * @param uri the topic or procedure
 * @param options the options of a PUBLISH or CALL, or the details of a RESULT or ERROR. A
 *     continuation has {@code progress} and the custom options of the call's first part
 * @param payload valid only during {@link Interceptor#intercept}. It may still be encoded; see
 *     {@link #decode}
 * @param error the error URI for {@link MessageKind#ERROR}, otherwise {@code null}
 * @param isContinuation whether this is a further part of a progressive call
 * @param budget charges decoded values to the realm until the verdict has been applied
 */
public record InterceptedMessage(
        MessageKind kind,
        Session session,
        Uri uri,
        Dict options,
        Payload payload,
        @Nullable Uri error,
        boolean isContinuation,
        DecodeBudget budget) {
    /**
     * Returns the values of the payload. Each call decodes and charges them again.
     *
     * @throws io.patchbay.wamp.format.DecodeLimitException if they exceed the budget; the router
     *     then rejects the message
     */
    public DecodedPayload decode() {
        return payload.decode(budget);
    }

    /** Returns whether further parts of this call, or further results, follow. */
    public boolean isProgress() {
        return (kind == MessageKind.CALL || kind == MessageKind.RESULT)
                && Boolean.TRUE.equals(options.get("progress"));
    }

    /**
     * Returns whether the sender uses payload passthru mode or Autobahn's {@code enc_algo}, with
     * which the payload is opaque. Any sender can claim this, so an interceptor that enforces a
     * rule should not exempt the message.
     */
    public boolean isPassthru() {
        return options.get("ppt_scheme") != null || OpaquePayload.isAnnounced(options);
    }
}
