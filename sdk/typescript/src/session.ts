import autobahn from '#autobahn';
import { CONNECTION_LOST, hasUri, NoCalleeError, NOT_CONNECTED, Result, TOO_LARGE, WampError } from './messages.js';
import type { ClientOptions, Login } from './options.js';
import { Scope } from './scope.js';

const LOGIN_TIMEOUT_MS = 30_000;
const PING_INTERVAL_MS = 15_000;
const PING_TIMEOUT_MS = 10_000;
const MIN_RENEWAL_DELAY_MS = 250;
// WebSocket status codes (RFC 6455, section 7.4.1).
const CLOSE_ABNORMAL = 1006;
const CLOSE_TOO_BIG = 1009;
/** The type of the WAMP message `[ERROR, type, request, details, uri, args, kwargs]`. */
const ERROR = 8;

// AutobahnJS would warn on each disconnect that it does not reconnect.
Object.assign(autobahn.log, { warn() {} });

export async function getToken(scope: Scope, login?: Login, stale?: string): Promise<string | undefined> {
  if (!login?.token) return undefined;
  const token = await scope.wait(login.token(stale), LOGIN_TIMEOUT_MS, () => new Error('Timed out waiting for a token'));
  if (typeof token !== 'string') throw new TypeError('login.token must return a string');
  return token;
}

/**
 * Opens a connection. If that fails, the WebSocket of Node.js 22 fires only `error`. AutobahnJS neither handles that
 * event nor exposes the socket, so the class is replaced while it creates one.
 */
function openConnection(connection: autobahn.Connection, onClose: () => boolean): void {
  connection.onclose = onClose;
  const original = globalThis.WebSocket;
  if (!original || typeof document !== 'undefined') return connection.open();
  globalThis.WebSocket = class extends original {
    constructor(url: string | URL, protocols?: string | string[]) {
      super(url, protocols);
      this.onerror = onClose;
    }
  };
  try {
    connection.open();
  } finally {
    globalThis.WebSocket = original;
  }
}

/** One connection with its WAMP session. Ending the scope closes both. */
export class Session extends Scope {
  authid = '';
  #wamp!: autobahn.Session;
  /** The length of the largest payload sent, which is the one to blame if the router closes with `CLOSE_TOO_BIG`. */
  #maxLength = 0;
  /** The `kwargs` objects of the errors that have the detail `x_no_callee`. */
  readonly #noCalleeKwargs = new WeakSet<object>();

  async open({ url, realm, login }: ClientOptions, token?: string): Promise<void> {
    const connection = new autobahn.Connection({
      url,
      realm,
      authmethods: [login?.authmethod ?? 'anonymous'],
      authid: login?.authid,
      authextra: login?.authextra,
      // The declarations of AutobahnJS lack native promises.
      onchallenge: (_session, _method, extra) => (token ?? login?.onChallenge?.(extra) ?? '') as string,
      protocols: ['wamp.2.json'],
      use_es6_promises: true,
      on_user_error: (error) => error instanceof Error && this.end(error), // from onchallenge
    });
    const welcome = new Promise<{ authid: string }>((resolve) => {
      connection.onopen = (_session, details) => resolve(details);
    });
    const onClose = () => {
      this.end(new WampError(NOT_CONNECTED, [`No connection to ${url}`]));
      return true; // turns off the retries of AutobahnJS
    };
    openConnection(connection, onClose);
    if (!connection.session) throw this.reason;
    this.#wamp = connection.session;
    const transport = connection.transport as unknown as { onmessage(message: any[]): void; onclose(event: { code?: number }): void };
    // AutobahnJS drops the details of an error, but keeps its kwargs object.
    const handleMessage = transport.onmessage;
    transport.onmessage = (message) => {
      if (message[0] === ERROR && message[3]?.x_no_callee === true) this.#noCalleeKwargs.add(message[6] ??= {});
      handleMessage(message);
    };
    // AutobahnJS passes the status code only this far, and drops the text that comes with it.
    const closeConnection = transport.onclose;
    transport.onclose = (event) => {
      if (event.code === CLOSE_TOO_BIG) {
        this.end(new WampError(TOO_LARGE, ['The router has closed the connection, because a message exceeds its size limit']));
      } else if (event.code && event.code !== CLOSE_ABNORMAL) {
        this.end(new WampError(NOT_CONNECTED, [`${url} has closed the connection with status code ${event.code}`]));
      }
      closeConnection(event);
    };
    this.#wamp.onleave = (reason, details) => this.end(new WampError(reason, [details.message]));
    this.onEnd(() => {
      // A stalled connection may recover, and deliver events that the next session gets too.
      Object.assign(connection.transport, { onmessage() {} });
      if (connection.isConnected && connection.isOpen) connection.close();
      // A dead peer never answers GOODBYE.
      setTimeout(() => connection.isConnected && connection.transport.close(1000), 0);
    });
    const timeoutError = () => new WampError(NOT_CONNECTED, [`No response from ${url}`]);
    this.authid = (await this.wait(welcome, LOGIN_TIMEOUT_MS, timeoutError)).authid;
  }

  /** Records the length of a payload that is being sent. */
  onSend(length: number): void {
    this.#maxLength = Math.max(this.#maxLength, length);
  }

  /**
   * Sends a request, which fails when the session ends. AutobahnJS would leave it pending.
   *
   * @param length the size of its payload in bytes
   */
  async request<T>(send: (wamp: autobahn.Session) => unknown, length = 0): Promise<T> {
    if (this.reason) throw new WampError(NOT_CONNECTED, [this.reason.message]);
    this.onSend(length);
    try {
      return await this.wait(send(this.#wamp)) as T;
    } catch (error) {
      if (error instanceof autobahn.Error) {
        const type = this.#noCalleeKwargs.has(error.kwargs) ? NoCalleeError : WampError;
        throw new type(error.error, error.args, error.kwargs);
      }
      const reason = this.reason as Error | undefined;
      if (!reason) throw error;
      if (hasUri(reason, TOO_LARGE) && length > 0 && length === this.#maxLength) throw reason;
      throw new WampError(CONNECTION_LOST, [`The connection was lost before the response. ${reason.message}`]);
    }
  }

  /** Calls a procedure, and cancels the call if `scope` ends first. */
  async call(uri: string, args: unknown = [], kwargs: unknown = {}, options = {}, scope?: Scope, length = 0): Promise<Result<any, any>> {
    const result = await this.request((wamp) => {
      const call = wamp.call(uri, args, kwargs, options) as unknown as Promise<unknown> & { cancel(options: object): void };
      // With any other mode, AutobahnJS takes the router's response for a protocol violation.
      return call.finally(scope?.onEnd(() => this.reason || call.cancel({ mode: 'kill' })));
    }, length);
    return result instanceof autobahn.Result ? new Result(result.args, result.kwargs) : new Result([result], {});
  }

  /** Ends the session if the router stops responding. A page cannot send or see WebSocket pings. */
  async keepAlive(): Promise<void> {
    while (!this.reason) {
      await this.pause(PING_INTERVAL_MS);
      const response = this.call('bondy.ping').catch(() => {}); // an error is a response too
      await this.wait(response, PING_TIMEOUT_MS, () => new WampError(NOT_CONNECTED, ['The router does not respond']))
        .catch((error) => this.end(error));
    }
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
}
