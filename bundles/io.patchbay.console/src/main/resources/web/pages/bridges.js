// The list of bridge mappings and links.

import { api, path } from '../core/api.js';
import { integer } from '../core/format.js';
import { metricFor } from '../core/monitor.js';
import { realms, selectRealm } from '../core/realms.js';
import { Resource } from '../core/resource.js';
import { link } from '../core/router.js';
import { html } from '../core/view.js';
import { badge, button, card, emptyState, iconButton, loaded, mono, status, withNote } from '../ui/elements.js';
import { confirmDialog, formDialog, jsonDialog, toastFailure } from '../ui/overlays.js';
import { table } from '../ui/table.js';
import { MATCH_POLICIES } from './grants.js';
import { editMapping, lag, mappingState, removeMapping, route, setPaused } from './mapping.js';

const CONNECTOR_PREFIX = 'BridgeConnector:';
/** The connectors whose sources take their topics from the option "topics". */
const TOPIC_CONNECTORS = ['kafka', 'mqtt'];
const OUTBOUND = 'WAMP to broker';
const INBOUND = 'Broker to WAMP';

/** The setting that holds the address, for each connector that ships with Patchbay. */
const ADDRESS_FIELDS = {
  http: { name: 'url', label: 'URL', placeholder: 'https://erp.example.com/hooks' },
  mqtt: { name: 'endpoint', label: 'Broker', placeholder: 'localhost:1883' },
  kafka: { name: 'endpoints', label: 'Brokers', placeholder: 'localhost:9092' },
};

async function addLink() {
  const connectors = (await api.get('/bundles'))
    .flatMap((bundle) => bundle.provides ?? [])
    .filter((service) => service.startsWith(CONNECTOR_PREFIX))
    .map((service) => service.slice(CONNECTOR_PREFIX.length));
  formDialog({
    title: 'Add a link',
    text: html`A link connects to a broker or webhook. Further connectors are <a href=${link('features')}>features</a>.`,
    submitLabel: 'Add',
    fields: [
      { name: 'name', label: 'Name', isRequired: true, isHalfWidth: true },
      { name: 'connector', label: 'Connector', type: 'select', options: [...new Set(connectors)].sort(),
        isRequired: true, isHalfWidth: true },
      ...Object.entries(ADDRESS_FIELDS).map(([connector, field]) =>
        ({ ...field, isRequired: true, when: (input) => input.connector === connector })),
      { name: 'settings', label: 'Other settings', type: 'json', placeholder: '{"timeout": "10s"}',
        help: 'Refer to secrets as $[secret:NAME] or $[env:NAME].' },
    ],
    action: async ({ settings, ...definition }) => {
      await api.post('/bridge_links', { ...settings, ...definition });
      return `Added link ${definition.name}.`;
    },
  });
}

function editLink({ error, ...definition }) {
  jsonDialog({
    title: `Edit link ${definition.name}`,
    text: 'Secrets that are shown as *** keep their values.',
    value: definition,
    action: async (edited) => {
      await api.put(path`/bridge_links/${definition.name}`, edited);
      return `Updated link ${definition.name}.`;
    },
  });
}

async function removeLink({ name }) {
  const users = (await api.get('/bridges')).filter(({ bridge }) => bridge === name).map((mapping) => mapping.name);
  const consequence = users.length ? `These mappings cannot deliver without it: ${users.join(', ')}.` : 'No mapping uses it.';
  confirmDialog('Remove link', `This closes and removes link ${name}. ${consequence}`, async () => {
    await api.delete(path`/bridge_links/${name}`);
    return `Removed link ${name}.`;
  });
}

function toMapping({ name, bridge, direction, realm, topic, match, target, source, from }) {
  return direction === OUTBOUND
    ? { name, bridge, match: { realm, topic, options: { match } }, action: { topic: target || undefined } }
    : { name, bridge, from: from ?? { topics: source, encoding: 'json' }, action: { type: 'wamp_publish', realm, topic } };
}

async function addMapping() {
  const [links] = await Promise.all([api.get('/bridge_links'), realms.load()]);
  if (links.length === 0) {
    await addLink();
    return;
  }
  const isOutbound = (input) => input.direction === OUTBOUND;
  const hasTopics = (input) => TOPIC_CONNECTORS.includes(links.find(({ name }) => name === input.bridge).connector);
  formDialog({
    title: 'Add a mapping',
    text: 'To add filters, keys or retry settings, edit the mapping afterwards.',
    submitLabel: 'Add',
    fields: [
      { name: 'direction', label: 'Direction', type: 'tabs', options: [OUTBOUND, INBOUND] },
      { name: 'name', label: 'Name', isRequired: true, isHalfWidth: true },
      { name: 'bridge', label: 'Link', type: 'select', options: links.map(({ name }) => name), isHalfWidth: true },
      { name: 'source', label: 'Broker topic', member: 'from/topics', isRequired: true,
        when: (input) => !isOutbound(input) && hasTopics(input), help: 'Its records are decoded as JSON.' },
      { name: 'from', label: 'Source options', type: 'json', value: { topic: 'orders', encoding: 'json' }, rows: 4,
        isRequired: true, when: (input) => !isOutbound(input) && !hasTopics(input), help: 'The connector defines the keys.' },
      { name: 'realm', label: 'Realm', type: realms.data ? 'select' : 'text', value: selectRealm(),
        options: realms.data?.map(({ uri }) => uri) },
      { name: 'topic', label: 'WAMP topic', member: 'match/topic', placeholder: 'com.example.orders',
        isRequired: true, isHalfWidth: true },
      { name: 'match', label: 'Match', member: 'match/options', type: 'select', options: MATCH_POLICIES,
        isHalfWidth: true, when: isOutbound },
      { name: 'target', label: 'Broker topic or URL path', member: 'action/topic', when: isOutbound,
        help: 'By default, the topic of the event.' },
    ],
    action: async (values) => {
      await api.post('/bridges', toMapping(values));
      return `Added mapping ${values.name}.`;
    },
  });
}

/** Loads the statuses in one call, instead of one request per mapping. */
async function loadMappings() {
  const [definitions, { args: [statuses] }] = await Promise.all([
    api.get('/bridges'),
    api.post('/services/call', { procedure: 'bondy.bridge.status' }),
  ]);
  return definitions.map((definition) => ({ ...statuses.find(({ name }) => name === definition.name), definition }));
}

const mappingLink = ({ definition }, content) => html`<a href=${link('mapping', { name: definition.name })}>${content}</a>`;

const MAPPINGS = {
  key: (row) => row.definition.name,
  columns: [
    { title: 'Mapping', cell: (row) => withNote(mappingLink(row, html`<strong>${row.definition.name}</strong>`), route(row.definition)) },
    { title: 'State', cell: (row) => withNote(mappingState(row), row.error, 'danger-emphasis') },
    { title: 'Queued', isNumeric: true, cell: (row) => integer(row.queued) },
    { title: 'Lag', isNumeric: true, cell: (row) => lag(row.definition, row) },
    { title: 'Delivered', isNumeric: true, cell: (row) => integer(row.delivered) },
    { title: 'Dead letters', isNumeric: true,
      cell: (row) => (row.dead_letters ? mappingLink(row, badge(integer(row.dead_letters), 'danger')) : 0) },
  ],
  actions: ({ definition, state }) => html`
    ${state === 'paused'
      ? iconButton(`Resume ${definition.name}`, 'play-circle', () => setPaused(definition, false))
      : iconButton(`Pause ${definition.name}`, 'pause-circle', () => setPaused(definition, true))}
    ${iconButton(`Remove mapping ${definition.name}`, 'trash', () => removeMapping(definition))}
    ${iconButton(`Edit mapping ${definition.name}`, 'pencil', () => editMapping(definition))}`,
  empty: emptyState('arrow-left-right', 'No mappings', 'Add a link, then a mapping that says which events cross it.'),
};

function linkState({ name, error }) {
  const isDown = error || metricFor('patchbay_bridge_link_up', 'link', name) === 0;
  return withNote(isDown ? status('down', 'danger') : status('up', 'success'), error, 'danger-emphasis');
}

const LINKS = {
  key: (row) => row.name,
  columns: [
    { title: 'Link', cell: (row) => html`<strong>${row.name}</strong>` },
    { title: 'State', cell: linkState },
    { title: 'Connector', cell: (row) => badge(row.connector) },
    { title: 'Address', cell: (row) => mono(String(row[ADDRESS_FIELDS[row.connector]?.name] ?? '–')) },
  ],
  actions: (row) => html`
    ${iconButton(`Remove link ${row.name}`, 'trash', () => removeLink(row).catch(toastFailure))}
    ${iconButton(`Edit link ${row.name}`, 'pencil', () => editLink(row))}`,
  empty: emptyState('link-45deg', 'No links', 'Add a link to a webhook, an MQTT broker or Kafka.'),
};

export const bridgesPage = {
  id: 'bridges',
  title: 'Bridges',
  icon: 'arrow-left-right',
  description: 'Durable connections to brokers and webhooks. The queues are those of this node.',
  open() {
    const mappings = new Resource(loadMappings);
    const links = new Resource(() => api.get('/bridge_links'));
    return {
      resources: [mappings, links],
      isLive: true,
      actions: () => html`
        ${button('Add link', 'plus-lg', () => addLink().catch(toastFailure), 'default')}
        ${button('Add mapping', 'plus-lg', () => addMapping().catch(toastFailure))}`,
      view: () => html`
        ${card('Mappings', loaded(mappings, (rows) => table(rows, MAPPINGS)))}
        ${card('Links', loaded(links, (rows) => table(rows, LINKS)))}`,
    };
  },
};
