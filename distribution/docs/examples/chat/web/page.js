import { connect } from './patchbay-client.js';

const ROOM = 'com.example.chat';
const COLORS = ['Amber', 'Blue', 'Coral', 'Green', 'Indigo', 'Olive', 'Ruby', 'Silver', 'Teal', 'Violet'];
const ANIMALS = ['Badger', 'Crane', 'Falcon', 'Fox', 'Heron', 'Lynx', 'Otter', 'Panda', 'Seal', 'Wren'];

const { user, text } = document.forms[0].elements;
const pick = (words) => words[Math.floor(Math.random() * words.length)];
const asText = (value) => typeof value === 'string' ? value : '?';
const byId = (id) => document.getElementById(id);
const showError = (error) => byId('error').textContent = error.message;
const onStatus = ({ state }) => Object.assign(byId('status'), { className: state, textContent: state });

/** Strings become text nodes, so that markup in them has no effect. */
function element(tag, ...children) {
  const node = document.createElement(tag);
  node.append(...children);
  return node;
}

function showNames(names) {
  byId('members').replaceChildren(...names.map((name) => element('li', name)));
}

function showMessages(messages) {
  byId('messages').replaceChildren(...messages.map(({ kwargs, timestamp }) => element('li',
    element('b', asText(kwargs.name)),
    element('span', asText(kwargs.text)),
    element('time', new Date(timestamp).toLocaleTimeString([], { timeStyle: 'short' })))));
  byId('messages').scrollTop = byId('messages').scrollHeight;
}

addEventListener('error', showError);
addEventListener('unhandledrejection', ({ reason }) => showError(reason));
user.value = `${pick(COLORS)} ${pick(ANIMALS)}`;

const client = await connect({ url: '/ws', realm: 'realm1', onStatus });
const membership = await client.enter(ROOM, { name: user.value });
user.onchange = () => membership.update({ name: user.value });

async function followMembers() {
  for await (const members of client.members(ROOM)) {
    showNames(members.map(({ data }) => asText(data.name)).sort());
  }
}

async function followMessages() {
  let messages = [];
  for await (const event of client.history(ROOM, { last: 20, onGap: 'skip' })) {
    messages = [...messages, event].sort((a, b) => a.timestamp.localeCompare(b.timestamp)).slice(-20);
    showMessages(messages);
  }
}

text.form.onsubmit = (event) => {
  event.preventDefault();
  byId('error').textContent = '';
  client.publish(ROOM, [], { name: user.value, text: text.value }, { exclude_me: false });
  text.value = '';
};

await Promise.all([followMembers(), followMessages()]);
