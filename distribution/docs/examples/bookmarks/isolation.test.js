import assert from 'node:assert/strict';
import test from 'node:test';
import autobahn from 'autobahn';

function logIn(t, authid, password) {
  const connection = new autobahn.Connection({
    url: 'ws://127.0.0.1:18080/ws', realm: 'bookmarks', max_retries: 0,
    authid, authmethods: ['password'], onchallenge: () => password,
  });
  t.after(() => connection.isOpen && connection.close());
  return new Promise((resolve, reject) => {
    connection.onopen = resolve;
    connection.onclose = (reason, details) => reject(new Error(details.reason ?? reason));
    connection.open();
  });
}

test('a user cannot reach the bookmarks of another', async (t) => {
  const alice = await logIn(t, 'alice', 'alice-secret');
  const bob = await logIn(t, 'bob@example.com', 'bob-secret');
  const url = 'https://example.com/private';
  await alice.call('bookmarks.api.save', [], { url, title: 'Private' });

  assert.ok((await bob.call('bookmarks.api.list')).every((bookmark) => bookmark.url !== url));
  await assert.rejects(bob.call('bookmarks.api.delete', [], { url }), { error: 'bookmarks.error.not_found' });
  const denied = { error: 'wamp.error.not_authorized' };
  await assert.rejects(bob.subscribe('bookmarks.user.alice.saved', () => {}), denied);
  await assert.rejects(bob.subscribe('bookmarks.user.', () => {}, { match: 'prefix' }), denied);
  await assert.rejects(bob.call('wamp.history.read', ['bookmarks.user.alice.saved']), denied);
  await assert.rejects(bob.publish('bookmarks.user.alice.deleted', [], { url }, { acknowledge: true }), denied);
  await assert.rejects(bob.register('bookmarks.api.save', () => {}, { invoke: 'last' }), denied);

  await alice.call('bookmarks.api.delete', [], { url });
});
