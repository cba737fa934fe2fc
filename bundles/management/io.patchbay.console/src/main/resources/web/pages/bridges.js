// The list of bridge mappings and links.

import { api, path } from '../core/api.js';
import { integer } from '../core/format.js';
import { defaultRealm, realms } from '../core/realms.js';
import { Resource } from '../core/resource.js';
import { link } from '../core/router.js';
import { html } from '../core/view.js';
import { badge, button, card, emptyState, iconButton, loaded, mono, status, withNote } from '../ui/elements.js';
import { confirmDialog, formDialog, toastFailure } from '../ui/overlays.js';
import { SettingFields } from '../ui/settings.js';
import { table } from '../ui/table.js';
import { MATCH_POLICIES } from './grants.js';
import {
  INBOUND_VALUE, OUTBOUND_VALUE,
  connectorOf, connectors, editMapping, errorsByNode, lag, loadConnectors, mappingState, removeMapping, route, setPaused,
} from './mapping.js';

const OUTBOUND = 'WAMP to broker';
const INBOUND = 'Broker to WAMP';

const SECRETS_HINT = 'Refer to secrets as $[secret:NAME] or $[env:NAME].';

async function addLink() {
  const settings = new Map((await loadConnectors()).map(({ name, link: declared }) =>
    [name, new SettingFields(name, declared, { when: (input) => input.connector === name })]));
  formDialog({
    title: 'Add a link',
    text: html`A link connects to a broker or webhook. Further connectors are <a href=${link('features')}>features</a>.
      ${SECRETS_HINT}`,
    submitLabel: 'Add',
    fields: [
      { name: 'name', label: 'Name', isRequired: true, isHalfWidth: true },
      { name: 'connector', label: 'Connector', type: 'select', options: [...settings.keys()], isRequired: true, isHalfWidth: true },
      ...[...settings.values()].flatMap(({ fields }) => fields),
    ],
    action: async (values) => {
      const { name, connector } = values;
      await api.post('/bridge_links', { ...settings.get(connector).read(values), name, connector });
      return `Added link ${name}.`;
    },
  });
}

/** Without its connector, the settings of a link are unknown and can be edited only as JSON. */
function editLink({ error, node, name, connector, ...document }) {
  const declared = connectorOf({ connector })?.link ?? [{ key: '', type: 'object', description: '' }];
  const settings = new SettingFields(connector, declared, { document });
  formDialog({
    title: `Edit link ${name}`,
    text: `Hidden secrets keep their values. ${SECRETS_HINT}`,
    fields: settings.fields,
    action: async (values) => {
      await api.put(path`/bridge_links/${name}`, { ...settings.read(values), name, connector });
      return `Updated link ${name}.`;
    },
  });
}

async function removeLink({ name }) {
  const users = (await api.get('/bridges')).filter(({ link }) => link === name).map((mapping) => mapping.name);
  const consequence = users.length ? `These mappings cannot deliver without it: ${users.join(', ')}.` : 'No mapping uses it.';
  confirmDialog('Remove link', `This closes and removes link ${name}. ${consequence}`, async () => {
    await api.delete(path`/bridge_links/${name}`);
    return `Removed link ${name}.`;
  });
}

function toMapping({ name, link, direction, realm, topic, match, target, value, argument }, options) {
  return direction === OUTBOUND
    ? { name, link, match: { realm, topic, options: { match } },
      action: { topic: target || undefined, value: value || undefined, options } }
    : { name, link, from: { encoding: 'json', ...options },
      action: { type: 'wamp_publish', realm, topic, args: argument ? [argument] : undefined } };
}

async function addMapping() {
  const [links] = await Promise.all([api.get('/bridge_links'), realms.load(), loadConnectors()]);
  if (links.length === 0) {
    await addLink();
    return;
  }
  const isOutbound = (input) => input.direction === OUTBOUND;
  const linkOf = (input) => links.findIndex(({ name }) => name === input.link);
  const optionsOfLinks = (kind, parent, direction) => links.map((row, index) =>
    new SettingFields(`${kind}${index}`, connectorOf(row)?.[kind] ?? [],
      { parent, when: (input) => input.direction === direction && linkOf(input) === index }));
  const inbound = optionsOfLinks('inbound', ['from'], INBOUND);
  const outbound = optionsOfLinks('outbound', ['action', 'options'], OUTBOUND);
  formDialog({
    title: 'Add a mapping',
    text: 'To add filters or retry settings, edit the mapping as JSON afterwards.',
    submitLabel: 'Add',
    fields: [
      { name: 'direction', label: 'Direction', member: 'from', type: 'tabs', options: [OUTBOUND, INBOUND] },
      { name: 'name', label: 'Name', isRequired: true, isHalfWidth: true },
      { name: 'link', label: 'Link', type: 'select', options: links.map(({ name }) => name), isHalfWidth: true },
      ...inbound.flatMap(({ fields }) => fields),
      { name: 'realm', label: 'Realm', type: realms.data ? 'select' : 'text', value: defaultRealm(true),
        options: realms.data?.map(({ uri }) => uri) },
      { name: 'topic', label: 'WAMP topic', member: 'match/topic', placeholder: 'com.example.orders',
        isRequired: true, isHalfWidth: true },
      { name: 'match', label: 'Match', member: 'match/options', type: 'select', options: MATCH_POLICIES,
        isHalfWidth: true, when: isOutbound },
      { name: 'target', label: 'Broker topic or URL path', member: 'action/topic', when: isOutbound,
        help: 'By default, the topic of the event.' },
      { ...OUTBOUND_VALUE, name: 'value', when: isOutbound, help: `${OUTBOUND_VALUE.help} It is encoded as JSON.` },
      { ...INBOUND_VALUE, name: 'argument', when: (input) => !isOutbound(input),
        help: `${INBOUND_VALUE.help} Records are decoded as JSON.` },
      ...outbound.flatMap(({ fields }) => fields),
    ],
    action: async (values) => {
      const options = (isOutbound(values) ? outbound : inbound)[linkOf(values)].read(values);
      await api.post('/bridges', toMapping(values, options));
      return `Added mapping ${values.name}.`;
    },
  });
}

/** Loads the statuses in one call, instead of one request per mapping. */
async function loadMappings() {
  const [definitions, { args: [statuses] }] = await Promise.all([
    api.get('/bridges'),
    api.post('/services/call', { procedure: 'bondy.bridge.status', kwargs: { node: '*' } }),
  ]);
  return definitions.map((definition) => ({ ...statuses.find(({ name }) => name === definition.name), definition }));
}

const mappingLink = ({ definition }, content) => html`<a href=${link('mapping', { name: definition.name })}>${content}</a>`;

const MAPPINGS = {
  key: (row) => row.definition.name,
  columns: [
    { title: 'Mapping', cell: (row) => withNote(mappingLink(row, html`<strong>${row.definition.name}</strong>`), route(row.definition)) },
    { title: 'State', cell: (row) => withNote(mappingState(row), errorsByNode(row.nodes), 'danger-emphasis') },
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
    ${iconButton(`Edit mapping ${definition.name}`, 'pencil', () => editMapping(definition).catch(toastFailure))}`,
  empty: emptyState('arrow-left-right', 'No mappings', 'Add a link, then a mapping that says which events cross it.'),
};

/** Returns each link once, with the errors of all nodes. */
async function loadLinks() {
  const rows = await api.get('/bridge_links', { node: '*' });
  return [...new Map(rows.map((row) => [row.name, row])).values()]
    .map((row) => ({ ...row, error: errorsByNode(rows.filter(({ name }) => name === row.name)) }));
}

function linkState({ error }) {
  return withNote(error ? status('down', 'danger') : status('up', 'success'), error, 'danger-emphasis');
}

const LINKS = {
  key: (row) => row.name,
  columns: [
    { title: 'Link', cell: (row) => html`<strong>${row.name}</strong>` },
    { title: 'State', cell: linkState },
    { title: 'Connector', cell: (row) => badge(row.connector) },
    { title: 'Address', cell: (row) => mono(String(row[connectorOf(row)?.link[0]?.key] ?? '–')) },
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
  description: 'Durable connections to brokers and webhooks. The counts cover all nodes; open a mapping to see each.',
  open() {
    const mappings = new Resource(loadMappings);
    const links = new Resource(loadLinks);
    return {
      resources: [mappings, links, connectors],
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
