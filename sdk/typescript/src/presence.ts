import { CONNECTION_LOST, hasUri, isTemporary } from './messages.js';
import { retry } from './retry.js';
import { Scope } from './scope.js';
import type { Session } from './session.js';

/** A user in a topic. The router supplies `authid`. The user supplies `data`, which is therefore untrusted. */
export type PresenceMember = { authid: string; data: Record<string, unknown> };

type Page = { reset: boolean; members: PresenceMember[]; left: string[]; more: boolean; position: string };
type Waiter = { resolve(): void; reject(error: unknown): void };

/** Yields the whole list after each change that `read` gets from `wamp.presence.read`, until the scope ends. */
export async function* readMembers(
  scope: Scope, read: (kwargs: object) => Promise<Page>, onError: (error: unknown) => void,
): AsyncGenerator<PresenceMember[], void> {
  const members = new Map<string, PresenceMember>();
  let after: string | undefined;
  let hasChanged = false;
  try {
    while (!scope.reason) {
      const page = await retry(scope, () => read({ after }), onError);
      if (page.reset) members.clear();
      for (const authid of page.left) members.delete(authid);
      for (const member of page.members) members.set(member.authid, member);
      hasChanged ||= page.reset || page.left.length > 0 || page.members.length > 0;
      after = page.position;
      if (hasChanged && !page.more) {
        hasChanged = false;
        yield [...members.values()];
      }
    }
  } catch (error) {
    if (!scope.reason) throw error;
  } finally {
    scope.end();
  }
}

/**
 * Keeps the sessions of a client in one topic. It sends one request at a time, so that it always knows which data the
 * router has accepted last. The scope ends once the client has left the topic.
 */
export class PresenceEntry extends Scope {
  /** The data as JSON, which the application cannot modify. Undefined stands for being absent. */
  #wanted?: string;
  #accepted?: string;
  /** The callers of `set` that have no result yet, oldest first. */
  readonly #waiters: Waiter[] = [];
  #wake = () => {};

  constructor(parent: Scope, readonly topic: string) {
    super(parent);
  }

  /** Enters with the data, or leaves without. A request that was not sent yet is replaced, and shares the result. */
  set(json?: string): Promise<void> {
    this.#wanted = json;
    this.#wake();
    return new Promise((resolve, reject) => this.reason ? reject(this.reason) : this.#waiters.push({ resolve, reject }));
  }

  /** Applies each change, and enters again in each new session, until the scope ends. */
  async run(awaitSession: () => Promise<Session>, onError: (error: unknown) => void): Promise<void> {
    this.onEnd((reason) => this.#waiters.splice(0).forEach(({ reject }) => reject(reason)));
    for (let failures = 0; !this.reason;) {
      const session = await awaitSession().catch(() => {}); // fails only when the scope ends
      if (!session) return;
      const json = this.#wanted;
      const count = this.#waiters.length;
      try {
        await this.#send(session, json);
        this.#accepted = json;
        this.#waiters.splice(0, count).forEach(({ resolve }) => resolve());
        failures = 0;
      } catch (error) {
        if (this.reason) return;
        if (count === 0 || isTemporary(error)) {
          if (!hasUri(error, CONNECTION_LOST)) onError(new Error(`Cannot enter or leave ${this.topic} yet`, { cause: error }));
          await this.backOff(failures++);
          continue;
        }
        this.#waiters.splice(0, count).forEach(({ reject }) => reject(error));
        if (this.#waiters.length === 0) this.#wanted = this.#accepted;
        if (this.#wanted !== undefined) continue; // this session may not have entered yet
      }
      if (this.#waiters.length > 0) continue;
      if (this.#wanted === undefined) return this.end();
      const idle = new Scope(this, session);
      this.#wake = () => idle.end();
      await new Promise((resolve) => idle.onEnd(resolve));
    }
  }

  #send(session: Session, json?: string): Promise<unknown> {
    if (json === undefined) return session.call('wamp.presence.leave', [this.topic]);
    const length = new TextEncoder().encode(json).length;
    return session.call('wamp.presence.enter', [this.topic, JSON.parse(json)], {}, {}, undefined, length);
  }
}
