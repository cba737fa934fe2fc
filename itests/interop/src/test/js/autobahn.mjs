// Adapts AutobahnJS to the interoperability test protocol.

import autobahn from 'autobahn';
import nacl from 'tweetnacl';
import './xmlhttprequest.mjs';
import { REFUSED, WampError, serve, notify } from './agent.mjs';

const SERIALIZERS = {
    json: autobahn.serializer.JSONSerializer,
    msgpack: autobahn.serializer.MsgpackSerializer,
    cbor: autobahn.serializer.CBORSerializer,
};

function transport({ url, serializer }) {
    const { protocol, hostname, port, pathname } = new URL(url);
    switch (protocol) {
        case 'rs:':
            return { type: 'rawsocket', host: hostname, port: Number(port) };
        case 'unix:':
            return { type: 'rawsocket', path: pathname };
        case 'http:':
            return { type: 'longpoll', url };
        default:
            return { type: 'websocket', url, serializers: [new SERIALIZERS[serializer]()] };
    }
}

async function mapErrors(promise) {
    try {
        return await promise;
    } catch (e) {
        throw e instanceof autobahn.Error ? new WampError(e.error, e.args, e.kwargs) : e;
    }
}

/** Returns the authentication options, which are empty for an anonymous connection. */
function credentials({ login }) {
    if (!login) {
        return {};
    }
    const { method, authid, secret } = login;
    const keys = method === 'cryptosign' && nacl.sign.keyPair.fromSeed(Buffer.from(secret, 'hex'));
    const handlers = {
        password: () => secret,
        ticket: () => secret,
        wampcra: ({ challenge, salt, iterations, keylen }) =>
            autobahn.auth_cra.sign(salt ? autobahn.auth_cra.derive_key(secret, salt, iterations, keylen) : secret, challenge),
        cryptosign: (extra) => autobahn.auth_cryptosign.sign_challenge(keys, extra),
    };
    return {
        authid,
        authmethods: [method],
        authextra: keys ? { pubkey: autobahn.auth_cryptosign.public_key(keys), channel_binding: null } : {},
        onchallenge: (session, authmethod, extra) => handlers[authmethod](extra),
    };
}

/** Returns the details that are present, under their names in the specification. */
function normalizeDetails(details) {
    return Object.fromEntries(
        Object.entries(details).filter(([, value]) => ['string', 'number', 'boolean', 'bigint'].includes(typeof value)),
    );
}

class Session {
    subscriptions = new Map();
    registrations = new Map();
    calls = new Map();

    constructor(id, connection, session, details) {
        this.id = id;
        this.connection = connection;
        this.session = session;
        this.welcome = { ...details, session: session.id, transport: undefined };
        this.closed = new Promise((resolve) => (this.close = resolve));
    }

    async subscribe({ topic, options }) {
        const onEvent = (args, kwargs, { publication, ...details }) =>
            notify(this.id, 'event', { topic, args, kwargs, publication, details: normalizeDetails(details) });
        const subscription = mapErrors(this.session.subscribe(topic, onEvent, options));
        this.subscriptions.set(topic, await subscription);
    }

    async unsubscribe({ topic }) {
        await mapErrors(this.session.unsubscribe(this.subscriptions.get(topic)));
    }

    async publish({ topic, args, kwargs, options }) {
        const publication = await mapErrors(this.session.publish(topic, args, kwargs, options));
        return publication?.id;
    }

    async register({ procedure, behaviour, options }) {
        const endpoints = {
            echo: (args, kwargs) => new autobahn.Result(args, kwargs),
            fail: (args, kwargs) => {
                throw new autobahn.Error(REFUSED, args, kwargs);
            },
            progress: (args, kwargs, { progress }) => {
                args.forEach((part) => progress([part]));
                return 'the end';
            },
            details: (args, kwargs, details) => new autobahn.Result([], normalizeDetails(details)),
            session: () => this.session.id,
            hang: () => {
                notify(this.id, 'invoked', { procedure });
                return new Promise(() => {});
            },
        };
        const registration = this.session.register(procedure, endpoints[behaviour], options);
        this.registrations.set(procedure, await mapErrors(registration));
    }

    async unregister({ procedure }) {
        await mapErrors(this.session.unregister(this.registrations.get(procedure)));
    }

    async call({ id, procedure, args, kwargs, options }) {
        const call = this.session.call(procedure, args, kwargs, options);
        this.calls.set(id, call);
        call.then(null, null, (part) => notify(this.id, 'progress', { args: [part], kwargs: {} }));
        const result = await mapErrors(call);
        if (result instanceof autobahn.Result) {
            return { args: result.args, kwargs: result.kwargs };
        }
        return { args: result === null ? [] : [result], kwargs: {} };
    }

    /** The library reports the failure only as an unhandled rejection. */
    publish_unserializable({ topic }) {
        return new Promise((resolve, reject) => {
            process.once('unhandledRejection', reject);
            this.session.publish(topic, [1n]);
        });
    }

    /** Does what an application does in its onopen handler after a reconnection. */
    resume(session) {
        this.session = session;
        for (const { topic, options } of this.subscriptions.values()) {
            this.subscribe({ topic, options });
        }
    }

    async cancel({ call, mode }) {
        this.calls.get(call).cancel({ mode });
    }

    async leave() {
        this.connection.close();
        await this.closed;
    }
}

serve(
    (request) =>
        new Promise((resolve, reject) => {
            const connection = new autobahn.Connection({
                realm: request.realm,
                ...credentials(request),
                transports: [transport(request)],
                initial_retry_delay: 0.05,
                on_user_error: () => {},
                on_internal_error: (e) => console.error('autobahn:', e),
            });
            let opened;
            connection.onopen = (session, details) => {
                if (opened) {
                    return opened.resume(session);
                }
                opened = new Session(request.session, connection, session, details);
                resolve(opened);
            };
            connection.onclose = (reason, details) => {
                if (request.reconnect && details.will_retry) {
                    return false;
                }
                if (opened) {
                    notify(request.session, 'left', { reason: details.reason });
                    opened.close();
                } else {
                    reject(new WampError(details.reason ?? reason, [details.message]));
                }
                return true;
            };
            connection.open();
        }),
);
