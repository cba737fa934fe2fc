const form = document.querySelector('form');
const rows = new Map();

function showStatus(text) {
    document.querySelector('[role=status]').textContent = text;
}

function showRow(topic, celsius, range) {
    if (!rows.has(topic)) {
        rows.set(topic, document.querySelector('tbody').insertRow());
    }
    const row = rows.get(topic);
    row.replaceChildren();
    for (const value of [topic, celsius, range?.min, range?.max]) {
        row.insertCell().textContent = value;
    }
}

function showError(error) {
    showStatus(`Request failed: ${error.error}`);
}

form.onsubmit = (event) => {
    event.preventDefault();
    const connection = new autobahn.Connection({
        url: `ws://${location.host}/ws`,
        realm: 'greenhouse',
        authid: form.user.value,
        authmethods: ['password'],
        onchallenge: () => form.password.value,
    });
    connection.onopen = (session, { authid }) => {
        form.hidden = true;
        showStatus(`Logged in as ${authid}`);
        session.subscribe('sensors.', async ([{ celsius }], kwargs, { topic }) => {
            const summary = await session.call('greenhouse.summary').catch(showError);
            showRow(topic, celsius, summary?.[topic]);
        }, { match: 'prefix' }).catch(showError);
    };
    connection.onclose = (reason, details) => {
        form.hidden = details.will_retry;
        showStatus(`Not connected: ${details.reason ?? reason}`);
    };
    connection.open();
};
