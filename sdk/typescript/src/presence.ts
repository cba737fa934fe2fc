import { CONNECTION_LOST, hasUri, isTemporary } from './messages.js';
import { Scope } from './scope.js';
import type { Session } from './session.js';

/** A user in a topic. The router supplies `authid`. The user supplies `data`, which is therefore untrusted. */
export type PresenceMember = { authid: string; data: Record<string, unknown> };

/** The result of `enter`. Its calls take effect in order. One that was not sent yet shares the result of the next. */
export interface Membership {
  /** Replaces the data. If the router refuses it, the previous data stays in force. */
  update(data: object): Promise<void>;
  /** Ends this membership. The user stays a member while it has another, in this or any other client. */
  leave(): Promise<void>;
}

type Page = { reset: boolean; members: PresenceMember[]; left: string[]; more: boolean; position: string };
/** The data is JSON, which the application cannot modify. A change without it leaves the topic. */
type Change = { owner: object; json?: string; resolve(): void; reject(error: unknown): void };

/** Yields the whole list after each change that `read` gets from `wamp.presence.read`, until the scope ends. */
export async function* readMembers(scope: Scope, read: (kwargs: object) => Promise<Page>): AsyncGenerator<PresenceMember[], void> {
  const members = new Map<string, PresenceMember>();
  let after: string | undefined;
  let hasChanged = false;
  try {
    while (!scope.reason) {
      const page = await read({ after });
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
  /** The accepted data of each membership. The router has the last. */
  readonly #accepted = new Map<object, string>();
  /** The changes that have no result yet, oldest first. */
  readonly #changes: Change[] = [];
  #wake = () => {};

  constructor(parent: Scope, readonly topic: string) {
    super(parent);
  }

  /** Sets the data of a membership, or ends it without data. */
  set(owner: object, json?: string): Promise<void> {
    this.#wake();
    return new Promise((resolve, reject) => this.reason ? reject(this.reason) : this.#changes.push({ owner, json, resolve, reject }));
  }

  /** Applies each change, and enters again in each new session, until the scope ends. */
  async run(awaitSession: () => Promise<Session>, onError: (error: unknown) => void): Promise<void> {
    this.onEnd((reason) => this.#changes.splice(0).forEach(({ reject }) => reject(reason)));
    for (let failures = 0; !this.reason;) {
      const session = await awaitSession().catch(() => {}); // fails only when the scope ends
      if (!session) return;
      // Only the changes of one membership are merged, so that a refusal does not affect another.
      let count = 0;
      while (count < this.#changes.length && this.#changes[count].owner === this.#changes[0].owner) count++;
      const change: Change | undefined = this.#changes[count - 1];
      if (change && change.json === undefined) this.#accepted.delete(change.owner);
      try {
        await this.#send(session, change?.json ?? [...this.#accepted.values()].at(-1));
        if (change?.json !== undefined) {
          this.#accepted.delete(change.owner); // moves it to the end
          this.#accepted.set(change.owner, change.json);
        }
        this.#changes.splice(0, count).forEach(({ resolve }) => resolve());
        failures = 0;
      } catch (error) {
        if (this.reason) return;
        if (!change || isTemporary(error)) {
          if (!hasUri(error, CONNECTION_LOST)) onError(new Error(`Cannot enter or leave ${this.topic} yet`, { cause: error }));
          await this.backOff(failures++);
          continue;
        }
        this.#changes.splice(0, count).forEach(({ reject }) => reject(error));
        if (this.#accepted.size > 0) continue; // this session may not have entered yet
      }
      if (this.#changes.length > 0) continue;
      if (this.#accepted.size === 0) return this.end();
      const idle = new Scope(this, session);
      this.#wake = () => idle.end();
      await new Promise((resolve) => idle.onEnd(resolve));
    }
  }

  #send(session: Session, json?: string): Promise<unknown> {
    if (json === undefined) return session.call('wamp.presence.leave', [this.topic]);
    return session.call('wamp.presence.enter', [this.topic, JSON.parse(json)]);
  }
}
