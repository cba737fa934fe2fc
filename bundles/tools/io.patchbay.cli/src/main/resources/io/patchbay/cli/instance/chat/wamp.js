// The part of WAMP that the chat needs. The demo must run offline and without npm, so it has no client library.

const HELLO = 1, WELCOME = 2, ABORT = 3, GOODBYE = 6, ERROR = 8, PUBLISH = 16, PUBLISHED = 17, CALL = 48, RESULT = 50;
const RETRY_DELAY_MS = 1000;

/** Joins a realm anonymously on the server of the page, and again after each disconnect. */
export function connect(realm, { onJoin, onStatus }) {
  let request = notConnected;

  function open() {
    const socket = new WebSocket(`ws://${location.host}/ws`, 'wamp.2.json');
    const send = (...message) => socket.send(JSON.stringify(message));
    const pending = new Map();
    let lastId = 0;
    socket.onopen = () => send(HELLO, realm, { roles: { caller: {}, publisher: {} } });
    socket.onmessage = ({ data }) => {
      const [type, ...fields] = JSON.parse(data);
      if (type === WELCOME) {
        request = (kind, ...rest) => new Promise((resolve, reject) => {
          pending.set(++lastId, { resolve, reject });
          send(kind, lastId, ...rest);
        });
        onStatus('connected');
        onJoin();
      } else if (type === RESULT || type === PUBLISHED) {
        const [id, , args] = fields;
        pending.get(id).resolve(args?.[0]);
        pending.delete(id);
      } else if (type === ERROR) {
        const [, id, , uri, , kwargs] = fields;
        pending.get(id).reject(Object.assign(new Error(uri), { kwargs }));
        pending.delete(id);
      } else if (type === ABORT || type === GOODBYE) {
        socket.close();
      }
    };
    socket.onclose = () => {
      request = notConnected;
      pending.forEach(({ reject }) => reject(new Error('The connection was lost')));
      onStatus('reconnecting');
      setTimeout(open, RETRY_DELAY_MS);
    };
  }

  const call = (procedure, args, kwargs = {}) => request(CALL, {}, procedure, args, kwargs);
  const publish = (topic, kwargs) => request(PUBLISH, { acknowledge: true, exclude_me: false }, topic, [], kwargs);

  /** Calls a procedure forever: first with the keywords `start`, and then after the position of its previous page. */
  async function follow(procedure, topic, start, onPage) {
    for (let after; ;) {
      try {
        const page = await call(procedure, [topic], after ? { after } : start);
        after = page.position;
        onPage(page);
      } catch (error) {
        after = error.kwargs?.oldest ?? after; // skips a gap in the history
        await new Promise((resolve) => setTimeout(resolve, RETRY_DELAY_MS));
      }
    }
  }

  open();
  return { call, publish, follow };
}

async function notConnected() {
  throw new Error('Not connected');
}
