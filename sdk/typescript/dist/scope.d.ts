/**
 * The lifetime of a client, session or request. Its end rejects everything that waits in it. Unlike `Promise.race` with
 * a long-lived promise, it retains nothing of a completed wait.
 */
export declare class Scope {
    #private;
    /** Why the scope has ended, if it has. */
    reason?: Error;
    /** Creates a scope that ends at the latest with one of its parents. */
    constructor(...parents: (Scope | AbortSignal | undefined)[]);
    end(reason?: Error): void;
    /** Adds a listener, which runs at once if the scope has ended. Returns a function that removes it. */
    onEnd(listener: (reason: Error) => void): () => void;
    /** Listens to an event until the scope ends. */
    listen(target: EventTarget, type: string, listener: () => void): void;
    /** Waits for a promise. If it is still pending after a positive `ms`, rejects with `timeoutError()`. */
    wait<T>(promise: T | PromiseLike<T>, ms?: number, timeoutError?: () => Error): Promise<T>;
    /** Resolves after a delay, or when the scope ends. */
    sleep(ms: number): Promise<void>;
    /** Like `sleep`, but also resolves when a page comes back, because its timers may have been suspended. */
    pause(ms: number): Promise<void>;
    /** Pauses for a growing time. It is random, so that the clients of a failed node do not return together. */
    backOff(failures: number): Promise<void>;
}
