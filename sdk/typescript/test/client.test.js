import assert from 'node:assert/strict';
import test from 'node:test';
import { userUri, WampError } from '@patchbay/client';
import {
  ABORT, CALL, CANCEL, ERROR, EVENT, failWith, FakeRouter, inTurn, INVOCATION, REGISTER, RESULT, SUBSCRIBE, UNREGISTER, UNSUBSCRIBE, YIELD,
} from './fake-router.js';

const RENEW = 'wamp.session.renew';
const READ = 'wamp.history.read';
const routerTest = (name, body) => test(name, (t) => body(new FakeRouter(t)));
const tokens = (...steps) => ({ authmethod: 'jwt', token: inTurn(...steps) });
const page = (position, ...ids) => ({ position, events: ids.map((publication) => ({ publication })) });
const gap = failWith('wamp.error.history_gap', { oldest: 'oldest', position: 'end' });
const absent = () => { throw [{ x_no_callee: true }, 'wamp.error.no_such_procedure', ['the callee has left']]; };
const positions = (router) => router.messages(CALL, READ).map((call) => call[5].after);

test('escapes user names', () => {
  assert.equal(userUri('u.{authid}.x', 'a.b#c%d é$&\u00a0'), 'u.a%2Eb%23c%25d%20é$&%C2%A0.x');
  assert.equal(userUri('{authid}', '\x1c\x85\ufeff'), '%1C%C2%85\ufeff', 'whitespace as the router defines it');
  assert.equal(userUri('{group}.{authid}', '{group}', 'a.b'), 'a%2Eb.{group}');
  assert.throws(() => userUri('u.{group}', 'ann', 'default'), /one group/);
  assert.throws(() => userUri('u.{authid}.', undefined), /disclose/);
});

routerTest('fails a sent call, delays a new one, and never sends an expired one', async (router) => {
  const client = await router.connect();
  const sent = assert.rejects(client.call('sent'), { error: 'patchbay.error.connection_lost' });
  await router.advance(1);
  router.isDown = true;
  router.socket.close();
  const expired = assert.rejects(client.call('expired', [], {}, { timeout: 500 }), { error: 'patchbay.error.not_connected' });
  const delayed = client.call('delayed');
  await router.advance(10);
  assert.ok(router.sockets.length < 10, 'backs off');
  router.isDown = false;
  router.responders.delayed = () => 42;
  await Promise.all([sent, expired, router.advance(10)]);
  assert.equal(await delayed, 42);
  assert.deepEqual(router.messages(CALL).map((call) => call[3]), ['sent', 'delayed']);
});

routerTest('waits for a callee only on request, and only within the timeout', async (router) => {
  router.responders.late = inTurn(absent, absent, absent, 42);
  router.responders.never = absent;
  const client = await router.connect();
  await assert.rejects(client.call('late'), { error: 'wamp.error.no_such_procedure' });
  const late = client.call('late', [], {}, { waitForCallee: true });
  const never = assert.rejects(client.call('never', [], {}, { waitForCallee: true, timeout: 3000 }),
    { error: 'wamp.error.no_such_procedure' });
  await Promise.all([never, router.advance(4)]);
  assert.equal(await late, 42);
  assert.deepEqual(Object.keys(router.messages(CALL, 'late').at(-1)[2]), ['timeout']);
});

routerTest('does not repeat a call whose callee passes on the error of a nested call', async (router) => {
  router.responders.outer = failWith('wamp.error.no_such_procedure', { x_no_callee: true }, "no procedure 'outer' is registered");
  const client = await router.connect();
  await assert.rejects(client.call('outer', [], {}, { waitForCallee: true }), { message: /outer/ });
  assert.equal(router.messages(CALL, 'outer').length, 1);
});

routerTest('blames the largest request if the router closes the connection because of a size', async (router) => {
  const statuses = [];
  const client = await router.connect({ onStatus: (status) => statuses.push(status.error?.error) });
  const other = assert.rejects(client.call('longer', ['x'.repeat(200)]), { error: 'patchbay.error.connection_lost', message: /size limit/ });
  const large = assert.rejects(client.publish('topic', ['€'.repeat(100)]),
    { error: 'wamp.error.payload_size_exceeded', message: /size limit/ });
  await router.advance(1);
  router.socket.deliver(ABORT, {}, 'wamp.error.protocol_violation');
  router.socket.close(1009);
  await Promise.all([other, large, router.advance(1)]);
  assert.deepEqual(statuses, [undefined, 'wamp.error.payload_size_exceeded', undefined]);
});

routerTest('replaces a silent connection, but not one that denies pings', async (router) => {
  router.responders['bondy.ping'] = failWith('wamp.error.not_authorized');
  await router.connect();
  await router.advance(60);
  assert.equal(router.sockets.length, 1);
  router.socket.isSilent = true;
  await router.advance(76);
  assert.equal(router.sockets.length, 2);
});

routerTest('keeps a connection whose events delay the response to a ping', async (router) => {
  delete router.responders['bondy.ping'];
  await router.connect();
  for (let i = 0; i < 24; i++) {
    router.socket.deliver(EVENT, 1, 1, {});
    await router.advance(5);
  }
  assert.equal(router.sockets.length, 1);
});

routerTest('rejects a malformed request without sending it', async (router) => {
  const client = await router.connect();
  await assert.rejects(client.subscribe(undefined, () => {}), TypeError);
  await assert.rejects(client.register(undefined, () => {}), TypeError);
  await assert.rejects(client.subscribe('topic', () => {}, 'prefix'), TypeError);
  await assert.rejects(client.register('uri', () => {}, null), TypeError);
  await assert.rejects(client.call(undefined), TypeError);
  await assert.rejects(client.call('uri', [], {}, 5000), TypeError);
  await assert.rejects(client.publish(undefined), TypeError);
  await assert.rejects(client.publish('topic', [], 'text'), TypeError);
});

routerTest('checks the connection as soon as a page wakes up', async (router) => {
  globalThis.window = globalThis.document = new EventTarget();
  router.t.after(() => delete globalThis.document);
  await router.connect();
  document.dispatchEvent(new Event('visibilitychange'));
  await router.advance(1);
  assert.equal(router.messages(CALL, 'bondy.ping').length, 1);
});

routerTest('reconnects after an error that no close event follows', async (router) => {
  await router.connect();
  router.socket.onerror({});
  await router.advance(1);
  assert.equal(router.sockets.length, 2);
});

routerTest('stays closed', async (router) => {
  const client = await router.connect();
  client.close();
  await assert.rejects(client.call('a'), { error: 'patchbay.error.closed' });
  await router.advance(20);
  assert.deepEqual(router.sockets.map((socket) => socket.isSilent), [true]);
});

routerTest('replaces a refused token once before it gives up the first login', async (router) => {
  router.authenticate = (token) => token === 'new' && 'ann';
  await router.connect({ login: { authmethod: 'jwt', token: (stale) => stale === 'old' ? 'new' : 'old' } });
  await assert.rejects(router.connect({ login: tokens('a', 'b', 'new') }), { error: 'wamp.error.authentication_failed' });
});

routerTest('renews within the session through failures', async (router) => {
  router.responders[RENEW] = inTurn({ expires_in: 10 }, failWith('wamp.error.unavailable'), { expires_in: 1e7 });
  const client = await router.connect({ login: tokens('a', () => Promise.reject(new Error('offline')), 'b', 'c') });
  const call = client.call('slow');
  await router.advance(8);
  assert.deepEqual(router.messages(CALL, RENEW).map((call) => call[4][0]), ['a', 'b', 'b']);
  router.socket.deliver(RESULT, router.messages(CALL, 'slow')[0][1], {}, ['done']);
  assert.equal(await call, 'done');
});

routerTest('never acts as another user', async (router) => {
  router.authenticate = (token) => token;
  router.responders[RENEW] = ([token]) => token === 'ann' ? { expires_in: 10 } : failWith('wamp.error.authentication_failed')();
  const login = { ...tokens('ann', 'bob', 'bob', 'bob'), onUserChange: router.t.mock.fn() };
  const client = await router.connect({ login });
  router.responders.topic = () => 1;
  await client.subscribe('topic', () => {});
  await router.advance(8);
  assert.equal(login.onUserChange.mock.callCount(), 1);
  assert.equal(router.messages(SUBSCRIBE).length, 1);
  await assert.rejects(client.call('a'), { error: 'patchbay.error.closed' });
});

routerTest('restores only the subscriptions that are still wanted', async (router) => {
  Object.assign(router.responders, { kept: () => 1, removed: () => 2, denied: failWith('wamp.error.not_authorized') });
  const client = await router.connect();
  const events = [];
  await client.subscribe('kept', ({ args }) => events.push(...args));
  (await client.subscribe('removed', () => {}))();
  await assert.rejects(client.subscribe('denied', () => {}), { error: 'wamp.error.not_authorized' });
  router.socket.close();
  await router.advance(1);
  router.socket.deliver(EVENT, 1, 1, {}, ['event']);
  await router.advance(1);
  assert.deepEqual(events, ['event']);
  assert.deepEqual(router.messages(SUBSCRIBE).map((message) => message[3]), ['kept', 'removed', 'denied', 'kept']);
  assert.equal(router.messages(UNSUBSCRIBE).length, 1);
});

routerTest('keeps a subscription that overlaps with the removal of another', async (router) => {
  router.responders.topic = () => 1;
  const client = await router.connect();
  const handler = router.t.mock.fn();
  client.subscribe('topic', () => {}).then((unsubscribe) => unsubscribe());
  await client.subscribe('topic', handler);
  await router.advance(1);
  router.socket.deliver(EVENT, 1, 1, {});
  await router.advance(1);
  assert.equal(handler.mock.callCount(), 1);
});

routerTest('restores a subscription and a registration that the router has revoked', async (router) => {
  router.responders.uri = inTurn(1, 2, 3, 4);
  const client = await router.connect();
  const seen = [];
  await client.subscribe('uri', ({ topic, publication }) => seen.push(topic + publication));
  await client.register('uri', ({ procedure, caller_authrole }) => procedure + caller_authrole);
  router.socket.deliver(UNSUBSCRIBE + 1, 0, { subscription: 1, reason: 'first' });
  router.socket.deliver(UNREGISTER + 1, 0, { registration: 2, reason: 'second' });
  await router.advance(1);
  for (const id of [1, 3]) router.socket.deliver(EVENT, id, id, {});
  router.socket.deliver(INVOCATION, 7, 4, { caller_authrole: '!' });
  await router.advance(1);
  assert.deepEqual([seen, router.messages(YIELD)], [['uri3'], [[YIELD, 7, {}, ['uri!']]]]);
  assert.match(router.errors.join(), /first.*second/);
});

routerTest('delivers an event to all handlers while one unsubscribes', async (router) => {
  router.responders.topic = () => 1;
  const client = await router.connect();
  const events = [];
  const unsubscribe = await client.subscribe('topic', () => { events.push('once'); unsubscribe(); });
  await client.subscribe('topic', () => events.push('always'));
  router.socket.deliver(EVENT, 1, 1, {});
  router.socket.deliver(EVENT, 1, 2, {});
  await router.advance(1);
  assert.deepEqual(events, ['once', 'always', 'always']);
});

routerTest('ignores what arrives late on an abandoned or closed connection', async (router) => {
  router.responders.uri = () => 1;
  const client = await router.connect();
  const handler = router.t.mock.fn();
  await client.subscribe('uri', handler);
  await client.register('uri', handler);
  router.socket.isSilent = true;
  await router.advance(76);
  for (const socket of router.sockets) {
    if (socket === router.socket) client.close();
    socket.deliver(EVENT, 1, 1, {});
    socket.deliver(INVOCATION, 1, 1, {});
    await router.advance(1);
  }
  assert.equal(handler.mock.callCount(), 0);
});

routerTest('answers an invocation whose result or error is not JSON', async (router) => {
  router.responders.procedure = () => 1;
  const client = await router.connect();
  await client.register('procedure', inTurn(1n, () => { throw new WampError('app.error', [1n]); }));
  router.socket.deliver(INVOCATION, 1, 1, {});
  router.socket.deliver(INVOCATION, 2, 1, {});
  await router.advance(1);
  assert.deepEqual(router.messages(ERROR).map((error) => error[4]), Array(2).fill('wamp.error.runtime_error'));
});

routerTest('registers again once the lost session is gone, and hides unexpected errors', async (router) => {
  const taken = failWith('wamp.error.procedure_already_exists');
  router.responders.procedure = inTurn(1, taken, taken, 2);
  const client = await router.connect();
  await client.register('procedure', ({ args }) => { throw args[0] ? new WampError('app.error') : new Error('secret'); });
  router.socket.close();
  await router.advance(5);
  assert.equal(router.messages(REGISTER).length, 4);
  router.socket.deliver(INVOCATION, 1, 2, {}, [true]);
  router.socket.deliver(INVOCATION, 2, 2, {}, [false]);
  await router.advance(1);
  assert.deepEqual(router.messages(ERROR).map((error) => error.slice(4)), [['app.error'], ['wamp.error.runtime_error']]);
  assert.equal(router.errors.at(-1).message, 'secret');
});

routerTest('reads a history across sessions until the loop is left', async (router) => {
  router.responders[READ] = inTurn(page('a'), page('b', 1, 2), () => router.socket.close(), page('c', 3, 4));
  const client = await router.connect();
  const time = router.advance(5);
  const seen = [];
  for await (const { publication, position } of client.history('topic', { onGap: 'fail' })) {
    if (seen.push(publication + position) === 3) break;
  }
  await time;
  assert.deepEqual(seen, ['1a', '2b', '3b']);
  assert.deepEqual(positions(router), [undefined, 'a', 'b', 'b']);
});

routerTest('asks for the latest events only at the start', async (router) => {
  router.responders[READ] = inTurn({ ...page('a', 1, 2), earlier: 'start' }, page('b', 3));
  const events = (await router.connect()).history('topic', { last: 2, onGap: 'fail' });
  assert.equal((await events.next()).value.position, 'start');
  await events.next();
  await events.next();
  assert.deepEqual(router.messages(CALL, READ).map((call) => call[5]), [{ last: 2 }, { after: 'a' }]);
});

routerTest('reports that older events may have been evicted, also if none is left', async (router) => {
  router.responders[READ] = inTurn({ ...page('a', 1), truncated: false }, { ...page('a'), truncated: true }, page('b', 1));
  const client = await router.connect();
  const onTruncated = router.t.mock.fn();
  for (const count of [0, 1]) {
    await client.history('topic', { last: 20, onGap: 'fail', onTruncated }).next();
    assert.equal(onTruncated.mock.callCount(), count);
  }
});

routerTest('fails or skips at a gap as chosen', async (router) => {
  router.responders[READ] = inTurn(gap, gap, page('b', 1));
  const client = await router.connect();
  assert.throws(() => client.history('topic', {}), /onGap/);
  await assert.rejects(client.history('topic', { after: 'a', onGap: 'fail' }).next(), { error: 'wamp.error.history_gap' });
  await client.history('topic', { after: 'a', onGap: 'skip' }).next();
  assert.deepEqual(positions(router), ['a', 'a', 'oldest']);
});

routerTest('loads the state after taking a position, at the start and at a gap', async (router) => {
  router.responders[READ] = inTurn(page('a'), gap, page('b', 1));
  router.responders.list = inTurn(failWith('wamp.error.no_such_procedure'), [], []);
  const client = await router.connect();
  await Promise.all([client.history('topic', { onGap: { reload: () => client.call('list') } }).next(), router.advance(2)]);
  assert.deepEqual(router.messages(CALL).map((call) => call[5]?.after ?? call[3]), [READ, 'list', 'list', 'a', 'list', 'end']);
});

routerTest('ends a waiting iteration on abort, return and close', async (router) => {
  const client = await router.connect();
  for (const stop of [(_, controller) => controller.abort(), (events) => events.return(), () => client.close()]) {
    const controller = new AbortController();
    const events = client.history('topic', { onGap: 'fail', signal: controller.signal });
    const next = events.next();
    await router.advance(1);
    await stop(events, controller);
    assert.equal((await next).done, true);
  }
  assert.deepEqual(router.messages(CANCEL).map((cancel) => cancel[2].mode), ['kill', 'kill']);
});

for (const [pingTimeout, seconds] of [[undefined, 70], [120_000, 130], [0, 190]]) {
  routerTest(`keeps pinging while a result takes ${seconds} s to arrive`, async (router) => {
    delete router.responders['bondy.ping'];
    const client = await router.connect({ pingTimeout });
    const result = client.call('large', [], {}, { timeout: 0 }).catch((error) => error);
    await router.advance(seconds);
    router.socket.deliver(RESULT, 1, {}, ['done']);
    assert.equal(await result, 'done');
    assert.equal(router.messages(CALL, 'bondy.ping').length, Math.floor(seconds / 15));
  });
}

routerTest('keeps a connection while its output drains, even if more is queued', async (router) => {
  const client = await router.connect();
  const { socket } = router;
  socket.send = (text) => socket.bufferedAmount += text.length;
  for (let i = 0; i < 12; i++) {
    client.publish('topic', ['x'.repeat(1000)]).catch(() => {});
    await router.advance(10);
    socket.bufferedAmount -= 10;
  }
  assert.equal(router.sockets.length, 1);
  await router.advance(76);
  assert.equal(router.sockets.length, 2);
});

const latest = (position, earlier, ...ids) => ({ ...page(position, ...ids), earlier });
const tooLarge = (position, earlier) => failWith('wamp.error.history_gap', { position, oldest: position, earlier });

/** Returns what a loop over the latest events sees, if the router has these responses. */
async function readLatest(router, options, ...responses) {
  const respond = inTurn(...responses);
  router.responders[READ] = (_, { after }) => after ? undefined : respond();
  const client = await router.connect();
  const seen = [];
  const events = client.history('topic', { last: 4, onGap: 'fail', onTruncated: () => seen.push('truncated'), ...options });
  (async () => {
    for await (const { publication, position } of events) seen.push(publication + position);
  })().catch(({ error }) => seen.push(error));
  await router.advance(3);
  client.close();
  return seen;
}

routerTest('collects the latest events from several pages, across sessions', async (router) => {
  const match = 'prefix';
  const seen = await readLatest(router, { match }, latest('c', 'b', 3, 4), () => router.socket.close(), latest('b', 'a', 1, 2));
  assert.deepEqual(seen, ['1a', '2a', '3a', '4c']);
  const second = { match, last: 2, before: 'b' };
  assert.deepEqual(router.messages(CALL, READ).map((call) => call[5]), [{ match, last: 4 }, second, second, { match, after: 'c' }]);
});

routerTest('reports an eviction that only an earlier page shows', async (router) => {
  assert.deepEqual(await readLatest(router, {}, latest('b', 'a', 1, 2), { ...page('a'), truncated: true }), ['truncated', '1a', '2b']);
  assert.deepEqual(await readLatest(router, {}, latest('b', 'a', 1, 2), page('a')), ['1a', '2b']);
});

routerTest('asks for many latest events in small pages', async (router) => {
  await readLatest(router, { last: 5000 });
  assert.deepEqual(router.messages(CALL, READ)[0][5], { last: 100 });
});

routerTest('handles a gap among the latest events as chosen', async (router) => {
  const pages = [latest('d', 'c', 3), tooLarge('c', 'b'), latest('b', 'a', 1), page('a')];
  assert.deepEqual(await readLatest(router, { onGap: 'fail' }, ...pages), ['wamp.error.history_gap']);
  assert.deepEqual(await readLatest(router, { onGap: 'skip' }, ...pages), ['1a', '3d']);
  assert.deepEqual(await readLatest(router, { onGap: 'skip' }, ...pages.slice(1)), ['1c']);
  assert.deepEqual(await readLatest(router, { onGap: 'skip' }, pages[0], gap), ['truncated', '3d']);
  assert.deepEqual(await readLatest(router, { onGap: { reload() {} } }, ...pages), ['truncated', '3d']);
});

routerTest('times out and cancels a call without a response from the router', async (router) => {
  const client = await router.connect();
  const errors = [];
  for (const timeout of [1000, 0]) client.call('slow', [], {}, { timeout }).catch(({ error }) => errors.push(error));
  await router.advance(3);
  assert.deepEqual(errors, ['wamp.error.timeout']);
  assert.equal(router.messages(CANCEL).length, 1);
});

routerTest('reports the error of the socket as the cause of a failed connection', async (router) => {
  await router.connect({ onStatus: undefined });
  const error = new Error('self-signed certificate');
  router.socket.onerror({ error });
  await router.advance(1);
  assert.equal(router.errors[0].cause, error);
});

routerTest('refuses values that JSON does not preserve', async (router) => {
  router.responders.uri = router.responders['wamp.presence.enter'] = () => 1;
  const client = await router.connect();
  for (const value of [new ArrayBuffer(1), new Uint8Array(1), new Blob(['a']), new Map([[1, 2]]), new Set([1])]) {
    await assert.rejects(client.publish('uri', [value]), TypeError);
    await assert.rejects(client.call('uri', [], { nested: [value] }), TypeError);
    await assert.rejects(client.enter('room', { value }), TypeError);
  }
  await client.publish('uri', [new Date(0), null]);
  await client.register('uri', () => new ArrayBuffer(1));
  router.socket.deliver(INVOCATION, 1, 1, {});
  await router.advance(1);
  assert.equal(router.messages(ERROR)[0][4], 'wamp.error.runtime_error');
});

routerTest('registers again while the removal of a pending registration is due', async (router) => {
  let count = 0;
  router.responders.uri = () => count > router.messages(UNREGISTER).length ? failWith('wamp.error.procedure_already_exists')() : ++count;
  const client = await router.connect();
  for (let i = 0; i < 2; i++) client.register('uri', () => 'removed').then(async (remove) => remove).then((remove) => remove());
  await Promise.all([
    client.register('uri', () => 'kept'),
    assert.rejects(client.register('uri', () => 'duplicate'), { error: 'wamp.error.procedure_already_exists' }),
    router.advance(2),
  ]);
  router.socket.deliver(INVOCATION, 1, 3, {});
  await router.advance(1);
  assert.deepEqual(router.messages(YIELD), [[YIELD, 1, {}, ['kept']]]);
});

routerTest('does not look like a plain object, which Vue would wrap in a proxy', async (router) => {
  assert.equal(Object.prototype.toString.call(await router.connect()), '[object PatchbayClient]');
});
