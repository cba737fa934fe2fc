// Adapts thruway.js to the interoperability test protocol. Its API has no acknowledgements and
// only single-argument events and results, so it supports a subset of the operations.

import thruway from 'thruway.js';
import { WampError, serve, notify } from './agent.mjs';

console.log = console.error; // keep the library's messages out of the protocol stream

const toError = (e) => (e.errorUri ? new WampError(e.errorUri, e.args) : e);

class Session {
    constructor(id, client, welcome) {
        this.id = id;
        this.client = client;
        this.welcome = { ...welcome.details, session: welcome.sessionId };
    }

    /** Waits until the router has handled all earlier requests. */
    async sync() {
        await this.call({ procedure: 'wamp.session.count', args: [], options: {} });
    }

    async subscribe({ topic, options }) {
        this.client
            .topic(topic, options)
            .subscribe(({ args, argskw, details }) =>
                notify(this.id, 'event', { topic, args: args ?? [], kwargs: argskw ?? {}, details }),
            );
        await this.sync();
    }

    async publish({ topic, args }) {
        this.client.publish(topic, args[0], {});
    }

    register({ procedure }) {
        const registration = this.client.register(procedure, (value) => value);
        return new Promise((resolve, reject) => registration.subscribe(() => resolve(), (e) => reject(toError(e))));
    }

    call({ procedure, args, kwargs, options }) {
        return new Promise((resolve, reject) =>
            this.client.call(procedure, args, kwargs, options).subscribe(
                (result) => resolve({ args: result.args ?? [], kwargs: result.argskw ?? {} }),
                (e) => reject(toError(e)),
            ),
        );
    }

    async leave() {
        this.client.close();
        this.keepOpen.unsubscribe();
    }
}

serve(
    ({ session, url, realm }) =>
        new Promise((resolve, reject) => {
            // 100 ms after a failure, the library closes its current socket, even if that is a new one.
            const client = new thruway.Client(url, realm, { retryOptions: { initialRetryDelay: 500 } });
            // The connection lasts as long as something observes it.
            const keepOpen = client.onOpen.subscribe(
                ({ welcomeMsg }) => resolve(Object.assign(new Session(session, client, welcomeMsg), { keepOpen })),
                reject,
            );
        }),
);
