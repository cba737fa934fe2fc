// Compiled, but never run.
import { connect, Result } from '@patchbay/client';

interface Contracts {
  procedures: {
    add: { args: [number, number]; kwargs: {}; result_args: [number]; result_kwargs: { exact?: boolean } };
    'item.*.save': { args: unknown[]; kwargs: { title: string }; result_args: unknown[]; result_kwargs: {} };
    reset: { args: []; kwargs: {}; result_args: []; result_kwargs: {} };
    clear: { args: never[]; kwargs: {}; result_args: never[]; result_kwargs: {} };
  };
  topics: {
    'user.*.saved': { args: unknown[]; kwargs: { id: number; title: string } };
    'user.*.deleted': { args: unknown[]; kwargs: { id: number } };
    'log.**': { args: [string]; kwargs: {} };
  };
}

const client = await connect<Contracts>({ url: '', realm: '' });
(await client.call('add', [1, 2])) satisfies number;
(await client.callForResult('add', [1, 2])).kwargs.exact satisfies boolean | undefined;
client.call('item.7.save', [], { title: '' });
client.register('add', ({ args: [a, b] }) => a + b);
client.register('add', async () => new Result([1], { exact: true }));
client.register('item..save', async ({ kwargs }) => { kwargs.title satisfies string; }, { match: 'wildcard' });
client.register('reset', async () => {});
client.register('clear', () => {});
client.publish(client.userUri('user.{authid}.deleted'), [], { id: 1 });
client.subscribe('log.a.b', ({ args }) => args[0] satisfies string);
client.subscribe('user..saved', ({ kwargs }) => kwargs.title satisfies string, { match: 'wildcard' });
client.subscribe('user.ann.', ({ kwargs }) => kwargs.id satisfies number, { match: 'prefix' });
client.subscribe('user.', ({ kwargs }) => kwargs.id satisfies number, { match: 'prefix' });
for await (const event of client.history(client.userUri('user.{authid}.'), { match: 'prefix', onGap: 'fail' })) {
  event.kwargs.id satisfies number;
  if (event.topic === client.userUri('user.{authid}.saved')) event.kwargs.title satisfies string;
  // @ts-expect-error: not every topic has it
  event.kwargs.title;
}

// @ts-expect-error: unknown procedure
client.call('subtract', [1, 2]);
// @ts-expect-error: missing arguments
client.call('add');
// @ts-expect-error: missing keyword arguments
client.call('item.7.save', []);
// @ts-expect-error: wrong result
client.register('add', () => 'three');
// @ts-expect-error: wrong event
client.publish('user.ann.saved', [], { id: 1 });
// @ts-expect-error: no choice for a gap
client.history('log.a', {});

(await client.enter('room', { name: 'Ann' })).leave();
client.publish(client.userUri('user.{group}.deleted'), [], { id: 1 });
for await (const [{ authid, data }] of client.members('room')) {
  authid satisfies string;
  // @ts-expect-error: another user has chosen it
  data.name satisfies string;
}

const untyped = await connect({ url: '', realm: '' });
(await untyped.call('any', [1], { a: 1 })).anything;
untyped.subscribe('any.', ({ kwargs }) => kwargs.a.b, { match: 'prefix' });
