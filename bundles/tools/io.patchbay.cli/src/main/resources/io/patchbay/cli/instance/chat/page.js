// A chat that calls the router's procedures directly. docs/guides/rooms.md builds it with @patchbay/client.
import { connect } from './wamp.js';

const ROOM = 'com.example.chat';
const { user, text, status } = document.forms[0].elements;
// Other users can send any JSON value, and markup in a string must stay text.
const asText = (value) => typeof value === 'string' ? value : '?';
const item = (line) => Object.assign(document.createElement('li'), { textContent: line });
const show = (id, lines) => document.getElementById(id).replaceChildren(...lines.map(item));
const showError = (error) => status.value = error.message;

const enter = () => client.call('wamp.presence.enter', [ROOM, { name: user.value }]).catch(showError);
const client = connect('realm1', { onJoin: enter, onStatus: (state) => status.value = state });
user.onchange = enter;
text.form.onsubmit = (event) => {
  event.preventDefault();
  client.publish(ROOM, { name: user.value, text: text.value }).catch(showError);
  text.value = '';
};

const members = new Map();
client.follow('wamp.presence.read', ROOM, {}, (page) => {
  if (page.reset) members.clear();
  page.left.forEach((authid) => members.delete(authid));
  page.members.forEach(({ authid, data }) => members.set(authid, asText(data.name)));
  if (!page.more) show('members', [...members.values()].sort());
});

let messages = [];
client.follow('wamp.history.read', ROOM, { last: 20 }, ({ events }) => {
  messages = [...messages, ...events].sort((a, b) => a.timestamp.localeCompare(b.timestamp)).slice(-20);
  show('messages', messages.map(({ kwargs }) => `${asText(kwargs.name)}: ${asText(kwargs.text)}`));
});
