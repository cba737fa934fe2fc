export { browserLogin, type BrowserLogin, type BrowserLoginOptions } from './browser-login.js';
export { connect, type Client } from './client.js';
export { Result, WampError } from './messages.js';
export type * from './options.js';
export type { Membership, PresenceMember } from './presence.js';
export type { Contracts, EventOf, Invocation } from './contracts.js';
export { userUri } from './uri.js';
