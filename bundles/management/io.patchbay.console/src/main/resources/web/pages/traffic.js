// The totals of the cluster or of one realm, and the quotas of a realm.

import { MASTER_REALM, api, tenantRealm, withMasterAlias } from '../core/api.js';
import { bytes, compact, integer, plural } from '../core/format.js';
import { realmPath } from '../core/realms.js';
import { link } from '../core/router.js';
import { Report, trafficPath } from '../core/traffic.js';
import { html, nothing } from '../core/view.js';
import { POWERS_OF_TWO, chart } from '../ui/chart.js';
import { button, card, emptyState, figures, loaded, mono } from '../ui/elements.js';
import { formDialog, toastFailure } from '../ui/overlays.js';
import { unansweredWarning } from '../ui/report.js';
import { table } from '../ui/table.js';

const CHARTS = [
  { title: 'Requests per second', format: compact, minRange: 10,
    series: [{ label: 'Calls', key: 'calls' }, { label: 'Publications', key: 'publications' }] },
  { title: 'Failures per second', format: compact, minRange: 1,
    series: [
      { label: 'Call errors', key: 'call_errors' },
      { label: 'Denials', key: 'denials' },
      { label: 'Dropped', key: 'dropped' },
    ] },
  { title: 'Sessions', format: compact, minRange: 10, series: [{ label: 'Sessions', key: 'sessions' }] },
  { title: 'Payload per second', format: bytes, minRange: 1024, increments: POWERS_OF_TWO,
    series: [{ label: 'Payload', key: 'payload_bytes' }] },
];

const SAMPLE_COLUMNS = [
  { title: 'Sessions', isNumeric: true, cell: (row) => integer(row.sessions) },
  { title: 'Calls/s', isNumeric: true, cell: (row) => compact(row.calls) },
  { title: 'Publications/s', isNumeric: true, cell: (row) => compact(row.publications) },
  { title: 'Payload/s', isNumeric: true, cell: (row) => bytes(row.payload_bytes) },
  { title: 'Call errors/s', isNumeric: true, cell: (row) => compact(row.call_errors) },
  { title: 'Dropped/s', isNumeric: true, cell: (row) => compact(row.dropped) },
];

/** Renders the latest sample. Each figure leads to the page that breaks it down. */
export function totalFigures(realm, totals) {
  const latest = totals.history.at(-1);
  return html`
    ${unansweredWarning(totals)}
    ${figures([
      { label: 'Sessions', icon: 'plug', value: integer(latest.sessions), note: `on ${plural(totals.nodes.length, 'node')}`,
        href: link('top-sessions', { realm }) },
      { label: 'Calls/s', icon: 'braces', value: compact(latest.calls), note: `${compact(latest.call_errors)} errors/s`,
        href: link('top-uris', { realm, kind: 'procedure' }) },
      { label: 'Publications/s', icon: 'broadcast', value: compact(latest.publications),
        note: `${compact(latest.dropped)} dropped/s`, href: link('top-uris', { realm, kind: 'topic' }) },
      { label: 'Denials/s', icon: 'shield-x', value: compact(latest.denials), href: link('failures', { realm, kind: 'denial' }) },
      { label: 'Failed logins/s', icon: 'door-closed', value: compact(latest.failed_logins),
        note: `${compact(latest.disconnects)} disconnects/s`, href: link('failures', { realm }) },
    ])}`;
}

export function totalCharts({ history }) {
  const points = history.map((sample) => ({ ...sample, time: sample.time / 1000 }));
  return html`<div class="columns">${CHARTS.map((spec) => card(spec.title, chart(spec, points)))}</div>`;
}

export function nodeTotals({ nodes }) {
  return card('Nodes', table(nodes, {
    key: (row) => row.node,
    columns: [{ title: 'Node', cell: (row) => html`<strong>${row.node}</strong>` }, ...SAMPLE_COLUMNS],
  }));
}

export function realmTotals({ realms }) {
  const name = ({ realm }) => html`<a class="fw-semibold" href=${link('traffic', { realm })}>${withMasterAlias(realm)}</a>`;
  return card('Busiest realms', table(realms.slice(0, 10), {
    key: (row) => row.realm,
    columns: [{ title: 'Realm', cell: name }, ...SAMPLE_COLUMNS],
    empty: emptyState('boxes', 'No traffic'),
  }));
}

function quotaRows({ node, quotas: { limits = {}, usage = {}, exceeded = {} } = {} }) {
  return Object.entries(limits).map(([quota, limit]) =>
    ({ node, quota, limit, used: usage[quota.replace(/_max$/, '')], exceeded: exceeded[quota] ?? 0 }));
}

const QUOTAS = {
  key: (row) => `${row.quota} ${row.node}`,
  columns: [
    { title: 'Quota', cell: (row) => mono(row.quota) },
    { title: 'Node', cell: (row) => row.node },
    { title: 'Used', isNumeric: true, cell: (row) => integer(row.used) },
    { title: 'Limit', isNumeric: true, cell: ({ limit }) => (Number.isFinite(limit) ? integer(limit) : limit) },
    { title: 'Times exceeded', isNumeric: true, cell: (row) => integer(row.exceeded) },
  ],
  empty: emptyState('speedometer', 'No quotas', 'Only the limits of the router apply to this realm.'),
};

/** The quotas of a realm, each followed by its counterpart for one user or session. */
const QUOTA_NAMES = [
  'sessions_max', 'user_sessions_max',
  'subscriptions_max', 'session_subscriptions_max',
  'durable_subscriptions_max', 'user_durable_subscriptions_max',
  'registrations_max', 'session_registrations_max',
  'messages_per_s', 'session_messages_per_s',
  'bytes_per_s', 'session_bytes_per_s',
];

async function editQuotas(realm) {
  const { quotas = {} } = await api.get(realmPath(realm));
  formDialog({
    title: `Quotas of ${realm}`,
    text: 'Enter a number, a size such as 4MiB for bytes, or "unlimited". An empty quota is inherited from the prototype.',
    fields: QUOTA_NAMES.map((name) =>
      ({ name, label: name, member: `quotas/${name}`, value: String(quotas[name] ?? ''), isHalfWidth: true })),
    action: async (values) => {
      const entries = Object.entries({ ...quotas, ...values })
        .filter(([, value]) => value !== '')
        .map(([name, value]) => [name, /^\d+$/.test(value) ? Number(value) : value]);
      await api.put(realmPath(realm), { quotas: Object.fromEntries(entries) });
      return `Updated the quotas of ${realm}.`;
    },
  });
}

function quotaCard(realm, { nodes }) {
  const rows = nodes.flatMap(quotaRows).filter(({ limit }) => limit !== 'unlimited');
  const isEditable = !tenantRealm() && realm !== MASTER_REALM;
  return card('Quotas', table(rows, QUOTAS),
    isEditable ? button('Edit quotas', 'pencil', () => editQuotas(realm).catch(toastFailure), 'default') : nothing);
}

export const trafficPage = {
  id: 'traffic',
  title: 'Traffic and quotas',
  icon: 'graph-up',
  description: 'The last five minutes of a realm on all nodes. Quotas apply to each node.',
  isPerRealm: true,
  prefersTenant: true,
  open({ realm }) {
    const totals = new Report(trafficPath(realm));
    return {
      resources: [totals],
      isLive: true,
      view: () => loaded(totals, (data) => html`
        ${totalFigures(realm, data)}
        ${quotaCard(realm, data)}
        ${totalCharts(data)}
        ${nodeTotals(data)}`),
    };
  },
};
