// The history rules of a realm, and its durable subscriptions.

import { api, path } from '../core/api.js';
import { bytes, dateTime, duration, integer } from '../core/format.js';
import { realmPath } from '../core/realms.js';
import { PagedList, Resource } from '../core/resource.js';
import { html } from '../core/view.js';
import { badge, card, emptyState, iconButton, loaded, mono, status, truncated, withNote } from '../ui/elements.js';
import { confirmDialog } from '../ui/overlays.js';
import { pagedTable, searchBox, table } from '../ui/table.js';

function ruleState({ error }) {
  return error ? withNote(status('Failing', 'danger'), error) : status('Recording', 'success');
}

function subscriptionState({ has_gap: hasGap, lag_events: lag }) {
  if (hasGap) {
    return status('Missed events', 'danger');
  }
  return lag ? status('Behind', 'warning') : status('Up to date', 'success');
}

function remove(realm, { id, name, authid }) {
  confirmDialog('Delete subscription', `The router will forget the position of ${name}, which belongs to ${authid}.`,
    async () => {
      await api.delete(realmPath(realm) + path`/durable_subscriptions/${id}`);
      return `Deleted durable subscription ${name}.`;
    });
}

const RULES = {
  key: (rule) => `${rule.match} ${rule.uri}`,
  columns: [
    { title: 'Topic', cell: (rule) => mono(rule.uri) },
    { title: 'Match', cell: (rule) => badge(rule.match) },
    { title: 'State', cell: ruleState },
    { title: 'Durable', cell: (rule) => (rule.is_durable ? 'Yes' : 'No') },
    { title: 'Events', isNumeric: true, cell: (rule) => withNote(integer(rule.events), 'events_max' in rule && `of ${integer(rule.events_max)}`) },
    { title: 'Size', isNumeric: true, cell: (rule) => withNote(bytes(rule.bytes), `of ${bytes(rule.bytes_max)}`) },
    { title: 'Oldest event', cell: (rule) => dateTime(rule.oldest) },
    { title: 'Maximum age', isNumeric: true, cell: (rule) => duration(rule.age_max_s || undefined) },
  ],
  empty: emptyState('clock-history', 'No history rules', 'Add rules to the setting "history" of the realm.'),
};

const SUBSCRIPTIONS = {
  key: (row) => row.id,
  columns: [
    { title: 'Name', cell: (row) => truncated(row.name) },
    { title: 'User', cell: (row) => truncated(row.authid) },
    { title: 'Topic', cell: (row) => html`${mono(row.topic)} ${badge(row.match)}` },
    { title: 'State', cell: subscriptionState },
    { title: 'Last used', cell: (row) => dateTime(row.last_used) },
    { title: 'Lag in events', isNumeric: true, cell: (row) => integer(row.lag_events) },
    { title: 'Lag in time', isNumeric: true, cell: (row) => duration(row.lag_ms / 1000) },
  ],
  empty: emptyState('bookmark', 'No durable subscriptions', 'A client creates one by reading the history with a name.'),
};

export const historyPage = {
  id: 'history',
  title: 'Event history',
  icon: 'clock-history',
  description: 'The recorded topics, and the subscriptions whose position the router keeps.',
  isPerRealm: true,
  open: ({ realm }) => {
    const rules = new Resource(() => api.get(`${realmPath(realm)}/history`));
    const subscriptions = new PagedList((query) => api.get(`${realmPath(realm)}/durable_subscriptions`, query), 'id');
    const actions = (row) => iconButton(`Delete ${row.name} of ${row.authid}`, 'trash', () => remove(realm, row));
    return {
      resources: [rules, subscriptions],
      isLive: true,
      view: () => html`
        ${card('History rules', loaded(rules, (rows) => table(rows, RULES)))}
        ${card('Durable subscriptions', pagedTable(subscriptions, { ...SUBSCRIPTIONS, actions }),
          searchBox('Search by name, user or topic', '', (text) => subscriptions.setSearch(text)))}`,
    };
  },
};
