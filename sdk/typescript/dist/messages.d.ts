/** The request was not sent. */
export declare const NOT_CONNECTED = "patchbay.error.not_connected";
/** The request was sent, and may have been executed. */
export declare const CONNECTION_LOST = "patchbay.error.connection_lost";
/** The router has closed the connection because of this request's size. */
export declare const TOO_LARGE = "wamp.error.payload_size_exceeded";
/** The failure of a request or login. A procedure throws it to return an error to its caller. */
export declare class WampError extends Error {
    readonly error: string;
    readonly args: unknown[];
    readonly kwargs: Record<string, unknown>;
    name: string;
    /** @param error the URI of the error */
    constructor(error: string, args?: unknown[], kwargs?: Record<string, unknown>);
}
/** The whole result of a call. A procedure returns it for several results or for keyword results. */
export declare class Result<const Args = unknown[], Kwargs = Record<string, unknown>> {
    readonly args: Args;
    readonly kwargs: Kwargs;
    constructor(args: Args, kwargs: Kwargs);
}
export declare function hasUri(error: unknown, ...uris: string[]): boolean;
/** The router has found no callee for the call. Unlike the error URI, a callee cannot pass this on from a nested call. */
export declare class NoCalleeError extends WampError {
}
/** Returns whether the same request can succeed later, as after the restart of a node or service. */
export declare function isTemporary(error: unknown): boolean;
