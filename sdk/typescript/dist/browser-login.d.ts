import type { Login } from './options.js';
export interface BrowserLoginOptions {
    /** The URL of the base path of the router's OAuth 2 endpoints. It can be relative to the page. */
    issuer: string;
    /** The name of a public client. */
    clientId: string;
    /** One of the client's `redirect_uris`. The default is the page's URL without query and fragment. */
    redirectUri?: string;
    scope?: string;
}
export interface BrowserLogin extends Login {
    /** Returns an access token, also for HTTP requests. Without a login, it leaves the page for the login form. */
    token(stale?: string): Promise<string>;
    /**
     * Revokes the login, which ends the sessions of all tabs and sends them to the login form. If it rejects, the user may
     * still be logged in.
     */
    logOut(): Promise<void>;
}
/**
 * Logs in with the authorization code flow. All tabs of an origin share the tokens, and change them under a lock. They
 * are in IndexedDB, because the next holder of the lock may not yet see a write to `localStorage`.
 *
 * @throws Error outside a secure context, where browsers have neither locks nor the hash function for PKCE
 */
export declare function browserLogin(options: BrowserLoginOptions): BrowserLogin;
