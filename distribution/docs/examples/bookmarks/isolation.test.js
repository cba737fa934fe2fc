import assert from 'node:assert/strict';
import test from 'node:test';
import { connect } from '@patchbay/client';

async function logIn(t, authid, password) {
  const login = { authmethod: 'password', authid, onChallenge: () => password };
  const client = await connect({ url: 'ws://127.0.0.1:18080/ws', realm: 'bookmarks', login });
  t.after(() => client.close());
  return client;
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
  await assert.rejects(bob.publish('bookmarks.user.alice.deleted', [], { url }), denied);
  await assert.rejects(bob.register('bookmarks.api.save', () => {}, { invoke: 'last' }), denied);

  await alice.call('bookmarks.api.delete', [], { url });
});
