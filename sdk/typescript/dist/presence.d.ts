import { Scope } from './scope.js';
import type { Session } from './session.js';
/** A user in a topic. The router supplies `authid`. The user supplies `data`, which is therefore untrusted. */
export type PresenceMember = {
    authid: string;
    data: Record<string, unknown>;
};
/** The result of `enter`. Its calls take effect in order. One that was not sent yet shares the result of the next. */
export interface Membership {
    /** Replaces the data. If the router refuses it, the previous data stays in force. */
    update(data: object): Promise<void>;
    /** Ends this membership. The user stays a member while it has another, in this or any other client. */
    leave(): Promise<void>;
}
type Page = {
    reset: boolean;
    members: PresenceMember[];
    left: string[];
    more: boolean;
    position: string;
};
/** Yields the whole list after each change that `read` gets from `wamp.presence.read`, until the scope ends. */
export declare function readMembers(scope: Scope, read: (kwargs: object) => Promise<Page>): AsyncGenerator<PresenceMember[], void>;
/**
 * Keeps the sessions of a client in one topic. It sends one request at a time, so that it always knows which data the
 * router has accepted last. The scope ends once the client has left the topic.
 */
export declare class PresenceEntry extends Scope {
    #private;
    readonly topic: string;
    constructor(parent: Scope, topic: string);
    /** Sets the data of a membership, or ends it without data. */
    set(owner: object, json?: string): Promise<void>;
    /** Applies each change, and enters again in each new session, until the scope ends. */
    run(awaitSession: () => Promise<Session>, onError: (error: unknown) => void): Promise<void>;
}
export {};
