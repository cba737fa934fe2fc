package io.patchbay.core.session;

import static io.patchbay.spi.realm.Feature.CALL_CANCELING;
import static io.patchbay.spi.realm.Feature.PAYLOAD_PASSTHRU_MODE;
import static io.patchbay.spi.realm.Feature.PROGRESSIVE_CALL_INVOCATIONS;
import static io.patchbay.spi.realm.Feature.PROGRESSIVE_CALL_RESULTS;

import io.patchbay.spi.realm.Feature;
import io.patchbay.wamp.Dict;

/** The features that a client supports in each role. Immutable. */
public final class ClientFeatures {
    public static final ClientFeatures NONE =
            new ClientFeatures(new int[ClientRole.values().length]);

    /** The features of an in-process client. */
    public static final ClientFeatures LOCAL =
            NONE.with(PAYLOAD_PASSTHRU_MODE)
                    .with(ClientRole.CALLER, PROGRESSIVE_CALL_RESULTS)
                    .with(ClientRole.CALLEE, CALL_CANCELING)
                    .with(ClientRole.SUBSCRIBER, Feature.SUBSCRIPTION_REVOCATION);

    /** The same features, of an in-process session that serves a single external client. */
    public static final ClientFeatures DEDICATED = new ClientFeatures(LOCAL.masks);

    static {
        if (Feature.values().length > Integer.SIZE) {
            throw new IllegalStateException("the features do not fit a bit mask");
        }
    }

    /** One feature bit mask per role. */
    private final int[] masks;

    private ClientFeatures(int[] masks) {
        this.masks = masks;
    }

    public boolean has(ClientRole role, Feature feature) {
        return (masks[role.ordinal()] & bit(feature)) != 0;
    }

    /** Returns a copy with features added to one role. */
    public ClientFeatures with(ClientRole role, Feature... additional) {
        int[] changed = masks.clone();
        for (Feature feature : additional) {
            changed[role.ordinal()] |= bit(feature);
        }
        return new ClientFeatures(changed);
    }

    /** Returns a copy with a feature added to every role. */
    public ClientFeatures with(Feature feature) {
        ClientFeatures changed = this;
        for (ClientRole role : ClientRole.values()) {
            changed = changed.with(role, feature);
        }
        return changed;
    }

    /**
     * Parses {@code HELLO.Details.roles}. As the specification requires, progressive calls are
     * disabled for a callee without call canceling. Progressive results are not, because AutobahnJS
     * and wampy.js rely on them; the dealer discards those that follow a cancellation.
     */
    public static ClientFeatures of(Dict roles) {
        int[] masks = NONE.masks.clone();
        for (ClientRole role : ClientRole.values()) {
            masks[role.ordinal()] = mask(roles.dict(role.wireName()).dict("features"));
        }
        int callee = ClientRole.CALLEE.ordinal();
        if ((masks[callee] & bit(CALL_CANCELING)) == 0) {
            masks[callee] &= ~bit(PROGRESSIVE_CALL_INVOCATIONS);
        }
        return new ClientFeatures(masks);
    }

    private static int mask(Dict features) {
        // The specification's section on progressive invocations uses this alternative spelling.
        int mask = features.bool("call_cancelling", false) ? bit(CALL_CANCELING) : 0;
        for (Feature feature : Feature.values()) {
            mask |= features.bool(feature.wireName(), false) ? bit(feature) : 0;
        }
        return mask;
    }

    private static int bit(Feature feature) {
        return 1 << feature.ordinal();
    }
}
