// Connects AutobahnJS and Wampy with their default retry settings, and prints what each does after a disconnect.

import autobahn from 'autobahn';
import { Wampy } from 'wampy';
import websocket from 'websocket';
import './xmlhttprequest.mjs';

const [webSocketUrl, longPollUrl, rawSocketPort] = process.argv.slice(2);
const transports = [
    { type: 'websocket', url: webSocketUrl },
    { type: 'longpoll', url: longPollUrl },
    { type: 'rawsocket', host: '127.0.0.1', port: Number(rawSocketPort) },
];
const reported = new Set();

function report(client, event) {
    if (!reported.has(client + event)) {
        reported.add(client + event);
        console.log(`client ${client}: ${event}`);
    }
}

for (const transport of transports) {
    const connection = new autobahn.Connection({ realm: 'realm1', transports: [transport] });
    connection.onopen = () => report(transport.type, 'joined');
    connection.onclose = (reason, details) => report(transport.type, details.will_retry ? 'retries' : 'gave up');
    connection.open();
}

await new Wampy(webSocketUrl, {
    ws: websocket.w3cwebsocket,
    realm: 'realm1',
    onReconnect: () => report('wampy', 'retries'),
    onClose: () => report('wampy', 'gave up'),
}).connect();
report('wampy', 'joined');
