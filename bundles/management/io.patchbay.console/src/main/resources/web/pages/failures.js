import { dateTime, integer, sentence } from '../core/format.js';
import { link } from '../core/router.js';
import { Report, trafficPath } from '../core/traffic.js';
import { html, nothing } from '../core/view.js';
import { badge, emptyState, iconLink, mono, truncated, withNote } from '../ui/elements.js';
import { origin, reportCard } from '../ui/report.js';

const KINDS = {
  connection: 'refused connection',
  login: 'failed login',
  denial: 'denial',
  disconnect: 'disconnect',
  goodbye: 'left by itself',
};
const LEVELS = { denial: 'warning', goodbye: 'secondary' };

function details({ permission, uri, authmethod, session }) {
  const parts = [permission && `${permission} on ${uri}`, authmethod && `method ${authmethod}`, session && `session ${session}`];
  return parts.filter(Boolean).join(', ');
}

function checkLink({ kind, realm, authid, authmethod, permission, uri }) {
  const user = authmethod === 'anonymous' ? 'anonymous' : authid;
  return kind === 'denial' && permission && uri
    ? iconLink(`Check ${permission} on ${uri}`, 'shield-check', link('permissions', { realm, authid: user, permission, uri }))
    : nothing;
}

/** Returns the specification of a reportCard() of failures. */
export function failureTable(realm) {
  return {
    title: 'Recent failures',
    member: 'failures',
    key: (row) => JSON.stringify([row.node, row.kind, row.first_time, row.session, row.address, row.uri, row.reason]),
    columns: [
      { title: 'Time', cell: (row) => withNote(dateTime(row.time), row.count > 1 && `${integer(row.count)} times`) },
      { title: 'Kind', cell: ({ kind }) => badge(KINDS[kind] ?? kind, LEVELS[kind] ?? 'danger') },
      { title: 'User', cell: (row) => withNote(truncated(row.authid ?? '–'), truncated(origin(realm, row))) },
      { title: 'Address', cell: (row) => withNote(mono(row.address), row.transport) },
      { title: 'Reason', cell: (row) => withNote(html`<span class="text-break">${sentence(row.reason)}</span>`, details(row)) },
    ],
    actions: checkLink,
    empty: emptyState('check-circle', 'No recent failures', 'Each node keeps its latest ones until it restarts.'),
  };
}

export const failuresPage = {
  id: 'failures',
  title: 'Failures',
  icon: 'exclamation-triangle',
  description: 'Why clients could not connect, were denied or left. Refused connections appear only under "All realms".',
  isPerRealm: true,
  allowsAllRealms: true,
  open({ realm, kind, search }) {
    const report = new Report(`${trafficPath(realm)}/failures`, { kind, search, limit: 100 });
    const spec = { ...failureTable(realm), kinds: KINDS, searchLabel: 'Search by user, address or reason' };
    return { resources: [report], isLive: true, view: () => reportCard(report, spec) };
  },
};
