package io.patchbay.spi.relay;

/**
 * The protocol extension with which a relay learns the routing options of the calls and events that
 * it forwards. WAMP itself tells a callee or subscriber nothing about them.
 */
public final class RelayOptions {
    /**
     * The Boolean option of SUBSCRIBE and REGISTER that requests the {@link #DETAIL}. In HELLO, it
     * asks whether the router has this extension, and WELCOME then repeats it.
     */
    public static final String REQUEST = "x_forward_options";

    /**
     * The dictionary in the details of EVENT and INVOCATION that holds the options of the PUBLISH
     * or CALL, if it has any that matter to another router. The name is not that of a custom
     * attribute, so a publisher or caller cannot set it.
     */
    public static final String DETAIL = "forward_options";

    /** The custom attribute that lists the IDs of the relays that a message has passed. */
    public static final String PATH = "x_relay_path";

    /**
     * The option of PUBLISH that marks the copy of another router's retained event, which is not
     * dispatched. Its value is the age in microseconds, because the clocks of routers may differ.
     */
    public static final String RETAINED_AGE = "retained_age";

    /** The custom attribute that keeps the payload of a call out of the traces of all routers. */
    public static final String HAS_CREDENTIALS = "x_credentials";

    /** The flag in the details of a subscription whose events a history rule records. */
    public static final String HAS_HISTORY = "x_history";

    private RelayOptions() {}
}
