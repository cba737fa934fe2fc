import type { Match } from './contracts.js';

/** How a client authenticates. */
export interface Login {
  /** The WAMP authentication method, such as `oauth2`, `jwt`, `ticket` or `password`. */
  authmethod: string;
  authid?: string;
  authextra?: object;
  /**
   * Returns a credential that expires. It is called for each connection, and when half of the remaining lifetime has
   * passed. If it throws or takes more than 30 s, it is called again.
   *
   * @param stale a token that was refused or is due for renewal, and that a cache should therefore replace
   */
  token?(stale?: string): string | Promise<string>;
  /** Instead of `token`: returns the password, or the signature for the details of a challenge. */
  onChallenge?(extra: Record<string, unknown>): string | Promise<string>;
  /** Called after the client has closed because `token` returned the token of another user. */
  onUserChange?(): void;
}

export type Status =
  | { state: 'connected'; authid: string }
  /** The session has ended or a connection attempt has failed. The client tries again. */
  | { state: 'reconnecting'; error: Error }
  | { state: 'closed'; error: Error };

export interface ClientOptions {
  /** The WebSocket URL. In a browser, it can be relative to the page. */
  url: string;
  realm: string;
  /** Without it, the client is anonymous. */
  login?: Login;
  /**
   * The milliseconds without progress after a ping before the client reconnects. It must cover the transfer of the
   * largest message on the slowest link. The default is 60000, and 0 is no limit.
   */
  pingTimeout?: number;
  /** Closes the client, also while it is still connecting. */
  signal?: AbortSignal;
  /** Receives the state of the connection. Without it, failed connections go to `onError`. */
  onStatus?(status: Status): void;
  /** Receives the errors that no promise reports, such as those of renewals and handlers. The default logs them. */
  onError?(error: unknown): void;
}

export interface CallOptions {
  /** The milliseconds to wait for a connection, and then for the result. The default is 30000, and 0 is no limit. */
  timeout?: number;
  /** Whether to wait for a callee to register, as after a restart of the router. The `timeout` includes that wait. */
  waitForCallee?: boolean;
  /** Cancels the call. */
  signal?: AbortSignal;
  disclose_me?: boolean;
}

export interface PublishOptions {
  exclude_me?: boolean;
  exclude_authid?: string[];
  eligible_authid?: string[];
  eligible_authrole?: string[];
  disclose_me?: boolean;
  retain?: boolean;
}

export interface SubscribeOptions<M extends Match = Match> {
  match?: M;
  get_retained?: boolean;
}

export interface RegisterOptions {
  match?: Match;
  invoke?: 'single' | 'roundrobin' | 'random' | 'first' | 'last';
  disclose_caller?: boolean;
  force_reregister?: boolean;
}

export interface HistoryOptions<M extends Match = Match> {
  match?: M;
  /** The `position` of an event to continue after. */
  after?: string;
  /** Where to begin without `after`. The default is `latest`. */
  start?: 'latest' | 'earliest';
  /** Instead of `start`: begins with this many of the latest events, or with all if the log has fewer. */
  last?: number;
  /** Called before the first event if there are fewer than `last`, and older ones may be evicted or behind a gap. */
  onTruncated?(): void;
  /** Ends the iteration, also while it waits for an event. */
  signal?: AbortSignal;
  /**
   * What to do if events are no longer in the history:
   *
   * - `'fail'` throws `wamp.error.history_gap`.
   * - `'skip'` continues with the oldest event that remains.
   * - `{ reload }` calls that function to load the application's state, and continues with the events since just before
   *   the call. Without `after`, it also loads the initial state. It is repeated if it throws a temporary `WampError`.
   */
  onGap: 'fail' | 'skip' | { reload(): unknown };
}
