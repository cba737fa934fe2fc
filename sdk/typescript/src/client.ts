import type { Contracts, EventOf, FirstResult, Invocation, Match, Member, NoContracts, Request, Uris } from './contracts.js';
import { readHistory } from './history.js';
import { CONNECTION_LOST, hasUri, isTemporary, NoCalleeError, NOT_CONNECTED, Result, WampError } from './messages.js';
import type {
  CallOptions, ClientOptions, HistoryOptions, PublishOptions, RegisterOptions, Status, SubscribeOptions,
} from './options.js';
import { PresenceEntry, readMembers, type Membership, type PresenceMember } from './presence.js';
import { retryingReader } from './retry.js';
import { Scope } from './scope.js';
import { checkRequest, getToken, Session, type Binding } from './session.js';
import { userUri, type UserUri } from './uri.js';

const DEFAULT_TIMEOUT_MS = 30_000;
/** Lets the router's response arrive first, which may show that the call was not executed. */
const TIMEOUT_GRACE_MS = 1_000;
/** A shorter session counts as a failed attempt, so that a router that ends each session is not flooded. */
const STABLE_SESSION_MS = 5_000;
/** Limits the pause of a call that waits for a callee to 1.6 s. */
const MAX_CALLEE_BACKOFFS = 3;
const NON_JSON_TYPES = [ArrayBuffer, Blob, Map, Set];

type ResultOf<Table, Uri> = Result<Member<Table, Uri, 'result_args'>, Member<Table, Uri, 'result_kwargs'>>;
type Awaitable<T> = T | Promise<T>;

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
  /** The last call of `register` for each URI, until it has a result. */
  readonly #pendingRegistrations = new Map<string, Promise<unknown>>();
  /** The latest session, which may have ended. */
  #session?: Session;
  /** Exists while the user has navigated away. It ends if the browser restores the page from its back/forward cache. */
  #absence?: Scope;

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

  /** Keeps Vue from wrapping the client in a reactive proxy, which cannot reach private fields. */
  get [Symbol.toStringTag](): string {
    return 'PatchbayClient';
  }

  /** The name of the user. */
  get authid(): string {
    return this.#session!.authid;
  }

  /** The role of the user. For a user with one group besides `resource_owners`, it is that group. */
  get authrole(): string {
    return this.#session!.authrole;
  }

  /** Replaces `{authid}` with the escaped name of this client's user, and `{group}` with its escaped `authrole`. */
  userUri<Template extends string>(template: Template): UserUri<Template> {
    return userUri(template, this.authid, this.authrole);
  }

  /** Calls a procedure, and returns its first positional result. */
  async call<Uri extends Uris<keyof C['procedures']>>(
    uri: Uri, ...request: Request<C['procedures'], Uri, CallOptions>
  ): Promise<FirstResult<C['procedures'], Uri>> {
    return (await this.#call(this.#scope, uri, request[0], request[1], request[2])).args[0];
  }

  /** Calls a procedure, and returns all its results. */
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
    checkPayload(args, kwargs);
    const session = await this.#awaitSession(this.#scope, DEFAULT_TIMEOUT_MS);
    await session.publish(topic, args, kwargs, options);
  }

  /**
   * Subscribes in this and all later sessions. The events between two sessions are missed; `history` has them.
   *
   * @returns a function that unsubscribes
   */
  subscribe<Uri extends string, M extends Match = 'exact'>(
    topic: Uri, handler: (event: EventOf<C, Uri, M>) => unknown, options?: SubscribeOptions<M>,
  ): Promise<() => void> {
    return this.#bind(topic, (session, lifetime) => session.subscribe(topic, (event) => {
      if (!lifetime.reason) this.#notify(() => handler(event));
    }, options));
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
    const onInvocation = (invocation: Invocation<C, Uri>) => respond(() => handler(invocation)).catch((error) => {
      this.#report(error);
      return new WampError('wamp.error.runtime_error');
    });
    const bind = () => this.#bind(uri, (session) => session.register(uri, onInvocation, options), options?.force_reregister);
    // The application may remove the previous registration as soon as it has it, as in React's strict mode. The timer
    // lets its promise callbacks run first, so that the router does not refuse this one as a duplicate.
    const previous = this.#pendingRegistrations.get(uri);
    const registration = previous ? previous.catch(() => {}).then(() => this.#scope.sleep(0)).then(bind) : bind();
    this.#pendingRegistrations.set(uri, registration);
    return registration.finally(() => {
      if (this.#pendingRegistrations.get(uri) === registration) this.#pendingRegistrations.delete(uri);
    });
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
    const read = this.#reader(scope, 'wamp.history.read', topic);
    return endOnReturn(scope, readHistory<EventOf<C, Uri, M> & { timestamp: string }>(scope, read, options, this.#report));
  }

  /**
   * Makes this client's user a member of a topic, in this and all later sessions. It waits for a connection, and retries
   * temporary errors. Each call has its own membership: the user stays until all have left, with the latest data of
   * those that remain.
   */
  async enter(topic: string, data: object = {}): Promise<Membership> {
    let left: Promise<void> | undefined;
    const membership: Membership = {
      update: async (next = {}) => {
        if (left) throw new Error(`This membership has left ${topic}`);
        return this.#setPresence(topic, membership, toJson(next));
      },
      leave: () => left ??= this.#setPresence(topic, membership),
    };
    await membership.update(data);
    return membership;
  }

  /**
   * Reads the members of a topic, across sessions: the whole list at first, and again after changes. Reading begins
   * with the iteration, and ends with it, with the `signal` or when the client closes.
   */
  members(topic: string, options: { signal?: AbortSignal } = {}): AsyncGenerator<PresenceMember[], void> {
    const scope = new Scope(this.#scope, options.signal);
    return endOnReturn(scope, readMembers(scope, this.#reader(scope, 'wamp.presence.read', topic)));
  }

  /** Ends the session for good and fails pending requests. The user stays logged in. */
  close(): void {
    this.#scope.end(new WampError('patchbay.error.closed', ['The client is closed']));
  }

  async #run(): Promise<void> {
    const { login } = this.#options;
    let refusedToken: string | undefined;
    let endSession = () => {};
    if (typeof document !== 'undefined') {
      // A browser may keep the connection of a cached page open and answer pings, so its user would stay present.
      this.#scope.listen(window, 'pagehide', () => {
        this.#absence ??= new Scope(this.#scope);
        endSession();
      });
      this.#scope.listen(window, 'pageshow', () => {
        this.#absence?.end();
        this.#absence = undefined;
      });
    }
    for (let failures = 0; !this.#scope.reason; failures++) {
      const session = new Session(this.#scope);
      endSession = () => session.end(new WampError(NOT_CONNECTED, ['The user has left the page']));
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
      if (!this.#absence) await this.#scope.backOff(failures);
      while (this.#absence && !this.#scope.reason) {
        await new Promise((resolve) => this.#absence!.onEnd(resolve));
        failures = 0;
      }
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
    await session.keepAlive(this.#options.pingTimeout);
  }

  async #awaitSession(scope: Scope, timeout: number): Promise<Session> {
    if (this.#session && !this.#session.reason && !scope.reason) return this.#session;
    let listener: (session: Session) => void;
    const next = new Promise<Session>((resolve) => this.#sessionListeners.add(listener = resolve));
    return scope.wait(next, timeout, () => new WampError(NOT_CONNECTED, ['Not connected']))
      .finally(() => this.#sessionListeners.delete(listener));
  }

  async #call(parent: Scope, uri: string, args: unknown, kwargs: unknown, options: CallOptions = {}) {
    checkRequest(uri, options);
    checkPayload(args, kwargs);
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
          const result = session.call(uri, args, kwargs, { ...others, timeout: remaining }, scope);
          return await scope.wait(result, remaining > 0 ? remaining + TIMEOUT_GRACE_MS : 0,
            () => new WampError('wamp.error.timeout', [`No result from ${uri} within ${timeout} ms`]));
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
  #bind(uri: string, create: (session: Session, lifetime: Scope) => Promise<Binding>, isForced = false): Promise<() => void> {
    const lifetime = new Scope(this.#scope);
    let isRestoring = false;
    return lifetime.wait(new Promise<() => void>((resolve) => {
      const bind = async (session: Session) => {
        const scope = new Scope(lifetime, session);
        for (let failures = 0; !scope.reason; failures++) {
          try {
            const { remove, revoked } = await create(session, lifetime);
            scope.onEnd(remove);
            isRestoring = true;
            resolve(() => lifetime.end());
            // There is no reason if it was removed along with another subscription to the same topic.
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

  #reader(scope: Scope, procedure: string, topic: string): (kwargs: object) => Promise<any> {
    const read = async (kwargs: object) => (await this.#call(scope, procedure, [topic], kwargs, { timeout: 0 })).args[0];
    return retryingReader(scope, read, this.#report);
  }

  #setPresence(topic: string, owner: object, json?: string): Promise<void> {
    const existing = this.#presenceEntries.get(topic);
    if (existing) return existing.set(owner, json);
    const entry = new PresenceEntry(this.#scope, topic);
    this.#presenceEntries.set(topic, entry);
    entry.onEnd(() => this.#presenceEntries.delete(topic));
    void entry.run(() => this.#awaitSession(entry, 0), this.#report);
    return entry.set(owner, json);
  }

  #setStatus(status: Status): void {
    const { onStatus } = this.#options;
    if (onStatus) this.#notify(() => onStatus(status));
    else if (status.state === 'reconnecting' && !this.#absence) this.#report(status.error);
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
async function respond(procedure: () => unknown): Promise<Result | WampError> {
  let response: Result | WampError;
  try {
    const value = await procedure();
    response = value instanceof Result ? value : new Result(value === undefined ? [] : [value], {});
  } catch (error) {
    // This error of a nested request would tell the caller that its own call was not executed.
    if (!(error instanceof WampError) || error.error === NOT_CONNECTED) throw error;
    response = error;
  }
  checkPayload(response.args, response.kwargs);
  return response;
}

/** Throws if a payload cannot be sent. */
function checkPayload(args: unknown = [], kwargs: unknown = {}): void {
  if (!Array.isArray(args)) throw new TypeError('args must be an array');
  if (typeof kwargs !== 'object' || Array.isArray(kwargs)) throw new TypeError('kwargs must be an object');
  toJson([args, kwargs]);
}

/** Serializes a value. Throws for binary data and collections, which would arrive empty or as another type. */
function toJson(root: unknown): string {
  return JSON.stringify(root, (_, value) => {
    if (ArrayBuffer.isView(value) || NON_JSON_TYPES.some((type) => value instanceof type)) {
      throw new TypeError(`${value.constructor.name} cannot be sent as JSON`);
    }
    return value;
  });
}
