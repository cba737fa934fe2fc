import assert from 'node:assert/strict';
import test from 'node:test';
import { CALL, CANCEL, failWith, FakeRouter, inTurn, SUBSCRIBE } from './fake-router.js';

const [ENTER, LEAVE, READ] = ['enter', 'leave', 'read'].map((name) => `wamp.presence.${name}`);
const HISTORY = 'wamp.history.read';
const routerTest = (name, body) => test(name, (t) => body(new FakeRouter(t)));
const ok = () => true;
const denied = failWith('wamp.error.not_authorized');
const unavailable = failWith('wamp.error.unavailable');
const page = (position, names, others) => ({
  position, reset: false, more: false, left: [], members: [...names].map((authid) => ({ authid, data: { position } })), ...others,
});
/** Returns the name in each `enter`, and `leave` for each `leave`. */
const requests = (router) => router.messages(CALL).filter((call) => [ENTER, LEAVE].includes(call[3]))
  .map((call) => call[4][1]?.name ?? 'leave');

async function reconnect(router) {
  router.socket.close();
  await router.advance(6);
}

routerTest('enters each session with the latest data until it leaves', async (router) => {
  Object.assign(router.responders, { [ENTER]: ok, [LEAVE]: ok });
  const client = await router.connect();
  const membership = await client.enter('room', { name: 'a' });
  const data = { name: 'b' };
  await membership.update(data);
  data.name = 'modified';
  await reconnect(router);
  await membership.leave();
  await assert.rejects(membership.update(data), /has left/);
  await reconnect(router);
  await client.enter('room', { name: 'c' });
  assert.deepEqual(requests(router), ['a', 'b', 'b', 'leave', 'c']);
  assert.deepEqual(router.errors, []);
});

routerTest('sends only the last of the changes without a connection', async (router) => {
  Object.assign(router.responders, { [ENTER]: ok, [LEAVE]: ok });
  const client = await router.connect();
  const membership = await client.enter('room', { name: 'a' });
  router.socket.close();
  await Promise.all([membership.update({ name: 'b' }), membership.update({ name: 'c' }), router.advance(1)]);
  assert.deepEqual(requests(router), ['a', 'c']);
});

routerTest('applies a change that is made while a request is pending', async (router) => {
  const client = await router.connect();
  let left;
  router.responders[ENTER] = inTurn(true, () => left = membership.leave());
  router.responders[LEAVE] = ok;
  const membership = await client.enter('room', { name: 'a' });
  await membership.update({ name: 'b' });
  await left;
  await reconnect(router);
  assert.deepEqual(requests(router), ['a', 'b', 'leave']);
});

routerTest('stays until the last membership leaves, with the latest data of the others', async (router) => {
  router.responders[ENTER] = ([, { name }]) => name === 'bad' ? denied() : true;
  router.responders[LEAVE] = ok;
  const client = await router.connect();
  const [a, refused, b] = ['a', 'bad', 'b'].map((name) => client.enter('room', { name }));
  await assert.rejects(refused, { error: 'wamp.error.not_authorized' });
  await (await a).update({ name: 'a2' });
  await (await a).leave();
  await (await a).leave();
  await reconnect(router);
  await (await b).leave();
  assert.deepEqual(requests(router), ['a', 'bad', 'b', 'a2', 'b', 'b', 'leave']);
});

routerTest('disconnects while the page is in the back/forward cache, and then restores everything', async (router) => {
  globalThis.window = globalThis.document = new EventTarget();
  router.t.after(() => delete globalThis.document);
  Object.assign(router.responders, {
    [ENTER]: ok, [READ]: inTurn(page('m', 'a')), [HISTORY]: inTurn({ position: 'h', events: [] }), topic: () => 1,
  });
  const client = await router.connect({ onStatus: undefined });
  await client.enter('room', { name: 'a' });
  await client.subscribe('topic', () => {});
  const members = client.members('room');
  await members.next();
  members.next();
  client.history('room', { onGap: 'fail' }).next();
  await router.advance(1);
  for (const sessions of [1, 2]) {
    window.dispatchEvent(new Event('pagehide'));
    assert.ok(router.socket.isSilent, 'closes before the page is frozen');
    await router.advance(60);
    assert.equal(router.sockets.length, sessions);
    router.received = [];
    window.dispatchEvent(new Event('pageshow'));
    await router.advance(2);
    assert.deepEqual([READ, HISTORY].map((uri) => router.messages(CALL, uri)[0][5].after), ['m', 'h']);
    assert.deepEqual([requests(router), router.messages(SUBSCRIBE).length], [['a'], 1]);
  }
  assert.deepEqual(router.errors, []);
});

for (const [uri, open] of [[READ, (client) => client.members('room')], [HISTORY, (client) => client.history('room', { onGap: 'fail' })]]) {
  routerTest(`${uri} fails on a refusal at first, and survives later ones`, async (router) => {
    const next = page('1', 'a', { events: [{}] });
    router.responders[uri] = inTurn(denied, next, denied, () => router.socket.close(), failWith('wamp.error.history_unavailable'), next);
    const client = await router.connect();
    await assert.rejects(open(client).next(), { error: 'wamp.error.not_authorized' });
    const values = open(client);
    await values.next();
    const [{ done }] = await Promise.all([values.next(), router.advance(5)]);
    assert.equal(done, false);
    assert.equal(router.errors.at(-1).error, 'wamp.error.history_unavailable');
  });
}

routerTest('rejects a refused entry, and keeps the previous data', async (router) => {
  router.responders[ENTER] = ([, { name }]) => name === 'bad' ? denied() : true;
  const client = await router.connect();
  await assert.rejects(client.enter('room', { name: 'bad' }), { error: 'wamp.error.not_authorized' });
  await reconnect(router);
  await client.enter('room', { name: 'a' });
  await assert.rejects(client.enter('room', { name: 1n }), TypeError);
  router.socket.close();
  await Promise.all([assert.rejects(client.enter('room', { name: 'bad' })), router.advance(1)]);
  assert.deepEqual(requests(router), ['bad', 'a', 'bad', 'a']);
});

routerTest('does not repeat data for which the router closes the connection', async (router) => {
  router.responders[ENTER] = () => router.socket.close(1009);
  const client = await router.connect();
  await assert.rejects(client.enter('room', { name: 'large' }), { error: 'wamp.error.payload_size_exceeded' });
  await router.advance(5);
  assert.deepEqual(requests(router), ['large']);
});

routerTest('retries temporary errors of an entry, and all errors in later sessions', async (router) => {
  router.responders[ENTER] = inTurn(() => router.socket.close(), unavailable, true, denied, true);
  const client = await router.connect();
  await Promise.all([client.enter('room', { name: 'a' }), router.advance(2)]);
  await reconnect(router);
  assert.equal(requests(router).length, 5);
  assert.deepEqual(router.errors.map(({ cause }) => cause.error), ['wamp.error.unavailable', 'wamp.error.not_authorized']);
});

routerTest('fails pending and later entries when the client closes', async (router) => {
  const client = await router.connect();
  const pending = assert.rejects(client.enter('room'), { error: 'patchbay.error.closed' });
  await router.advance(1);
  client.close();
  await pending;
  await assert.rejects(client.enter('room'), { error: 'patchbay.error.closed' });
  assert.deepEqual(router.errors, []);
});

routerTest('yields only complete and changed member lists, across sessions', async (router) => {
  router.responders[READ] = inTurn(
    page('1', 'a', { reset: true, more: true }), page('2', 'b'), page('3', ''), page('4', 'bc', { left: ['a', 'unknown'] }),
    () => router.socket.close(), unavailable, page('5', 'd', { reset: true, more: true }), page('6', ''), page('7', '', { reset: true }),
  );
  const client = await router.connect();
  const time = router.advance(5);
  const lists = [];
  for await (const members of client.members('room')) {
    if (lists.push(members) === 4) break;
  }
  await time;
  assert.deepEqual(lists.map((list) => list.map(({ authid, data }) => authid + data.position).join()), ['a1,b2', 'b4,c4', 'd5', '']);
  assert.deepEqual(router.messages(CALL, READ).map((call) => call[5]?.after), [undefined, ...'12344456']);
});

routerTest('ends a member list on abort, return and close', async (router) => {
  const client = await router.connect();
  for (const stop of [(_, controller) => controller.abort(), (lists) => lists.return(), () => client.close()]) {
    const controller = new AbortController();
    const lists = client.members('room', { signal: controller.signal });
    const next = lists.next();
    await router.advance(1);
    await stop(lists, controller);
    assert.equal((await next).done, true);
  }
  assert.equal(router.messages(CANCEL).length, 2);
});
