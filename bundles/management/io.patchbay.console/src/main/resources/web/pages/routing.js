// The lists of sessions, registrations and subscriptions.

import { api } from '../core/api.js';
import { dateTime, integer, plural } from '../core/format.js';
import { realmPath } from '../core/realms.js';
import { PagedList, Resource } from '../core/resource.js';
import { link, navigate } from '../core/router.js';
import { html } from '../core/view.js';
import {
  badge, badges, button, card, emptyState, iconButton, iconLink, jsonBlock, loaded, mono, truncated, withNote,
} from '../ui/elements.js';
import { confirmDialog, showDialog } from '../ui/overlays.js';
import { pagedTable, searchBox } from '../ui/table.js';

const MAX_LISTED_CALLEES = 100;

/** Opens a list whose path and summary are named after the collection. */
function openList({ realm, search }, { collection, noun, cursorKey, searchLabel, pageActions, ...spec }) {
  const target = `${realmPath(realm)}/${collection}`;
  const list = new PagedList((query) => api.get(target, query), cursorKey, search);
  const summary = new Resource(() => api.get(`${target}_summary`));
  return {
    resources: [list, summary],
    isLive: true,
    actions: pageActions,
    view: () => card(
      summary.data ? plural(summary.data[collection], noun) : `All ${collection}`,
      pagedTable(list, { key: (row) => row[cursorKey], ...spec }),
      searchBox(searchLabel, search ?? '', (text) => list.setSearch(text))),
  };
}

function showResource(title, loader, view) {
  const resource = new Resource(loader);
  resource.load();
  showDialog(title, () => loaded(resource, view));
}

export function sessionLink({ realm, session }, content) {
  return html`<a href=${link('session', { realm, id: session })}>${content}</a>`;
}

export function showSession(realm, { session }) {
  showResource(`Session ${session}`, () => api.get(`${realmPath(realm)}/sessions/${session}`), jsonBlock);
}

export function endSession(realm, { session, authid }) {
  confirmDialog('End session',
    `Session ${session} of ${authid} will be disconnected and lose its subscriptions and registrations. The client may reconnect.`,
    async ({ message }) => {
      await api.delete(`${realmPath(realm)}/sessions/${session}`, { message: message || null });
      return `Ended session ${session}.`;
    },
    [{ name: 'message', label: 'Message to the client', placeholder: 'Optional' }]);
}

function showCallees(realm, { entry_id: id, uri }) {
  showResource(`Callees of ${uri}`,
    () => api.get(`${realmPath(realm)}/registrations/${id}/callees`),
    (callees) => html`
      <ul class="list-unstyled mb-0">
        ${callees.slice(0, MAX_LISTED_CALLEES).map(({ session_id: session }) => html`
          <li>${sessionLink({ realm, session }, `Session ${session}`)}</li>`)}
      </ul>`);
}

function firstCallees(realm, { first_callees: first, callees }) {
  const links = first.map(({ session, authid }) => sessionLink({ realm, session }, truncated(authid)));
  return withNote(links, callees > first.length && `and ${integer(callees - first.length)} more`);
}

export const sessionsPage = {
  id: 'sessions',
  title: 'Sessions',
  icon: 'plug',
  description: 'The clients that are connected to any node.',
  isPerRealm: true,
  open: (params) => openList(params, {
    collection: 'sessions',
    noun: 'session',
    cursorKey: 'session',
    searchLabel: 'Search by user, role or address',
    pageActions: () => button('Sort by traffic', 'sort-down', () => navigate('top-sessions', { realm: params.realm }), 'default'),
    columns: [
      { title: 'Session', cell: ({ session }) => sessionLink({ realm: params.realm, session }, mono(session)) },
      { title: 'User', cell: (row) => withNote(truncated(row.authid), row.agent && truncated(row.agent)) },
      { title: 'Role', cell: (row) => badge(row.authrole) },
      { title: 'Method', cell: (row) => row.authmethod },
      { title: 'Transport', cell: ({ transport }) => transport.type + (transport.secure ? ' (TLS)' : '') },
      { title: 'Address', cell: (row) => mono(row.transport.peername) },
      { title: 'Node', cell: (row) => truncated(row.node || '–') },
    ],
    actions: (row) => html`
      ${iconButton(`Show session ${row.session}`, 'info-circle', () => showSession(params.realm, row))}
      ${iconButton(`End session ${row.session}`, 'x-circle', () => endSession(params.realm, row))}`,
    empty: emptyState('plug', 'No sessions', 'Connect a client, or open a session in the playground.'),
  }),
};

export const registrationsPage = {
  id: 'registrations',
  title: 'Registrations',
  icon: 'braces',
  description: 'The procedures that callees provide on any node.',
  isPerRealm: true,
  open: (params) => openList(params, {
    collection: 'registrations',
    noun: 'registration',
    cursorKey: 'entry_id',
    searchLabel: 'Search by procedure',
    columns: [
      { title: 'Procedure', cell: (row) => mono(row.uri) },
      { title: 'Match', cell: (row) => badge(row.match_policy) },
      { title: 'Invocation policy', cell: (row) => row.invoke },
      { title: 'Callees', cell: (row) => firstCallees(params.realm, row) },
      { title: 'Other nodes', cell: (row) => badges(row.other_nodes) },
      { title: 'Created', cell: (row) => dateTime(row.created) },
    ],
    actions: (row) => html`
      ${iconButton(`Show the callees of ${row.uri}`, 'people', () => showCallees(params.realm, row))}
      ${iconLink(`Call ${row.uri}`, 'play-circle', link('playground', { realm: params.realm, uri: row.uri }))}`,
    empty: emptyState('braces', 'No registrations', 'No callee has registered a procedure in this realm.'),
  }),
};

export const subscriptionsPage = {
  id: 'subscriptions',
  title: 'Subscriptions',
  icon: 'broadcast',
  description: 'The topics that have subscribers on any node.',
  isPerRealm: true,
  open: (params) => openList(params, {
    collection: 'subscriptions',
    noun: 'subscription',
    cursorKey: 'entry_id',
    searchLabel: 'Search by topic',
    columns: [
      { title: 'Topic', cell: (row) => mono(row.uri) },
      { title: 'Match', cell: (row) => badge(row.match_policy) },
      { title: 'Other nodes', cell: (row) => badges(row.other_nodes) },
      { title: 'Created', cell: (row) => dateTime(row.created) },
      { title: 'Subscribers', isNumeric: true, cell: (row) => integer(row.subscribers) },
    ],
    actions: ({ uri, match_policy: match }) =>
      iconLink(`Watch ${uri}`, 'play-circle', link('playground', { realm: params.realm, action: 'subscribe', uri, match })),
    empty: emptyState('broadcast', 'No subscriptions', 'No client has subscribed to a topic in this realm.'),
  }),
};
