package io.patchbay.core.dealer;

import io.patchbay.core.balance.Balancer;
import io.patchbay.core.balance.JumpHashBalancer;
import io.patchbay.core.session.ClientRole;
import io.patchbay.core.session.Passthru;
import io.patchbay.core.session.RouterSession;
import io.patchbay.spi.realm.Feature;
import io.patchbay.support.memory.SizeEstimator;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.HeapSized;
import io.patchbay.wamp.IntegerCoercion;
import io.patchbay.wamp.InvalidOptionException;

import org.jspecify.annotations.Nullable;

import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Parsed {@code CALL.Options}, which apply to all chunks of a progressive call. Immutable.
 *
 * @param progress whether more CALL messages with the same request ID follow
 * @param receivesProgress whether the caller requested progressive results
 * @param disclosesMe whether to disclose the caller to the callee
 * @param timeout in milliseconds; 0 for none, negative if unspecified
 * @param isPartitioned whether the key selects the callee regardless of the invocation policy
 * @param key the {@code rkey} or {@code _routing_key} option
 * @param custom attributes passed to the callee unchanged
 * @param customBytes the estimated size of the custom attributes
 */
record CallOptions(
        boolean progress,
        boolean receivesProgress,
        boolean disclosesMe,
        long timeout,
        boolean isPartitioned,
        @Nullable String key,
        Dict custom,
        int customBytes)
        implements HeapSized {
    static final CallOptions NONE =
            new CallOptions(false, false, false, -1, false, null, Dict.EMPTY, 0);

    /** The balancer for {@code runmode: "partition"}. */
    static final Balancer PARTITION_BALANCER = new JumpHashBalancer();

    /**
     * @throws InvalidOptionException if an option has an invalid value
     */
    static CallOptions of(Dict options) {
        if (options.isEmpty()) {
            return NONE;
        }
        Dict custom = options.custom();
        var parsed =
                new CallOptions(
                        options.bool("progress", false),
                        options.bool("receive_progress", false),
                        options.bool("disclose_me", false),
                        timeout(options),
                        isPartitioned(options),
                        key(options),
                        custom,
                        custom.isEmpty() ? 0 : (int) SizeEstimator.encodedSizeOf(custom.asMap()));
        if (parsed.isPartitioned) {
            parsed.checkKey();
        }
        return parsed;
    }

    @Override
    public long heapSize() {
        return custom.heapSize() + (key == null ? 0 : 2L * key.length());
    }

    /** Returns a copy that discloses the caller. */
    CallOptions withDisclosure() {
        return new CallOptions(
                progress, receivesProgress, true, timeout, isPartitioned, key, custom, customBytes);
    }

    /** Returns a copy with the given custom attributes. */
    CallOptions withCustom(Dict attributes) {
        return new CallOptions(
                progress,
                receivesProgress,
                disclosesMe,
                timeout,
                isPartitioned,
                key,
                attributes,
                (int) SizeEstimator.encodedSizeOf(attributes.asMap()));
    }

    /** Returns the name of a required feature that the callee lacks, or {@code null}. */
    @Nullable String unsupportedFeature(RouterSession callee) {
        if (progress && !callee.supports(ClientRole.CALLEE, Feature.PROGRESSIVE_CALL_INVOCATIONS)) {
            return "progressive calls";
        }
        return Passthru.isUsed(custom)
                        && !callee.supports(ClientRole.CALLEE, Feature.PAYLOAD_PASSTHRU_MODE)
                ? "payload passthru mode"
                : null;
    }

    /**
     * Builds the options for forwarding the call to another node.
     *
     * @param receivesProgress whether the caller accepts progressive results
     * @param timeout in milliseconds, or 0 for none
     */
    Dict forwarded(boolean receivesProgress, long timeout) {
        if (this == NONE && timeout == 0) {
            return Dict.EMPTY;
        }
        var options = new LinkedHashMap<String, Object>(custom.asMap());
        if (receivesProgress) {
            options.put("receive_progress", true);
        }
        if (disclosesMe) {
            options.put("disclose_me", true);
        }
        options.putAll(routingOptions(timeout));
        return Dict.of(options);
    }

    /**
     * Returns the options that the next dealer needs, but that a callee does not see.
     *
     * @param timeout in milliseconds, or 0 for none
     */
    Map<String, Object> routingOptions(long timeout) {
        var options = new LinkedHashMap<String, Object>();
        if (timeout > 0) {
            options.put("timeout", timeout);
        }
        if (isPartitioned) {
            options.put("runmode", "partition");
        }
        if (key != null) {
            options.put("rkey", key);
        }
        return options;
    }

    private static long timeout(Dict options) {
        long timeout = options.integer("timeout", -1);
        if (timeout < 0 && options.has("timeout")) {
            throw new InvalidOptionException("timeout", timeout, "milliseconds, or 0 for none");
        }
        return timeout;
    }

    private static boolean isPartitioned(Dict options) {
        String mode = options.string("runmode");
        if (mode != null && !mode.equals("partition")) {
            throw new InvalidOptionException("runmode", mode, "\"partition\"");
        }
        return mode != null;
    }

    private static @Nullable String key(Dict options) {
        String name = options.has("rkey") ? "rkey" : "_routing_key";
        Object key = options.get(name);
        if (key == null || key instanceof String) {
            return (String) key;
        }
        Long number = IntegerCoercion.toLong(key);
        if (number == null) {
            throw new InvalidOptionException(name, key, "a string or an integer");
        }
        return number.toString();
    }

    /**
     * @throws InvalidOptionException if there is no key
     */
    void checkKey() {
        if (key == null) {
            throw new InvalidOptionException("rkey", null, "a string or an integer routing key");
        }
    }

    /**
     * Returns an FNV-1a based hash of the key, identical on all nodes. Returns 0 without a key,
     * which can happen if the policy changed after the call was made.
     */
    long routingKey() {
        if (key == null) {
            return 0;
        }
        long hash = 0xcbf29ce484222325L;
        for (int i = 0; i < key.length(); i++) {
            hash = (hash ^ key.charAt(i)) * 0x100000001b3L;
        }
        return hash ^ hash >>> 32;
    }

    /** Returns whether the options of a CALL or YIELD announce further chunks. */
    static boolean isProgress(Dict options) {
        return !options.isEmpty() && options.bool("progress", false);
    }
}
