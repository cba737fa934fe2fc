import { connect } from '@patchbay/client';

const ROOM = 'com.example.chat';
const { user, text, status } = document.forms[0].elements;
const asText = (value) => typeof value === 'string' ? value : '?';
const item = (line) => Object.assign(document.createElement('li'), { textContent: line });
const show = (id, lines) => document.getElementById(id).replaceChildren(...lines.map(item));
const showError = (error) => status.value = error.message;

const client = await connect({ url: '/ws', realm: 'realm1', onStatus: ({ state }) => status.value = state });
user.onchange = () => client.enter(ROOM, { name: user.value }).catch(showError);
text.form.onsubmit = (event) => {
  event.preventDefault();
  client.publish(ROOM, [], { name: user.value, text: text.value }, { exclude_me: false }).catch(showError);
  text.value = '';
};

async function showMembers() {
  for await (const members of client.members(ROOM)) {
    show('members', members.map(({ data }) => asText(data.name)).sort());
  }
}

async function showMessages() {
  let messages = [];
  for await (const event of client.history(ROOM, { last: 20, onGap: 'skip' })) {
    messages = [...messages, event].sort((a, b) => a.timestamp.localeCompare(b.timestamp)).slice(-20);
    show('messages', messages.map(({ kwargs }) => `${asText(kwargs.name)}: ${asText(kwargs.text)}`));
  }
}

Promise.all([user.onchange(), showMembers(), showMessages()]).catch(showError);
