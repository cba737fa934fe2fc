import type { Session } from 'autobahn';
import type { Contracts } from './contracts.js';
import { newAccessToken } from './login.js';

declare const autobahn: typeof import('autobahn'); // from autobahn.min.js
type Api = Contracts['procedures'];
type Page = { events: { topic: string; kwargs: any }[]; position: string };

export async function connect() {
  const token = await newAccessToken();
  const connection = new autobahn.Connection({
    url: `${location.origin.replace('http', 'ws')}/ws`,
    realm: 'bookmarks',
    authmethods: ['oauth2'],
    onchallenge: () => token,
    max_retries: 0,
  });
  // AutobahnJS never settles the calls of a closed connection, so each one races with this promise.
  const closed = new Promise<never>((_, reject) => {
    connection.onclose = (reason, details) => {
      reject(new Error(`Not connected: ${details.reason ?? reason}`));
      return true;
    };
  });
  const opened = new Promise<[Session, { authid: string }]>((resolve) => {
    connection.onopen = (...result) => resolve(result);
  });
  connection.open();
  const [session, { authid }] = await Promise.race([opened, closed]);

  const user = authid.replace(/[#%\s]/g, encodeURIComponent).replaceAll('.', '%2E');
  const send = async <T>(uri: string, args: unknown[], kwargs: unknown, timeout: number) =>
    Promise.race([closed, session.call<T>(uri, args, kwargs, { timeout })]);
  return {
    authid,
    isOpen: () => session.isOpen,
    call: <Uri extends keyof Api>(uri: Uri, kwargs: Api[Uri]['kwargs']) =>
      send<Api[Uri]['result_args'][0]>(uri, [], kwargs, 10_000),
    read: (after?: string) =>
      send<Page>('wamp.history.read', [`bookmarks.user.${user}.`], { match: 'prefix', after }, 60_000),
  };
}
