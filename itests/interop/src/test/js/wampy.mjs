// Adapts Wampy to the interoperability test protocol.

import { Wampy } from 'wampy';
import { CborSerializer } from 'wampy/CborSerializer.js';
import { JsonSerializer } from 'wampy/JsonSerializer.js';
import { MsgpackSerializer } from 'wampy/MsgpackSerializer.js';
import * as cryptosign from 'wampy/cryptosign.js';
import * as wampcra from 'wampy/wampcra.js';
import nacl from 'tweetnacl';
import websocket from 'websocket';
import { REFUSED, WampError, serve, notify } from './agent.mjs';

const SERIALIZERS = { json: JsonSerializer, msgpack: MsgpackSerializer, cbor: CborSerializer };
const LIMIT = 16 * 1024 * 1024;

/** Raises the WebSocket client's default frame size limit of 1 MiB. */
class WebSocket extends websocket.w3cwebsocket {
    constructor(url, protocols, origin, headers, options) {
        const limits = { maxReceivedFrameSize: LIMIT, maxReceivedMessageSize: LIMIT };
        super(url, protocols, origin, headers, options, limits);
    }
}

/** Returns the authentication options, which are empty for an anonymous client. */
function credentials({ method, authid, secret } = {}) {
    const handlers = {
        password: () => () => secret,
        ticket: () => () => secret,
        wampcra: () => wampcra.sign(secret),
        cryptosign: () => cryptosign.sign(secret),
    };
    if (!method) {
        return {};
    }
    const keys = method === 'cryptosign' && nacl.sign.keyPair.fromSeed(Buffer.from(secret, 'hex'));
    return {
        authid,
        authmethods: [method],
        authextra: keys ? { pubkey: Buffer.from(keys.publicKey).toString('hex') } : {},
        onChallenge: handlers[method](),
    };
}

/** Encrypts payloads for one other session, as CBOR in a NaCl box. */
class EncryptingSerializer {
    keys = nacl.box.keyPair();
    inner = new CborSerializer();

    constructor(isBinary) {
        this.isBinary = isBinary;
    }

    encode(payload) {
        const nonce = nacl.randomBytes(nacl.box.nonceLength);
        const plain = new Uint8Array(this.inner.encode(payload));
        const sealed = Buffer.concat([nonce, nacl.box(plain, nonce, this.peer, this.keys.secretKey)]);
        return this.isBinary ? sealed : '\0' + sealed.toString('base64');
    }

    decode(payload) {
        const sealed = new Uint8Array(this.isBinary ? payload : Buffer.from(payload.slice(1), 'base64'));
        const nonce = sealed.subarray(0, nacl.box.nonceLength);
        const box = sealed.subarray(nacl.box.nonceLength);
        return this.inner.decode(nacl.box.open(box, nonce, this.peer, this.keys.secretKey));
    }
}

/** Returns the payload passthru options to repeat in the response. */
function passthru(details) {
    return Object.fromEntries(Object.entries(details).filter(([name]) => name.startsWith('ppt_')));
}

async function mapErrors(promise) {
    try {
        return await promise;
    } catch (e) {
        throw e.errorUri ? new WampError(e.errorUri, e.argsList, e.argsDict) : e;
    }
}

/** Works around Wampy treating absent args or kwargs as a payload value. */
function payload(args, kwargs) {
    return { argsList: args ?? [], ...(kwargs ? { argsDict: kwargs } : {}) };
}

/** Wampy cannot look up a subscription that was created with options, even empty ones. */
function nonEmpty(options) {
    return Object.keys(options).length > 0 ? options : undefined;
}

class Session {
    subscriptions = new Map();
    calls = new Map();

    constructor(id, wampy, details, secret) {
        this.id = id;
        this.wampy = wampy;
        this.secret = secret;
        const key = Buffer.from(secret.keys.publicKey).toString('hex');
        this.welcome = { ...details, session: wampy.getSessionId(), key };
    }

    async trust({ key }) {
        this.secret.peer = new Uint8Array(Buffer.from(key, 'hex'));
    }

    async subscribe({ topic, options }) {
        const onEvent = ({ details, argsList, argsDict }) =>
            notify(this.id, 'event', { topic, args: argsList ?? [], kwargs: argsDict ?? {}, details });
        const { subscriptionKey } = await mapErrors(this.wampy.subscribe(topic, onEvent, nonEmpty(options)));
        this.subscriptions.set(topic, subscriptionKey);
    }

    async unsubscribe({ topic }) {
        await mapErrors(this.wampy.unsubscribe(this.subscriptions.get(topic)));
    }

    async publish({ topic, args, kwargs, options }) {
        const publish = this.wampy.publish(topic, payload(args, kwargs), options);
        return (await mapErrors(publish)).publicationId;
    }

    async register({ procedure, behaviour, options }) {
        const endpoints = {
            echo: ({ details, argsList, argsDict }) => ({
                ...payload(argsList, argsDict),
                options: passthru(details),
            }),
            fail: ({ argsList, argsDict }) => {
                throw { error: REFUSED, argsList, argsDict };
            },
            progress: ({ argsList, result_handler }) => {
                argsList.forEach((part) => result_handler({ ...payload([part]), options: { progress: true } }));
                return payload(['the end']);
            },
            details: ({ details }) => payload([], details),
            session: () => payload([this.wampy.getSessionId()]),
            hang: () => {
                notify(this.id, 'invoked', { procedure });
                return new Promise(() => {});
            },
        };
        await mapErrors(this.wampy.register(procedure, endpoints[behaviour], options));
    }

    async unregister({ procedure }) {
        await mapErrors(this.wampy.unregister(procedure));
    }

    async call({ id, procedure, args, kwargs, options: { receive_progress, ...options } }) {
        if (receive_progress) {
            options.progress_callback = ({ argsList, argsDict }) =>
                notify(this.id, 'progress', { args: argsList ?? [], kwargs: argsDict ?? {} });
        }
        const call = this.wampy.call(procedure, payload(args, kwargs), options);
        this.calls.set(id, this.wampy.getOpStatus().reqId);
        const { argsList, argsDict } = await mapErrors(call);
        return { args: argsList ?? [], kwargs: argsDict ?? {} };
    }

    async cancel({ call, mode }) {
        this.wampy.cancel(this.calls.get(call), { mode });
    }

    async leave() {
        await this.wampy.disconnect();
    }
}

serve(async ({ session, url, serializer, realm, login, reconnect }) => {
    let welcomed = false;
    const secret = new EncryptingSerializer(serializer !== 'json');
    const wampy = new Wampy(url, {
        realm,
        ...credentials(login),
        ws: WebSocket,
        autoReconnect: Boolean(reconnect),
        reconnectInterval: 50,
        uriValidation: 'loose',
        serializer: new SERIALIZERS[serializer](),
        payloadSerializers: { cbor: secret },
        onError: () => {},
        // Wampy does not report why the router closed the session.
        onClose: () => welcomed && notify(session, 'left', { reason: '' }),
    });
    const details = await mapErrors(wampy.connect());
    welcomed = true;
    return new Session(session, wampy, details, secret);
});
