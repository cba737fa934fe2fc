import { isTemporary } from './messages.js';
import type { Scope } from './scope.js';
export declare const HISTORY_GAP = "wamp.error.history_gap";
/**
 * Returns a function that reads the pages of a history or member list. As with a subscription, only a refusal of the
 * first request is final. A later one can pass, as when the realm is deleted and restored. A gap is a result.
 */
export declare function retryingReader<Page>(scope: Scope, read: (kwargs: object) => Promise<Page>, onError: (error: unknown) => void): (kwargs: object) => Promise<Page>;
/** Repeats an action while its errors are temporary, until the scope ends. */
export declare function retry<T>(scope: Scope, action: () => T | Promise<T>, onError: (error: unknown) => void, canRetry?: typeof isTemporary): Promise<T>;
