// A minimal WAMP client for the playground: the Basic Profile over WebSocket, with JSON.

const HELLO = 1, WELCOME = 2, ABORT = 3, CHALLENGE = 4, AUTHENTICATE = 5, GOODBYE = 6, ERROR = 8;
const PUBLISH = 16, PUBLISHED = 17, SUBSCRIBE = 32, SUBSCRIBED = 33, UNSUBSCRIBE = 34;
const UNSUBSCRIBED = 35, EVENT = 36, CALL = 48, RESULT = 50, REGISTER = 64, REGISTERED = 65;
const UNREGISTER = 66, UNREGISTERED = 67, INVOCATION = 68, YIELD = 70;

const ROLES = { caller: {}, callee: {}, publisher: {}, subscriber: {} };
const CALL_TIMEOUT_MS = 30_000;

/** An ERROR or ABORT from the router. */
export class WampError extends Error {
  constructor(uri, text) {
    super(typeof text === 'string' ? `${uri}: ${text}` : uri);
    this.uri = uri;
  }
}

export class WampSession {
  /** The session ID and the details of WELCOME. */
  id;
  details;
  #socket;
  #secret;
  #listener;
  #joined = Promise.withResolvers();
  #requests = new Map();
  #lastRequestId = 0;
  #closeReason = null;

  /**
   * Joins a realm.
   *
   * @param listener has the methods onEvent(subscription, details, args, kwargs),
   *     onInvocation(registration, args, kwargs), which returns the result, and onClose(reason)
   */
  static join(url, { realm, authmethod, authid, secret }, listener) {
    const session = new WampSession();
    const socket = new WebSocket(url, 'wamp.2.json');
    const hello = { agent: 'patchbay-console', roles: ROLES, authmethods: [authmethod], authid, x_close_reason: true };
    session.#socket = socket;
    session.#secret = secret;
    session.#listener = listener;
    socket.onopen = () => session.#send(HELLO, realm, hello);
    socket.onmessage = (event) => session.#receive(JSON.parse(event.data));
    socket.onclose = () => session.#onClose(url);
    return session.#joined.promise;
  }

  async call(procedure, args, kwargs) {
    const response = await this.#request(CALL, { timeout: CALL_TIMEOUT_MS }, procedure, args, kwargs);
    return { args: response[1], kwargs: response[2] };
  }

  /** Publishes an event that this session may receive too, and returns the publication ID. */
  async publish(topic, args, kwargs) {
    const options = { acknowledge: true, exclude_me: false };
    return (await this.#request(PUBLISH, options, topic, args, kwargs))[0];
  }

  async subscribe(topic, match) {
    return (await this.#request(SUBSCRIBE, { match }, topic))[0];
  }

  unsubscribe(subscription) {
    return this.#request(UNSUBSCRIBE, subscription);
  }

  async register(procedure) {
    return (await this.#request(REGISTER, {}, procedure))[0];
  }

  unregister(registration) {
    return this.#request(UNREGISTER, registration);
  }

  leave() {
    this.#closeReason = 'wamp.close.normal';
    this.#send(GOODBYE, {}, this.#closeReason);
    this.#socket.close();
  }

  #send(...message) {
    this.#socket.send(JSON.stringify(message));
  }

  /** Resolves to the fields of the response that follow the request ID. */
  #request(type, ...fields) {
    const request = Promise.withResolvers();
    this.#requests.set(++this.#lastRequestId, request);
    this.#send(type, this.#lastRequestId, ...fields);
    return request.promise;
  }

  #takeRequest(id) {
    const request = this.#requests.get(id);
    this.#requests.delete(id);
    return request;
  }

  #receive([type, ...fields]) {
    switch (type) {
      case CHALLENGE:
        this.#send(AUTHENTICATE, this.#secret ?? '', {});
        break;
      case WELCOME:
        [this.id, this.details] = fields;
        this.#secret = null;
        this.#joined.resolve(this);
        break;
      case ABORT:
      case GOODBYE: {
        const error = new WampError(fields[1], fields[0].message);
        this.#closeReason ??= error.message;
        this.#joined.reject(error);
        this.#socket.close();
        break;
      }
      case ERROR: {
        const [, request, , uri, args, kwargs] = fields;
        this.#takeRequest(request)?.reject(Object.assign(new WampError(uri, args?.[0]), { args, kwargs }));
        break;
      }
      case EVENT:
        this.#listener.onEvent(fields[0], ...fields.slice(2));
        break;
      case INVOCATION: {
        const [request, registration, , args = [], kwargs = {}] = fields;
        const result = this.#listener.onInvocation(registration, args, kwargs);
        this.#send(YIELD, request, {}, result.args, result.kwargs);
        break;
      }
      case RESULT:
      case PUBLISHED:
      case SUBSCRIBED:
      case UNSUBSCRIBED:
      case REGISTERED:
      case UNREGISTERED:
        this.#takeRequest(fields[0])?.resolve(fields.slice(1));
        break;
    }
  }

  #onClose(url) {
    const reason = this.#closeReason ?? 'the connection was lost';
    this.#requests.forEach((request) => request.reject(new Error(reason)));
    this.#requests.clear();
    if (this.id) {
      this.#listener.onClose(reason);
    } else {
      this.#joined.reject(new Error(`Cannot connect to ${url}. Check "websocket.url" in `
        + `io.patchbay.console.cfg, and that the WebSocket "origins" include ${location.origin}.`));
    }
  }
}
