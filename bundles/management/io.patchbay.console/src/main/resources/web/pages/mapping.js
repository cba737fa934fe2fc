// One bridge mapping and its dead letters.

import { api, path, withMasterAlias } from '../core/api.js';
import { bytes, dateTime, duration, integer, plural } from '../core/format.js';
import { PagedList, Resource } from '../core/resource.js';
import { html, nothing } from '../core/view.js';
import { alert, button, card, emptyState, figures, iconButton, jsonBlock, loaded, mono, status, withNote } from '../ui/elements.js';
import { confirmDialog, formDialog, jsonDialog, perform, showDialog, toastFailure } from '../ui/overlays.js';
import { SettingFields, withValue } from '../ui/settings.js';
import { pagedTable, table } from '../ui/table.js';
import { MATCH_POLICIES } from './grants.js';

const LEVELS = { running: 'success', paused: 'warning', degraded: 'warning', failing: 'danger' };

export const OUTBOUND_VALUE = {
  label: 'Value', member: 'action/value', placeholder: '{{event}}',
  help: 'What the broker receives, such as {{event.kwargs}} or {{event.args |> head}}. By default, the whole event.',
};

export const INBOUND_VALUE = {
  label: 'Value', member: 'action/args', placeholder: '{{record.value}}',
  help: 'The WAMP argument, such as {{record.value.price}}. By default, the value of the record.',
};

export const connectors = new Resource(() => api.get('/bridge_connectors'));

export const connectorOf = (link) => connectors.data?.find(({ name }) => name === link.connector);

export async function loadConnectors() {
  await connectors.load();
  if (connectors.error) {
    throw connectors.error;
  }
  return connectors.data;
}

export function mappingState({ state = 'unknown' }) {
  return status(state, LEVELS[state] ?? 'secondary');
}

/** Describes the origin and the destination of a mapping. */
export function route({ link, match, action }) {
  return match
    ? `${match.topic} in ${withMasterAlias(match.realm)} → ${link}`
    : `${link} → ${action.topic ?? action.procedure ?? 'topics'} in ${withMasterAlias(action.realm)}`;
}

/** Returns the age of the oldest queued event, or the records that an inbound mapping has not read. */
export function lag({ match }, { oldest_ms: oldest = 0, lag: records = 0 }) {
  return match ? duration(oldest / 1000) : plural(records, 'record');
}

/** Joins the errors of the nodes, and in a cluster names the nodes that have each. */
export function errorsByNode(nodes = []) {
  const namesWith = (text) => nodes.filter(({ error }) => error === text).map(({ node }) => node).join(', ');
  return [...new Set(nodes.map(({ error }) => error).filter(Boolean))]
    .map((error) => (nodes.length > 1 ? `${namesWith(error)}: ${error}` : error)).join('; ');
}

export function setPaused({ name }, isPaused) {
  perform(async () => {
    await (isPaused ? api.put : api.delete)(path`/bridges/${name}/paused`);
    return `${isPaused ? 'Paused' : 'Resumed'} mapping ${name}.`;
  });
}

async function saveMapping({ name }, edited) {
  await api.put(path`/bridges/${name}`, edited);
  return `Updated mapping ${name}.`;
}

function editJson(definition) {
  jsonDialog({ title: `Edit mapping ${definition.name}`, value: definition, action: (edited) => saveMapping(definition, edited) });
}

/** Returns the fields for the origin and destination of a mapping, each named after its path. */
function routeFields({ match, action }) {
  if (match) {
    return [
      { name: 'match/realm', label: 'Realm', isRequired: true },
      { name: 'match/topic', label: 'WAMP topic', isHalfWidth: true },
      { name: 'match/options/match', label: 'Match', type: 'select', options: ['', ...MATCH_POLICIES],
        placeholder: 'Implied by the topic', isHalfWidth: true },
      { name: 'action/topic', label: 'Broker topic or URL path', help: 'By default, the topic of the event.' },
      { ...OUTBOUND_VALUE, name: 'action/value' },
    ];
  }
  return [
    { name: 'action/realm', label: 'Realm', isRequired: true },
    action.type === 'wamp_call'
      ? { name: 'action/procedure', label: 'Procedure', isRequired: true }
      : { name: 'action/topic', label: 'WAMP topic', help: 'By default, the topic of the record.' },
  ];
}

/** Edits a mapping in a form. The members that have no field keep their values. */
export async function editMapping(definition) {
  const [links] = await Promise.all([api.get('/bridge_links'), loadConnectors()]);
  const current = links.find(({ name }) => name === definition.link) ?? {};
  const valueAt = (names) => names.reduce((object, name) => object?.[name], definition);
  const parent = definition.match ? ['action', 'options'] : ['from'];
  const declared = connectorOf(current)?.[definition.match ? 'outbound' : 'inbound'] ?? [];
  const options = new SettingFields('option', declared, { parent, document: valueAt(parent) });
  // The options of one connector are invalid for another.
  const similar = links.filter(({ connector }) => connector === (current.connector ?? connector)).map(({ name }) => name);
  const fields = [
    { name: 'link', label: 'Link', type: 'select', options: [...new Set([definition.link, ...similar])] },
    ...routeFields(definition),
    { name: 'filter', label: 'Filter', placeholder: 'None' },
  ].map((field) => ({ ...field, value: valueAt(field.name.split('/')) ?? '' })).filter(({ value }) => typeof value === 'string');
  // Any other form of the arguments can be edited only as JSON.
  const { args = [''] } = definition.action;
  const hasArgument = !definition.match && Array.isArray(args) && args.length === 1 && typeof args[0] === 'string';
  if (hasArgument) {
    fields.push({ ...INBOUND_VALUE, name: 'action/args', value: args[0] });
  }
  const toMember = (name, text) => (name === 'action/args' && text ? [text] : text);
  formDialog({
    title: `Edit mapping ${definition.name}`,
    text: html`For ${definition.match ? 'keys, structured values, the queue' : 'further arguments, the encoding'} and retries,
      <button type="button" class="btn btn-link text-reset p-0 border-0 align-baseline" @click=${() => editJson(definition)}>edit it as JSON</button>.`,
    fields: [...fields, ...options.fields],
    action: (values) => {
      const edited = fields
        .filter(({ name, value }) => values[name] !== value)
        .reduce((document, { name }) => withValue(document, name.split('/'), toMember(name, values[name])),
          withValue(definition, parent, options.read(values)));
      return saveMapping(definition, { action: {}, ...definition.from && { from: {} }, ...edited });
    },
  });
}

export function removeMapping({ name }) {
  confirmDialog('Remove mapping', `Mapping ${name} will stop. Its queued events stay on disk.`, async () => {
    await api.delete(path`/bridges/${name}`);
    return `Removed mapping ${name}.`;
  });
}

/** Replays one dead letter, or all if the ID is undefined. */
function replay(name, id) {
  perform(async () => `Replayed ${plural(await api.post(path`/bridges/${name}/dead_letters`, undefined, { ids: id }), 'dead letter')}.`);
}

function skip(name) {
  confirmDialog('Skip', `The records that ${name} is retrying become dead letters, and later ones continue.`, async () =>
    `Skipped ${plural(await api.post(path`/bridges/${name}/skip`), 'record')}.`);
}

function purge(name, id) {
  const subject = id === undefined ? `all dead letters of ${name}` : `dead letter ${id}`;
  confirmDialog('Purge', `This permanently deletes ${subject}.`, async () =>
    `Purged ${plural(await api.delete(path`/bridges/${name}/dead_letters`, { ids: id }), 'dead letter')}.`);
}

function summary({ definition, state }) {
  const dropped = Object.values(state.dropped ?? {}).reduce((sum, count) => sum + count, 0);
  return html`
    ${figures([
      { label: 'State', value: mappingState(state), note: `Link ${definition.link}` },
      { label: 'Queued', value: integer(state.queued ?? 0), note: bytes(state.queued_bytes ?? 0) },
      { label: 'Lag', value: lag(definition, state), note: `${integer(state.retried)} retries` },
      { label: 'Delivered', value: integer(state.delivered), note: `of ${integer(state.received)} received` },
      { label: 'Dead letters', value: integer(state.dead_letters), note: `${integer(dropped)} events dropped` },
    ])}
    ${state.error ? alert(errorsByNode(state.nodes)) : nothing}`;
}

function breakdown({ definition, state }) {
  const count = (title, key) => ({ title, isNumeric: true, cell: (row) => integer(row[key]) });
  return card('Nodes', table(state.nodes, {
    key: (row) => row.node,
    columns: [
      { title: 'Node', cell: (row) => html`<strong>${row.node}</strong>` },
      { title: 'State', cell: (row) => withNote(mappingState(row), row.error, 'danger-emphasis') },
      count('Queued', 'queued'),
      { title: 'Lag', isNumeric: true, cell: (row) => lag(definition, row) },
      count('Delivered', 'delivered'),
      count('Dead letters', 'dead_letters'),
    ],
  }));
}

export const mappingPage = {
  id: 'mapping',
  parent: 'bridges',
  title: 'Mapping',
  open({ name }) {
    const mapping = new Resource(async () => {
      const [definition, state] = await Promise.all([api.get(path`/bridges/${name}`), api.get(path`/bridges/${name}/status`, { node: '*' })]);
      return { definition, state };
    });
    const deadLetters = new PagedList((query) => api.get(path`/bridges/${name}/dead_letters`, query), 'id', '', { hasLargeRows: true });
    const spec = {
      key: (letter) => letter.id,
      columns: [
        { title: 'ID', cell: (letter) => mono(letter.id) },
        { title: 'Time', cell: (letter) => html`<span class="text-nowrap">${dateTime(letter.time)}</span>` },
        { title: 'Cause', cell: (letter) => letter.cause },
      ],
      actions: ({ id, content }) => html`
        ${iconButton(`Show dead letter ${id}`, 'eye', () => showDialog(`Dead letter ${id}`, () => jsonBlock(content), true))}
        ${iconButton(`Purge dead letter ${id}`, 'trash', () => purge(name, id))}
        ${iconButton(`Replay dead letter ${id}`, 'arrow-repeat', () => replay(name, id))}`,
      empty: emptyState('envelope-check', 'No dead letters', 'Events that cannot be delivered are kept here.'),
    };
    const bulkActions = () => (deadLetters.data?.rows.length ? html`
      ${button('Purge all', 'trash', () => purge(name), 'default')}
      ${button('Replay all', 'arrow-repeat', () => replay(name))}` : nothing);
    return {
      title: `Mapping ${name}`,
      get description() {
        return mapping.data && route(mapping.data.definition);
      },
      resources: [mapping, deadLetters],
      isLive: true,
      actions: () => mapping.data && html`
        ${['failing', 'degraded'].includes(mapping.data.state.state) ? button('Skip', 'skip-forward', () => skip(name), 'default') : nothing}
        ${button('Edit', 'pencil', () => editMapping(mapping.data.definition).catch(toastFailure), 'default')}
        ${mapping.data.state.state === 'paused'
          ? button('Resume', 'play-circle', () => setPaused({ name }, false))
          : button('Pause', 'pause-circle', () => setPaused({ name }, true), 'default')}`,
      view: () => loaded(mapping, (data) => html`
        ${summary(data)}
        ${breakdown(data)}
        ${card('Dead letters', pagedTable(deadLetters, spec), bulkActions())}`),
    };
  },
};
