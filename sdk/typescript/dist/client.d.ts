import type { Contracts, EventOf, FirstResult, Invocation, Match, Member, NoContracts, Request, Uris } from './contracts.js';
import { Result } from './messages.js';
import type { CallOptions, ClientOptions, HistoryOptions, PublishOptions, RegisterOptions, SubscribeOptions } from './options.js';
import { type Membership, type PresenceMember } from './presence.js';
import { type UserUri } from './uri.js';
type ResultOf<Table, Uri> = Result<Member<Table, Uri, 'result_args'>, Member<Table, Uri, 'result_kwargs'>>;
type Awaitable<T> = T | Promise<T>;
/**
 * Returns a client once it has a session. It waits while the router is unreachable, and rejects if the router refuses
 * the login. After that, the client reconnects until it is closed.
 *
 * @typeParam C the generated types of the realm's contracts
 */
export declare function connect<C extends Contracts = NoContracts>(options: ClientOptions): Promise<Client<C>>;
/**
 * A succession of sessions of one user. Requests fail with a `WampError`. Calls and publications wait for a connection,
 * and are never executed twice.
 */
export declare class Client<C extends Contracts = NoContracts> {
    #private;
    /** Keeps Vue from wrapping the client in a reactive proxy, which cannot reach private fields. */
    get [Symbol.toStringTag](): string;
    /** The name of the user. */
    get authid(): string;
    /** The role of the user. For a user with one group besides `resource_owners`, it is that group. */
    get authrole(): string;
    /** Replaces `{authid}` with the escaped name of this client's user, and `{group}` with its escaped `authrole`. */
    userUri<Template extends string>(template: Template): UserUri<Template>;
    /** Calls a procedure, and returns its first positional result. */
    call<Uri extends Uris<keyof C['procedures']>>(uri: Uri, ...request: Request<C['procedures'], Uri, CallOptions>): Promise<FirstResult<C['procedures'], Uri>>;
    /** Calls a procedure, and returns all its results. */
    callForResult<Uri extends Uris<keyof C['procedures']>>(uri: Uri, ...request: Request<C['procedures'], Uri, CallOptions>): Promise<ResultOf<C['procedures'], Uri>>;
    /** Publishes an event, and waits for the router's acknowledgement. */
    publish<Uri extends Uris<keyof C['topics']>>(topic: Uri, ...request: Request<C['topics'], Uri, PublishOptions>): Promise<void>;
    /**
     * Subscribes in this and all later sessions. The events between two sessions are missed; `history` has them.
     *
     * @returns a function that unsubscribes
     */
    subscribe<Uri extends string, M extends Match = 'exact'>(topic: Uri, handler: (event: EventOf<C, Uri, M>) => unknown, options?: SubscribeOptions<M>): Promise<() => void>;
    /**
     * Registers a procedure in this and all later sessions. The caller gets a `WampError` that the handler throws. Other
     * exceptions go to `onError`, and the caller gets only `wamp.error.runtime_error`.
     *
     * @returns a function that unregisters
     */
    register<Uri extends Uris<keyof C['procedures']>>(uri: Uri, handler: (invocation: Invocation<C, Uri>) => Awaitable<FirstResult<C['procedures'], Uri> | ResultOf<C['procedures'], Uri>>, options?: RegisterOptions): Promise<() => void>;
    /**
     * Reads the recorded events of a topic or pattern, each once, across sessions. Reading begins with the iteration, and
     * ends with it or when the client closes. Continuing `after` the `position` of an event misses no later event, but
     * may repeat some.
     */
    history<Uri extends string, M extends Match = 'exact'>(topic: Uri, options: HistoryOptions<M>): AsyncGenerator<EventOf<C, Uri, M> & {
        timestamp: string;
        position?: string;
    }, void>;
    /**
     * Makes this client's user a member of a topic, in this and all later sessions. It waits for a connection, and retries
     * temporary errors. Each call has its own membership: the user stays until all have left, with the latest data of
     * those that remain.
     */
    enter(topic: string, data?: object): Promise<Membership>;
    /**
     * Reads the members of a topic, across sessions: the whole list at first, and again after changes. Reading begins
     * with the iteration, and ends with it, with the `signal` or when the client closes.
     */
    members(topic: string, options?: {
        signal?: AbortSignal;
    }): AsyncGenerator<PresenceMember[], void>;
    /** Ends the session for good and fails pending requests. The user stays logged in. */
    close(): void;
}
export {};
