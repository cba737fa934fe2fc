// npm install wampy websocket; node orders-wampy.js [URL [SUBSCRIPTION_NAME]]
const { Wampy } = require('wampy');
const { setTimeout: sleep } = require('node:timers/promises');

const [url = 'ws://127.0.0.1:18080/ws', name = null] = process.argv.slice(2);
const wampy = new Wampy(url, {
    ws: require('websocket').w3cwebsocket,
    realm: 'shop',
    authid: 'billing',
    authmethods: ['ticket'],
    onChallenge: () => 'billing-secret',
    maxRetries: 0, // no limit
});

let position = null;
wampy.connect().then(async () => {
    while (true) {
        try {
            const payload = { argsList: ['shop.orders'], argsDict: { after: position, name } };
            const [page] = (await wampy.call('wamp.history.read', payload)).argsList;
            page.events.forEach((event) => console.log('Order:', ...event.args));
            position = page.position;
        } catch (error) {
            console.log('Error:', error.errorUri ?? error.message); // after wamp.error.history_gap, reload your state
            position = error.argsDict?.position ?? position;
            do await sleep(1000); while (!wampy.getSessionId());
        }
    }
});
