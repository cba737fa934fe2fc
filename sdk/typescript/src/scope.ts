const MAX_TIMER_MS = 2 ** 31 - 1;
const MAX_BACKOFF_MS = 10_000;

/**
 * The lifetime of a client, session or request. Its end rejects everything that waits in it. Unlike `Promise.race` with
 * a long-lived promise, it retains nothing of a completed wait.
 */
export class Scope {
  /** Why the scope has ended, if it has. */
  reason?: Error;
  readonly #listeners = new Set<(reason: Error) => void>();

  /** Creates a scope that ends at the latest with one of its parents. */
  constructor(...parents: (Scope | AbortSignal | undefined)[]) {
    for (const parent of parents) {
      const end = () => this.end(parent?.reason);
      if (parent instanceof Scope) {
        this.onEnd(parent.onEnd(end));
      } else if (parent?.aborted) {
        end();
      } else if (parent) {
        this.listen(parent, 'abort', end);
      }
    }
  }

  end(reason?: Error): void {
    if (this.reason) return;
    this.reason = reason || new Error('Canceled');
    for (const listener of this.#listeners) listener(this.reason);
    this.#listeners.clear();
  }

  /** Adds a listener, which runs at once if the scope has ended. Returns a function that removes it. */
  onEnd(listener: (reason: Error) => void): () => void {
    if (this.reason) listener(this.reason);
    else this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  /** Listens to an event until the scope ends. */
  listen(target: EventTarget, type: string, listener: () => void): void {
    target.addEventListener(type, listener);
    this.onEnd(() => target.removeEventListener(type, listener));
  }

  /** Waits for a promise. If it is still pending after a positive `ms`, rejects with `timeoutError()`. */
  wait<T>(promise: T | PromiseLike<T>, ms = 0, timeoutError?: () => Error): Promise<T> {
    let removeListener: () => void;
    let timer: number | undefined;
    return new Promise<T>((resolve, reject) => {
      removeListener = this.onEnd(reject);
      if (ms > 0) timer = setTimeout(() => reject(timeoutError?.()), Math.min(ms, MAX_TIMER_MS));
      Promise.resolve(promise).then(resolve, reject);
    }).finally(() => {
      removeListener();
      clearTimeout(timer);
    });
  }

  /** Resolves after a delay, or when the scope ends. */
  sleep(ms: number): Promise<void> {
    return this.wait(new Promise<void>(() => {}), Math.max(ms, 1)).catch(() => {});
  }

  /** Like `sleep`, but also resolves when a page comes back, because its timers may have been suspended. */
  async pause(ms: number): Promise<void> {
    const scope = new Scope(this);
    if (typeof document !== 'undefined') {
      scope.listen(window, 'online', () => scope.end());
      scope.listen(document, 'visibilitychange', () => scope.end());
    }
    await scope.sleep(ms);
    scope.end();
  }

  /** Pauses for a growing time. It is random, so that the clients of a failed node do not return together. */
  backOff(failures: number): Promise<void> {
    return this.pause(Math.random() * Math.min(200 * 2 ** failures, MAX_BACKOFF_MS));
  }
}
