// A typed AutobahnJS client. contracts.d.ts is generated; see the guide "Contracts".
import autobahn from 'autobahn';
import type { Contracts } from './contracts.js';

type Procedures = Contracts['procedures'];

/** Calls a procedure of the catalog. AutobahnJS unwraps a single positional result. */
async function call<Uri extends keyof Procedures>(
  session: autobahn.Session,
  uri: Uri,
  args: Procedures[Uri]['args'],
  kwargs: Procedures[Uri]['kwargs'],
) {
  return session.call<Procedures[Uri]['result_args'][0]>(uri, args, kwargs);
}

const connection = new autobahn.Connection({ url: 'ws://127.0.0.1:18080/ws', realm: 'realm1' });
connection.onopen = async (session) => {
  const item = await call(session, 'todo.add', [], { title: 'Buy milk' });
  console.log(`added ${item.title.toUpperCase()} as item ${item.id}`);
  connection.close();
};
connection.open();
