const autobahn = require('autobahn');

const connection = new autobahn.Connection({
    url: process.argv[2],
    realm: 'greenhouse',
    authid: 'service',
    authmethods: ['password'],
    onchallenge: () => 'service-secret',
});

const summary = {};

function onReading([{ celsius }], kwargs, { topic }) {
    const { min, max } = summary[topic] ?? { min: celsius, max: celsius };
    summary[topic] = { min: Math.min(min, celsius), max: Math.max(max, celsius) };
}

connection.onopen = async (session) => {
    await session.subscribe('sensors.', onReading, { match: 'prefix' });
    await session.register('greenhouse.summary', () => summary, { invoke: 'roundrobin' });
    console.log('Registered greenhouse.summary');
};
connection.onclose = (reason, details) => console.log('Disconnected:', details.will_retry ? 'retrying' : details.reason ?? reason);

connection.open();
