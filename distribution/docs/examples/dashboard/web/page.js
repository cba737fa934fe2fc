import { browserLogin, connect } from './patchbay-client.js';

const { product } = document.forms[0].elements;
const byId = (id) => document.getElementById(id);
const showError = (error) => byId('error').textContent = error.message;
const onStatus = ({ state }) => Object.assign(byId('status'), { className: state, textContent: state });

/** Strings become text nodes, so that markup in them has no effect. */
function element(tag, ...children) {
  const node = document.createElement(tag);
  node.append(...children);
  return node;
}

function showOrders(orders) {
  byId('orders').replaceChildren(...orders.map(({ kwargs, timestamp }) => element('li',
    element('b', kwargs.user),
    element('span', kwargs.product),
    element('time', new Date(timestamp).toLocaleTimeString()))));
  if (orders.length === 10) byId('truncated').hidden = true;
}

addEventListener('error', showError);
addEventListener('unhandledrejection', ({ reason }) => showError(reason));

const login = browserLogin({ issuer: '/login', clientId: 'web' });
byId('logout').onclick = () => login.logOut();
const client = await connect({ url: '/ws', realm: 'orders', login, onStatus });
const room = client.userUri('com.example.orders.{group}');

async function followViewers() {
  await client.enter(room);
  for await (const members of client.members(room)) {
    byId('members').replaceChildren(...members.map(({ authid }) => authid).sort().map((name) => element('li', name)));
  }
}

async function followOrders() {
  let orders = [];
  const onTruncated = () => byId('truncated').hidden = false;
  for await (const event of client.history(room, { last: 10, onGap: 'skip', onTruncated })) {
    orders = [event, ...orders].sort((a, b) => b.timestamp.localeCompare(a.timestamp)).slice(0, 10);
    showOrders(orders);
  }
}

document.querySelector('h1').textContent = `Orders of ${client.authrole}`;
product.form.onsubmit = (event) => {
  event.preventDefault();
  byId('error').textContent = '';
  client.call('com.example.place_order', [], { product: product.value }, { waitForCallee: true });
  product.value = '';
};

await Promise.all([followViewers(), followOrders()]);
