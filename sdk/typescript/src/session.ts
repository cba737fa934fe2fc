import { CONNECTION_LOST, hasUri, NoCalleeError, NOT_CONNECTED, Result, TOO_LARGE, WampError } from './messages.js';
import type { ClientOptions, Login } from './options.js';
import { Scope } from './scope.js';

const LOGIN_TIMEOUT_MS = 30_000;
const PING_INTERVAL_MS = 15_000;
/** Covers the transfer of a large message, because a WebSocket shows nothing of it until it is complete. */
const DEFAULT_PING_TIMEOUT_MS = 60_000;
const MIN_RENEWAL_DELAY_MS = 250;
// WebSocket status codes (RFC 6455, section 7.4.1).
const CLOSE_NORMAL = 1000;
const CLOSE_ABNORMAL = 1006;
const CLOSE_TOO_BIG = 1009;

const HELLO = 1, WELCOME = 2, ABORT = 3, CHALLENGE = 4, AUTHENTICATE = 5, GOODBYE = 6, ERROR = 8;
const PUBLISH = 16, PUBLISHED = 17, SUBSCRIBE = 32, SUBSCRIBED = 33, UNSUBSCRIBE = 34, UNSUBSCRIBED = 35, EVENT = 36;
const CALL = 48, CANCEL = 49, RESULT = 50;
const REGISTER = 64, REGISTERED = 65, UNREGISTER = 66, UNREGISTERED = 67, INVOCATION = 68, YIELD = 70;

const ROLES = {
  caller: { features: { caller_identification: true, call_canceling: true, call_timeout: true } },
  callee: {
    features: { caller_identification: true, pattern_based_registration: true, shared_registration: true, registration_revocation: true },
  },
  publisher: { features: { publisher_identification: true, publisher_exclusion: true, subscriber_blackwhite_listing: true } },
  subscriber: { features: { publisher_identification: true, pattern_based_subscription: true, subscription_revocation: true } },
};

/** A subscription or registration in one session. `revoked` has a reason if the router has removed it unasked. */
export type Binding = { remove(): void; revoked: Promise<string | undefined> };
/** Receives the details of an event or invocation, together with its `args` and `kwargs`. */
type Handler<T> = (message: any) => T;
type Receiver<T> = { uri: string; handler: Handler<T>; revoke(reason?: string): void };
/** The router gives the same ID to all subscriptions of a session to one topic. */
type Receivers<T> = Map<number, Set<Receiver<T>>>;

export async function getToken(scope: Scope, login?: Login, stale?: string): Promise<string | undefined> {
  if (!login?.token) return undefined;
  const token = await scope.wait(login.token(stale), LOGIN_TIMEOUT_MS, () => new Error('Timed out waiting for a token'));
  if (typeof token !== 'string') throw new TypeError('login.token must return a string');
  return token;
}

/** One connection with its WAMP session, in JSON over WebSocket. Ending the scope closes both. */
export class Session extends Scope {
  authid = '';
  authrole = '';
  #socket!: WebSocket;
  #lastRequest = 0;
  /** The receivers of responses, by request ID. */
  readonly #pending = new Map<number, (response: any[]) => void>();
  readonly #subscriptions: Receivers<void> = new Map();
  readonly #registrations: Receivers<Promise<Result | WampError>> = new Map();
  /** The length of the largest message sent, which is the one to blame if the router closes with `CLOSE_TOO_BIG`. */
  #maxLength = 0;
  #receivedCount = 0;
  #sentBytes = 0;

  async open({ url, realm, login }: ClientOptions, token?: string): Promise<void> {
    // @ts-expect-error: ws has no types. Only Node.js 20 lacks the global class.
    const Socket: typeof WebSocket = globalThis.WebSocket ?? (await import('ws')).default;
    if (this.reason) throw this.reason;
    const socket = this.#socket = new Socket(url, 'wamp.2.json');
    let goodbye: string | undefined;
    let violation: WampError | undefined;
    socket.onopen = () => {
      const { authmethod = 'anonymous', authid, authextra } = login ?? {};
      this.#send([HELLO, realm, { roles: ROLES, authmethods: [authmethod], authid, authextra }]);
    };
    socket.onclose = ({ code }) => this.end(violation && code !== CLOSE_TOO_BIG ? violation : closeError(url, code));
    // If the connection fails, the WebSocket of Node.js 22 fires no close event.
    socket.onerror = (event) => {
      const error = closeError(url);
      if ('error' in event) error.cause = event.error; // browsers hide it
      this.end(error);
    };
    this.onEnd(() => {
      if (goodbye) socket.send(JSON.stringify([GOODBYE, {}, goodbye]));
      socket.close(CLOSE_NORMAL);
    });
    const welcome = new Promise<void>((resolve) => {
      const receive = async (message: any[]) => {
        const [type, first, second] = message;
        if (type === CHALLENGE) {
          this.#send([AUTHENTICATE, token ?? await login?.onChallenge?.(second) ?? '', {}]);
        } else if (type === WELCOME) {
          ({ authid: this.authid, authrole: this.authrole } = second);
          goodbye = 'wamp.close.normal';
          this.#maxLength = 0;
          resolve();
        } else if (type === ABORT || type === GOODBYE) {
          goodbye = type === GOODBYE ? 'wamp.close.goodbye_and_out' : undefined;
          const error = new WampError(second, [first.message]);
          // The router closes the connection next, and only its status code shows whether a message was too large.
          if (second === 'wamp.error.protocol_violation') violation = error;
          else this.end(error);
        } else {
          await this.#dispatch(message);
        }
      };
      // A stalled connection may recover after the end, and deliver events that the next session gets too.
      socket.onmessage = async ({ data }) => {
        this.#receivedCount++;
        try {
          if (!this.reason) await receive(JSON.parse(data));
        } catch (error) {
          this.end(error as Error);
        }
      };
    });
    await this.wait(welcome, LOGIN_TIMEOUT_MS, () => new WampError(NOT_CONNECTED, [`No response from ${url}`]));
  }

  /** Calls a procedure, and cancels the call if `scope` ends first. */
  call(uri: string, args?: unknown, kwargs?: unknown, options = {}, scope?: Scope): Promise<Result<any, any>> {
    const result = this.#request(CALL, [options, uri, ...payload(args, kwargs)], ([, , , args = [], kwargs = {}]) => new Result(args, kwargs));
    const id = this.#lastRequest;
    return result.finally(scope?.onEnd(() => this.#pending.has(id) && this.#send([CANCEL, id, { mode: 'kill' }])));
  }

  publish(topic: string, args: unknown, kwargs: unknown, options = {}): Promise<void> {
    checkRequest(topic, options);
    return this.#request(PUBLISH, [{ ...options, acknowledge: true }, topic, ...payload(args, kwargs)], () => {});
  }

  subscribe(topic: string, handler: Handler<void>, options = {}): Promise<Binding> {
    checkRequest(topic, options);
    return this.#request(SUBSCRIBE, [options, topic], ([, , id]) => this.#bind(this.#subscriptions, UNSUBSCRIBE, id, topic, handler));
  }

  register(uri: string, handler: Handler<Promise<Result | WampError>>, options = {}): Promise<Binding> {
    checkRequest(uri, options);
    return this.#request(REGISTER, [options, uri], ([, , id]) => this.#bind(this.#registrations, UNREGISTER, id, uri, handler));
  }

  /** Ends the session if the router falls silent. A page cannot send or see WebSocket pings. */
  async keepAlive(timeout = DEFAULT_PING_TIMEOUT_MS): Promise<void> {
    while (!this.reason) {
      await this.pause(PING_INTERVAL_MS);
      // Pings overlap, because the router closes an idle connection if its own ping is stuck behind a large message.
      void this.#ping(timeout);
    }
  }

  /** Sends a ping, and ends the session if neither direction makes progress within `timeout` milliseconds. */
  async #ping(timeout: number): Promise<void> {
    const writtenBytes = () => this.#sentBytes - this.#socket.bufferedAmount;
    const received = this.#receivedCount;
    const written = writtenBytes();
    // Without a backlog, writes prove nothing: the operating system also accepts them on a dead link.
    const hadBacklog = this.#socket.bufferedAmount > 0;
    const response = this.call('bondy.ping').catch(() => {}); // an error is a response too
    await this.wait(response, timeout).catch(() => {});
    const hasProgress = this.#receivedCount > received || hadBacklog && writtenBytes() > written;
    if (!hasProgress) this.end(new WampError(NOT_CONNECTED, ['The router does not respond']));
  }

  /** Renews the token until the session ends. The router states each lifetime, so the local clock does not matter. */
  async keepRenewed(login: Login, token: string | undefined, onError: (error: unknown) => void): Promise<void> {
    let isStale = false; // the first round only asks for the lifetime
    let failures = 0;
    let accepted = token;
    while (!this.reason) {
      try {
        if (isStale) token = await getToken(this, login, token);
        isStale = false;
        const seconds = (await this.call('wamp.session.renew', [token])).args[0]?.expires_in;
        if (typeof seconds !== 'number') return;
        accepted = token;
        failures = 0;
        await this.sleep(Math.max(seconds * 1000 / 2, MIN_RENEWAL_DELAY_MS));
        isStale = true;
      } catch (error) {
        if (this.reason) return;
        onError(error);
        if (hasUri(error, 'wamp.error.authentication_failed')) {
          isStale = true;
          // A new token that is refused on a retry has another user or fewer roles, which takes a new session.
          if (failures > 0 && token !== accepted) this.end(error as Error);
        }
        await this.backOff(failures++);
      }
    }
  }

  /** Returns the length of the message in bytes. */
  #send(message: unknown[]): number {
    const text = JSON.stringify(message);
    const { length } = new TextEncoder().encode(text);
    this.#maxLength = Math.max(this.#maxLength, length);
    this.#sentBytes += length;
    if (!this.reason) this.#socket.send(text);
    return length;
  }

  /**
   * Sends a request, which fails when the session ends.
   *
   * @param onResponse runs before the next message is handled, which may be the first event of a subscription
   */
  async #request<T>(type: number, fields: unknown[], onResponse: (response: any[]) => T): Promise<T> {
    if (this.reason) throw new WampError(NOT_CONNECTED, [this.reason.message]);
    const length = this.#send([type, this.#lastRequest + 1, ...fields]);
    const id = ++this.#lastRequest;
    try {
      return await this.wait(new Promise<T>((resolve, reject) => this.#pending.set(id, (response) => {
        if (response[0] !== ERROR) return resolve(onResponse(response));
        const [, , , details, uri, args, kwargs] = response;
        reject(new (details.x_no_callee === true ? NoCalleeError : WampError)(uri, args, kwargs));
      })));
    } catch (error) {
      const reason = this.reason as Error | undefined;
      if (!reason || error !== reason || hasUri(error, TOO_LARGE) && length === this.#maxLength) throw error;
      throw new WampError(CONNECTION_LOST, [`The connection was lost before the response. ${reason.message}`]);
    }
  }

  async #dispatch(message: any[]): Promise<void> {
    const [type, id, second, details, args = [], kwargs = {}] = message;
    if (type === EVENT) {
      for (const { uri, handler } of this.#subscriptions.get(id) ?? []) handler({ topic: uri, ...details, publication: second, args, kwargs });
    } else if (type === INVOCATION) {
      const [callee] = this.#registrations.get(second) ?? [];
      const response = await callee?.handler({ procedure: callee.uri, ...details, args, kwargs }) ?? new WampError('wamp.error.unavailable');
      const head = response instanceof WampError ? [ERROR, INVOCATION, id, {}, response.error] : [YIELD, id, {}];
      this.#send([...head, ...payload(response.args, response.kwargs)]);
    } else if (type === UNSUBSCRIBED && id === 0) {
      revoke(this.#subscriptions, second.subscription, second.reason ?? 'no reason given');
    } else if (type === UNREGISTERED && id === 0) {
      revoke(this.#registrations, second.registration, second.reason ?? 'no reason given');
    } else if ([ERROR, RESULT, PUBLISHED, SUBSCRIBED, UNSUBSCRIBED, REGISTERED, UNREGISTERED].includes(type)) {
      const request = type === ERROR ? second : id;
      this.#pending.get(request)?.(message);
      this.#pending.delete(request);
    }
  }

  #bind<T>(table: Receivers<T>, removal: number, id: number, uri: string, handler: Handler<T>): Binding {
    const receivers = table.get(id) ?? new Set();
    let receiver: Receiver<T>;
    const revoked = new Promise<string | undefined>((resolve) => receivers.add(receiver = { uri, handler, revoke: resolve }));
    table.set(id, receivers);
    const remove = () => {
      if (receivers.size > 1) receivers.delete(receiver);
      // The request also removes a subscription to the same topic that is confirmed meanwhile. It fails if the ID is gone.
      else if (receivers.has(receiver)) this.#request(removal, [id], () => revoke(table, id)).catch(() => {});
    };
    return { remove, revoked };
  }
}

function revoke<T>(table: Receivers<T>, id: number, reason?: string): void {
  table.get(id)?.forEach((receiver) => receiver.revoke(reason));
  table.get(id)?.clear();
  table.delete(id);
}

/** The router would end the whole session for such a request, and a binding would repeat it in the next one. */
export function checkRequest(uri: unknown, options: unknown): void {
  if (typeof uri !== 'string') throw new TypeError('A topic or procedure must be a string');
  if (!options || typeof options !== 'object' || Array.isArray(options)) throw new TypeError('options must be an object');
}

/** Returns the last fields of a message, which omits empty arguments. */
function payload(args: unknown = [], kwargs?: unknown): unknown[] {
  return Object.keys(kwargs ?? {}).length > 0 ? [args, kwargs] : (args as unknown[]).length > 0 ? [args] : [];
}

function closeError(url: string, code?: number): WampError {
  if (code === CLOSE_TOO_BIG) {
    return new WampError(TOO_LARGE, ['The router has closed the connection, because a message exceeds its size limit']);
  }
  const hasStatus = code && code !== CLOSE_ABNORMAL;
  return new WampError(NOT_CONNECTED, [hasStatus ? `${url} has closed the connection with status code ${code}` : `No connection to ${url}`]);
}
