/** The request was not sent. */
export const NOT_CONNECTED = 'patchbay.error.not_connected';
/** The request was sent, and may have been executed. */
export const CONNECTION_LOST = 'patchbay.error.connection_lost';
/** The router has closed the connection because of this request's size. */
export const TOO_LARGE = 'wamp.error.payload_size_exceeded';

/** The failure of a request or login. A procedure throws it to return an error to its caller. */
export class WampError extends Error {
  override name = 'WampError';

  /** @param error the URI of the error */
  constructor(readonly error: string, readonly args: unknown[] = [], readonly kwargs: Record<string, unknown> = {}) {
    super([kwargs.message, args[0]].find((text) => typeof text === 'string') || error);
  }
}

/** The whole result of a call. A procedure returns it for several results or for keyword results. */
export class Result<const Args = unknown[], Kwargs = Record<string, unknown>> {
  constructor(readonly args: Args, readonly kwargs: Kwargs) {}
}

export function hasUri(error: unknown, ...uris: string[]): boolean {
  return error instanceof WampError && uris.includes(error.error);
}

/** The router has found no callee for the call. Unlike the error URI, a callee cannot pass this on from a nested call. */
export class NoCalleeError extends WampError {}

/** Returns whether the same request can succeed later, as after the restart of a node or service. */
export function isTemporary(error: unknown): boolean {
  return hasUri(error, NOT_CONNECTED, CONNECTION_LOST, 'wamp.close.system_shutdown', 'wamp.error.unavailable',
    'wamp.error.timeout', 'wamp.error.canceled', 'wamp.error.no_such_procedure', 'wamp.error.no_available_callee',
    'bondy.error.timeout', 'bondy.error.too_many_requests');
}
