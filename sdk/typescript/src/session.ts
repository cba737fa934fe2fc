import autobahn from '#autobahn';
import { CONNECTION_LOST, hasUri, NOT_CONNECTED, Result, WampError } from './messages.js';
import type { ClientOptions, Login } from './options.js';
import { Scope } from './scope.js';

const LOGIN_TIMEOUT_MS = 30_000;
const PING_INTERVAL_MS = 15_000;
const PING_TIMEOUT_MS = 10_000;
const MIN_RENEWAL_DELAY_MS = 250;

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

  /** Sends a request, which fails when the session ends. AutobahnJS would leave it pending. */
  async request<T>(send: (wamp: autobahn.Session) => unknown): Promise<T> {
    if (this.reason) throw new WampError(NOT_CONNECTED, [this.reason.message]);
    try {
      return await this.wait(send(this.#wamp)) as T;
    } catch (error) {
      if (error instanceof autobahn.Error) throw new WampError(error.error, error.args, error.kwargs);
      throw this.reason ? new WampError(CONNECTION_LOST, ['The connection was lost before the response']) : error;
    }
  }

  /** Calls a procedure, and cancels the call if `scope` ends first. */
  async call(uri: string, args: unknown = [], kwargs: unknown = {}, options = {}, scope?: Scope): Promise<Result<any, any>> {
    const result = await this.request((wamp) => {
      const call = wamp.call(uri, args, kwargs, options) as unknown as Promise<unknown> & { cancel(options: object): void };
      // With any other mode, AutobahnJS takes the router's response for a protocol violation.
      return call.finally(scope?.onEnd(() => this.reason || call.cancel({ mode: 'kill' })));
    });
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
