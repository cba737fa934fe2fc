import * as store from 'idb-keyval';
import * as oauth from 'oauth4webapi';
import { WampError } from './messages.js';
import type { Login } from './options.js';

const MIN_REQUEST_TIMEOUT_MS = 2_500;
const MAX_REQUEST_TIMEOUT_MS = 10_000;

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

type Tokens = { access: string; refresh: string; requestedAt: number; lifetimeMs: number };
/** What a tab remembers while it shows the login form. */
type Attempt = { state: string; verifier: string; returnTo: string };

/**
 * Logs in with the authorization code flow. All tabs of an origin share the tokens, and change them under a lock. They
 * are in IndexedDB, because the next holder of the lock may not yet see a write to `localStorage`.
 *
 * @throws Error outside a secure context, where browsers have neither locks nor the hash function for PKCE
 */
export function browserLogin(options: BrowserLoginOptions): BrowserLogin {
  if (!globalThis.navigator?.locks || !globalThis.location) {
    throw new Error('browserLogin needs a page that is served over HTTPS or from localhost');
  }
  const issuer = new URL(options.issuer.replace(/(?<=.)\/$/, ''), location.href);
  const redirectUri = new URL(options.redirectUri ?? location.origin + location.pathname, location.href).href;
  const client = { client_id: options.clientId };
  const key = `patchbay ${issuer} ${options.clientId} ${options.scope ?? ''}`;
  let metadata: oauth.AuthorizationServer | undefined;
  let callback = takeCallback();
  let attempt: Attempt | undefined;

  function http(timeoutMs = MAX_REQUEST_TIMEOUT_MS) {
    return { signal: AbortSignal.timeout(timeoutMs), [oauth.allowInsecureRequests]: location.protocol === 'http:' };
  }

  async function discover() {
    return metadata ??= await oauth.processDiscoveryResponse(issuer, await oauth.discoveryRequest(issuer, http()));
  }

  async function showLoginForm(): Promise<never> {
    // Concurrent callers must store and send the same values.
    attempt ??= { state: oauth.generateRandomState(), verifier: oauth.generateRandomCodeVerifier(), returnTo: location.href };
    const query = new URLSearchParams({
      ...client,
      ...(options.scope && { scope: options.scope }),
      response_type: 'code',
      redirect_uri: redirectUri,
      state: attempt.state,
      code_challenge: await oauth.calculatePKCECodeChallenge(attempt.verifier),
      code_challenge_method: 'S256',
    });
    sessionStorage.setItem(key, JSON.stringify(attempt));
    // With assign(), the back button could restore the page with the data of a user who has logged out.
    location.replace(`${(await discover()).authorization_endpoint}?${query}`);
    return new Promise(() => {});
  }

  /** If the page was loaded by this tab's login form, returns its response and restores the original URL. */
  function takeCallback() {
    const sent: Attempt | null = JSON.parse(sessionStorage.getItem(key) ?? 'null');
    const parameters = new URLSearchParams(location.search);
    if (!sent || parameters.get('state') !== sent.state) return undefined;
    sessionStorage.removeItem(key);
    history.replaceState(null, '', sent.returnTo);
    return { ...sent, parameters };
  }

  /** Returns nothing if the grant has expired or is revoked. Any other failure says nothing about the login. */
  async function requestTokens(send: (server: oauth.AuthorizationServer) => Promise<Response>) {
    const server = await discover();
    const requestedAt = Date.now();
    try {
      const body = await oauth.processGenericTokenEndpointResponse(server, client, await send(server));
      if (!body.refresh_token || body.expires_in === undefined) throw new Error('The token response is incomplete');
      return { access: body.access_token, refresh: body.refresh_token, requestedAt, lifetimeMs: body.expires_in * 1000 };
    } catch (error) {
      if (error instanceof oauth.ResponseBodyError && error.error === 'invalid_grant') return undefined;
      throw error;
    }
  }

  async function revoke(tokens?: Tokens) {
    if (!tokens) return;
    const response = await oauth.revocationRequest(await discover(), client, oauth.None(), tokens.refresh, http());
    await oauth.processRevocationResponse(response);
  }

  async function redeemCode() {
    if (!callback) return;
    const { parameters, state, verifier } = callback;
    if (parameters.has('error')) {
      callback = undefined;
      throw new WampError('wamp.error.authentication_denied', [parameters.get('error_description') ?? parameters.get('error')]);
    }
    const tokens = await requestTokens((server) => oauth.authorizationCodeGrantRequest(
      server, client, oauth.None(), oauth.validateAuthResponse(server, client, parameters, state), redirectUri, verifier, http()));
    callback = undefined;
    if (!tokens) return; // another tab may have logged in meanwhile
    const previous = await store.get<Tokens>(key);
    await store.set(key, tokens);
    // Moves the other tabs to the new login at once. If this fails, their next renewal does.
    await revoke(previous).catch(() => {});
  }

  async function currentTokens(stale?: string) {
    await redeemCode();
    const tokens = await store.get<Tokens>(key);
    if (!tokens) return undefined;
    const age = Date.now() - tokens.requestedAt;
    if (tokens.access !== stale && age >= 0 && age < tokens.lifetimeMs * 3 / 4) return tokens;
    // Leaves time to repeat the request before the session expires.
    const timeoutMs = Math.min(Math.max(tokens.lifetimeMs / 4, MIN_REQUEST_TIMEOUT_MS), MAX_REQUEST_TIMEOUT_MS);
    const next = await requestTokens((server) =>
      oauth.refreshTokenGrantRequest(server, client, oauth.None(), tokens.refresh, http(timeoutMs)));
    await store.set(key, next);
    return next;
  }

  return {
    authmethod: 'oauth2',
    token: async (stale) => (await navigator.locks.request(key, () => currentTokens(stale)))?.access ?? showLoginForm(),
    onUserChange: () => location.reload(),
    async logOut() {
      await navigator.locks.request(key, async () => {
        await revoke(await store.get<Tokens>(key));
        await store.del(key);
      });
      location.reload();
    },
  };
}
