// npm install autobahn; node orders-autobahn.js [URL [SUBSCRIPTION_NAME]]
const autobahn = require('autobahn');
const { setTimeout: sleep } = require('node:timers/promises');

const [url = 'ws://127.0.0.1:18080/ws', name = null] = process.argv.slice(2);
const connection = new autobahn.Connection({
    url,
    realm: 'shop',
    authid: 'billing',
    authmethods: ['ticket'],
    onchallenge: () => 'billing-secret',
    max_retries: -1,
    max_retry_delay: 3,
});

let position = null;
connection.onopen = async (session) => {
    while (session.isOpen) {
        try {
            const page = await session.call('wamp.history.read', ['shop.orders'], { after: position, name });
            page.events.forEach((event) => console.log('Order:', ...event.args));
            position = page.position;
        } catch (error) {
            console.log('Error:', error.error); // after wamp.error.history_gap, reload your state
            position = error.kwargs?.position ?? position;
            await sleep(1000);
        }
    }
};

connection.open();
