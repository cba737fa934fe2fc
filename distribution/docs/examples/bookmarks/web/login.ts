const client_id = 'web';
const redirect_uri = location.origin + location.pathname;

function post(endpoint: string, fields: Record<string, string>) {
  return fetch(`/login/oauth/${endpoint}`, { method: 'POST', body: new URLSearchParams({ client_id, ...fields }) });
}

/** Leaves this page for the router's login form, which returns to it with a code. */
async function logIn(): Promise<never> {
  sessionStorage.verifier = crypto.randomUUID() + crypto.randomUUID();
  const hash = await crypto.subtle.digest('SHA-256', new TextEncoder().encode(sessionStorage.verifier));
  const base64 = btoa(String.fromCharCode(...new Uint8Array(hash)));
  const code_challenge = base64.replaceAll('+', '-').replaceAll('/', '_').replaceAll('=', '');
  const query = { client_id, redirect_uri, response_type: 'code', code_challenge, code_challenge_method: 'S256' };
  location.assign(`/login/oauth/authorize?${new URLSearchParams(query)}`);
  return new Promise(() => {});
}

export async function newAccessToken(): Promise<string> {
  const code = new URLSearchParams(location.search).get('code');
  if (!code && !sessionStorage.refreshToken) return logIn();
  history.replaceState(null, '', redirect_uri);
  const response = await post('token', code
    ? { grant_type: 'authorization_code', code, redirect_uri, code_verifier: sessionStorage.verifier }
    : { grant_type: 'refresh_token', refresh_token: sessionStorage.refreshToken });
  if (response.status === 400) return logIn(); // expired or revoked
  if (!response.ok) throw new Error(`The token request failed with status ${response.status}`);
  const tokens = await response.json();
  sessionStorage.refreshToken = tokens.refresh_token;
  return tokens.access_token;
}

export const logOut = () => post('revoke', { token: sessionStorage.refreshToken });
