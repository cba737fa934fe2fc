// Uses the router's authorization server with the defaults of openid-client.
// Usage: oauth-client.mjs ISSUER. Exits with an error if a check fails.
import assert from 'node:assert/strict';
import * as client from 'openid-client';

const issuer = new URL(process.argv[2]);

const service = await client.discovery(issuer, 'service', 'a secret+of the service');
const first = await client.clientCredentialsGrant(service);
const second = await client.clientCredentialsGrant(service);
const claims = await client.tokenIntrospection(service, first.access_token);
assert.equal(claims.active, true);
assert.equal(claims.iss, issuer.href);
await client.tokenRevocation(service, first.access_token);
assert.equal((await client.tokenIntrospection(service, first.access_token)).active, false);
assert.equal((await client.tokenIntrospection(service, second.access_token)).active, true);

const app = await client.discovery(issuer, 'app', undefined, undefined, { algorithm: 'oauth2' });
const pkceCodeVerifier = client.randomPKCECodeVerifier();
const expectedState = client.randomState();
const page = client.buildAuthorizationUrl(app, {
    redirect_uri: 'https://app.test/back',
    scope: 'openid staff',
    state: expectedState,
    code_challenge: await client.calculatePKCECodeChallenge(pkceCodeVerifier),
    code_challenge_method: 'S256',
});
const form = new URLSearchParams({ username: 'jane', password: 'password of jane' });
const html = await (await fetch(page)).text();
for (const [, name, value] of html.matchAll(/type=hidden name=(\w+) value="([^"]*)"/g)) {
    form.set(name, value.replace(/&#(\d+);/g, (match, code) => String.fromCharCode(code)));
}
const login = await fetch(page.origin + page.pathname, { method: 'POST', body: form, redirect: 'manual' });
const callback = new URL(login.headers.get('location'));
const tokens = await client.authorizationCodeGrant(app, callback, { pkceCodeVerifier, expectedState });
const refreshed = await client.refreshTokenGrant(app, tokens.refresh_token);
assert.equal(refreshed.scope, 'staff');
