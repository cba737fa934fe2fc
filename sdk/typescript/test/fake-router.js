import { connect } from '@patchbay/client';

export const [HELLO, WELCOME, ABORT, CHALLENGE, AUTHENTICATE, ERROR] = [1, 2, 3, 4, 5, 8];
export const [SUBSCRIBE, UNSUBSCRIBE, EVENT] = [32, 34, 36];
export const [CALL, CANCEL, RESULT, REGISTER, UNREGISTER, INVOCATION, YIELD] = [48, 49, 50, 64, 66, 68, 70];

/** Replaces the WebSocket and the timers, so that a test controls the router's messages and the time. */
export class FakeRouter {
  isDown = false;
  sockets = [];
  received = [];
  /** What the client has passed to `onError`. */
  errors = [];
  /** Functions by URI, which return the result or ID, or throw `[details, error, args, kwargs]`. Other requests stay pending. */
  responders = { 'bondy.ping': () => 'pong', 'wamp.session.renew': () => ({ expires_in: 10 }) };
  /** Returns the user of a credential, or nothing to refuse it. */
  authenticate = () => 'ann';
  #now = 0;
  #timers = new Set();

  constructor(t) {
    this.t = t;
    // The mock timers of Node.js 20 are experimental, and differ between its releases.
    globalThis.setTimeout = (run, ms) => {
      const timer = { run, dueAt: this.#now + (ms < 2 ** 31 ? ms : 0) };
      this.#timers.add(timer);
      return timer;
    };
    globalThis.clearTimeout = (timer) => this.#timers.delete(timer);
    t.mock.method(Math, 'random', () => 0.6);
    const router = this;
    globalThis.WebSocket = class {
      protocol = 'wamp.2.json';
      bufferedAmount = 0;
      constructor() {
        router.sockets.push(this);
        queueMicrotask(() => router.isDown ? this.close() : this.onopen());
      }
      send(text) {
        if (this.isSilent) return;
        router.received.push(JSON.parse(text));
        const response = router.#respond(JSON.parse(text));
        if (response) setImmediate(() => this.deliver(...response));
      }
      deliver(...message) {
        this.onmessage({ data: JSON.stringify(message) });
      }
      close(code) {
        if (this.isSilent) return;
        this.isSilent = true;
        this.onclose({ code });
      }
    };
  }

  get socket() {
    return this.sockets.at(-1);
  }

  async connect(options) {
    const onError = (error) => this.errors.push(error);
    const connecting = connect({ url: 'ws://router', realm: 'test', onError, onStatus() {}, ...options });
    const [client] = await Promise.all([connecting, this.advance(1)]);
    this.t.after(() => client.close());
    return client;
  }

  /** Lets seconds of simulated time pass. */
  async advance(seconds) {
    for (let i = 0; i < seconds * 20; i++) {
      await new Promise(setImmediate);
      this.#now += 50;
      for (const timer of this.#timers) {
        if (timer.dueAt <= this.#now && this.#timers.delete(timer)) timer.run();
      }
    }
  }

  messages(type, uri) {
    return this.received.filter((message) => message[0] === type && (!uri || message[3] === uri));
  }

  #respond([type, id, , uri, args, kwargs]) {
    if (type === HELLO) return [CHALLENGE, 'ticket', {}];
    if (type === AUTHENTICATE) {
      const authid = this.authenticate(id);
      return authid ? [WELCOME, 1, { authid, roles: {} }] : [ABORT, {}, 'wamp.error.authentication_failed'];
    }
    if (type === UNSUBSCRIBE || type === UNREGISTER) return [type + 1, id];
    try {
      const value = this.responders[uri]?.(args, kwargs);
      return value && (type === CALL ? [RESULT, id, {}, [value]] : [type + 1, id, value]);
    } catch (error) {
      return [ERROR, type, id, ...error];
    }
  }
}

export const failWith = (error, kwargs = {}, ...args) => () => { throw [{}, error, args, kwargs]; };

/** Returns a function that uses one value or function per call. */
export const inTurn = (...steps) => () => typeof steps[0] === 'function' ? steps.shift()() : steps.shift();
