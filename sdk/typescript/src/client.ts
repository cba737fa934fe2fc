import autobahn from '#autobahn';
import type { Contracts, EventOf, FirstResult, Invocation, Match, Member, NoContracts, Request, Uris } from './contracts.js';
import { readHistory } from './history.js';
import { CONNECTION_LOST, hasUri, isTemporary, NoCalleeError, NOT_CONNECTED, Result, WampError } from './messages.js';
import type {
  CallOptions, ClientOptions, HistoryOptions, PublishOptions, RegisterOptions, Status, SubscribeOptions,
} from './options.js';
import { PresenceEntry, readMembers, type PresenceMember } from './presence.js';
import { Scope } from './scope.js';
import { getToken, Session } from './session.js';
import { userUri, type UserUri } from './uri.js';

const DEFAULT_TIMEOUT_MS = 30_000;
/** A shorter session counts as a failed attempt, so that a router that ends each session is not flooded. */
const STABLE_SESSION_MS = 5_000;
/** Limits the pause of a call that waits for a callee to 1.6 s. */
const MAX_CALLEE_BACKOFFS = 3;

type ResultOf<Table, Uri> = Result<Member<Table, Uri, 'result_args'>, Member<Table, Uri, 'result_kwargs'>>;
type Awaitable<T> = T | Promise<T>;

/** A subscription or registration in one session. */
type Binding = { remove(): unknown; revoked: Promise<unknown> };

/**
 * Returns a client once it has a session. It waits while the router is unreachable, and rejects if the router refuses
 * the login. After that, the client reconnects until it is closed.
 *
 * @typeParam C the generated types of the realm's contracts
 */
export async function connect<C extends Contracts = NoContracts>(options: ClientOptions): Promise<Client<C>> {
  const url = new URL(options.url, globalThis.location?.href).href.replace(/^http/, 'ws');
  if (!/^wss?:/.test(url)) throw new TypeError(`Not a WebSocket URL: ${options.url}`);
  if (!options.realm) throw new TypeError('The realm is missing');
  return new Client<C>({ ...options, url }).start();
}

/**
 * A succession of sessions of one user. Requests fail with a `WampError`. Calls and publications wait for a connection,
 * and are never executed twice.
 */
export class Client<C extends Contracts = NoContracts> {
  readonly #options: ClientOptions;
  readonly #scope: Scope;
  /** Restore subscriptions and registrations, and wake waiting requests. */
  readonly #sessionListeners = new Set<(session: Session) => void>();
  readonly #presenceEntries = new Map<string, PresenceEntry>();
  /** The latest session, which may have ended. */
  #session?: Session;

  /** @internal */
  constructor(options: ClientOptions) {
    this.#options = options;
    this.#scope = new Scope(options.signal);
  }

  /** @internal */
  async start(): Promise<this> {
    void this.#run();
    await this.#awaitSession(this.#scope, 0);
    return this;
  }

  /** The name of the user. */
  get authid(): string {
    return this.#session!.authid;
  }

  /** Replaces `{authid}` with the escaped name of this client's user. */
  userUri<Template extends string>(template: Template): UserUri<Template> {
    return userUri(template, this.authid);
  }

  /** Calls a procedure, and returns its first positional result. */
  async call<Uri extends Uris<keyof C['procedures']>>(
    uri: Uri, ...request: Request<C['procedures'], Uri, CallOptions>
  ): Promise<FirstResult<C['procedures'], Uri>> {
    return (await this.#call(this.#scope, uri, request[0], request[1], request[2])).args[0];
  }

  /** Calls a procedure, and returns all its results. An empty result has the `args` `[null]`. */
  callForResult<Uri extends Uris<keyof C['procedures']>>(
    uri: Uri, ...request: Request<C['procedures'], Uri, CallOptions>
  ): Promise<ResultOf<C['procedures'], Uri>> {
    return this.#call(this.#scope, uri, request[0], request[1], request[2]);
  }

  /** Publishes an event, and waits for the router's acknowledgement. */
  async publish<Uri extends Uris<keyof C['topics']>>(
    topic: Uri, ...request: Request<C['topics'], Uri, PublishOptions>
  ): Promise<void> {
    const [args, kwargs, options] = request;
    const length = measurePayload(args, kwargs);
    const session = await this.#awaitSession(this.#scope, DEFAULT_TIMEOUT_MS);
    await session.request((wamp) => wamp.publish(topic, args, kwargs, { ...options, acknowledge: true }), length);
  }

  /**
   * Subscribes in this and all later sessions. The events between two sessions are missed; `history` has them.
   *
   * @returns a function that unsubscribes
   */
  subscribe<Uri extends string, M extends Match = 'exact'>(
    topic: Uri, handler: (event: EventOf<C, Uri, M>) => unknown, options?: SubscribeOptions<M>,
  ): Promise<() => void> {
    return this.#bind(topic, async (wamp, lifetime) => {
      // If a handler unsubscribed while AutobahnJS delivers an event, the next handler would miss that event.
      const onEvent: autobahn.SubscribeHandler = (args, kwargs, details) => queueMicrotask(() => {
        if (!lifetime.reason) this.#notify(() => handler({ ...details, args, kwargs } as EventOf<C, Uri, M>));
      });
      const subscription = await wamp.subscribe(topic, onEvent, options);
      return { remove: () => subscription.unsubscribe(), revoked: Reflect.get(subscription, 'on_unsubscribe') };
    });
  }

  /**
   * Registers a procedure in this and all later sessions. The caller gets a `WampError` that the handler throws. Other
   * exceptions go to `onError`, and the caller gets only `wamp.error.runtime_error`.
   *
   * @returns a function that unregisters
   */
  register<Uri extends Uris<keyof C['procedures']>>(
    uri: Uri,
    handler: (invocation: Invocation<C, Uri>) => Awaitable<FirstResult<C['procedures'], Uri> | ResultOf<C['procedures'], Uri>>,
    options?: RegisterOptions,
  ): Promise<() => void> {
    return this.#bind(uri, async (wamp, _lifetime, session) => {
      const registration = await wamp.register(uri, async (args, kwargs, details) => {
        const response = await respond(session, () => handler({ ...details, args, kwargs } as Invocation<C, Uri>)).catch((error) => {
          this.#report(error);
          return new WampError('wamp.error.runtime_error');
        });
        if (response instanceof WampError) throw new autobahn.Error(response.error, response.args, response.kwargs);
        return new autobahn.Result(response.args, response.kwargs);
      }, options);
      return { remove: () => registration.unregister(), revoked: Reflect.get(registration, 'on_unregister') };
    }, options?.force_reregister);
  }

  /**
   * Reads the recorded events of a topic or pattern, each once, across sessions. Reading begins with the iteration, and
   * ends with it or when the client closes. Continuing `after` the `position` of an event misses no later event, but
   * may repeat some.
   */
  history<Uri extends string, M extends Match = 'exact'>(
    topic: Uri, options: HistoryOptions<M>,
  ): AsyncGenerator<EventOf<C, Uri, M> & { timestamp: string; position?: string }, void> {
    const onGap = options?.onGap;
    if (onGap !== 'fail' && onGap !== 'skip' && typeof onGap?.reload !== 'function') {
      throw new TypeError("onGap must be 'fail', 'skip' or { reload }");
    }
    const scope = new Scope(this.#scope, options.signal);
    const read = async (kwargs: object) =>
      (await this.#call(scope, 'wamp.history.read', [topic], kwargs, { timeout: 0 })).args[0];
    return endOnReturn(scope, readHistory<EventOf<C, Uri, M> & { timestamp: string }>(scope, read, options, this.#report));
  }

  /**
   * Makes this client's user a member of a topic, in this and all later sessions, or replaces its data. It waits for a
   * connection, and retries temporary errors. If the router refuses the data, the previous data stays in force.
   *
   * Calls of `enter` and `leave` for one topic take effect in order. One that was not sent yet is replaced by the next,
   * and shares its result.
   */
  async enter(topic: string, data: object = {}): Promise<void> {
    return this.#setPresence(topic, JSON.stringify(data));
  }

  /** Undoes `enter`. The user stays a member while another of its clients has entered. */
  leave(topic: string): Promise<void> {
    return this.#setPresence(topic);
  }

  /**
   * Reads the members of a topic, across sessions: the whole list at first, and again after changes. Reading begins
   * with the iteration, and ends with it, with the `signal` or when the client closes.
   */
  members(topic: string, options: { signal?: AbortSignal } = {}): AsyncGenerator<PresenceMember[], void> {
    const scope = new Scope(this.#scope, options.signal);
    const read = async (kwargs: object) =>
      (await this.#call(scope, 'wamp.presence.read', [topic], kwargs, { timeout: 0 })).args[0];
    return endOnReturn(scope, readMembers(scope, read, this.#report));
  }

  /** Ends the session for good and fails pending requests. The user stays logged in. */
  close(): void {
    this.#scope.end(new WampError('patchbay.error.closed', ['The client is closed']));
  }

  async #run(): Promise<void> {
    const { login } = this.#options;
    let refusedToken: string | undefined;
    for (let failures = 0; !this.#scope.reason; failures++) {
      const session = new Session(this.#scope);
      let token: string | undefined;
      try {
        token = await getToken(session, login, refusedToken);
        await session.open(this.#options, token);
        refusedToken = undefined;
        const openedAt = performance.now();
        await this.#use(session, token);
        if (performance.now() - openedAt >= STABLE_SESSION_MS) failures = 0;
      } catch (error) {
        session.end(error instanceof Error ? error : new Error(String(error)));
        if (error instanceof WampError && !isTemporary(error)) {
          // A cached token may just have expired, so only the refusal of its replacement is final.
          if (!this.#session && (token === undefined || refusedToken !== undefined)) this.#scope.end(error);
          refusedToken = token;
        }
      }
      if (!this.#scope.reason) this.#setStatus({ state: 'reconnecting', error: session.reason! });
      await this.#scope.backOff(failures);
    }
    this.#setStatus({ state: 'closed', error: this.#scope.reason });
  }

  /** Makes a session the current one until it ends. */
  async #use(session: Session, token?: string): Promise<void> {
    const { login } = this.#options;
    if (login?.token && this.#session && session.authid !== this.authid) {
      // Waiting requests and the application's state belong to the previous user.
      this.#scope.end(new WampError('patchbay.error.closed', ['Another user has logged in']));
      return this.#notify(() => login.onUserChange ? login.onUserChange() : this.#report(this.#scope.reason));
    }
    this.#session = session;
    if (login?.token) void session.keepRenewed(login, token, this.#report);
    for (const listener of this.#sessionListeners) listener(session);
    this.#setStatus({ state: 'connected', authid: session.authid });
    await session.keepAlive();
  }

  async #awaitSession(scope: Scope, timeout: number): Promise<Session> {
    if (this.#session && !this.#session.reason && !scope.reason) return this.#session;
    let listener: (session: Session) => void;
    const next = new Promise<Session>((resolve) => this.#sessionListeners.add(listener = resolve));
    return scope.wait(next, timeout, () => new WampError(NOT_CONNECTED, ['Not connected']))
      .finally(() => this.#sessionListeners.delete(listener));
  }

  async #call(parent: Scope, uri: string, args: unknown, kwargs: unknown, options: CallOptions = {}) {
    const length = measurePayload(args, kwargs);
    const { signal, timeout = DEFAULT_TIMEOUT_MS, waitForCallee, ...others } = options;
    const scope = new Scope(parent, signal);
    const waiting = new Scope(scope);
    const deadline = performance.now() + timeout;
    if (waitForCallee && timeout > 0) void waiting.sleep(timeout).then(() => waiting.end());
    try {
      for (let failures = 0; ; failures++) {
        const remaining = failures === 0 || timeout === 0 ? timeout : Math.max(1, Math.ceil(deadline - performance.now()));
        const session = await this.#awaitSession(scope, remaining);
        try {
          return await scope.wait(session.call(uri, args, kwargs, { ...others, timeout: remaining }, scope, length));
        } catch (error) {
          if (!waitForCallee || !(error instanceof NoCalleeError)) throw error;
          await waiting.backOff(Math.min(failures, MAX_CALLEE_BACKOFFS));
          if (waiting.reason) throw scope.reason ?? error;
        }
      }
    } finally {
      scope.end();
    }
  }

  /** Creates a binding in each session. Only the first refusal is thrown; later ones are reported and retried. */
  #bind(
    uri: string, create: (wamp: autobahn.Session, lifetime: Scope, session: Session) => Promise<Binding>, isForced = false,
  ): Promise<() => void> {
    const lifetime = new Scope(this.#scope);
    let isRestoring = false;
    return lifetime.wait(new Promise<() => void>((resolve) => {
      const bind = async (session: Session) => {
        const scope = new Scope(lifetime, session);
        for (let failures = 0; !scope.reason; failures++) {
          try {
            const { remove, revoked } = await session.request<Binding>((wamp) => create(wamp, lifetime, session));
            scope.onEnd(() => session.request(remove).catch(() => {})); // fails if it is gone already
            isRestoring = true;
            resolve(() => lifetime.end());
            // There is no reason if AutobahnJS has removed it along with another subscription to the same topic.
            const reason = await scope.wait(revoked);
            if (reason) this.#report(new Error(`The router has revoked ${uri}: ${reason}`));
            if (isForced) return; // two callees would replace each other forever
          } catch (error) {
            // The router holds the registrations of a lost session until it notices the loss.
            isRestoring ||= hasUri(error, CONNECTION_LOST);
            if (scope.reason) return;
            if (!isRestoring) return lifetime.end(error as Error);
            this.#report(new Error(`Cannot restore ${uri} yet`, { cause: error }));
            await scope.backOff(failures);
          }
        }
      };
      this.#sessionListeners.add(bind);
      lifetime.onEnd(() => this.#sessionListeners.delete(bind));
      void bind(this.#session!);
    }));
  }

  #setPresence(topic: string, json?: string): Promise<void> {
    const existing = this.#presenceEntries.get(topic);
    if (existing) return existing.set(json);
    const entry = new PresenceEntry(this.#scope, topic);
    this.#presenceEntries.set(topic, entry);
    entry.onEnd(() => this.#presenceEntries.delete(topic));
    void entry.run(() => this.#awaitSession(entry, 0), this.#report);
    return entry.set(json);
  }

  #setStatus(status: Status): void {
    const { onStatus } = this.#options;
    if (onStatus) this.#notify(() => onStatus(status));
    else if (status.state === 'reconnecting') this.#report(status.error);
  }

  /** Runs a callback of the application, whose failure must not stop the client. */
  #notify(callback: () => unknown): void {
    (async () => callback())().catch(this.#report);
  }

  readonly #report = (error: unknown): void => {
    queueMicrotask(() => (this.#options.onError ?? console.error)(error));
  };
}

/** Makes the `return` of a generator end its scope. On its own, it would wait for the next value. */
function endOnReturn<T>(scope: Scope, generator: AsyncGenerator<T, void>): AsyncGenerator<T, void> {
  const finish = generator.return.bind(generator);
  generator.return = () => {
    scope.end();
    return finish();
  };
  return generator;
}

/** Runs a procedure, and returns the result or error for its caller. Throws what the caller must not or cannot get. */
async function respond(session: Session, procedure: () => unknown): Promise<Result | WampError> {
  let response: Result | WampError;
  try {
    const value = await procedure();
    response = value instanceof Result ? value : new Result(value === undefined ? [] : [value], {});
  } catch (error) {
    // This error of a nested request would tell the caller that its own call was not executed.
    if (!(error instanceof WampError) || error.error === NOT_CONNECTED) throw error;
    response = error;
  }
  session.onSend(measurePayload(response.args, response.kwargs));
  return response;
}

/**
 * Returns the bytes of a payload in JSON. Throws if it cannot be sent, because AutobahnJS would drop the message with
 * an unhandled rejection.
 */
function measurePayload(args: unknown = [], kwargs: unknown = {}): number {
  if (!Array.isArray(args)) throw new TypeError('args must be an array');
  return new TextEncoder().encode(JSON.stringify([args, kwargs])).length;
}
