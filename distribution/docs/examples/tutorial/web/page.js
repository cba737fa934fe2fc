const form = document.querySelector('form');
const rows = new Map();

function showStatus(text) {
    document.querySelector('[role=status]').textContent = text;
}

function addReading(topic, celsius) {
    if (!rows.has(topic)) {
        const row = document.querySelector('tbody').insertRow();
        const [name, now, min, max, count] = Array.from({ length: 5 }, () => row.insertCell());
        name.textContent = topic;
        rows.set(topic, { now, min, max, count });
    }
    const { now, count } = rows.get(topic);
    now.textContent = celsius;
    count.textContent = Number(count.textContent) + 1;
}

function showRanges(summary) {
    for (const [topic, { min, max }] of rows) {
        min.textContent = summary[topic]?.min;
        max.textContent = summary[topic]?.max;
    }
}

let position = null;

async function readSensors(session) {
    while (session.isOpen) {
        try {
            const page = await session.call('wamp.history.read', ['sensors.'], { match: 'prefix', after: position });
            page.events.forEach(({ topic, args: [{ celsius }] }) => addReading(topic, celsius));
            position = page.position;
            session.call('greenhouse.summary').then(showRanges, () => showRanges({}));
        } catch (error) {
            showStatus(`Request failed: ${error.error}`);
            position = error.kwargs?.position ?? position;
            await new Promise((resolve) => setTimeout(resolve, 1000));
        }
    }
}

form.onsubmit = (event) => {
    event.preventDefault();
    const connection = new autobahn.Connection({
        url: `ws://${location.host}/ws`,
        realm: 'greenhouse',
        authid: form.user.value,
        authmethods: ['password'],
        onchallenge: () => form.password.value,
        max_retries: -1,
        max_retry_delay: 3,
    });
    connection.onopen = (session, { authid }) => {
        form.hidden = true;
        showStatus(`Logged in as ${authid}`);
        readSensors(session);
    };
    connection.onclose = (reason, details) => {
        form.hidden = details.will_retry;
        showStatus(`Not connected: ${details.reason ?? reason}`);
    };
    connection.open();
};
