import 'fake-indexeddb/auto';
import assert from 'node:assert/strict';
import test, { beforeEach } from 'node:test';
import { browserLogin } from '@patchbay/client';
import { clear } from 'idb-keyval';

const PAGE = 'https://app.test/page?item=1#top';
const issuer = 'https://app.test/login';
const openTab = () => browserLogin({ issuer: '/login', clientId: 'web' });
const define = (name, value) => Object.defineProperty(globalThis, name, { value, configurable: true });
/** The forms that the server has received, and a function that replaces its responses to them. */
let forms, fault;

beforeEach(async () => {
  await clear();
  [forms, fault] = [[], undefined];
  let queue = Promise.resolve();
  let count = 0;
  const items = new Map();
  define('navigator', { locks: { request: (_, action) => queue = queue.then(action, action) } });
  define('location', Object.assign(new URL(PAGE), { reload() {} }));
  define('history', { replaceState: (_state, _title, url) => location.href = url });
  define('sessionStorage', { getItem: items.get.bind(items), setItem: items.set.bind(items), removeItem: items.delete.bind(items) });
  define('fetch', async (_, { body }) => {
    if (!body) return Response.json({ issuer, authorization_endpoint: issuer, token_endpoint: issuer, revocation_endpoint: issuer });
    forms.push(Object.fromEntries(body));
    return fault?.() ?? Response.json({ access_token: `a${++count}`, refresh_token: `r${count}`, token_type: 'bearer', expires_in: 900 });
  });
});

function expectLoginForm(tab, stale) {
  return new Promise((resolve, reject) => {
    location.replace = (url) => resolve(new URL(url).searchParams);
    tab.token(stale).then(() => assert.fail('still logged in')).catch(reject);
  });
}

async function logIn() {
  const query = await expectLoginForm(openTab());
  location.href = `${query.get('redirect_uri')}?code=c&state=${query.get('state')}`;
  const tab = openTab();
  await tab.token();
  return tab;
}

test('returns to the original URL', async () => {
  await logIn();
  assert.equal(location.href, PAGE);
});

test('ignores a code that it has not asked for', async () => {
  await expectLoginForm(openTab());
  location.search = '?code=c&state=forged';
  await expectLoginForm(openTab());
  assert.deepEqual(forms, []);
});

test('a refused code leaves the login of the other tabs intact', async () => {
  location.search = `?code=expired&state=${(await expectLoginForm(openTab())).get('state')}`;
  const late = openTab();
  const other = await logIn();
  fault = () => Response.json({ error: 'invalid_grant' }, { status: 400 });
  location.replace = () => assert.fail('logged out');
  assert.deepEqual([await late.token(), await other.token()], ['a1', 'a1']);
});

test('reports a denied authorization once, as a refused login', async () => {
  location.search = `?error=access_denied&state=${(await expectLoginForm(openTab())).get('state')}`;
  const tab = openTab();
  await assert.rejects(tab.token(), { error: 'wamp.error.authentication_denied', message: 'access_denied' });
  await expectLoginForm(tab);
});

test('tabs share a valid token and one refresh', async () => {
  const tabs = [await logIn(), openTab()];
  assert.equal(await tabs[1].token(), 'a1');
  assert.deepEqual(await Promise.all(tabs.map((tab) => tab.token('a1'))), ['a2', 'a2']);
});

test('only invalid_grant ends the login', async () => {
  const tab = await logIn();
  for (fault of [
    () => Promise.reject(new TypeError('offline')),
    () => Response.json({ error: 'invalid_grant' }, { status: 503 }),
    () => Response.json({ error: 'slow_down' }, { status: 429 }),
    () => new Response('a proxy', { status: 400 }),
    () => new Response('a captive portal'),
  ]) {
    await assert.rejects(tab.token('a1'));
    assert.equal(await tab.token(), 'a1');
  }
  fault = () => Response.json({ error: 'invalid_grant' }, { status: 400 });
  await expectLoginForm(tab, 'a1');
});

test('refreshes once after the clock has jumped either way', async (t) => {
  const tab = await logIn();
  for (const [now, token] of [[Date.now() + 1e9, 'a2'], [0, 'a3']]) {
    t.mock.method(Date, 'now', () => now);
    assert.deepEqual([await tab.token(), await tab.token()], [token, token]);
    t.mock.restoreAll();
  }
});

test('a logout revokes the login of all tabs, or rejects', async () => {
  const tab = await logIn();
  fault = () => new Response('', { status: 503 });
  await assert.rejects(tab.logOut());
  fault = undefined;
  await tab.logOut();
  assert.deepEqual(forms.slice(1).map((form) => form.token), ['r1', 'r1']);
  await expectLoginForm(openTab());
});

test('explains that it needs a secure context', () => {
  define('navigator', {});
  assert.throws(openTab, /HTTPS/);
});
