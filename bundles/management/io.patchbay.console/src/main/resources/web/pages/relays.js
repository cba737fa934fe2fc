import { api } from '../core/api.js';
import { integer } from '../core/format.js';
import { Resource } from '../core/resource.js';
import { html } from '../core/view.js';
import { button, emptyState, iconButton, jsonBlock, mono, status, withNote } from '../ui/elements.js';
import { confirmDialog, formDialog, perform, showDialog, toastFailure } from '../ui/overlays.js';
import { filteredTable } from '../ui/table.js';

const LEVELS = { running: 'success', connected: 'success', connecting: 'warning', disconnected: 'danger' };
const CONSEQUENCE = 'Calls and events will no longer cross it, and its remote procedures become unavailable.';

const EXAMPLE = {
  name: 'hq',
  endpoint: 'hq.example.com:18085',
  transport: 'tls',
  realms: [{
    uri: 'com.example.shop',
    authid: 'edge',
    cryptosign: { pubkey: 'PUBLIC_KEY', privkey_file: 'etc/secrets/relay' },
    topics: [{ uri: 'com.example.stock', direction: 'out' }],
  }],
};

async function call(operation, args = [], kwargs = {}) {
  const result = await api.post('/services/call', { procedure: `bondy.router.bridge.${operation}`, args, kwargs });
  return result.args?.[0];
}

function add() {
  formDialog({
    title: 'Add a relay',
    submitLabel: 'Add',
    isWide: true,
    fields: [{ name: 'spec', label: 'Definition', type: 'json', rows: 18, value: EXAMPLE, isRequired: true }],
    action: async ({ spec }) => {
      await call('add', [spec], { autostart: true });
      return `Added relay ${spec.name}.`;
    },
  });
}

function start({ name }) {
  perform(async () => {
    await call('start', [name]);
    return `Started relay ${name}.`;
  });
}

function stop({ name }) {
  confirmDialog('Stop relay', `This disconnects relay ${name}. ${CONSEQUENCE}`, async () => {
    await call('stop', [name]);
    return `Stopped relay ${name}.`;
  });
}

function remove({ name }) {
  confirmDialog('Remove relay', `This disconnects and removes relay ${name}. ${CONSEQUENCE}`, async () => {
    await call('remove', [name]);
    return `Removed relay ${name}.`;
  });
}

async function show({ name }) {
  const spec = await call('get', [name]);
  showDialog(`Relay ${name}`, () => jsonBlock(spec), true);
}

const state = (name) => status(name.replace('_', ' '), LEVELS[name] ?? 'secondary');

function total(title, counter) {
  return { title, isNumeric: true, cell: ({ realms }) => integer(realms?.reduce((sum, realm) => sum + realm[counter], 0)) };
}

const RELAYS = {
  noun: 'relay',
  key: (relay) => relay.name,
  text: (relay) => `${relay.name} ${relay.endpoint} ${relay.status}`,
  isDense: true,
  columns: [
    { title: 'Relay', cell: (relay) => withNote(html`<strong>${relay.name}</strong>`, mono(relay.endpoint)) },
    { title: 'State', cell: (relay) => withNote(state(relay.status), relay.node && `on node ${relay.node}`) },
    { title: 'Realms', cell: ({ realms }) => realms?.map((realm) => html`
      <div>${withNote(html`${realm.uri} ${state(realm.state)}`, realm.error, 'danger-emphasis')}</div>`) ?? '–' },
    total('Calls in', 'calls_in'),
    total('Calls out', 'calls_out'),
    total('Events in', 'events_in'),
    total('Events out', 'events_out'),
    total('Dropped', 'dropped'),
  ],
  actions: (relay) => html`
    ${iconButton(`Show relay ${relay.name}`, 'info-circle', () => show(relay).catch(toastFailure))}
    ${['running', 'elsewhere'].includes(relay.status)
      ? iconButton(`Stop ${relay.name}`, 'stop-circle', () => stop(relay))
      : iconButton(`Start ${relay.name}`, 'play-circle', () => start(relay))}
    ${iconButton(`Remove relay ${relay.name}`, 'trash', () => remove(relay))}`,
  empty: emptyState('router', 'No relays',
    'A relay shares procedures and topics with a second router. To set up both, see docs/guides/relay.md.'),
};

export const relaysPage = {
  id: 'relays',
  title: 'Relays',
  icon: 'router',
  description: 'Connections to other routers. Each runs on one node.',
  open() {
    const relays = new Resource(async () => Object.values(await call('status')));
    return {
      resources: [relays],
      isLive: true,
      actions: () => button('Add relay', 'plus-lg', add),
      view: filteredTable(relays, RELAYS),
    };
  },
};
