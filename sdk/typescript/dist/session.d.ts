import { Result, WampError } from './messages.js';
import type { ClientOptions, Login } from './options.js';
import { Scope } from './scope.js';
/** A subscription or registration in one session. `revoked` has a reason if the router has removed it unasked. */
export type Binding = {
    remove(): void;
    revoked: Promise<string | undefined>;
};
/** Receives the details of an event or invocation, together with its `args` and `kwargs`. */
type Handler<T> = (message: any) => T;
export declare function getToken(scope: Scope, login?: Login, stale?: string): Promise<string | undefined>;
/** One connection with its WAMP session, in JSON over WebSocket. Ending the scope closes both. */
export declare class Session extends Scope {
    #private;
    authid: string;
    authrole: string;
    open({ url, realm, login }: ClientOptions, token?: string): Promise<void>;
    /** Calls a procedure, and cancels the call if `scope` ends first. */
    call(uri: string, args?: unknown, kwargs?: unknown, options?: {}, scope?: Scope): Promise<Result<any, any>>;
    publish(topic: string, args: unknown, kwargs: unknown, options?: {}): Promise<void>;
    subscribe(topic: string, handler: Handler<void>, options?: {}): Promise<Binding>;
    register(uri: string, handler: Handler<Promise<Result | WampError>>, options?: {}): Promise<Binding>;
    /** Ends the session if the router falls silent. A page cannot send or see WebSocket pings. */
    keepAlive(timeout?: number): Promise<void>;
    /** Renews the token until the session ends. The router states each lifetime, so the local clock does not matter. */
    keepRenewed(login: Login, token: string | undefined, onError: (error: unknown) => void): Promise<void>;
}
/** The router would end the whole session for such a request, and a binding would repeat it in the next one. */
export declare function checkRequest(uri: unknown, options: unknown): void;
export {};
