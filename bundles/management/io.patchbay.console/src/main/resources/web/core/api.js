// The admin API client and the browser login.

const ROOT = new URL('../..', import.meta.url).pathname.replace(/\/$/, '');
const LOGIN_KEY = 'patchbay.login';
const TIMEOUT_MS = 65_000;

export const MASTER_REALM = 'com.leapsight.bondy';
export const MASTER_ALIAS = 'master';

/** The URI as a whole word. In double quotes it cites JSON, where the alias is not valid. */
const MASTER_URI = new RegExp(`(?<![^\\s'(])${MASTER_REALM.replaceAll('.', '\\.')}(?=[.,:;?')]*(\\s|$))`, 'g');

/** Names the master realm by its alias. For everything that is displayed, except JSON and payloads. */
export const withMasterAlias = (text) => (typeof text === 'string' ? text.replace(MASTER_URI, MASTER_ALIAS) : text);

/** Dispatches "change" after a login or logout. The detail of the event explains a logout. */
export const loginEvents = new EventTarget();

/** The nodes that the latest response lacked, by request of the current page. */
const unanswered = new Map();
addEventListener('hashchange', () => unanswered.clear());

export const unansweredNodes = () => [...new Set([...unanswered.values()].flat())].sort();

export class ApiError extends Error {
  /** @param status the HTTP status, or 0 if there was no response */
  constructor(status, message) {
    super(withMasterAlias(message));
    this.status = status;
  }
}

/** A template tag that percent-encodes the values in a path. */
export function path(strings, ...values) {
  // Browsers resolve these segments even if they are encoded, which would select another resource.
  if (values.some((value) => value === '.' || value === '..')) {
    throw new ApiError(400, 'A browser cannot address the names "." and ".."');
  }
  return String.raw({ raw: strings }, ...values.map(encodeURIComponent));
}

/** Returns the authid, the realm and the CSRF token, or null if the user is not logged in. */
export function currentLogin() {
  const login = JSON.parse(localStorage.getItem(LOGIN_KEY));
  return login?.expires_at > Date.now() / 1000 ? login : null;
}

/** Returns the realm to which the user is confined, or undefined for a user of the master realm. */
export function tenantRealm() {
  const realm = currentLogin()?.realm;
  return realm === MASTER_REALM ? undefined : realm;
}

function realmHeader(realm) {
  return realm ? { 'x-patchbay-realm': realm } : {};
}

function setLogin(login, detail) {
  localStorage.setItem(LOGIN_KEY, JSON.stringify(login));
  loginEvents.dispatchEvent(new CustomEvent('change', { detail }));
}

addEventListener('storage', (event) => {
  if (event.key === LOGIN_KEY) {
    loginEvents.dispatchEvent(new CustomEvent('change'));
  }
});

async function send(method, target, { query = {}, headers = {}, body, timeoutMs = TIMEOUT_MS }) {
  const parameters = new URLSearchParams(Object.entries(query).filter(([, value]) => value != null));
  const url = ROOT + target + (parameters.size ? `?${parameters}` : '');
  const signal = AbortSignal.timeout(timeoutMs);
  try {
    const response = await fetch(url, { method, headers, body, signal, cache: 'no-store' });
    const missing = response.headers.get('x-patchbay-unanswered')?.split(',').map(decodeURIComponent) ?? [];
    return { status: response.status, text: await response.text(), missing };
  } catch {
    throw new ApiError(0, 'The router does not respond.');
  }
}

function parse({ status, text }) {
  let value;
  try {
    value = text ? JSON.parse(text) : null;
  } catch {
    throw new ApiError(status, `The server sent an unexpected response with status ${status}.`);
  }
  if (status === 404 && value?.code === 'wamp.error.no_such_procedure') {
    throw new ApiError(501, value.message); // the console requests only paths that some feature has
  }
  if (status >= 400) {
    throw new ApiError(status, value?.message ?? `The request failed with status ${status}.`);
  }
  if (value?.changed === false) {
    throw new ApiError(status, `Nothing was changed: ${value.message}`);
  }
  return value;
}

function loginHeaders() {
  return { 'x-csrf-token': currentLogin()?.csrf_token ?? 'none', ...realmHeader(tenantRealm()) };
}

async function request(method, target, { query, body } = {}) {
  const token = currentLogin()?.csrf_token;
  const headers = loginHeaders();
  const isJar = body instanceof Blob;
  if (body !== undefined) {
    headers['content-type'] = isJar ? 'application/java-archive' : 'application/json';
  }
  const content = isJar ? body : JSON.stringify(body);
  const response = await send(method, target, { query, headers, body: content });
  if (response.status === 401 && token === currentLogin()?.csrf_token) {
    setLogin(null, 'Your login has expired or was revoked.');
  }
  const value = parse(response);
  if (!value?.unanswered_nodes) { // a report shows them itself
    unanswered.set(`${method} ${target}`, response.missing);
  }
  return value;
}

export const api = {
  get: (target, query) => request('GET', target, { query }),
  post: (target, body, query) => request('POST', target, { body, query }),
  put: (target, body, query) => request('PUT', target, { body, query }),
  delete: (target, query) => request('DELETE', target, { query }),
};

/** Requests a path that needs no login, and returns the status and text of the response. */
export function getPublic(target, headers = {}) {
  return send('GET', target, { headers, timeoutMs: 10_000 });
}

/** Like getPublic. The metrics have the names of the realms only if the user may see them. */
export function getMetrics() {
  return getPublic('/metrics', loginHeaders());
}

/** @param realm the realm of a tenant's administrator, or empty for the master realm */
export async function logIn(username, password, realm) {
  const bytes = new TextEncoder().encode(`${username}:${password}`);
  const headers = {
    authorization: `Basic ${btoa(String.fromCharCode(...bytes))}`,
    'x-csrf-token': 'none',
    ...realmHeader(realm),
  };
  setLogin(parse(await send('POST', '/login', { headers })));
}

/** Logs out. Without the token the cookie is useless, even if the revocation fails. */
export async function logOut() {
  try {
    await api.delete('/login');
  } finally {
    setLogin(null);
  }
}
