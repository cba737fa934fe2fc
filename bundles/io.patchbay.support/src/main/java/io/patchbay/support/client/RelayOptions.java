package io.patchbay.support.client;

/**
 * The protocol extension with which a relay learns the routing options of the calls and events that
 * it forwards. WAMP itself tells a callee or subscriber nothing about them.
 */
public final class RelayOptions {
    /** The Boolean option of SUBSCRIBE and REGISTER that requests the {@link #DETAIL}. */
    public static final String REQUEST = "x_forward_options";

    /**
     * The dictionary in the details of EVENT and INVOCATION that holds the options of the PUBLISH
     * or CALL, if it has any that matter to another router. The name is not that of a custom
     * attribute, so a publisher or caller cannot set it.
     */
    public static final String DETAIL = "forward_options";

    private RelayOptions() {}
}
